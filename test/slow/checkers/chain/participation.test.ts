import { describe, expect, test } from "vitest";
import type { BlockValidators } from "../../../../workloads/core/connector.ts";
import { judgeSimulated, loadToMs, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

const all = ["v0", "v1", "v2", "v3"];
const without = (name: string): string[] => all.filter((other) => other !== name);
/** Blocks come every 250 ms, and this one at 6 s. */
const changeAt = 29;

const signedBy = (signers: string[], height: number): BlockValidators => ({
  proposer: signers[height % signers.length],
  signers,
});
const judge = (validatorsIn: NonNullable<SimulatedChain["validatorsIn"]>, changes: Partial<SimulatedChain> = {}) =>
  judgeSimulated(plainChain({ blockMs: 250, validatorsIn, ...changes }));
const v3FallsSilent = (height: number) => signedBy(height < changeAt ? all : without("v3"), height);
const request = {
  kind: "request",
  request: {},
  actedAtMs: 5_000,
  answers: [{ pod: "member-0", atMs: 5_100, ok: true, text: "" }],
};
const withRequest = { faults: [request] } as Partial<SimulatedChain>;

test("a chain whose blocks name no validators has no such property, and says so", async () => {
  const { states, blindSpots } = await judgeSimulated(plainChain());
  expect(states).not.toHaveProperty("participation");
  expect(blindSpots).toContain("validator participation: `chain.block` has no `signers` or `proposer`");
});

test("a validator that never signs again fails the run and is named as its member", async () => {
  const { verdict, texts } = await judge(v3FallsSilent);
  expect(verdict).toBe("fail");
  expect(texts.participation).toMatch(/^validator member-3 did not sign enough blocks: 0 of 1\d\d blocks had the vote/);
});

test("the run waits for a validator that resumes after the load", async () => {
  const { verdict, texts } = await judge((height) => (height > 90 ? signedBy(all, height) : v3FallsSilent(height)));
  expect([verdict, texts.participation]).toEqual(["pass", "4 validators signed at the end of the load"]);
});

test("the run does not wait for another turn of validators that vote and have missed no turn", async () => {
  const { verdict, endedAtMs } = await judge((height) => signedBy(all, height), { blockMs: 1_000, operations: [] });
  expect(verdict).toBe("pass");
  expect(endedAtMs).toBeLessThan(loadToMs + 1_000);
});

test("a validator that is silent for too few blocks makes the run invalid", async () => {
  const slow = (height: number) => ({ proposer: (height < 6 ? all : without("v3"))[height % (height < 6 ? 4 : 3)] });
  const { verdict, states } = await judge(slow, { blockMs: 6_000 });
  expect([verdict, states.participation]).toEqual(["invalid", "unknown"]);
});

test("a waiver of `recovery` does not hide a validator that may be silent", async () => {
  const slow = (height: number) => ({ proposer: (height < 6 ? all : without("v3"))[height % (height < 6 ? 4 : 3)] });
  const dropsLater = (_: string, sentMs: number) => (sentMs < 5_000 ? [7] : []);
  const { states } = await judge(slow, { blockMs: 6_000, waive: ["recovery"], inclusionHeights: dropsLater });
  expect(states.participation).toBe("unknown");
});

test("a validator that signs but never proposes again fails the run", async () => {
  const { verdict, texts } = await judge((height) => ({ ...v3FallsSilent(height), signers: all }));
  expect([verdict, texts.participation]).toEqual(["fail", expect.stringContaining("member-3 did not propose")]);
});

test("a validator that proposes passes, although its votes always arrive after the quorum", async () => {
  const { verdict, texts } = await judge((height) => ({ ...signedBy(all, height), signers: without("v3") }));
  expect([verdict, texts.participation]).toEqual(["pass", "4 validators proposed at the end of the load"]);
});

test("a validator that is absent from every commit fails the run, unless the set is larger than the network", async () => {
  const oneAbsent = (height: number) => ({ ...signedBy(without("v3"), height), validators: [...without("v3"), ""] });
  expect((await judge(oneAbsent)).verdict).toBe("fail");
  expect((await judge(oneAbsent, { members: 3 })).verdict).toBe("pass");
});

test("the signatures that members keep for one block are combined", async () => {
  const ownQuorum = (height: number, member: number) => ({
    ...signedBy(all, height),
    signers: height < changeAt || member === 3 ? all : without("v3"),
  });
  expect((await judge(ownQuorum)).verdict).toBe("pass");
});

test("a validator that keeps missing streaks of blocks fails the run, but one streak passes", async () => {
  const missesUntil = (lastHeight: number) => (height: number) =>
    signedBy(height < changeAt || height > lastHeight || (height - changeAt) % 32 >= 26 ? all : without("v3"), height);
  const { verdict, texts } = await judge(missesUntil(Number.POSITIVE_INFINITY));
  expect([verdict, texts.participation]).toEqual([
    "fail",
    expect.stringMatching(/member-3 did not sign enough blocks/),
  ]);
  expect((await judge(missesUntil(changeAt + 26))).verdict).toBe("pass");
});

test("a leader that loses its role is not silent", async () => {
  const { verdict, texts } = await judge((height) => ({ proposer: height < changeAt ? "v0" : "v1" }));
  expect([verdict, texts.participation]).toEqual(["pass", expect.stringContaining("the proposer does not rotate")]);
});

describe("a chain that names only its proposers", () => {
  const proposedBy = (names: string[], height: number) => ({ proposer: names[height % names.length] });
  /** The load ends at height 18, so the last turn of v3 is among its last three blocks. */
  const v3StopsLate = (height: number) => proposedBy(height <= 15 ? all : without("v3"), height);
  const everySecond = { blockMs: 1_000 };

  test("does not pass if a validator stops proposing within the last two turns of the load", async () => {
    const { verdict, texts } = await judge(v3StopsLate, everySecond);
    expect([verdict, texts.participation]).toEqual(["fail", expect.stringContaining("member-3 did not propose")]);
  });

  test("waits for that validator even if blocks take long to become final", async () => {
    const { states } = await judge(v3StopsLate, { ...everySecond, depth: 12 });
    expect(states.participation).toBe("violated");
  });

  test("passes once every validator has proposed after the load", async () => {
    const { verdict, texts } = await judge((height) => proposedBy(all, height), everySecond);
    expect([verdict, texts.participation]).toEqual(["pass", "4 validators proposed at the end of the load"]);
  });
});

describe.each([
  ["signers", (height: number) => signedBy(without("v3"), height)],
  ["only proposers", (height: number) => ({ proposer: without("v3")[height % 3] })],
])("a member that is in no block of a chain that names %s", (_, validatorsIn) => {
  test("fails the run if it reports a validator", async () => {
    const { verdict, texts } = await judge(validatorsIn);
    expect([verdict, texts.participation]).toEqual(["fail", expect.stringContaining("validator member-3 did not")]);
  });

  test("makes the run invalid if the request for its validator fails, and the result has the error", async () => {
    const { verdict, texts } = await judge(validatorsIn, {
      identityOf: (member) => (member === 3 ? undefined : `v${member}`),
    });
    expect([verdict, texts.participation]).toEqual(["invalid", expect.stringContaining("failed at member-3: no key")]);
  });

  test.each([
    ["reports no validator", ""],
    ["reports the validator of another member", "v2"],
  ])("fails the run if it %s", async (_, identity) => {
    const identityOf = (member: number) => (member === 3 ? identity : `v${member}`);
    const { verdict, texts } = await judge(validatorsIn, { identityOf });
    expect([verdict, texts.participation]).toEqual(["fail", expect.stringContaining("validator unnamed 1 did not")]);
  });

  test("leaves the property unchecked if it may not be a validator", async () => {
    const { states, texts } = await judge(validatorsIn, { hidesIdentities: true });
    expect([states.participation, texts.participation]).toEqual([
      "not-checked",
      expect.stringContaining("the blocks name only 3 of 4 members"),
    ]);
  });
});

test("a member that does not report its validator passes if the blocks name enough validators", async () => {
  const identityOf = (member: number) => (member === 3 ? undefined : `v${member}`);
  expect((await judge((height) => signedBy(all, height), { identityOf })).states.participation).toBe("held");
});

test("no validator is silent because the members and the blocks use different names", async () => {
  const renamed = all.map((name) => `key-${name}`);
  expect((await judge((height) => signedBy(renamed, height))).states.participation).toBe("held");
});

test("the load continues until each of 60 validators has had its turn", async () => {
  const rare = (height: number) => ({ proposer: `v${height % 60}` });
  const { verdict, states } = await judge(rare, { members: 60, blockMs: 1_000 });
  expect([verdict, states.participation]).toEqual(["pass", "held"]);
});

describe("a validator that leaves the set", () => {
  const leavesAt = (leaveHeight: number) => (height: number) => ({
    ...v3FallsSilent(height),
    validators: height < leaveHeight ? all : without("v3"),
  });

  test("is excused if it took part until then and another one replaces it", async () => {
    const rotated = (height: number) => {
      const validators = height < changeAt ? all : [...without("v3"), "v4"];
      return { ...signedBy(validators, height), validators };
    };
    const { verdict, texts } = await judge(rotated);
    expect([verdict, texts.participation]).toEqual(["pass", expect.stringContaining("1 other left the set")]);
  });

  test.each([changeAt, changeAt + 20])(
    "at height %d fails the run, unless a request may have removed it",
    async (height) => {
      expect((await judge(leavesAt(height))).verdict).toBe("fail");
      expect((await judge(leavesAt(height), withRequest)).verdict).toBe("pass");
    },
  );

  test("cannot be distinguished from a silent one after a request, if the blocks do not show the set", async () => {
    expect((await judge(v3FallsSilent, withRequest)).states.participation).toBe("unknown");
  });
});

describe("evidence of double signing", () => {
  const against = (names: string[]) => (height: number) => ({
    ...signedBy(all, height),
    evidence: height === changeAt ? names : [],
  });
  const withTwin = { members: 5, twins: [0] };

  test("fails the run", async () => {
    const { verdict, texts } = await judge(against(["v2"]));
    expect([verdict, texts.equivocation]).toEqual([
      "fail",
      `member-2 signed conflicting votes; the first evidence is in block ${changeAt}`,
    ]);
  });

  test("is expected only against a member with a twin", async () => {
    expect((await judge(against(["v0"]), withTwin)).states.equivocation).toBe("held");
    expect((await judge(against(["v2"]), withTwin)).states.equivocation).toBe("violated");
  });

  test("is allowed against as many validators as have twins, if the members do not report their validators", async () => {
    const unnamed = { ...withTwin, hidesIdentities: true } as const;
    expect((await judge(against(["v0"]), unnamed)).states.equivocation).toBe("held");
    expect((await judge(against(["v0", "v2"]), unnamed)).states.equivocation).toBe("violated");
  });
});

test("an expression that does not fit the blocks makes the run invalid", async () => {
  const { verdict, texts } = await judge(() => {
    throw new Error('"json.commit" cannot be found in the answer');
  });
  expect([verdict, texts.participation]).toEqual(["invalid", expect.stringContaining('"json.commit" cannot be found')]);
});
