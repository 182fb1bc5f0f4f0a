import { setTimeout as sleep } from "node:timers/promises";
import type { Measurements } from "../../schema/results/run-files.ts";
import { type Random, seededRandom } from "../core/random.ts";
import type { CeramicPeer } from "./peer.ts";
import { mapLimited } from "./setup.ts";

/** A document that was created, and the peer that made it and asks for its anchor. */
export interface CreatedDocument {
  readonly id: string;
  readonly peer: CeramicPeer;
}

interface LookOptions {
  readonly waitMs: number;
  readonly seed: number;
  readonly stop: AbortSignal;
}

/** Confidence of 99 % as a standard score; 0.95 would be 1.96. */
const standardScore = 2.576;
const margin = 0.02;
const requestLimitMs = 15_000;
const concurrency = 8;
/** A peer asks for its anchors about once a minute, so looking more often tells nothing. */
const lookAgainMs = 5_000;

/**
 * Sample size: documents to look at to know a share among so many to 2 % with a confidence of 99 %
 * (Cochran's formula for the share that is hardest to know, a half, with its correction for finite populations).
 */
export function sampleSize(population: number): number {
  const endless = (standardScore ** 2 * 0.25) / margin ** 2;
  return Math.min(population, Math.ceil(endless / (1 + (endless - 1) / population)));
}

/** So many of a list, each as likely as any other; by the seed. */
export function sampleOf<T>(list: readonly T[], size: number, random: Random): T[] {
  const left = [...list];
  for (let place = 0; place < Math.min(size, left.length); place += 1) {
    const drawn = place + random.below(left.length - place);
    [left[place], left[drawn]] = [left[drawn] as T, left[place] as T];
  }
  return left.slice(0, size);
}

/** The metrics `bad_anchors` and `anchored_ratio`. */
export async function measureAnchors(
  created: readonly CreatedDocument[],
  peers: readonly CeramicPeer[],
  options: LookOptions,
): Promise<Measurements> {
  if (created.length === 0) {
    const nothing = { problem: "no document was created" };
    return { bad_anchors: nothing, anchored_ratio: nothing };
  }
  const { sampled, unread, anchored, pending, failed } = await lookAtAnchors(created, peers, options);
  const note = `of ${sampled} new documents, ${anchored} were anchored, ${pending} were pending, ${failed} had failed and ${unread} could not be read.`;
  return { bad_anchors: { value: unread + failed, note }, anchored_ratio: { part: anchored, of: sampled } };
}

/**
 * Looks at a sample of the documents that were created: whether another peer has each, and, after a wait, what its own
 * peer says of its anchor; others know of that only once it is there. The wait is over early when no anchor is on its way
 * any more. `unread` are those that are not there at another peer, or without an answer from their own.
 *
 * @returns counts of documents
 */
export async function lookAtAnchors(
  created: readonly CreatedDocument[],
  peers: readonly CeramicPeer[],
  { waitMs, seed, stop }: LookOptions,
) {
  const sample = sampleOf(created, sampleSize(created.length), seededRandom(seed, created.length));
  const elsewhere = async (document: CreatedDocument): Promise<CreatedDocument[]> => {
    const other = peers.findLast((peer) => peer !== document.peer) ?? document.peer;
    return (await other.read(document.id, { limitMs: requestLimitMs })).ok ? [document] : [];
  };
  const there = (await mapLimited(sample, elsewhere, concurrency)).flat();
  await untilSettled(there, waitMs, stop);
  const replies = await mapLimited(there, ({ id, peer }) => peer.read(id, { limitMs: requestLimitMs }), concurrency);
  const kinds = replies.flatMap((reply) => (reply.ok ? [kindOf(reply.value.anchorStatus)] : []));
  const countOf = (kind: Kind): number => kinds.filter((one) => one === kind).length;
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

/** Goes on with the first document whose anchor is on its way, one request each time, until there is none. */
async function untilSettled(documents: readonly CreatedDocument[], waitMs: number, stop: AbortSignal): Promise<void> {
  const until = performance.now() + waitMs;
  for (const { id, peer } of documents) {
    while (!stop.aborted) {
      const reply = await peer.read(id, { limitMs: requestLimitMs });
      if (reply.ok && kindOf(reply.value.anchorStatus) !== "pending") {
        break;
      }
      const leftMs = until - performance.now();
      if (leftMs <= 0) {
        return;
      }
      await sleep(Math.min(lookAgainMs, leftMs), undefined, { signal: stop }).catch(() => undefined); // the loop ends
    }
  }
}

type Kind = "anchored" | "failed" | "notRequested" | "pending";

const finalKinds: Readonly<Record<string, Kind>> = {
  ANCHORED: "anchored",
  FAILED: "failed",
  NOT_REQUESTED: "notRequested",
};

/** js-ceramic says `PENDING` of what is asked for, and `PROCESSING` or `READY` of what is on its way. */
const kindOf = (status = "NOT_REQUESTED"): Kind => finalKinds[status] ?? "pending";
