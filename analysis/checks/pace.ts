import type { ObjectiveResult } from "../../schema/results/summary.ts";
import type { CompleteRun } from "../measured-run.ts";
import { paceShortfallOf } from "../metrics/pace.ts";
import { formatMs, formatRatio } from "../report/format.ts";
import { loadText } from "../report/slowdown-text.ts";

/** Returns the reason why a run cannot show that it met an objective on `pace_ratio`, and the remedy. */
export function paceDoubtOf({ metric, min, max }: Pick<ObjectiveResult, "metric" | "min" | "max">, run: CompleteRun) {
  if (metric !== "pace_ratio") return undefined;
  const value = run.metrics.pace_ratio;
  // A slowdown that the run did detect misses the objective, however large the limit is.
  if (value !== undefined && (!min || value < min || value > (max ?? value))) return undefined;
  const shortfall = paceShortfallOf(run, min ?? 0);
  if (shortfall === undefined) return undefined;
  if (shortfall.coarsest === undefined) {
    const fix = "Measure longer, both before the first fault and after the last one, or drop the objective.";
    return { text: "the run could not have detected any slowdown", fix };
  }
  const { pace, limitMs, loadMs } = shortfall.coarsest;
  return {
    text: `a slowdown of ${pace.name} by less than ${formatMs(limitMs)} may go undetected, and ${formatRatio(min ?? 0)} allows less`,
    fix: `Run at least ${loadText(pace.onset, loadMs)}, or lower the bound.`,
  };
}
