/** Draws the scenarios of a seed, and compares their verdicts with the truth. */
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { conclusion } from "../../../analysis/report/conclusion.ts";
import { analyseRun } from "../../../analysis/summary.ts";
import type { Summary, Verdict } from "../../../schema/results/summary.ts";
import type { SlowdownLimit } from "../../../schema/results/summary-pace.ts";
import { mishandledSuffix, withRestartDefect } from "./restart-defects.ts";
import { drawScenario, type Scenario } from "./scenarios.ts";
import { simulate } from "./simulation/simulate.ts";
import type { Facts } from "./simulation/world.ts";
import { slowedSuffix, withSlowdown } from "./slowdowns.ts";
import { timelineOf } from "./timeline.ts";
import { type CaseClass, truthOf } from "./truth.ts";

export interface Case {
  /** The seed and the index of the scenario, such as `1-42`. */
  readonly id: string;
  readonly scenario: Scenario;
  readonly truth: CaseClass;
}

export interface Outcome {
  readonly verdict: Verdict;
  /** The sentence that follows the verdict in the terminal and in the reports. */
  readonly headline: string;
  /** The state of each property. */
  readonly states: Readonly<Record<string, string>>;
  /** The reasons for a verdict other than pass, each preceded by the name of its property, metric or check. */
  readonly reasons: readonly string[];
  readonly caveats: readonly string[];
  readonly metrics: Summary["metrics"];
  /** The smallest number of lost writes that the verdict claims to detect. */
  readonly detectableWrites: number;
  /** The smallest slowdown that the verdict claims to detect. */
  readonly slowdownLimit?: SlowdownLimit | undefined;
  readonly facts: Facts;
  readonly waitedMs: number;
}

export type JudgedCase = Case & Outcome;

/** The number of cases to draw in each class. */
export type Quotas = Partial<Record<CaseClass, number>>;

/** Returns the first cases of a seed in each class, and the classes of all scenarios that were drawn for them. */
export function drawCases(seed: number, quotas: Quotas): { cases: Case[]; drawn: CaseClass[] } {
  const cases: Case[] = [];
  const drawn: CaseClass[] = [];
  const missing = { ...quotas };
  const addIfMissing = (one: Case): void => {
    const count = missing[one.truth] ?? 0;
    if (count === 0) return;
    missing[one.truth] = count - 1;
    cases.push(one);
  };
  for (let index = 0; Object.values(missing).some((count) => count > 0); index += 1) {
    const scenario = drawScenario(seed, index);
    const truth = truthOf(timelineOf(scenario));
    drawn.push(truth);
    const id = `${seed}-${index}`;
    addIfMissing({ id, scenario, truth });
    if (truth !== "sound" || scenario.damage !== null) continue;
    addIfMissing({ id: `${id}${slowedSuffix}`, scenario: withSlowdown(scenario), truth: "slowed" });
    addIfMissing({ id: `${id}${mishandledSuffix}`, scenario: withRestartDefect(scenario), truth: "mishandled" });
  }
  return { cases, drawn };
}

/** Simulates a scenario into a run folder, and judges that folder as `orrery run` does. */
export async function judgeInFolder(scenario: Scenario, folder: string): Promise<Outcome> {
  const simulated = await simulate(timelineOf(scenario), folder);
  const { recomputed } = await analyseRun(folder);
  const { verdict, caveats = [], metrics, durability } = recomputed;
  const detectableWrites = Math.round((durability?.shown_loss ?? 0) * (durability?.acknowledged ?? 0));
  const slowdownLimit = recomputed.shown_slowdown?.limit;
  const states = statesOf(recomputed);
  const headline = conclusion(recomputed);
  return {
    verdict,
    headline,
    states,
    reasons: reasonsOf(recomputed),
    caveats,
    metrics,
    detectableWrites,
    slowdownLimit,
    ...simulated,
  };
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
