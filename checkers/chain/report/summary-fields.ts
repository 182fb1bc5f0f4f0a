import type { Experiment } from "../../../schema/experiment.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { effectiveHeightOf } from "../judge/fault-heights.ts";
import { type FinalityGap, finalityDuring } from "../judge/finality-gaps.ts";
import type { ChainFindings, ChainRun } from "../judge/run.ts";

/**
 * Adds the observations of the chain to the faults and operations of a summary, which otherwise cover only responses.
 * For filled volumes, it adds the start height, which shows whether the members used the data.
 */
export function withChainFields(
  summary: Summary,
  run: ChainRun,
  gaps: readonly FinalityGap[],
  { metrics }: ChainFindings,
  { network }: Experiment,
): Summary {
  const operations = Object.entries(summary.operations).map(([name, operation]) => [
    name,
    `${name}.finality.p50` in metrics ? { ...operation, has_finality: true } : operation,
  ]);
  const faults = summary.faults.map((fault) => {
    const finality = finalityDuring(run, gaps, fault);
    const height = effectiveHeightOf(run, fault);
    return { ...fault, ...(finality && { finality }), ...(height !== undefined && { effective_height: height }) };
  });
  const isFilled = systemOf(network)
    .savedLayout?.(network)
    .volumes.some(({ source }) => source !== undefined);
  const source = run.spec.saved === undefined ? isFilled && "volume.from" : "network.from";
  return {
    ...summary,
    operations: Object.fromEntries(operations),
    faults,
    ...(source && { chain_start: { height: run.startHeight, source } }),
  };
}
