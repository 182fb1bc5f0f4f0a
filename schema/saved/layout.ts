/** Looks up the data that a network starts from. */
import type { Experiment } from "../experiment.ts";
import { systemOf } from "../systems/index.ts";
import type { NetworkLayout } from "./network-layout.ts";
import { readSavedNetwork, type SavedNetwork } from "./read-file.ts";

type Network = Experiment["network"];

/** Returns undefined for a system that cannot be saved. */
export const layoutOf = (network: Network): NetworkLayout | undefined => systemOf(network).savedLayout?.(network);

/**
 * Returns the file that a network starts from, if any.
 *
 * @throws InputError if the file cannot be used
 */
export function savedNetworkOf(network: Network): SavedNetwork | undefined {
  const from = layoutOf(network)?.from;
  return from === undefined ? undefined : readSavedNetwork(from);
}

/** Returns true if any volume of a network is filled before its first start. */
export function hasInitialData(network: Network): boolean {
  const { from, volumes = [] } = layoutOf(network) ?? {};
  return from !== undefined || volumes.some(({ source }) => source !== undefined);
}
