/** Derives the settings of a network's first start that the experiment does not state directly. */
import type { z } from "zod";
import { startTimeVariable } from "../network/setup.ts";
import type { ChainSection } from "./custom-preset.ts";
import { presetOf } from "./custom-preset.ts";
import type { setupSchema } from "./custom-setup.ts";

export interface StartSection {
  readonly setup?: z.output<typeof setupSchema> | undefined;
  readonly chain?: (ChainSection & { readonly clockSlots?: boolean | undefined }) | undefined;
}

const defaultStartsInSeconds = 60;

/** Returns the number of the load's accounts, if the user's commands must fund them. */
export function fundedAccountsOf({ chain }: StartSection): number | undefined {
  const { preset, settings = {}, accounts } = presetOf(chain) ?? {};
  return preset?.funder?.(settings) === undefined ? accounts : undefined;
}

/**
 * Returns the time from the beginning of setup to the start time, or undefined if the network has no start time. The load
 * waits for the start time, so steps get one by default only if the network refers to it.
 */
export function startsInSecondsOf(network: StartSection): number | undefined {
  const { startsIn, steps } = network.setup ?? {};
  if (startsIn !== undefined) return Math.ceil(startsIn / 1_000);
  return steps !== undefined && JSON.stringify(network).includes(startTimeVariable)
    ? defaultStartsInSeconds
    : undefined;
}
