/** Reads the state of the stack from inside its program. */

import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as delay } from "node:timers/promises";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import { isMocked } from "./runtime.ts";

export type StateResources = readonly {
  readonly urn: string;
  readonly type: string;
  readonly name: string;
  readonly outputs?: unknown;
}[];

/** The state of the stack for a program that runs without the engine. */
export const replayedState = new AsyncLocalStorage<StateResources>();

const stateSchema = z.object({
  outputs: z.record(z.string(), z.object({ type: z.string(), outputs: z.unknown() })),
});

/**
 * Returns the type and outputs of each resource in this stack, as of its last update. This uses the same engine call as
 * a StackReference.
 */
export async function resourcesInState(): Promise<StateResources> {
  const replayed = replayedState.getStore();
  if (replayed !== undefined) return replayed;
  if (isMocked()) return [];
  const stackName = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()].join("/");
  const state = await readWithRetries(() =>
    pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName }),
  );
  return Object.entries(stateSchema.parse(state).outputs).map(([urn, one]) => ({
    ...one,
    urn,
    name: urn.split("::")[3] ?? "",
  }));
}

const maxAttempts = 5;

/** The engine saves the state while the program runs, and a read from the file backend can meet an incomplete file. */
export async function readWithRetries(invoke: () => Promise<unknown>, pauseMs = 200): Promise<unknown> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await invoke();
    } catch (error) {
      if (attempt === maxAttempts || !String(error).includes("failed to load checkpoint")) throw error;
    }
    await delay(pauseMs);
  }
}
