import { describe, expect, test } from "vitest";
import {
  healthyChain,
  judgeSimulated,
  randomOf,
  type SimulatedChain,
} from "../../../support/chains/simulated-chain.ts";
import { caseCount } from "../../../support/slice.ts";

const seeds = Array.from({ length: caseCount({ full: 200, slice: 8 }) }, (_, seed) => seed);
const limitMs = 300_000;

/** For each seed, adds a defect to a healthy chain that has restarts and reorgs, and yields the checker's result. */
async function* judgements<Planted>(plant: (chain: SimulatedChain, draw: ReturnType<typeof randomOf>) => Planted) {
  for (const seed of seeds) {
    const chain = healthyChain(seed);
    const planted = plant(chain, randomOf(seed + 500));
    const judgement = await judgeSimulated(chain, seed);
    yield { ...judgement, planted, kinds: judgement.violations?.map(({ kind }) => kind), label: `seed ${seed}` };
  }
}

describe(`on ${seeds.length} simulated chains`, () => {
  test(
    "a healthy chain has no violated or unknown property",
    async () => {
      let reorgs = 0;
      for await (const { violations, unknown, metrics, planted: depth, label } of judgements(({ depth }) => depth)) {
        expect({ violations, unknown, lost: metrics.lost_transactions }, label).toEqual({
          violations: [],
          unknown: [],
          lost: 0,
        });
        expect(metrics.reorg_depth, label).toBeLessThanOrEqual(depth);
        expect(metrics["send.finality.max"], label).toBeLessThan(15_000);
        reorgs += metrics.reorgs ?? 0;
      }
      expect(reorgs).toBeGreaterThan(seeds.length / 2);
    },
    limitMs,
  );

  test(
    "a fork is always found, even if the members agree again later",
    async () => {
      const forks = judgements((chain, { between, oneOf }) => {
        const { view } = chain;
        const from = chain.heightAt(between(1_000, 4_000)) + 1;
        const healsAtMs = oneOf(Number.POSITIVE_INFINITY, 12_900);
        chain.view = (member, ms) => {
          const seen = view(member, ms);
          return seen && member === 0 && ms < healsAtMs ? { ...seen, branch: { name: "fork", from } } : seen;
        };
        return from;
      });
      for await (const { kinds, violations, planted: from, label } of forks) {
        expect(kinds?.[0], label).toBe("forked-chain");
        const [, orBefore, height] = /forked at (or before )?height (\d+)/.exec(violations?.[0]?.text ?? "") ?? [];
        if (orBefore === undefined) expect(Number(height), label).toBe(from);
        else expect(Number(height), label).toBeGreaterThanOrEqual(from);
      }
    },
    limitMs,
  );

  test(
    "a final block that all members replace is always found, even if they restart in between",
    async () => {
      const changes = judgements((chain, { between, oneOf }) => {
        const { view } = chain;
        const atMs = between(9_000, 12_000);
        const from = Math.max(1, chain.heightAt(atMs - 1_000) - chain.depth - between(0, 3));
        const downMs = oneOf(0, 700);
        chain.view = (member, ms) => {
          const seen = view(member, ms);
          return ms < atMs ? seen : ms < atMs + downMs ? undefined : seen && { ...seen, branch: { name: "new", from } };
        };
      });
      for await (const { kinds, label } of changes) expect(kinds, label).toContain("changed-final-block");
    },
    limitMs,
  );

  test(
    "a stuck member is always found and named",
    async () => {
      const stops = judgements((chain, { between, oneOf }) => {
        const { view } = chain;
        const stuck = between(1, chain.members - 1);
        const atMs = oneOf(0, between(0, 10_000));
        const isSilent = oneOf(true, false);
        chain.view = (member, ms) =>
          member !== stuck || ms < atMs ? view(member, ms) : isSilent ? undefined : view(member, atMs);
        return stuck;
      });
      for await (const { violations, planted: stuck, label } of stops) {
        const cause = expect.stringMatching(`^member-${stuck} never caught up`);
        expect(violations, label).toMatchObject([{ kind: "stuck-member", cause }]);
      }
    },
    limitMs,
  );

  test(
    "a duplicate transaction is always found, and lost transactions are counted exactly",
    async () => {
      const defects = judgements((chain, { between }) => {
        const { inclusionHeights } = chain;
        const twice = 1_000 + 250 * between(0, 20);
        const firstLost = 8_000 + 250 * between(0, 10);
        const lost = between(0, 3);
        chain.inclusionHeights = (id, sentMs) => {
          if (sentMs >= firstLost && sentMs < firstLost + 250 * lost && sentMs % 250 === 0) return [];
          return inclusionHeights(id, sentMs).flatMap((height) =>
            sentMs === twice ? [height, height + between(0, 3)] : height,
          );
        };
        return { twice, lost };
      });
      for await (const { violations, metrics, planted, label } of defects) {
        const text = expect.stringContaining(`such as tx-${planted.twice} at heights`);
        expect(violations, label).toMatchObject([{ kind: "duplicate-transaction", text }]);
        expect(metrics, label).toMatchObject({ duplicate_transactions: 1, lost_transactions: planted.lost });
      }
    },
    limitMs,
  );
});
