import { describe, expect, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { knownBugs } from "../../../../scripts/known-bugs/examples.ts";
import { isReproduced, markdownTable, type Outcome } from "../../../../scripts/known-bugs/table.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { targetTraits } from "../../../../targets/registry.ts";

describe.each(knownBugs())("$name", ({ name, file, fixed }) => {
  test("the experiments with and without the bug fix both load and render, and have the same faults and objectives but different networks", async () => {
    const [path = "", value = ""] = fixed.split(/=(.*)/);
    const sides = [await loadExperiment(file), await loadExperiment(file, { [path]: value })];
    for (const { experiment, warnings } of sides) {
      expect([experiment.name, warnings]).toEqual([name, []]);
      const graph = await sampleGraph(experiment, { run: "sample", target: await targetTraits("local") });
      expect(JSON.stringify(graph)).toContain("StatefulSet");
    }
    const [faulty, safe] = sides.map(({ experiment: { network, faults, objectives } }) => ({
      network,
      judged: { faults, objectives },
    }));
    expect(safe?.judged).toEqual(faulty?.judged);
    expect(safe?.network).not.toEqual(faulty?.network);
  });

  test("the fault search can choose power faults for the experiment", async () => {
    const choices = faultChoices((await loadExperiment(file)).experiment, "all");
    expect(choices.map(({ fault }) => fault.kind)).toContain("power");
  });
});

describe("the table of known bugs", () => {
  const runs = (letters: string): Outcome[] =>
    [...letters].map((letter) => ({
      verdict: letter === "f" ? "fail" : letter === "p" ? "pass" : "invalid",
      objectives: [{ metric: "lost_writes", met: letter === "p" }] as Outcome["objectives"],
    }));

  test.each([
    ["ffffp", "ppppp", true],
    ["fffpp", "ppppp", false],
    ["fffff", "ppppf", false],
    ["fffff", "ppiii", false],
    ["fffffi", "ipppipp", true],
  ])(
    "for the verdicts %s without the fix and %s with it (f = fail, p = pass, i = invalid), isReproduced returns %s",
    (faulty, fixed, expected) => {
      expect(isReproduced({ faulty: runs(faulty), fixed: runs(fixed) }, 5)).toBe(expected);
    },
  );

  test("shows invalid runs, failures of the fixed version, and the time until the first finding", () => {
    const bug = { name: "a", file: "a.yaml", source: "https://example.com/1", fixed: "" };
    const searchRun = (tookMs: number, ...found: string[]) => ({
      tookMs,
      seen: { broken: found.map((what) => ({ what })) },
    });
    const search = {
      runs: [searchRun(60_000), searchRun(30_000, "lost-writes"), searchRun(90_000, "lost-writes")],
      found: [{ what: "lost-writes", faults: "kill leader at 4s", broke: 3, of: 4, control: { broke: 0, of: 3 } }],
    };
    const table = markdownTable([{ bug, faulty: runs("fifp"), fixed: runs("pf"), search: search as never }]);
    expect(table.split("\n")[2]).toBe(
      "| [a](https://example.com/1) | 2 of 3 (`lost_writes` in 2, 1 more invalid) | 1 of 2 (`lost_writes` in 1) | lost-writes after 1.5 min, in 3 of 4 runs (the control passed 3 runs): kill leader at 4s |",
    );
  });
});
