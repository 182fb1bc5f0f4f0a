import { describe, expect, test } from "vitest";
import { isExhaustive, testSeed } from "../../support/level.ts";
import { type Case, drawCases, isRight, type JudgedCase, judgeScenario } from "../../support/verdicts/cases.ts";
import { isNewError, knownErrorOf, maxInvalidShare } from "../../support/verdicts/known-errors.ts";
import { repeatCommand } from "../../support/verdicts/scenario-files.ts";
import { timelineOf } from "../../support/verdicts/timeline.ts";

/** Short runs with few blocks and timers cost a quarter of the average CPU time. */
function isCheap({ scenario: { design, experiment } }: Case): boolean {
  const hasFewBlocks = design.kind === "store" || design.blockMs >= 300;
  return (
    hasFewBlocks &&
    design.members <= 4 &&
    experiment.measureSeconds <= 60 &&
    experiment.workers === 1 &&
    experiment.arrival !== "closed"
  );
}

function kindOf({ scenario, truth }: Case): string {
  const { design, damage } = timelineOf(scenario);
  if (truth === "sound")
    return design.kind === "chain"
      ? `sound chain, ${design.finality} finality, blocks ${design.blocks}`
      : `sound store, ${design.reads} reads`;
  if (damage === null) return `${design.kind} that misses \`recover\``;
  return `${design.kind} with ${damage.pattern === "permanent" ? "permanent" : "partial"} damage of ${damage.subject}`;
}

async function judgeAll(cases: readonly Case[]): Promise<JudgedCase[]> {
  const judged: JudgedCase[] = [];
  for (const one of cases) judged.push({ ...one, ...(await judgeScenario(one.scenario)) });
  return judged;
}

const newErrorsIn = (judged: readonly JudgedCase[]): string[] =>
  judged.filter(isNewError).map(({ id }) => repeatCommand(id));

function lineOf(judged: JudgedCase): string {
  const { id, verdict, states, waitedMs } = judged;
  const error = isRight(judged) ? "" : ` (expected failure: ${knownErrorOf(judged)?.name ?? "no verdict"})`;
  const others = Object.entries(states).flatMap(([name, state]) => (state === "held" ? [] : `; ${name} ${state}`));
  return `${id} ${kindOf(judged)}: ${verdict}${error} after ${Math.round(waitedMs / 1000)} s${others.join("")}\n`;
}

test("the first cheap case of each kind gets its recorded verdict, property states and simulated wait", async () => {
  const byKind = Map.groupBy(drawCases(1, 1_000).cases.filter(isCheap), kindOf);
  const judged = await judgeAll([...byKind.keys()].sort().flatMap((kind) => byKind.get(kind)?.[0] ?? []));
  expect(newErrorsIn(judged)).toEqual([]);
  await expect(judged.map(lineOf).join("")).toMatchFileSnapshot("slice.snap");
});

if (isExhaustive)
  describe(`with seed ${testSeed}`, () => {
    test("200 sound and 200 damaged networks show no new kind of error, and most get a verdict", async () => {
      const judged = await judgeAll(drawCases(testSeed, 200).cases);
      expect(newErrorsIn(judged)).toEqual([]);
      expect(judged.filter(({ verdict }) => verdict === "invalid").length / judged.length).toBeLessThanOrEqual(
        maxInvalidShare,
      );
    });
  });
