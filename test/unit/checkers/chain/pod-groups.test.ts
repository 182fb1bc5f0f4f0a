import { expect, test } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { judgeSimulated, plainChain, type SimulatedChain, type View } from "../../../support/chains/simulated-chain.ts";

/** Judges a simulated network of four members, a full node (ordinal 4) and a database pod that serves no chain. */
function judgeWith(
  change: (ordinal: number, head: number, ms: number) => Partial<View>,
  changes: Partial<SimulatedChain> = {},
) {
  const chain: SimulatedChain = plainChain({
    groupPods: [{ group: "rpc", followsChain: true }, { group: "db" }],
    view: (ordinal, ms) =>
      ordinal === chain.members + 1
        ? undefined
        : { head: chain.heightAt(ms), ...change(ordinal, chain.heightAt(ms), ms) },
    ...changes,
  });
  return judgeSimulated(chain);
}

test.each([1, 3])(
  "with %i workers, compares the blocks of groups that follow the chain and ignores other groups",
  async (workers) => {
    const { verdict, texts } = await judgeWith(() => ({}), { workers });
    expect(verdict).toBe("pass");
    expect(texts.agreement).toMatch(/compared at 4 members and 1 other pod$/);
    expect(texts["catch-up"]).toMatch(/^4 members and 1 other pod reached/);
  },
);

test("a stuck full node fails the run and is named in the violation", async () => {
  const { verdict, violations } = await judgeWith((ordinal, head) =>
    ordinal === 4 ? { head: Math.min(head, 9) } : {},
  );
  expect(verdict).toBe("fail");
  expect(violations).toMatchObject([{ kind: "stuck-member", cause: "member-rpc-0 never caught up" }]);
});

test.each([3, 8])(
  "a load balancer without peers fails the run if one of its backends stays at height %i",
  async (height) => {
    const { violations } = await judgeWith((ordinal, head, ms) =>
      ordinal === 4 && Math.floor(ms / 200) % 5 === 2 ? { head: Math.min(head, height) } : {},
    );
    expect(violations).toContainEqual(expect.objectContaining({ cause: "member-rpc-0 never caught up" }));
  },
);

test("a full node with conflicting final blocks is named in a forked-chain violation", async () => {
  const { violations } = await judgeWith((ordinal) => (ordinal === 4 ? { branch: { name: "other", from: 11 } } : {}));
  expect(violations).toMatchObject([{ kind: "forked-chain", text: expect.stringContaining("but member-rpc-0") }]);
});

test("a full node whose blocks cannot be read makes the run invalid", async () => {
  const { verdict, texts } = await judgeWith((ordinal) => (ordinal === 4 ? { keeps: 0 } : {}));
  expect(verdict).toBe("invalid");
  expect(texts.agreement).toContain("member-rpc-0");
});

test("the catch-up time of a full node starts when the fault on the member that it syncs from ends", async () => {
  const members = [{ ordinal: 0, goneAtMs: 3_000 }] as FaultEvidence["members"];
  const { metrics } = await judgeWith(
    (ordinal, _, ms) => (ordinal >= 3 && ms > 3_000 && ms < 10_000 ? { head: 8 } : {}),
    {
      faults: [{ actedAtMs: 3_000, forMs: 6_000, members }],
    },
  );
  expect(metrics["catch_up_time.4"]).toBeLessThan(2_000);
  expect(metrics["catch_up_time.3"]).toBeGreaterThan(4_000);
});

test("a run is invalid if a partition leaves a twin (a duplicated validator) with only a full node and no honest validator", async () => {
  const linkGroups = {
    from: ["member-0", "member-1", "member-2", "member-3"],
    to: ["member-4", "member-rpc-0"],
    bothWays: true,
  };
  const cut = { actedAtMs: 5_000, healedAtMs: 10_000, linkGroups, shape: { ...unshapedLink, cut: true } };
  const { verdict, texts } = await judgeWith(() => ({}), { members: 5, twins: [0], faults: [cut] });
  expect(verdict).toBe("invalid");
  expect(texts.twins).toContain("did not leave each copy with honest members of its own");
});
