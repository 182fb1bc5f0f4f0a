import { describe, expect, test } from "vitest";
import { judgeSimulated, loadToMs, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

/** Judges a healthy chain whose members report the state that `view` returns. */
function judgeWith(
  view: (chain: SimulatedChain, ...at: Parameters<SimulatedChain["view"]>) => ReturnType<SimulatedChain["view"]>,
  changes: Partial<SimulatedChain> = {},
) {
  const chain: SimulatedChain = plainChain({ ...changes, view: (member, ms) => view(chain, member, ms) });
  return judgeSimulated(chain);
}
const textsOf = (messages: readonly { readonly text: string }[] = []): string =>
  messages.map(({ text }) => text).join("\n");
const lossObjective = [{ metric: "lost_transactions", max: 0 }];

describe("chain metrics", () => {
  test("a healthy chain passes with the expected block time, and each transaction is final with the next block", async () => {
    const { metrics, texts, verdict } = await judgeSimulated(plainChain());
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
      agreement: "19 final heights were compared at 4 members",
      retention: "19 final heights did not change; 19 were read again after the load, at 4 members",
      recovery: "the chain reached final height 19 at 13 s",
      "catch-up": "4 members reached height 19",
      inclusion: "of 48 acknowledged transactions, none was lost",
      uniqueness: "48 transactions were found, each once",
    });
  });

  test("with a finality depth of 3, a transaction is final three blocks after its inclusion", async () => {
    const { metrics } = await judgeSimulated(plainChain({ depth: 3 }));
    expect(metrics).toMatchObject({ "send.inclusion.p50": 500, "send.finality.p50": 3_500, lost_transactions: 0 });
  });

  test("a reorg above the final height is measured but is not a violation, even if the new chain is shorter", async () => {
    const { metrics, violations, text } = await judgeWith(
      ({ heightAt }, member, ms) =>
        member === 1 && ms >= 4_000 && ms < 7_500
          ? { head: heightAt(ms) + 1, branch: { name: "side", from: 10 } }
          : { head: heightAt(ms) },
      { depth: 6, contentsOf: (height, branch, planned) => (branch === "side" ? [] : planned(height)) },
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

  test("catch-up time is measured from the end of the fault", async () => {
    const faults = [{ actedAtMs: 3_000, forMs: 4_000, members: [{ ordinal: 2, goneAtMs: 3_000 }] as never }];
    const { metrics } = await judgeWith(
      ({ heightAt }, member, ms) =>
        member !== 2 || ms < 3_000 || ms >= 9_000 ? { head: heightAt(ms) } : ms < 7_000 ? undefined : { head: 7 },
      { faults },
    );
    expect(metrics).toMatchObject({ "catch_up_time.2": 2_100, "catch_up_time.1": 0, block_lag: 6, "block_lag.0": 0 });
  });

  test("a halt that starts just before the load ends is measured until the chain resumes", async () => {
    const heightAt = (ms: number) => 5 + Math.floor((ms < 12_000 ? ms : Math.max(12_000, ms - 9_000)) / 1_000);
    const { metrics, text } = await judgeSimulated(plainChain({ heightAt }));
    expect(text).toContain("no block became final for 10 s");
    expect(metrics).toMatchObject({
      finality_gap: 10_000,
      lost_transactions: 0,
    });
  });

  test("a halt that covers most of the measure phase is reported even if final blocks are rare", async () => {
    const stepsMs = [1_000, ...Array.from({ length: 50 }, (_, block) => 14_000 + 2_500 * block)];
    const heightAt = (ms: number) => 5 + stepsMs.filter((atMs) => atMs <= ms).length;
    const { text } = await judgeSimulated(plainChain({ heightAt, depth: 2, reportsFinal: true }));
    expect(text).toContain("no block became final for 13 s");
  });

  test("a permanent halt loses the pending transactions and makes the finality gap infinite", async () => {
    const judgement = await judgeSimulated(
      plainChain({ heightAt: (ms) => 5 + Math.floor(Math.min(ms, 11_000) / 1_000) }),
    );
    const infinity = Number.POSITIVE_INFINITY;
    expect(judgement.metrics).toMatchObject({
      lost_transactions: 8,
      finality_gap: infinity,
      "send.finality.p90": infinity,
    });
    expect(judgement.explain?.("finality_gap")).toBe("the chain halted and never resumed");
    expect(judgement.violations).toMatchObject([{ kind: "stalled-chain", cause: "the chain halted at height 16" }]);
  });

  test("a lost transaction is listed, and makes the run invalid unless a fault or an objective covers it", async () => {
    const chain = plainChain({ depth: 3 });
    const withLostTransaction = {
      ...chain,
      inclusionHeights: (id: string, ms: number) => (id === "tx-5000" ? [] : chain.inclusionHeights(id, ms)),
    };
    const { metrics, tables, verdict, texts } = await judgeSimulated(withLostTransaction);
    expect(metrics.lost_transactions).toBe(1);
    expect(tables?.at(-1)?.rows).toEqual([["tx-5000", "send", "member-0", "4 s", "no block"]]);
    expect([verdict, texts.inclusion]).toEqual([
      "invalid",
      "the chain lost 1 of 48 acknowledged transactions, and no fault explains that",
    ]);
    const faults = [
      {
        kind: "partition" as const,
        links: [{ from: "member-0", to: "member-1" }],
        actedAtMs: 4_000,
        healedAtMs: 6_000,
      },
    ];
    expect(await judgeSimulated({ ...withLostTransaction, faults })).toMatchObject({
      verdict: "pass",
      properties: expect.arrayContaining([
        expect.objectContaining({ name: "inclusion", state: "violated", allowed: true, tolerated: true }),
      ]),
    });
    const objectives = [{ metric: "lost_transactions", max: 1 }];
    expect((await judgeSimulated({ ...withLostTransaction, objectives })).verdict).toBe("pass");
  });
});

test("a fork is reported with a table of its branches", async () => {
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

test("a fork that needs confirmations says when it began", async () => {
  const chain = plainChain({ depth: 4 });
  chain.view = (member, ms) => ({
    head: chain.heightAt(ms),
    ...(member > 1 && { branch: { name: "other", from: 9 } }),
  });
  expect((await judgeSimulated(chain)).texts.agreement).toMatch(/seen at 7[. ].*had begun by 3[. ]/);
});

test("transactions are not judged after a fork", async () => {
  const { metrics, explain } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    ...(member > 1 && { branch: { name: "other", from: 9 } }),
  }));
  expect(metrics).not.toHaveProperty("duplicate_transactions");
  expect(explain?.("lost_transactions")).toBe("the chain forked");
});

test("a member that returns only block headers makes agreement unknown, but loses no transactions", async () => {
  const { metrics, states, texts } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    hasOnlyHeaders: member === 0,
  }));
  expect(metrics).toMatchObject({ lost_transactions: 0, duplicate_transactions: 0 });
  expect(states.agreement).toBe("unknown");
  expect(texts.agreement).toContain("for block 7, member-0 returned 0 transactions and member-1 returned 4");
});

test("members that list different transactions for one hash violate agreement", async () => {
  const { verdict, violations = [] } = await judgeWith(
    ({ heightAt }, member, ms) => ({
      head: heightAt(ms),
      ...(member === 2 && { branch: { name: "altered", from: 9 } }),
    }),
    {
      hashOf: (height) => `block-${height}`,
      contentsOf: (height, branch, planned) => planned(height).slice(Number(branch === "altered")),
    },
  );
  expect([verdict, violations[0]?.kind]).toEqual(["fail", "different-blocks"]);
});

test.each([
  ["other transactions", "fail", (id: string) => [`${id}-altered`]],
  ["no transactions", "pass", () => []],
])("if all members later return old blocks with %s, the verdict is %s", async (_, expected, alter) => {
  const chain = plainChain({ blockMs: 50, hashOf: (height) => `block-${height}` });
  const isOld = (height: number) => height < chain.heightAt(loadToMs / 2);
  let isChanged = false;
  chain.view = (_member, ms) => {
    isChanged = ms > loadToMs;
    return { head: chain.heightAt(ms) };
  };
  chain.contentsOf = (height, _branch, planned) =>
    isChanged && isOld(height) ? planned(height).flatMap(alter) : planned(height);
  expect((await judgeSimulated(chain)).verdict).toBe(expected);
});

test("the coverage text names a member from which few blocks were read", async () => {
  const { coverage } = await judgeWith(({ heightAt }, member, ms) => ({
    head: heightAt(ms),
    ...(member === 3 && ms > 4_500 && { keeps: 0 }),
  }));
  expect(coverage).toBe("19 final heights were compared at 4 members (9 of them at member-3).");
});

test("a run is invalid if members return the same block hash with different parents", async () => {
  const chain = plainChain();
  chain.parentOf = (height, member) => `main-${member === 2 && height === 12 ? 10 : height - 1}`;
  const { verdict, texts } = await judgeSimulated(chain);
  expect([verdict, texts.agreement]).toEqual([
    "invalid",
    expect.stringContaining("height 12 was returned with different parents"),
  ]);
});

test("hashes that differ only in letter case or a 0x prefix are equal", async () => {
  const hashOf = (height: number, branch: string) =>
    branch === "main" ? `0x${"ab".repeat(16)}${height}` : `${"AB".repeat(16)}${height}`;
  const { violations } = await judgeWith(
    ({ heightAt }, member, ms) => ({ head: heightAt(ms), ...(member === 1 && { branch: { name: "upper", from: 0 } }) }),
    { hashOf },
  );
  expect(violations).toEqual([]);
});

describe("the chain checker", () => {
  test.each<[string, () => ReturnType<typeof judgeWith>, string]>([
    ["no member responds", () => judgeWith(() => undefined), "no member reported its height: connection refused"],
    [
      "every block has the same hash",
      () => judgeSimulated(plainChain({ hashOf: () => "chain-id" })),
      "have the same hash, chain-id",
    ],
    [
      "no block can be read",
      () => judgeSimulated(plainChain({ errors: 1 })),
      "could not be compared; the last error at member-0",
    ],
    [
      "all transactions have the same ID",
      () => judgeSimulated(plainChain({ idOf: () => "hello", inclusionHeights: (_, ms) => (ms === 1_000 ? [7] : []) })),
      "the load sent the transaction hello more than once",
    ],
    [
      "no block of the run becomes final",
      () => judgeSimulated(plainChain({ finalAtMost: 3, reportsFinal: true })),
      "the final height stayed at 3",
    ],
    ["the height never increases", () => judgeWith(() => ({ head: 0 })), "no member reported a final block"],
    [
      "one member returns no blocks",
      () => judgeWith(({ heightAt }, member, ms) => ({ head: heightAt(ms), ...(member === 3 && { keeps: 0 }) })),
      "no recent block of member-3 could be compared",
    ],
    [
      "no transaction is ever found",
      () => judgeSimulated(plainChain({ inclusionHeights: () => [] })),
      "none of 48 acknowledged transactions was found in the chain: the load sent tx-1000, and no block had one",
    ],
    [
      "all members stop responding",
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
      "member-0 stayed behind in height at the end of the run",
    ],
    [
      "a member lags because of a fault that is still active",
      () =>
        judgeWith(({ heightAt }, member, ms) => ({ head: heightAt(member > 0 ? ms : 0) }), {
          faults: [{ actedAtMs: 0, links: [], healedAtMs: null }],
        }),
      "the end of a fault was not observed",
    ],
  ])("reports an unknown result if %s", async (_, judge, text) => {
    const { violations = [], unknown } = await judge();
    expect(violations).toEqual([]);
    expect(textsOf(unknown)).toContain(text);
  });

  test("does not count a transaction as lost while its block is still being finalized", async () => {
    const { metrics, unknown } = await judgeSimulated(plainChain({ objectives: lossObjective, depth: 135 }, 200));
    expect(metrics).not.toHaveProperty("lost_transactions");
    expect(textsOf(unknown)).toContain("were not yet final when the wait ended");
  });

  test("does not count a transaction as lost if it may be in an unread block", async () => {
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
