/** Limits the number of pulumi processes of a command that works on many stacks. */

import { availableParallelism } from "node:os";
import pLimit from "p-limit";
import { availableMemory } from "../../../toolchain/memory.ts";

/** The memory that is budgeted for an engine with its Kubernetes plugin. */
const engineBytes = 400 * 2 ** 20;
const maxEngines = 12;

/** Returns the number of concurrent engines. They also wait for pods, and may use a quarter of the free memory. */
export function engineLimit(cores = availableParallelism(), freeBytes = availableMemory()): number {
  return Math.max(1, Math.min(cores + 1, Math.floor(freeBytes / 4 / engineBytes), maxEngines));
}

export const limitEngines = pLimit(engineLimit());
/** Short commands have their own queue, so that they do not wait for another stack's pods. */
export const limitShortCommands = pLimit(Math.ceil(engineLimit() / 2));
