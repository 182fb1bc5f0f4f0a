/** The first slot uses the experiment's own stack and namespace. Every further slot deploys a renamed copy. */
import { hash } from "node:crypto";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { formatCpu } from "../../../schema/units.ts";

const maxNameLength = 40;

/** Returns the name under which a slot deploys an experiment, such as `kv-slot-2`. Slots are numbered from 1. */
export function slotName(experiment: string, slot: number): string {
  if (slot === 1) return experiment;
  const name = `${experiment}-slot-${slot}`;
  if (name.length <= maxNameLength) return name;
  const suffix = `${hash("sha256", experiment).slice(0, 6)}-slot-${slot}`;
  return experiment.slice(0, maxNameLength - suffix.length) + suffix;
}

/**
 * Returns the copy of an experiment that a slot deploys. Its source stays as the user wrote it.
 *
 * @param cores The highest CPU request of a container in the copy
 */
export function inSlot(loaded: LoadedExperiment, slot: number, cores?: number): LoadedExperiment {
  if (slot === 1) return loaded;
  const { experiment, changes } = loaded;
  const name = slotName(experiment.name, slot);
  const maxCpuRequest = cores && Math.min(cores, experiment.maxCpuRequest ?? cores);
  return {
    ...loaded,
    experiment: { ...experiment, name, ...(maxCpuRequest && { maxCpuRequest }) },
    changes: { ...changes, name, ...(maxCpuRequest && { maxCpuRequest: formatCpu(maxCpuRequest) }) },
    slot: { number: slot, of: experiment.name },
  };
}

/** Returns the name of an experiment's results folder, which all slots share. */
export const resultsName = ({ experiment, slot }: Pick<LoadedExperiment, "experiment" | "slot">): string =>
  slot?.of ?? experiment.name;
