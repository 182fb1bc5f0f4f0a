/**
 * The CPU requests of Orrery's own pods, in cores. A request covers a pod's steady use, so that a light run leaves room for
 * other slots. The limits are much higher, and a run whose driver had to wait for a CPU is invalid.
 */
import type { Experiment } from "../../schema/experiment.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { highestLevel, levelsOf } from "../../schema/workload/rate-over-time.ts";

/** A heavy load gets no higher request, so that it still fits on a small cluster. */
const driverCores = { idle: 0.03, perOperation: 0.0005, perMember: 0.002, most: 0.2 };

const roundedUp = (cores: number): number => Math.ceil(cores * 100 - 1e-9) / 100;

/** Returns the most operations per second that a workload can send. It is infinite for users who do not pause. */
function peakRateOf({ arrival, phases }: Experiment["workload"]): number {
  const level = highestLevel(levelsOf(arrival, phases));
  return "thinkTime" in arrival ? (1000 * level) / arrival.thinkTime : level;
}

export function driverCpu({ network, workload }: Experiment): number {
  const { idle, perOperation, perMember, most } = driverCores;
  const rate = peakRateOf(workload) / workload.workers;
  return roundedUp(Math.min(most, idle + perOperation * rate + perMember * systemOf(network).members(network)));
}

/** The conductor and the agents stay deployed between runs, so their requests do not depend on the load. */
export function conductorCpu(members: number): number {
  if (members < 20) return roundedUp(0.02 + 0.0015 * members);
  return 0.05 * (Math.ceil(Math.min(members, 100) / 20) + Math.ceil(Math.max(0, members - 100) / 100));
}

export const agentCpu = (members: number): number =>
  members > 100 ? 0.25 : roundedUp(Math.min(0.1, 0.005 * Math.max(4, members)));

/** A connector handles the same operations as the program beside which it runs. */
export const connectorCpu = (programCores: number): number => Math.min(0.1, programCores);
