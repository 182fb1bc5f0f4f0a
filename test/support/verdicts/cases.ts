/** Draws the scenarios of a seed, and compares their verdicts with the truth. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { analyseRun } from "../../../analysis/summary.ts";
import type { Summary, Verdict } from "../../../schema/results/summary.ts";
import { drawScenario, type Scenario } from "./scenarios.ts";
import { simulate } from "./simulation/simulate.ts";
import { timelineOf } from "./timeline.ts";
import { isOpinion, type Opinion, type Truth, truthOf } from "./truth.ts";

/** A scenario whose right verdict is beyond dispute. */
export interface Case {
  /** The seed and the index of the scenario, such as `1-42`. */
  readonly id: string;
  readonly scenario: Scenario;
  readonly truth: Truth;
}

export interface Outcome {
  readonly verdict: Verdict;
  /** The state of each property. */
  readonly states: Readonly<Record<string, string>>;
  /** The reasons for a verdict other than pass, each preceded by the name of its property, metric or check. */
  readonly reasons: readonly string[];
  readonly waitedMs: number;
}

export type JudgedCase = Case & Outcome;

export const rightVerdicts = { sound: "pass", damaged: "fail" } as const;
export const isRight = ({ truth, verdict }: JudgedCase): boolean => verdict === rightVerdicts[truth];
export const isWrong = (judged: JudgedCase): boolean => !isRight(judged) && judged.verdict !== "invalid";

/** Returns the first `count` sound and damaged cases of a seed, and the labels of all scenarios that were drawn for them. */
export function drawCases(seed: number, count: number): { cases: Case[]; drawn: (Truth | Opinion)[] } {
  const cases: Case[] = [];
  const drawn: (Truth | Opinion)[] = [];
  const missing = { sound: count, damaged: count };
  for (let index = 0; cases.length < 2 * count; index += 1) {
    const scenario = drawScenario(seed, index);
    const truth = truthOf(timelineOf(scenario));
    drawn.push(truth);
    if (isOpinion(truth) || missing[truth] === 0) continue;
    missing[truth] -= 1;
    cases.push({ id: `${seed}-${index}`, scenario, truth });
  }
  return { cases, drawn };
}

/** Simulates a scenario into a run folder, and judges that folder as `orrery run` does. */
export async function judgeInFolder(scenario: Scenario, folder: string): Promise<Outcome> {
  const waitedMs = await simulate(timelineOf(scenario), folder);
  const { recomputed } = await analyseRun(folder);
  return { verdict: recomputed.verdict, states: statesOf(recomputed), reasons: reasonsOf(recomputed), waitedMs };
}

export async function judgeScenario(scenario: Scenario): Promise<Outcome> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-simulated-"));
  try {
    return await judgeInFolder(scenario, folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

export const statesOf = ({ properties = [] }: Summary): Outcome["states"] =>
  Object.fromEntries(properties.map(({ name, state }) => [name, state]));

function reasonsOf({ verdict, properties = [], objectives, reasons }: Summary): string[] {
  const inState = (wanted: string) =>
    properties.filter(({ state }) => state === wanted).map(({ name, text }) => `${name}: ${text}`);
  if (verdict === "invalid") {
    const unknown = inState("unknown");
    return unknown.length > 0 ? unknown : reasons.map(({ check, text }) => `${check}: ${text}`);
  }
  const missed = objectives.filter(({ met, property }) => !met && property === undefined);
  return [...inState("violated"), ...missed.map(({ metric, value, reason }) => `${metric}: ${reason ?? value}`)];
}
