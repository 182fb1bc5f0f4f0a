import { expect, test } from "vitest";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import type { UnseatedReason } from "../../../../workloads/core/validator-set.ts";
import { judgeSimulated, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

const all = ["v0", "v1", "v2", "v3", "v4"];
/** Blocks come every 250 ms from height 5. This fault lasts from height 13 to height 37. */
const downtime = {
  kind: "kill",
  applied: true,
  actedAtMs: 2_000,
  members: [{ pod: "member-0", goneAtMs: 2_000, readyAtMs: 8_000 }],
} as Partial<FaultEvidence>;

interface Seats {
  /** Returns the validator without a seat at a height, and the reason. */
  readonly unseated: (height: number) => readonly [string, UnseatedReason];
  readonly isSilent?: (validator: string, height: number) => boolean;
}

function judge({ unseated, isSilent = () => false }: Seats, changes: Partial<SimulatedChain> = {}) {
  const seatedAt = (height: number) => all.filter((name) => name !== unseated(height)[0]);
  const chain = plainChain({
    members: all.length,
    operatedPods: all.map((_, ordinal) => `member-${ordinal}`),
    blockMs: 250,
    validatorsIn: (height) => {
      const signers = seatedAt(height - 1).filter((name) => !isSilent(name, height));
      // As in CometBFT, a validator that gets a seat starts more than a rotation behind the others.
      const due = signers.filter((name) => [2, 3, 4, 5, 6, 7].every((age) => seatedAt(height - age).includes(name)));
      return { proposer: due[height % due.length], signers };
    },
    validatorSetAt: (height) => ({
      weights: new Map(seatedAt(height).map((name) => [name, 1])),
      unseated: new Map([unseated(height)]),
    }),
    ...changes,
  });
  return judgeSimulated(chain);
}

const alternating: Seats["unseated"] = (height) => [Math.floor(height / 6) % 2 === 0 ? "v4" : "v3", "outranked"];
const isDown: Seats["isSilent"] = (validator, height) => validator === "v0" && height > 13 && height < 37;

/** Member 0 is jailed from height 25 on. Afterward, it has its seat again, unless it is `pending`. */
function jailedUntil(until: number, reason?: "pending"): Seats["unseated"] {
  return (height) => {
    if (height >= 25 && height < until) return ["v0", "jailed"];
    return height >= until && reason !== undefined ? ["v0", reason] : ["v4", "outranked"];
  };
}

test("candidates may take turns for a seat", async () => {
  const { verdict, texts } = await judge({ unseated: alternating });
  expect([verdict, texts.participation]).toEqual([
    "pass",
    expect.stringMatching(/^5 validators signed .*; the set changed \d+ times$/),
  ]);
});

test("a candidate that never signs while it has a seat does not pass, although another one replaces it", async () => {
  const { verdict, texts } = await judge({ unseated: alternating, isSilent: (validator) => validator === "v4" });
  expect([verdict, texts.participation]).toEqual(["fail", expect.stringContaining("member-4 did not sign")]);
});

test("a validator without a member fails the run if it keeps its seat, and is ignored once it is jailed", async () => {
  const isSilent = (validator: string) => validator === "v4";
  const kept = await judge({ unseated: () => ["v3", "outranked"], isSilent }, { members: 4 });
  expect([kept.verdict, kept.texts.participation]).toEqual(["fail", expect.stringContaining("v4 did not propose")]);
  const unseated: Seats["unseated"] = (height) => (height < 25 ? ["v3", "outranked"] : ["v4", "jailed"]);
  expect((await judge({ unseated, isSilent }, { members: 4 })).verdict).toBe("pass");
});

test("a pass names the candidate that never had a seat, and says that the set did not change", async () => {
  const { verdict, blindSpots } = await judge({ unseated: () => ["v4", "outranked"] });
  expect(verdict).toBe("pass");
  expect(blindSpots).toContain("whether member-4 can sign, with too little stake for a seat during the run");
  expect(blindSpots).toContain("changes of the validator set: there were none");
});

test("a validator that is jailed for a downtime passes if it signs again", async () => {
  const { verdict, texts } = await judge({ unseated: jailedUntil(45), isSilent: isDown }, { faults: [downtime] });
  expect([verdict, texts.participation]).toEqual([
    "pass",
    expect.stringContaining("member-0 signed again after being jailed"),
  ]);
});

test.each([
  ["stays jailed", jailedUntil(Number.POSITIVE_INFINITY), "is still jailed"],
  ["is unjailed, but gets no seat", jailedUntil(45, "pending"), "has enough stake for a seat, but has none"],
])("a validator that %s fails the run, also after a request", async (_, unseated, reason) => {
  const request = {
    kind: "request",
    actedAtMs: 5_000,
    answers: [{ pod: "member-1", atMs: 5_100, ok: true, text: "" }],
  };
  const faults = [downtime, request as Partial<FaultEvidence>];
  const { verdict, texts } = await judge({ unseated, isSilent: isDown }, { faults });
  expect([verdict, texts.participation]).toEqual(["fail", expect.stringMatching(`member-0 ${reason}`)]);
});

test.each([
  ["member-1", "invalid", "nobody could unjail"],
  ["member-0", "fail", "is still jailed"],
])("if the driver operates only %s, a jailed member-0 makes the run %s", async (pod, expected, text) => {
  const seats = { unseated: jailedUntil(Number.POSITIVE_INFINITY), isSilent: isDown };
  const { verdict, texts } = await judge(seats, { faults: [downtime], operatedPods: [pod] });
  expect([verdict, texts.participation]).toEqual([expected, expect.stringContaining(text)]);
});

test.each([
  ["without a fault", isDown, []],
  ["although it had missed no block of the run", () => false, [downtime]],
])("a validator that is jailed %s fails the run, even if it returns", async (reason, isSilent, faults) => {
  const { verdict, texts } = await judge({ unseated: jailedUntil(45), isSilent }, { faults });
  expect([verdict, texts.participation]).toEqual(["fail", `validator member-0 was jailed ${reason}, at height 25`]);
});

test("sets that cannot be read make the run invalid", async () => {
  const validatorSetAt = () => {
    throw new Error("pruned");
  };
  const { verdict, texts } = await judge({ unseated: alternating }, { validatorSetAt });
  expect([verdict, texts.participation]).toEqual(["invalid", expect.stringContaining("pruned")]);
});

test.each([
  ["v0", 6],
  ["v4", 1],
])(
  "quorum_gap uses the chain's weights: with members 0 and 1 down and %s unseated, it is %d s",
  async (unseated, seconds) => {
    const members = ["member-0", "member-1"].map((pod) => ({ pod, goneAtMs: 4_000, readyAtMs: 10_000 }));
    const { metrics } = await judge(
      { unseated: () => [unseated, "outranked"] },
      {
        faults: [{ actedAtMs: 4_000, members } as Partial<FaultEvidence>],
        blockMs: 1_000,
        heightAt: (ms) => 5 + Math.floor((ms < 10_000 ? Math.min(ms, 4_000) : ms - 5_000) / 1_000),
      },
    );
    expect(Math.round((metrics.quorum_gap ?? 0) / 1_000)).toBe(seconds);
  },
);

test("the advice for validators that cannot be read in one block points to that block, not to conformance", async () => {
  const validatorsIn = (height: number) => {
    if (height === 10) throw new Error("json.commit[3] is null");
    return { signers: all };
  };
  const { verdict, unknown } = await judgeSimulated(plainChain({ validatorsIn }));
  expect(verdict).toBe("invalid");
  expect(unknown?.[0]).toMatchObject({
    text: expect.stringContaining("height 10: json.commit[3] is null"),
    fix: expect.stringMatching(/^Adapt the expression in network.chain.block to that block/),
  });
});
