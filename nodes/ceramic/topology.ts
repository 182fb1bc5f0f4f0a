import { createHash } from "node:crypto";

export const bootstrapMethods = ["ring", "random", "sentinel"] as const;
/** The topology in which the peers are connected. */
export type BootstrapMethod = (typeof bootstrapMethods)[number];

/** A connection that peer `from` opens to peer `to`. Both are indexes into the list of peers. */
export interface Edge {
  readonly from: number;
  readonly to: number;
}

/**
 * Returns the connections that each of `peers` peers opens.
 *
 * - `ring`: to the next n peers, wrapping around.
 * - `random`: to n other peers, chosen by the seed. Adding a peer changes few of the existing choices.
 * - `sentinel`: to the first n peers.
 *
 * No peer connects to itself or twice to the same peer.
 */
export function bootstrapEdges(method: BootstrapMethod, n: number, peers: number, seed: number): Edge[] {
  const all = Array.from({ length: peers }, (_, index) => index);
  return all.flatMap((from) =>
    chooseTargets(method, from, Math.min(n, peers - 1), all, seed).map((to) => ({ from, to })),
  );
}

function chooseTargets(
  method: BootstrapMethod,
  from: number,
  n: number,
  all: readonly number[],
  seed: number,
): number[] {
  switch (method) {
    case "ring":
      return Array.from({ length: n }, (_, step) => (from + step + 1) % all.length);
    case "random":
      return all
        .filter((to) => to !== from)
        .map((to) => ({ to, rank: rank(seed, from, to) }))
        .sort((a, b) => (a.rank < b.rank ? -1 : 1))
        .slice(0, n)
        .map(({ to }) => to);
    case "sentinel":
      return all.slice(0, n).filter((to) => to !== from);
  }
}

const rank = (...values: readonly number[]): string => createHash("sha256").update(values.join("/")).digest("hex");
