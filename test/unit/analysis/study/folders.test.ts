import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { toLoadedRun } from "../../../../analysis/compare/runs.ts";
import { scenariosOfRuns, studyFolder, writeStudy } from "../../../../analysis/study/folders.ts";
import { studyRecordSchema, studyRecordVersion } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun, temporaryFolder } from "../../../support/results/analysed-run.ts";

test("finds the scenario of each run of a card, and warns about a damaged study", async () => {
  const results = await temporaryFolder();
  const { record } = toLoadedRun(await analyseSimulatedRun());
  const run = { verdict: "pass", against: [], objectives: [], tookMs: null, deployed: false, record };
  const runs = [
    { ...run, run: "a", settings: { scenario: "wipe" } },
    { ...run, run: "b", settings: { seed: "1" } },
  ];
  const names = { experiment: "kv", study: "check", id: "2" };
  const fields = { schema: studyRecordVersion, digest: "", vary: {}, repeat: 1, runs, current: null };
  await writeStudy(studyFolder(results, names), studyRecordSchema.parse({ ...names, ...fields }));
  const damaged = studyFolder(results, { ...names, id: "1" });
  await mkdir(damaged);
  await writeFile(join(damaged, "study.json"), "{");
  const warnings: string[] = [];
  expect([...(await scenariosOfRuns(results, "kv", (text) => warnings.push(text)))]).toEqual([["a", "wipe"]]);
  expect(warnings).toEqual([expect.stringContaining(damaged)]);
});
