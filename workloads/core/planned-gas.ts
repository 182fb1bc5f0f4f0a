import type { RunSpec } from "../../schema/run/spec.ts";

/** The rate of a closed load is unknown. Each of its transactions waits for a block, which rarely takes less than this. */
const shortBlockMs = 1_000;

/**
 * Estimates the gas that the whole load pays for.
 *
 * @param gasOf Returns the gas that an operation pays for, or 0 if it sends no transaction of the preset
 */
export function plannedGas({ arrival, phases, operations }: RunSpec, gasOf: (operation: string) => number): number {
  const perMs =
    arrival.kind === "open" ? arrival.ratePerSecond / 1_000 : arrival.users / (arrival.thinkTimeMs + shortBlockMs);
  const weights = Object.entries(operations);
  const totalWeight = weights.reduce((sum, [, weight = 0]) => sum + weight, 0);
  const meanGas = weights.reduce((sum, [name, weight = 0]) => sum + weight * gasOf(name), 0) / totalWeight;
  return meanGas * perMs * (phases.warmupMs + phases.measureMs + phases.cooldownMs);
}
