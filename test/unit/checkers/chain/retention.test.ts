import { describe, expect, test } from "vitest";
import { plainShape } from "../../../support/chains/chain-shapes.ts";
import { judgeShape, observeShape } from "../../../support/chains/judge-shapes.ts";
import {
  judgeObserved,
  judgeSimulated,
  plainChain,
  type SimulatedChain,
} from "../../../support/chains/simulated-chain.ts";

const objectives = [{ metric: "lost_transactions", max: 0 }];

/** Returns a chain whose members all restart at 9 s without their last four blocks, and produce no more blocks. */
function rewound(changes: Partial<SimulatedChain> = {}): SimulatedChain {
  const chain = plainChain({ objectives, isAcknowledged: (sentMs) => sentMs < 8_000, ...changes });
  chain.view = (_, ms) => (ms < 8_900 ? { head: chain.heightAt(ms) } : ms < 10_000 ? undefined : { head: 9 });
  return chain;
}

test("losing final blocks on all members is a violation, and the transactions in those blocks count as lost", async () => {
  const { violations = [], metrics, texts } = await judgeSimulated(rewound());
  expect(violations[0]).toMatchObject({ kind: "changed-final-block", cause: "all members lost 4 final blocks" });
  expect(texts.retention).toContain("at heights 10 to 13; the highest head at the end was 9");
  expect(metrics).toMatchObject({ changed_final_blocks: 4, lost_transactions: 16, stuck_members: 0 });
});

test("a chain that grows again from an old height has lost blocks, but is not said to have halted", async () => {
  const chain = plainChain({ objectives }, 360);
  chain.view = (_, ms) =>
    ms < 8_000 ? { head: chain.heightAt(ms) } : { head: chain.heightAt(ms) - 258, branch: { name: "new", from: 111 } };
  const { verdict, violations = [], metrics, texts } = await judgeSimulated(chain);
  expect(verdict).toBe("fail");
  expect(violations.map(({ cause }) => cause)).toEqual([expect.stringMatching(/^all members lost at least \d+ final/)]);
  expect(texts.recovery).toMatch(/^the chain fell back to height 110, and then rose to/);
  expect(metrics).not.toHaveProperty("lost_transactions");
});

test("all members that replace a final block are named", async () => {
  const chain = plainChain({ members: 2 });
  chain.view = (_, ms) => ({ head: chain.heightAt(ms), ...(ms > 8_500 && { branch: { name: "new", from: 11 } }) });
  expect((await judgeSimulated(chain)).texts.retention).toContain("member-0 and member-1 replaced their final block");
});

test("a run does not pass if final blocks are missing and a member that may have them does not respond", async () => {
  const chain = rewound();
  const { view } = chain;
  chain.view = (member, ms) => (member === 3 && ms > 11_000 ? undefined : view(member, ms));
  const { verdict, texts } = await judgeSimulated(chain);
  expect(verdict).not.toBe("pass");
  expect(texts.retention).toContain(
    "no member had the final block at height 13 when the run ended, but member-3 did not answer",
  );
});

test("a run passes if members replay their blocks after a restart", async () => {
  const chain = plainChain({ objectives });
  chain.view = (_, ms) => ({ head: ms >= 8_000 && ms < 9_500 ? 0 : chain.heightAt(ms) });
  expect((await judgeSimulated(chain)).verdict).toBe("pass");
});

/** Returns a chain whose members keep their blocks but report final height 9 from the load's end until `untilMs`. */
function withRevertedFinality(untilMs: number): SimulatedChain {
  const chain = plainChain({ objectives, reportsFinal: true });
  const revertsAtMs = (member: number) => (member === 0 ? 13_500 : 12_500);
  chain.view = (member, ms) => ({
    head: chain.heightAt(ms),
    ...(ms >= revertsAtMs(member) && ms < untilMs && { final: 9 }),
  });
  return chain;
}

test("a final height that decreases on all members and does not recover prevents a pass", async () => {
  const { verdict, texts } = await judgeSimulated(withRevertedFinality(Number.POSITIVE_INFINITY));
  expect(verdict).toBe("invalid");
  expect(texts.retention).toContain("the final height fell from 18 to 9");
});

test.each([0, 1, 2, 3, 4])(
  "a final height that steps back at every fifth block passes, with offset %i",
  async (offset) => {
    const chain = plainChain({ objectives, reportsFinal: true });
    chain.view = (_, ms) => {
      const head = chain.heightAt(ms);
      return { head, final: head - (head % 5 === offset ? 4 : 2) };
    };
    const { verdict, texts } = await judgeSimulated(chain);
    expect(verdict, JSON.stringify(texts)).toBe("pass");
  },
);

test("the run waits for members to finalize their blocks again", async () => {
  const { verdict, texts } = await judgeSimulated(withRevertedFinality(20_000));
  expect(verdict).toBe("pass");
  expect(texts["catch-up"]).toContain("4 members reached height 25");
});

test("a run is invalid if members still report the same height after the load but no longer return the blocks", async () => {
  const chain = plainChain();
  chain.view = (_, ms) => ({ head: chain.heightAt(Math.min(ms, 13_000)), ...(ms > 13_150 && { keeps: 0 }) });
  const { verdict, texts } = await judgeSimulated(chain);
  expect(verdict).toBe("invalid");
  expect(texts.retention).toContain("could not be read again after the load");
});

test("after a fork heals, the report lists each reversed transaction and whether it was included again", async () => {
  // Only member 3 confirms heights 9 to 11. The main branch later includes all but one of those transactions.
  const chain = plainChain({
    objectives,
    depth: 1,
    contentsOf: (height, branch, planned) => {
      if (branch !== "main") return planned(height);
      if (height === 9) return [];
      return height === 14 ? [...planned(9).filter((id) => id !== "tx-3250"), ...planned(14)] : planned(height);
    },
  });
  chain.view = (member, ms) => ({
    head: chain.heightAt(ms),
    ...(member === 3 && ms < 7_500 && { branch: { name: "side", from: 9 } }),
  });
  const { texts, tables = [], metrics, states } = await judgeSimulated(chain);
  expect(texts.retention).toContain("12 confirmed transactions were reversed, and 11 of them were included again");
  expect(tables[0]?.rows.slice(0, 2)).toEqual([
    ["tx-3250", "9", "no"],
    ["tx-3000", "9", "at height 14"],
  ]);
  expect([metrics.lost_transactions, states.recovery, states["catch-up"]]).toEqual([1, "held", "held"]);
});

describe("final blocks that a member returned earlier but not after the load", () => {
  const lacks = (isMissing: (height: number) => boolean, answer: "absent" | "refused") =>
    judgeShape(plainShape, undefined, 1, (member, ms, height) =>
      member === 1 && ms > 10_000 && height !== undefined && isMissing(height) ? answer : undefined,
    );

  test("violate retention if the member denies having them and still returns older ones", async () => {
    const { verdict, texts } = await lacks((height) => height >= 14 && height <= 18, "absent");
    expect([verdict, texts.retention]).toEqual([
      "fail",
      expect.stringContaining("member-1 no longer returns 5 final blocks"),
    ]);
  });

  test("are unknown if the member only returns errors for them", async () => {
    expect((await lacks((height) => height >= 14 && height <= 18, "refused")).states.retention).toBe("unknown");
  });

  test("may have been pruned if they are the oldest", async () => {
    expect((await lacks((height) => height <= 18, "absent")).verdict).toBe("pass");
  });

  test("violate retention if they are the oldest and the members are archive nodes", async () => {
    const { verdict, texts } = await judgeShape(
      { ...plainShape, isArchive: true },
      undefined,
      1,
      (member, ms, height) =>
        member === 1 && ms > 10_000 && height !== undefined && height <= 18 ? "absent" : undefined,
    );
    expect([verdict, texts.retention]).toEqual(["fail", expect.stringContaining("`chain.archive` is set")]);
  });

  test.each([2, 3, 10])("violate retention if the member denies them at one in %i requests", async (period) => {
    let requests = 0;
    const { verdict, texts } = await lacks((height) => height <= 18 && ++requests % period === 0, "absent");
    expect([verdict, texts.retention]).toEqual(["fail", expect.stringContaining("member-1 sometimes denies")]);
  });

  test("are kept if the member denies each of them only once", async () => {
    const denied = new Set<number>();
    const isFirstRequest = (height: number): boolean => denied.size < denied.add(height).size;
    expect((await lacks((height) => height >= 14 && height <= 18 && isFirstRequest(height), "absent")).verdict).toBe(
      "pass",
    );
  });

  test("may have been pruned if only checkpoints remain between them", async () => {
    const { verdict, texts } = await lacks((height) => height <= 18 && height % 4 !== 0, "absent");
    expect(verdict, JSON.stringify(texts)).toBe("pass");
  });
});

test.each([
  [true, Number.POSITIVE_INFINITY, "violated"],
  [true, 12_500, "held"],
  [false, Number.POSITIVE_INFINITY, "held"],
])(
  "with archive %s, old blocks that lack their transactions until %d ms leave retention %s",
  async (isArchive, untilMs, state) => {
    const chain = plainChain({ isArchive, blockMs: 100 });
    let isEmptied = false;
    chain.view = (_, ms) => {
      isEmptied = ms > 10_000 && ms < untilMs;
      return { head: chain.heightAt(ms) };
    };
    chain.contentsOf = (height, _, planned) => (isEmptied && height < 40 ? [] : planned(height));
    expect((await judgeSimulated(chain)).states.retention).toBe(state);
  },
);

test.each([
  [["old"], true, "held", "held"],
  [["other"], false, "violated", "held"],
  [[], false, "held", "held"],
  [[], true, "held", "violated"],
])(
  "after a wipe, a member lists %j in blocks from long before the run, with archive %s",
  async (listed, isArchive, ...expected) => {
    const chain = plainChain({ isArchive, faults: [{ kind: "wipe", actedAtMs: 2_000 }] }, 5_000);
    chain.view = (member, ms) => ({ head: chain.heightAt(ms), branch: { name: `${member}`, from: 0 } });
    chain.hashOf = (height) => `block-${height}`;
    chain.contentsOf = (height, member, planned) =>
      height > 1_000 ? planned(height) : member === "2" ? listed : ["old"];
    const { states } = await judgeSimulated(chain);
    expect([states.agreement, states.retention]).toEqual(expected);
  },
);

test.each([
  ["a partition of the member", [1], "member-1", 2_000, 12_000, "held"],
  ["a partition of other members", [1], "member-2", 2_000, 12_000, "unknown"],
  ["a later partition", [1], "member-1", 12_500, 12_900, "unknown"],
  ["a partition from which the member had recovered", [1], "member-1", 1_000, 1_100, "unknown"],
  ["a partition that explains only the first of two", [1, 2], "member-1", 2_000, 12_000, "unknown"],
])("holes in the storage with %s", async (_, members, to, actedAtMs, healedAtMs, state) => {
  const { spec, observations } = await observeShape(plainShape, undefined, 1, (member, _, height = 0) =>
    members.includes(member) && Math.abs(height - 14 - 4 * member) <= 1 ? "absent" : undefined,
  );
  const faults = [{ kind: "partition" as const, links: [{ from: "member-0", to }], actedAtMs, healedAtMs }];
  expect(observations[0]?.holes).toHaveLength(members.length);
  expect(judgeObserved(spec, observations, { objectives, faults }).states.retention).toBe(state);
});
