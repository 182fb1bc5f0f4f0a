import { readFileSync } from "node:fs";
import { expect, onTestFinished, test, vi } from "vitest";
import { imagesOf } from "../../../../components/images.ts";
import type { Deployed } from "../../../../components/kubernetes/deployed.ts";
import { planDeployment } from "../../../../components/plan.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { sampleGraph, sampleTarget } from "../../../../stacks/sample.ts";
import { objectsOf } from "../../../support/graph.ts";

const network = readFileSync("test/fixtures/keramik/small.yaml", "utf8");
const simulation = readFileSync("test/fixtures/keramik/basic.yaml", "utf8");
const load = (scenario = "ceramic-simple", more = "") =>
  parseExperiment(`${network}${more}\n---\n${simulation.replace("ceramic-simple", scenario)}`, "k.yaml");

/** Returns the image of a peer's IPFS container. */
async function ipfsOf(experiment: ReturnType<typeof load>["experiment"], pullsImages: boolean) {
  const graph = objectsOf(await sampleGraph(experiment, { target: { pullsImages, images: (name) => name } }));
  const [, set] = [...graph].find(([name]) => name === "StatefulSet ceramic-0") ?? [];
  const { initContainers } = (
    set as unknown as { spec: { template: { spec: { initContainers: { name: string; image: string }[] } } } }
  ).spec.template.spec;
  return initContainers.find(({ name }) => name === "ipfs")?.image;
}

test("a Keramik Network without `ipfs` uses ceramic-one if the cluster can pull images, and kubo otherwise", async () => {
  const { experiment, warnings } = load();
  expect(await ipfsOf(experiment, true)).toBe("ceramic-one");
  expect(imagesOf(experiment, true)).toContain("ceramic-one");
  expect(await ipfsOf(experiment, false)).toBe("kubo");
  expect(imagesOf(experiment, false)).not.toContain("ceramic-one");
  expect(warnings.map(({ rule }) => rule).join("\n")).toMatch(/ceramic-one.*if the cluster can pull images.*kubo/);
});

test("a deployment warns if kubo is a substitute for ceramic-one", async () => {
  // Without an engine, Pulumi logs to the console.
  const warn = vi.spyOn(console, "warn").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await ipfsOf(load().experiment, true);
  expect(warn.mock.calls.join()).not.toContain("instead of");
  await ipfsOf(load().experiment, false);
  expect(warn.mock.calls.join()).toContain("The network runs kubo instead of ceramic-one.");
});

test("IPFS block scenarios and networks with any kubo peers always use kubo, and event sync scenarios always use ceramic-one", async () => {
  for (const pulls of [true, false]) {
    expect(await ipfsOf(load("ipfs-rpc").experiment, pulls)).toBe("kubo");
    expect(await ipfsOf(load("recon-event-sync").experiment, pulls)).toBe("ceramic-one");
    const mixed = load("ceramic-simple", "  ceramic: [{}, {ipfs: {go: {}}}]");
    expect(await ipfsOf(mixed.experiment, pulls)).toBe("kubo");
  }
});

test("a deployed network keeps its IPFS implementation", async () => {
  const target = { pullsImages: true, storageClass: "standard" };
  const record = (kind: string) => ({ "network.groups": "ceramic-0", "network.groups.ceramic-0.ipfs.kind": kind });
  for (const [kind, image] of [
    ["go", "kubo"],
    ["rust", "ceramic-one"],
  ] as const) {
    const deployed: Deployed = { sets: [], claims: [], configMaps: { "stored-data": record(kind) } } as never;
    const { experiment, wanted } = planDeployment(load(), sampleTarget(target), deployed);
    expect(await ipfsOf(experiment, true)).toBe(image);
    expect(wanted.madeWith["network.groups.ceramic-0.ipfs.kind"]).toBe(kind);
  }
});
