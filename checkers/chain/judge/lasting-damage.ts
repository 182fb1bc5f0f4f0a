import { formatTenths, plural } from "../../../analysis/report/format.ts";
import { type Episode, minRelapses, spanOf } from "../../shared/relapses.ts";
import { findTrailingFinality } from "../finality-lag.ts";
import { type ChainRun, fixes } from "./run.ts";
import { hasWaitedInFull, never, settleMidpointMs, whyWaitIsInconclusive } from "./settle-period.ts";
import type { ShutOut } from "./shut-out-transactions.ts";

/** Fewer advances of the final height, or a shorter time, show no trend. */
const minTrailing = { advances: 3, ms: 5_000 };

/** A way in which a chain that still finalizes blocks has not returned to normal. */
export interface LastingDamage {
  readonly cause: string;
  readonly fromMs: number;
  /** The text of the violation, if it says more than the cause. */
  readonly text?: string;
  /** Present if the evidence does not suffice for a violation. `text` follows the cause after a comma. */
  readonly doubt?: { readonly text: string; readonly fix: string };
}

/** Describes halts that no fault explains, if the chain did not run steadily after the last one. */
export function describeRecurringHalts({ terms }: ChainRun, halts: readonly Episode[]): LastingDamage | undefined {
  const [first] = halts;
  if (first === undefined) return undefined;
  return {
    cause: `the ${terms.chain} halted ${plural(halts.length, "time")} in ${formatTenths(spanOf(halts))} without a fault`,
    fromMs: first.fromMs,
    ...(halts.length < minRelapses && { doubt: { text: "and the wait ended too soon afterward", fix: fixes.halt } }),
  };
}

/** Describes transactions that wait while the chain grows without them. An empty block is no progress for them. */
export function describeShutOut({ terms, finals }: ChainRun, { cause, fromMs, whyUnproved }: ShutOut): LastingDamage {
  return {
    cause,
    fromMs,
    text: `${cause}, although it grew to ${terms.finalHeight} ${finals.at(never)}`,
    ...(whyUnproved !== undefined && { doubt: { text: `but ${whyUnproved}`, fix: fixes.backlog } }),
  };
}

/** Describes a final height that advances, but stays much further behind the head than at the start. */
export function describeTrailingFinality(run: ChainRun): LastingDamage | undefined {
  if (run.settings.depth > 0) return undefined;
  const { lags = [], usualBlocks = 0 } = findTrailingFinality(run.heads.steps, run.finals.steps) ?? {};
  const [first, last] = [lags[0], lags.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  if (lags.length < minTrailing.advances || last.atMs - first.atMs < minTrailing.ms) return undefined;
  const halfway = lags.findLast(({ atMs }) => atMs <= settleMidpointMs(run.all));
  const isGaining = halfway === undefined || last.blocks < halfway.blocks - 1;
  const why =
    whyWaitIsInconclusive(run) ?? (isGaining || !hasWaitedInFull(run, run.all) ? "it may still catch up" : undefined);
  return {
    cause: `the ${run.terms.finalHeight} ended ${plural(last.blocks, "block")} behind the head, after at most ${usualBlocks} at the start`,
    fromMs: first.atMs,
    ...(why !== undefined && { doubt: { text: `but ${why}`, fix: fixes.settle } }),
  };
}
