import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { bootstrapEdges, bootstrapMethods, type Edge } from "../../../../nodes/ceramic/topology.ts";

const pairs = (list: readonly Edge[]): string[] => list.map(({ from, to }) => `${from}-${to}`);
const network = {
  method: fc.constantFrom(...bootstrapMethods),
  n: fc.integer({ min: 1, max: 100 }),
  peers: fc.integer({ min: 0, max: 40 }),
  seed: fc.nat(),
};

/** Returns the number of peers that are reachable from the first peer, ignoring the direction of edges. */
function countReachable(peers: number, list: readonly Edge[]): number {
  const visited = new Set(peers === 0 ? [] : [0]);
  for (let before = -1; before !== visited.size;) {
    before = visited.size;
    for (const { from, to } of list) if (visited.has(from) || visited.has(to)) visited.add(from).add(to);
  }
  return visited.size;
}

describe("bootstrapEdges", () => {
  test("returns no self-loops, duplicate edges or out-of-range peers", () => {
    fc.assert(
      fc.property(network.method, network.n, network.peers, network.seed, (method, n, peers, seed) => {
        const list = bootstrapEdges(method, n, peers, seed);
        expect(new Set(pairs(list)).size).toBe(list.length);
        for (const { from, to } of list) {
          expect(from).not.toBe(to);
          expect(from >= 0 && from < peers && to >= 0 && to < peers).toBe(true);
        }
      }),
    );
  });

  test("returns a connected graph for ring and sentinel, and leaves no peer isolated with any method", () => {
    fc.assert(
      fc.property(network.method, network.n, network.peers, network.seed, (method, n, peers, seed) => {
        const list = bootstrapEdges(method, n, peers, seed);
        if (method !== "random") expect(countReachable(peers, list)).toBe(peers);
        if (peers >= 2) expect(new Set(list.flatMap(({ from, to }) => [from, to])).size).toBe(peers);
      }),
    );
  });

  test("gives each peer n edges for ring and random, or an edge to every other peer if there are fewer", () => {
    fc.assert(
      fc.property(
        fc.constantFrom("ring" as const, "random" as const),
        network.n,
        fc.integer({ min: 1, max: 40 }),
        network.seed,
        (method, n, peers, seed) => {
          const list = bootstrapEdges(method, n, peers, seed);
          for (let peer = 0; peer < peers; peer++) {
            expect(list.filter(({ from }) => from === peer)).toHaveLength(Math.min(n, peers - 1));
          }
        },
      ),
    );
  });

  test.each([
    ["ring", 1, 3, ["0-1", "1-2", "2-0"]],
    ["ring", 2, 3, ["0-1", "0-2", "1-2", "1-0", "2-0", "2-1"]],
    ["ring", 5, 2, ["0-1", "1-0"]], // Keramik's ring does not terminate for the last peer, and does not cap n.
    ["sentinel", 1, 4, ["1-0", "2-0", "3-0"]],
    ["sentinel", 2, 3, ["0-1", "1-0", "2-0", "2-1"]],
    ["ring", 3, 1, []],
    ["sentinel", 3, 0, []],
  ] as const)("returns the expected edges for %s with n = %i and %i peers", (method, n, peers, expected) => {
    expect(pairs(bootstrapEdges(method, n, peers, 7))).toEqual(expected);
  });

  test("returns random edges that are determined by the seed and vary between peers", () => {
    expect(bootstrapEdges("random", 3, 20, 7)).toEqual(bootstrapEdges("random", 3, 20, 7));
    expect(bootstrapEdges("random", 3, 20, 7)).not.toEqual(bootstrapEdges("random", 3, 20, 8));
    const steps = bootstrapEdges("random", 1, 20, 7).map(({ from, to }) => (to - from + 20) % 20);
    expect(new Set(steps).size).toBeGreaterThan(5);
  });

  test("changes existing random edges only to point to a newly added peer", () => {
    const before = new Set(pairs(bootstrapEdges("random", 3, 20, 7)));
    const after = pairs(bootstrapEdges("random", 3, 21, 7)).filter((pair) => !pair.startsWith("20-"));
    expect(after.filter((pair) => !before.has(pair)).every((pair) => pair.endsWith("-20"))).toBe(true);
  });
});
