import { describe, expect, test } from "vitest";
import { isExhaustive, testSeed } from "../../../support/level.ts";
import { type Case, drawCases, type JudgedCase, judgeScenario } from "../../../support/verdicts/cases.ts";
import { errorOf, figures, isWrong } from "../../../support/verdicts/grading.ts";
import { isGrowingLag } from "../../../support/verdicts/patterns.ts";
import { statesCause } from "../../../support/verdicts/restart-grading.ts";
import { repeatCommand } from "../../../support/verdicts/scenario-files.ts";
import { isPlanned, timelineOf } from "../../../support/verdicts/timeline.ts";

/** Estimates the CPU time of a case. Fast blocks are numerous, and slow ones make the run wait longer. */
function costOf({ scenario: { design, experiment } }: Case): number {
  const { measureSeconds, arrival, workers } = experiment;
  const blocks = design.kind === "store" ? 1 : 1 + 300 / design.blockMs + design.blockMs / 3_000;
  return (30 + measureSeconds) * (arrival === "closed" ? 2 : 1) * workers * design.members * blocks;
}

function kindOf({ scenario, truth }: Case): string {
  const { design, damage, defect, clusterOutage, outages, plannedRestarts } = timelineOf(scenario);
  if (plannedRestarts.defect !== null) return `network with ${plannedRestarts.defect.kind}`;
  if (clusterOutage !== null) return `sound ${design.kind} without ${clusterOutage.service}, ${clusterOutage.onset}`;
  if (defect !== null) return `${design.kind} with ${defect.kind}`;
  if (truth === "busy") return `sound ${design.kind} on a busy machine`;
  const planned = outages.find(isPlanned);
  if (truth === "sound" && planned !== undefined) return `sound ${design.kind} with ${planned.kind}`;
  const { hasForks, reorgs } = scenario.conditions;
  if (truth === "sound" && design.kind === "chain" && design.finality === "epoch" && hasForks && reorgs.stepMs > 0)
    return `sound chain with slow reorgs, during which ${reorgs.meanwhile}`;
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
  const { id, verdict, states, caveats, waitedMs } = judged;
  const others = Object.entries(states).flatMap(([name, state]) => (state === "held" ? [] : `; ${name} ${state}`));
  const stated = verdict === "pass" ? caveats.map((text) => `; but ${text}`) : [];
  return `${id} ${kindOf(judged)}: ${verdict} after ${Math.round(waitedMs / 1000)} s${[...others, ...stated].join("")}\n`;
}

test("the cheapest case of each kind gets its recorded verdict, property states and simulated wait, and true figures", async () => {
  const quotas = { sound: 1_000, damaged: 1_000, unsafe: 500, diverged: 30, busy: 100, outage: 100, mishandled: 100 };
  // Planned restarts have kinds of their own, so the other kinds keep their crashes, pauses and partitions.
  const cheapestFirst = drawCases(1, quotas)
    .cases.filter(
      ({ scenario, truth }) => ["sound", "mishandled"].includes(truth) || !timelineOf(scenario).outages.some(isPlanned),
    )
    .sort((one, other) => costOf(one) - costOf(other));
  const byKind = Map.groupBy(cheapestFirst, kindOf);
  const judged = await judgeAll([...byKind.keys()].sort().flatMap((kind) => byKind.get(kind)?.[0] ?? []));
  expect(errorsIn(judged)).toEqual([]);
  expect(judged.filter((one) => one.truth === "mishandled" && !statesCause(one)).map(({ id }) => id)).toEqual([]);
  for (const [name, figure] of Object.entries(figures)) {
    const compared = judged.filter((one) => errorOf(figure, one) !== undefined);
    expect(compared, name).not.toEqual([]);
    expect(
      compared.filter((one) => errorOf(figure, one) !== 0).map(({ id }) => repeatCommand(id)),
      name,
    ).toEqual([]);
  }
  await expect(judged.map(lineOf).join("")).toMatchFileSnapshot("slice.snap");
});

if (isExhaustive)
  describe(`with seed ${testSeed}`, () => {
    test("none of 200 damaged and 200 unsafe networks passes wrongly, at most 2 of 200 sound ones fail, and at most 5 % get no verdict", async () => {
      const judged = await judgeAll(drawCases(testSeed, { sound: 200, damaged: 200, unsafe: 200 }).cases);
      expect(errorsIn(judged.filter(({ truth }) => truth !== "sound"))).toEqual([]);
      // At the published rate of 1 in 2,000, one seed in 10 gives a false alarm, and one in 6,500 gives more than two.
      const falseAlarms = errorsIn(judged.filter(({ truth }) => truth === "sound"));
      expect(falseAlarms.length, falseAlarms.join("\n")).toBeLessThanOrEqual(2);
      expect(judged.filter(({ verdict }) => verdict === "invalid").length / judged.length).toBeLessThanOrEqual(0.05);
    });
  });
