import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { type RunSpec, readBackPods } from "../../schema/run/spec.ts";
import type { Connector } from "../../workloads/core/connector.ts";
import type { LedgerConnector } from "../../workloads/core/ledger-reader.ts";
import { createKeyReader, type KeyReader } from "./read-back.ts";
import type { SampledKeys } from "./sampled-keys.ts";

/** The number of keys of each worker that later runs preserve. They hold the first writes, and so the oldest data. */
const preservedKeys = 20;
/** The number of members that are asked for those keys. One may be down, and others may refuse reads. */
const askedMembers = 5;

/**
 * Reads some of the keys that earlier runs left in the network, and prevents the load from overwriting them. A run that
 * checks only its own writes misses the loss of a snapshot, because its writes are still in the members' logs.
 */
export async function withEarlierWrites(
  plain: Connector,
  sample: SampledKeys,
  spec: RunSpec,
): Promise<LedgerConnector> {
  const connector = { ...plain, sampledKeys: (count: number) => sample.firstKeys(count) };
  const reader = spec.earlierWrites && createKeyReader(connector, readBackPods(spec));
  if (reader === undefined) return connector;
  const earlierWrites = new Map<string, string>();
  const problems = new Set<string>();
  await Promise.all(
    sample.firstKeys(preservedKeys).map(async (key) => {
      const value = await storedValue(key, reader, problems);
      if (value !== undefined) earlierWrites.set(key, value);
    }),
  );
  log("info", "keys of earlier runs were read", { found: earlierWrites.size, problems: [...problems] });
  sample.preserve(earlierWrites.keys());
  return { ...connector, earlierWrites };
}

/** Returns the value of a key, unless no member has one or the members disagree. */
async function storedValue(key: string, reader: KeyReader, problems: Set<string>): Promise<string | undefined> {
  const answers = await Promise.allSettled(
    reader.members.slice(0, askedMembers).map((member) => reader.read(key, member)),
  );
  const values = new Set<string>();
  for (const answer of answers) {
    if (answer.status === "rejected") problems.add(messageOf(answer.reason));
    else if (typeof answer.value === "string") values.add(answer.value);
  }
  return values.size === 1 ? [...values][0] : undefined;
}
