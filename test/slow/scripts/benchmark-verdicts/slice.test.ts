import { describe, expect, test } from "vitest";
import { isExhaustive, testSeed } from "../../../support/level.ts";
import { type Case, drawCases, isWrong, type JudgedCase, judgeScenario } from "../../../support/verdicts/cases.ts";
import { isGrowingLag } from "../../../support/verdicts/patterns.ts";
import { repeatCommand } from "../../../support/verdicts/scenario-files.ts";
import { timelineOf } from "../../../support/verdicts/timeline.ts";

/** Estimates the CPU time of a case. Fast blocks are numerous, and slow ones make the run wait longer. */
function costOf({ scenario: { design, experiment } }: Case): number {
  const { measureSeconds, arrival, workers } = experiment;
  const blocks = design.kind === "store" ? 1 : 1 + 300 / design.blockMs + design.blockMs / 3_000;
  return (30 + measureSeconds) * (arrival === "closed" ? 2 : 1) * workers * design.members * blocks;
}

function kindOf({ scenario, truth }: Case): string {
  const { design, damage } = timelineOf(scenario);
  if (truth === "sound")
    return design.kind === "chain"
      ? `sound chain, ${design.finality} finality, blocks ${design.blocks}`
      : `sound store, ${design.reads} reads`;
  if (damage === null) return `${design.kind} that misses \`recover\``;
  if (isGrowingLag(damage)) return `${design.kind} with a growing lag of ${damage.subject}`;
  return `${design.kind} with ${damage.pattern === "permanent" ? "permanent" : "partial"} damage of ${damage.subject}`;
}

async function judgeAll(cases: readonly Case[]): Promise<JudgedCase[]> {
  const judged: JudgedCase[] = [];
  for (const one of cases) judged.push({ ...one, ...(await judgeScenario(one.scenario)) });
  return judged;
}

const errorsIn = (judged: readonly JudgedCase[]): string[] => judged.filter(isWrong).map(({ id }) => repeatCommand(id));

function lineOf(judged: JudgedCase): string {
  const { id, verdict, states, waitedMs } = judged;
  const others = Object.entries(states).flatMap(([name, state]) => (state === "held" ? [] : `; ${name} ${state}`));
  return `${id} ${kindOf(judged)}: ${verdict} after ${Math.round(waitedMs / 1000)} s${others.join("")}\n`;
}

test("the cheapest case of each kind gets its recorded verdict, property states and simulated wait", async () => {
  const cheapestFirst = drawCases(1, 1_000).cases.sort((one, other) => costOf(one) - costOf(other));
  const byKind = Map.groupBy(cheapestFirst, kindOf);
  const judged = await judgeAll([...byKind.keys()].sort().flatMap((kind) => byKind.get(kind)?.[0] ?? []));
  expect(errorsIn(judged)).toEqual([]);
  await expect(judged.map(lineOf).join("")).toMatchFileSnapshot("slice.snap");
});

if (isExhaustive)
  describe(`with seed ${testSeed}`, () => {
    test("none of 200 damaged networks passes, at most 2 of 200 sound ones fail, and at most 5 % get no verdict", async () => {
      const judged = await judgeAll(drawCases(testSeed, 200).cases);
      expect(errorsIn(judged.filter(({ truth }) => truth !== "sound"))).toEqual([]);
      // At the published rate of 1 in 2,000, one seed in 10 gives a false alarm, and one in 6,500 gives more than two.
      const falseAlarms = errorsIn(judged.filter(({ truth }) => truth === "sound"));
      expect(falseAlarms.length, falseAlarms.join("\n")).toBeLessThanOrEqual(2);
      expect(judged.filter(({ verdict }) => verdict === "invalid").length / judged.length).toBeLessThanOrEqual(0.05);
    });
  });
