/** Steady slowdowns of otherwise sound networks, and their comparison with the limit that a verdict states. */
import fc from "fast-check";
import type { SlowdownLimit } from "../../../schema/results/summary-pace.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { logUniform, shares } from "./designs.ts";
import type { Scenario } from "./scenarios.ts";
import { loadFromMs, measureFromMs, type Timeline } from "./timeline.ts";

export interface DrawnSlowdown {
  /** The rounds of a chain take this many percent longer. */
  readonly percent: number;
  /** The responses of a store take this much longer. */
  readonly addedMs: number;
  /** The mean of a random time that the responses of a store take during the whole run. */
  readonly responseMs: number;
  /** The onset as a share of the measure phase. With null, it is the end of the last fault, or the middle of the load. */
  readonly start: number | null;
  /** If true, the experiment declares with `usualGap` that gaps of a minute are normal. */
  readonly declaresGaps: boolean;
}

const slowdowns: fc.Arbitrary<DrawnSlowdown> = fc.record({
  percent: logUniform(5, 500),
  addedMs: logUniform(20, 2_000),
  responseMs: fc.constantFrom(0, 10, 50, 250),
  start: fc.oneof({ weight: 6, arbitrary: fc.constant(null) }, shares),
  declaresGaps: fc.constantFrom(false, false, false, true),
});

/** The ID of a slowed case is that of its sound scenario with this suffix. */
export const slowedSuffix = "-slowed";

/** Adds a slowdown to a scenario without damage. The sound case and the slowed one can both be judged. */
export function withSlowdown(scenario: Scenario): Scenario {
  const [slowdown] = fc.sample(slowdowns, { seed: scenario.seed, numRuns: 1, unbiased: true });
  return { ...scenario, ...(slowdown && { slowdown }) };
}

/** Returns the true size of the slowdown: the time that it adds to each round of a chain, or to each response of a store. */
export function addedMsOf({ design, slowdown }: Pick<Scenario, "design" | "slowdown">): number {
  if (slowdown === undefined) return 0;
  return design.kind === "chain" ? (design.blockMs * slowdown.percent) / 100 : slowdown.addedMs;
}

export function onsetMsOf({ slowdown, outages, loadToMs }: Timeline): number {
  if (typeof slowdown?.start === "number") return measureFromMs + slowdown.start * (loadToMs - measureFromMs);
  return outages.at(-1)?.runsAtMs ?? (loadFromMs + loadToMs) / 2;
}

export const addedMsAt = (timeline: Timeline, atMs: number): number =>
  atMs < onsetMsOf(timeline) ? 0 : addedMsOf(timeline);

/** Returns a function that gives the time that a slowed store needs for a request. It is 0 for other networks. */
export function responseTimesOf(timeline: Timeline): (atMs: number) => number {
  const { design, slowdown, seed } = timeline;
  if (design.kind !== "store" || slowdown === undefined) return () => 0;
  const random = seededRandom(seed, 0x510);
  return (atMs) => addedMsAt(timeline, atMs) - slowdown.responseMs * Math.log(1 - random.next());
}

/** Returns the true slowdown as a multiple of the stated limit, or undefined if no limit covers its onset. */
export function sizeInLimits(judged: {
  scenario: Scenario;
  slowdownLimit?: SlowdownLimit | undefined;
}): number | undefined {
  const { scenario, slowdownLimit } = judged;
  return slowdownLimit && scenario.slowdown?.start === null ? addedMsOf(scenario) / slowdownLimit.added_ms : undefined;
}
