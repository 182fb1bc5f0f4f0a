import { describe, expect, test } from "vitest";
import { judgeSimulated, loadToMs, plainChain, type SimulatedChain } from "../../support/chains/simulated-chain.ts";

/** Judges a plain chain in which one member, or every member, differs. */
function judgeWith(
  view: (chain: SimulatedChain, ...at: Parameters<SimulatedChain["view"]>) => ReturnType<SimulatedChain["view"]>,
  changes: Partial<SimulatedChain> = {},
) {
  const chain: SimulatedChain = plainChain({ ...changes, view: (member, ms) => view(chain, member, ms) });
  return judgeSimulated(chain);
}
const textsOf = (doubts: readonly { readonly text: string }[] = []): string =>
  doubts.map(({ text }) => text).join("\n");
const lossObjective = [{ metric: "lost_transactions", max: 0 }];

describe("metrics", () => {
  test("a plain chain has its block time, and a transaction is final with the next block", async () => {
    const { metrics, texts, verdict, warnings } = await judgeSimulated(plainChain());
    expect(metrics).toMatchObject({
      block_time: 1_000,
      finality_gap: 1_000,
      reorgs: 0,
      block_lag: 0,
      catch_up_time: 0,
    });
    expect(metrics).toMatchObject({ "send.finality.max": 1_000, "send.finality.p50": 500, "send.inclusion.p50": 500 });
    expect(verdict).toBe("pass");
    expect(texts).toEqual({
      agreement: "18 final heights were compared at 4 members",
      retention: "18 final heights did not change; 18 were read again after the load, at 4 members",
      recovery: "the chain reached final height 18 at 12 s",
      "catch-up": "4 members reached height 18",
      inclusion: "of 48 acknowledged transactions, none was lost",
      uniqueness: "48 transactions were found, each once",
    });
    expect(warnings).toEqual([]);
  });

  test("with finality by depth, finality comes that many blocks after inclusion", async () => {
    const { metrics } = await judgeSimulated(plainChain({ depth: 3 }));
    expect(metrics).toMatchObject({ "send.inclusion.p50": 500, "send.finality.p50": 3_500, lost_transactions: 0 });
  });

  test("a reorg above the final height has its depth and is no violation, also if the new chain is shorter", async () => {
    const { metrics, violations, text } = await judgeWith(
      ({ heightAt }, member, ms) =>
        member === 1 && ms >= 4_000 && ms < 7_500
          ? { head: heightAt(ms) + 1, branch: { name: "side", from: 10 } }
          : { head: heightAt(ms) },
      { depth: 6 },
    );
    expect(metrics).toMatchObject({ reorgs: 1, reorg_depth: 4 });
    expect(violations).toEqual([]);
    expect(text).toContain("the deepest reorg replaced 4 blocks");
  });

  test("reorgs and lag during the warm-up are not measured", async () => {
    const side = { head: 2, branch: { name: "side", from: 1 } };
    const { metrics } = await judgeWith(
      ({ heightAt }, member, ms) => (member === 1 && ms < 600 ? side : { head: heightAt(ms) }),
      { depth: 6 },
    );
    expect(metrics).toMatchObject({ reorgs: 0, block_lag: 0 });
  });

  test("catching up is timed from the end of the fault", async () => {
    const faults = [{ actedAtMs: 3_000, forMs: 4_000, members: [{ ordinal: 2, goneAtMs: 3_000 }] as never }];
    const { metrics } = await judgeWith(
      ({ heightAt }, member, ms) =>
        member !== 2 || ms < 3_000 || ms >= 9_000 ? { head: heightAt(ms) } : ms < 7_000 ? undefined : { head: 7 },
      { faults },
    );
    expect(metrics).toMatchObject({ "catch_up_time.2": 2_100, "catch_up_time.1": 0, block_lag: 6, "block_lag.0": 0 });
  });

  test("a halt that begins just before the load ends counts until it is over", async () => {
    const heightAt = (ms: number) => 5 + Math.floor((ms < 12_000 ? ms : Math.max(12_000, ms - 9_000)) / 1_000);
    const { metrics, text } = await judgeSimulated(plainChain({ heightAt }));
    expect(text).toContain("no block became final for 10 s");
    expect(metrics).toMatchObject({
      finality_gap: 10_000,
      lost_transactions: 0,
    });
  });

  test("a halt that fills most of the measure phase is stated, if blocks become final at long intervals", async () => {
    const stepsMs = [1_000, 14_000, 16_500];
    const heightAt = (ms: number) => 5 + stepsMs.filter((atMs) => atMs <= ms).length;
    const { text } = await judgeSimulated(plainChain({ heightAt, depth: 2, reportsFinal: true }));
    expect(text).toContain("no block became final for 13 s");
  });

  test("a chain that halts for good loses its pending transactions, and has no bound on finality", async () => {
    const judgement = await judgeSimulated(
      plainChain({ heightAt: (ms) => 5 + Math.floor(Math.min(ms, 11_000) / 1_000) }),
    );
    const never = Number.POSITIVE_INFINITY;
    expect(judgement.metrics).toMatchObject({ lost_transactions: 8, finality_gap: never, "send.finality.p90": never });
    expect(judgement.explain?.("finality_gap")).toBe("the chain halted and never resumed");
    expect(judgement.violations).toMatchObject([{ kind: "stalled-chain", cause: "the chain halted at height 16" }]);
  });

  test("a lost transaction is listed, with a warning if no objective covers it", async () => {
    const chain = plainChain({ depth: 3 });
    const lostAt = { ...chain, placesOf: (id: string, ms: number) => (id === "tx-5000" ? [] : chain.placesOf(id, ms)) };
    const { metrics, tables, warnings } = await judgeSimulated(lostAt);
    expect(metrics.lost_transactions).toBe(1);
    expect(tables?.at(-1)?.rows).toEqual([["tx-5000", "send", "member-0", "4 s", "no block"]]);
    expect(textsOf(warnings)).toBe("1 of 48 acknowledged transactions did not reach the final chain.");
  });
});

test("a fork is shown as its branches", async () => {
  const { violations = [] } = await judgeWith(({ heightAt }, member, ms) => ({
    head: Math.min(heightAt(ms), member < 2 ? 1_000 : 10),
    ...(member > 1 && { branch: { name: "other", from: 9 } }),
  }));
  expect(violations.map(({ kind }) => kind)).toEqual(["forked-chain"]);
  expect(violations[0]).toMatchObject({
    cause: "the chain forked at height 9",
    text: "the chain forked at height 9, seen at 3.1 s: member-0 and member-1 finalized block main-9, but member-2 and member-3 finalized block other-9; final blocks differ at 2 heights, up to 10",
    atMs: 3_100,
    proof: {
      heads: ["height", "member-0 and member-1", "member-2 and member-3"],
      rows: [
        ["8 (shared)", "main-8", "main-8"],
        ["9", "main-9", "other-9"],
        ["10", "main-10", "other-10"],
        ["18", "main-18", "–"],
      ],
    },
  });
});

test("transactions are not judged after a fork", async () => {
  const { metrics, explain } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    ...(member > 1 && { branch: { name: "other", from: 9 } }),
  }));
  expect(metrics).not.toHaveProperty("duplicate_transactions");
  expect(explain?.("lost_transactions")).toBe("the chain forked");
});

test("a member that returns only headers is named, and causes no lost transactions", async () => {
  const { metrics, warnings } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    hasOnlyHeaders: member === 0,
  }));
  expect(metrics).toMatchObject({ lost_transactions: 0, duplicate_transactions: 0 });
  expect(textsOf(warnings)).toContain("for block 7, member-0 returned 0 transactions and member-1 returned 4");
});

test("the coverage names a member of which few blocks were read", async () => {
  const { coverage } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    ...(member === 3 && ms > 4_500 && { keeps: 0 }),
  }));
  expect(coverage).toBe("18 final heights were compared at 4 members (9 of them at member-3).");
});

test("one hash with two parents gives no verdict", async () => {
  const chain = plainChain();
  chain.parentOf = (height, member) => `main-${member === 2 && height === 12 ? 10 : height - 1}`;
  const { verdict, texts } = await judgeSimulated(chain);
  expect([verdict, texts.agreement]).toEqual([
    "invalid",
    expect.stringContaining("height 12 was returned with different parents"),
  ]);
});

test("hashes that differ only in spelling are equal", async () => {
  const hashOf = (height: number, branch: string) =>
    branch === "main" ? `0x${"ab".repeat(16)}${height}` : `${"AB".repeat(16)}${height}`;
  const { violations } = await judgeWith(
    ({ heightAt }, member, ms) => ({ head: heightAt(ms), ...(member === 1 && { branch: { name: "upper", from: 0 } }) }),
    { hashOf },
  );
  expect(violations).toEqual([]);
});

describe("no verdict", () => {
  test.each<[string, () => ReturnType<typeof judgeWith>, string]>([
    ["no member answers", () => judgeWith(() => undefined), "no member reported its height: connection refused"],
    [
      "the hash is constant",
      () => judgeSimulated(plainChain({ hashOf: () => "chain-id" })),
      "have the same hash, chain-id",
    ],
    [
      "no block can be read",
      () => judgeSimulated(plainChain({ errors: 1 })),
      "could not be compared; the last error at member-0",
    ],
    [
      "all transactions are the same",
      () => judgeSimulated(plainChain({ idOf: () => "hello", placesOf: (_, ms) => (ms === 1_000 ? [7] : []) })),
      "the load sent the transaction hello more than once",
    ],
    [
      "no block of the run becomes final",
      () => judgeSimulated(plainChain({ finalAtMost: 3, reportsFinal: true })),
      "the final height stayed at 3",
    ],
    ["the height never rises", () => judgeWith(() => ({ head: 0 })), "no member reported a final block"],
    [
      "one member returns no blocks",
      () => judgeWith(({ heightAt }, member, ms) => ({ head: heightAt(ms), ...(member === 3 && { keeps: 0 }) })),
      "no recent block of member-3 could be compared",
    ],
    [
      "no transaction is ever found",
      () => judgeSimulated(plainChain({ placesOf: () => [] })),
      "none of 48 acknowledged transactions was found in the chain: the load sent tx-1000, and no block had one",
    ],
    [
      "all members stop answering",
      () =>
        judgeWith(({ heightAt }, _, ms) => (ms < 12_500 ? { head: heightAt(ms) } : undefined), {
          objectives: lossObjective,
        }),
      "4 acknowledged transactions may or may not be in the final chain",
    ],
    [
      "a member is still catching up",
      () =>
        judgeWith(
          ({ heightAt }, member, ms) => ({
            head: member > 0 ? heightAt(ms) : Math.floor(Math.max(0, ms - 25_000) / 200),
          }),
          { blockMs: 1_000, heightAt: (ms) => 500 + Math.floor(ms / 1_000) },
        ),
      "member-0 was behind when the run ended, but it was still catching up",
    ],
    [
      "a fault still holds a member back",
      () =>
        judgeWith(({ heightAt }, member, ms) => ({ head: heightAt(member > 0 ? ms : 0) }), {
          faults: [{ actedAtMs: 0, links: [], healedAtMs: null }],
        }),
      "member-0 was behind when the run ended, but a fault had not ended",
    ],
  ])("is given if %s", async (_, judged, text) => {
    const { violations = [], unknown } = await judged();
    expect(violations).toEqual([]);
    expect(textsOf(unknown)).toContain(text);
  });

  test("a transaction whose block the chain is still finalizing is not counted as lost", async () => {
    const { metrics, unknown } = await judgeSimulated(plainChain({ objectives: lossObjective, depth: 35 }, 100));
    expect(metrics).not.toHaveProperty("lost_transactions");
    expect(textsOf(unknown)).toContain("were not yet final when the wait ended");
  });

  test("a transaction that may be in an unread block is not counted as lost", async () => {
    const chain = plainChain({ objectives: lossObjective, blockMs: 300 });
    const hidden = chain.heightAt(loadToMs - 3_000);
    const hashOf = (height: number, branch: string) => {
      if (height === hidden) throw new Error("pruned");
      return `${branch}-${height}`;
    };
    const { metrics, unknown } = await judgeSimulated({ ...chain, hashOf });
    expect(metrics).not.toHaveProperty("lost_transactions");
    expect(textsOf(unknown)).toContain("1 acknowledged transaction may or may not be in the final chain");
  });
});

test("the wait after the load ends as soon as two final blocks conflict", async () => {
  const chain = plainChain();
  let lastRequestMs = 0;
  chain.view = (member, ms) => {
    lastRequestMs = ms;
    return member < 2
      ? { head: chain.heightAt(ms) }
      : { head: Math.min(10, chain.heightAt(ms)), branch: { name: "b", from: 9 } };
  };
  await judgeSimulated(chain);
  expect(lastRequestMs).toBeGreaterThan(loadToMs);
  expect(lastRequestMs).toBeLessThan(loadToMs + 1_000);
});
