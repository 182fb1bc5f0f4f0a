import { setTimeout as sleep } from "node:timers/promises";
import type { Measurements } from "../../schema/results/run-files.ts";
import { mapLimited } from "../core/map-limited.ts";
import { type Random, seededRandom } from "../core/random.ts";
import type { CeramicPeer } from "./peer.ts";

/** A created document, and the peer that created it and requests its anchor. */
export interface CreatedDocument {
  readonly id: string;
  readonly peer: CeramicPeer;
}

interface AnchorCheckOptions {
  readonly waitMs: number;
  readonly seed: number;
  readonly stop: AbortSignal;
}

/** The z-score for a 99 % confidence level. */
const standardScore = 2.576;
const marginOfError = 0.02;
const requestLimitMs = 15_000;
const concurrency = 8;
/**
 * The interval for polling a pending anchor. A peer checks its anchors only about once a minute, so faster polling is
 * pointless.
 */
const pollIntervalMs = 5_000;

/**
 * Returns the sample size needed to estimate a proportion within 2 % at 99 % confidence. It uses Cochran's formula for
 * the worst case (p = 0.5), with the finite population correction.
 */
export function sampleSize(population: number): number {
  const infiniteSampleSize = (standardScore ** 2 * 0.25) / marginOfError ** 2;
  return Math.min(population, Math.ceil(infiniteSampleSize / (1 + (infiniteSampleSize - 1) / population)));
}

/** Returns a uniformly random sample of `size` items. */
export function sampleOf<T>(list: readonly T[], size: number, random: Random): T[] {
  const items = [...list];
  for (let index = 0; index < Math.min(size, items.length); index += 1) {
    const drawn = index + random.below(items.length - index);
    [items[index], items[drawn]] = [items[drawn] as T, items[index] as T];
  }
  return items.slice(0, size);
}

/** Measures the metrics `bad_anchors` and `anchored_ratio`. */
export async function measureAnchors(
  created: readonly CreatedDocument[],
  peers: readonly CeramicPeer[],
  options: AnchorCheckOptions,
): Promise<Measurements> {
  if (created.length === 0) {
    const nothing = { problem: "no document was created" };
    return { bad_anchors: nothing, anchored_ratio: nothing };
  }
  const { sampled, unread, anchored, pending, failed } = await checkAnchors(created, peers, options);
  const note = `of ${sampled} new documents, ${anchored} were anchored, ${pending} were pending, ${failed} had failed and ${unread} could not be read.`;
  return { bad_anchors: { value: unread + failed, note }, anchored_ratio: { part: anchored, of: sampled } };
}

/**
 * Checks a sample of the created documents. Each is first read from another peer. After a wait, its anchor status is
 * read from the peer that created it, because other peers learn of an anchor only once it is complete. The wait ends
 * early when no anchor is pending.
 *
 * @returns document counts. `unread` counts the documents for which either read failed.
 */
export async function checkAnchors(
  created: readonly CreatedDocument[],
  peers: readonly CeramicPeer[],
  { waitMs, seed, stop }: AnchorCheckOptions,
) {
  const sample = sampleOf(created, sampleSize(created.length), seededRandom(seed, created.length));
  const readFromOtherPeer = async (document: CreatedDocument): Promise<CreatedDocument[]> => {
    const other = peers.findLast((peer) => peer !== document.peer) ?? document.peer;
    return (await other.read(document.id, { limitMs: requestLimitMs })).ok ? [document] : [];
  };
  const replicated = (await mapLimited(sample, readFromOtherPeer, concurrency)).flat();
  await waitForAnchors(replicated, waitMs, stop);
  const replies = await mapLimited(
    replicated,
    ({ id, peer }) => peer.read(id, { limitMs: requestLimitMs }),
    concurrency,
  );
  const kinds = replies.flatMap((reply) => (reply.ok ? [anchorStateOf(reply.value.anchorStatus)] : []));
  const countOf = (kind: AnchorState): number => kinds.filter((one) => one === kind).length;
  return {
    created: created.length,
    sampled: sample.length,
    unread: sample.length - kinds.length,
    anchored: countOf("anchored"),
    pending: countOf("pending"),
    failed: countOf("failed"),
    notRequested: countOf("notRequested"),
  };
}

/** Polls each document in turn until its anchor is no longer pending, or until `waitMs` has passed. */
async function waitForAnchors(documents: readonly CreatedDocument[], waitMs: number, stop: AbortSignal): Promise<void> {
  const until = performance.now() + waitMs;
  for (const { id, peer } of documents) {
    while (!stop.aborted) {
      const reply = await peer.read(id, { limitMs: requestLimitMs });
      if (reply.ok && anchorStateOf(reply.value.anchorStatus) !== "pending") {
        break;
      }
      const leftMs = until - performance.now();
      if (leftMs <= 0) {
        return;
      }
      // An abort ends the loop.
      await sleep(Math.min(pollIntervalMs, leftMs), undefined, { signal: stop }).catch(() => undefined);
    }
  }
}

type AnchorState = "anchored" | "failed" | "notRequested" | "pending";

const finalStates: Readonly<Record<string, AnchorState>> = {
  ANCHORED: "anchored",
  FAILED: "failed",
  NOT_REQUESTED: "notRequested",
};

/** Maps a js-ceramic anchor status to a state. `PENDING`, `PROCESSING` and `READY` all count as pending. */
const anchorStateOf = (status = "NOT_REQUESTED"): AnchorState => finalStates[status] ?? "pending";
