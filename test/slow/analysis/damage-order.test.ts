import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { conclusion } from "../../../analysis/report/conclusion.ts";
import { nextSteps } from "../../../analysis/report/next-steps.ts";
import { writeReports } from "../../../analysis/report/write-reports.ts";
import { analyseRun } from "../../../analysis/summary.ts";
import { temporaryFolder } from "../../support/results/analysed-run.ts";
import { readScenarios } from "../../support/verdicts/scenario-files.ts";
import type { Scenario } from "../../support/verdicts/scenarios.ts";
import { simulate } from "../../support/verdicts/simulation/simulate.ts";
import { timelineOf } from "../../support/verdicts/timeline.ts";

async function analyse(file: string) {
  const [scenario] = await readScenarios(join("test/fixtures/verdicts", file));
  const folder = await temporaryFolder();
  await simulate(timelineOf(scenario as Scenario), folder);
  return await analyseRun(folder);
}

test("a validator that lost its key precedes the halts, which get no advice, and its log is suggested", async () => {
  const analysis = await analyse("lost-key.json");
  const { summary, data } = analysis;
  expect(summary.damage).toMatchObject([
    {
      pod: "member-1",
      text: expect.stringContaining("member-1 changed its validator address from validator-1 to new-key"),
    },
    { text: expect.stringMatching(/^the chain stopped \d+ times in [\d.]+ s$/) },
  ]);
  expect(summary.properties?.find(({ name }) => name === "recovery")?.text).toMatch(/consequence of the first damage$/);
  expect(nextSteps(summary, data.folder, "/")[0]).toContain("--member member-1");
  const { html } = await writeReports(data.folder, analysis);
  expect(await readFile(html, "utf8")).not.toContain("if that is normal");
});

test.each([
  ["undecided-validator.json", /because 0 of \d+ proposals came from validator validator-0, and the chain stopped/],
  ["failing-member.json", /because 0 of \d+ transactions sent to member-0 succeeded, and /],
])("the symptom of the network in %s names its suspect", async (file, headline) => {
  expect(conclusion((await analyse(file)).summary)).toMatch(headline);
});
