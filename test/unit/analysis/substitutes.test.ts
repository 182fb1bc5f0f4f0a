import { cp } from "node:fs/promises";
import { expect, test } from "vitest";
import { renderReport } from "../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../analysis/report/markdown.ts";
import { analyseRun } from "../../../analysis/summary.ts";
import type { Environment } from "../../../schema/results/environment.ts";
import { ceramic } from "../../../schema/systems/ceramic.ts";
import { temporaryFolder } from "../../support/results/analysed-run.ts";
import { editJson } from "../../support/results/results.ts";

const ceramicRun = "test/releases/ee24e59/results/released-ceramic/20270102-191005";
const quorumRun = "test/releases/ee24e59/results/released-quorum/20270102-190840";

/** Analyzes a copy of a recorded run in which a pod also ran the given image. */
async function analyseWith(recorded: string, image: string) {
  const folder = await temporaryFolder();
  await cp(recorded, folder, { recursive: true });
  await editJson(folder, "environment.json", (document) => {
    const environment = document as Environment;
    return { ...environment, images: [...environment.images, { name: "added", image, digest: null }] };
  });
  return await analyseRun(folder);
}

test.each([
  [ceramicRun, "orrery.dev/cas:0123456789ab", "stub anchor service instead of ceramic-anchor-service"],
  [quorumRun, "registry.example:5000/team/ptm@sha256:0123", "stub private transaction manager instead of"],
])("the summary and the reports of %s name the substitute %s", async (recorded, image, text) => {
  const analysis = await analyseWith(recorded, image);
  expect(analysis.summary.substitutes).toHaveLength(1);
  expect(renderMarkdown(analysis.summary)).toContain(text);
  expect(renderReport(analysis).split("</header>")[0]).toContain(text);
});

test("neither the real anchor service nor a kubo that the experiment asks for is a substitute", async () => {
  const analysis = await analyseWith(ceramicRun, "docker.io/ceramicnetwork/ceramic-anchor-service:7996a8a571af");
  expect(analysis.summary.substitutes).toBeUndefined();
  expect(renderMarkdown(analysis.summary)).not.toContain("Substitutes");
});

test("kubo is a substitute if the experiment prefers ceramic-one and the cluster cannot pull it", () => {
  const network = ceramic.network.parse({ system: "ceramic", groups: [{ pulledIpfs: { kind: "rust" } }] });
  const substitutes = (pulls: boolean) =>
    ceramic.substitutes?.(network, (image) => ceramic.images(network, pulls).includes(image));
  expect(substitutes(false)).toEqual([{ program: "kubo", replaces: "ceramic-one" }]);
  expect(substitutes(true)).toEqual([]);
});
