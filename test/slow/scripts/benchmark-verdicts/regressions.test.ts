import { globSync } from "node:fs";
import { basename } from "node:path";
import { assert, expect, test } from "vitest";
import { sliceOf } from "../../../support/slice.ts";
import { judgeScenario } from "../../../support/verdicts/cases.ts";
import { laws, obeys } from "../../../support/verdicts/laws.ts";
import { readScenarios } from "../../../support/verdicts/scenario-files.ts";
import { timelineOf } from "../../../support/verdicts/timeline.ts";
import { isOpinion, truthOf } from "../../../support/verdicts/truth.ts";

// Each file has a scenario that is easy to misjudge. A file with the name of a law has scenarios that the law relates.
test.each(sliceOf(globSync("test/fixtures/verdicts/*.json").sort(), 4))("%s is judged correctly", async (file) => {
  const scenarios = await readScenarios(file);
  const law = laws.find(({ name }) => name === basename(file, ".json"));
  if (law !== undefined) return expect(await obeys(law, scenarios), law.statement).toBe(true);
  for (const scenario of scenarios) {
    const truth = truthOf(timelineOf(scenario));
    assert(!isOpinion(truth), "the scenario has become a matter of opinion");
    const { verdict, reasons } = await judgeScenario(scenario);
    const rightVerdict = { sound: "pass", outage: "invalid" }[truth as string] ?? "fail";
    expect(verdict, reasons.join("\n")).toBe(rightVerdict);
  }
});
