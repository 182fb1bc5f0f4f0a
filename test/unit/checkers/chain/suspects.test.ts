import { expect, test } from "vitest";
import { judgeSimulated, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

const all = ["v0", "v1", "v2", "v3"];
const heightAt = (ms: number) => 5 + Math.floor(ms / 250);
const identityOf: SimulatedChain["identityOf"] = (member, ms) => (member === 3 && ms > 6_000 ? "new" : `v${member}`);

/** Member 3 restarts at 5 s, near height 25. If it is silent, it takes no part in the later blocks. */
function judge(isSilent: boolean, changes: Partial<SimulatedChain>) {
  const height = changes.heightAt ?? heightAt;
  return judgeSimulated(
    plainChain({
      members: all.length,
      blockMs: 250,
      view: (member, ms) => (member === 3 && ms > 5_000 && ms < 6_000 ? undefined : { head: height(ms) }),
      validatorsIn: (at) => {
        const signers = isSilent && at > 25 ? all.slice(0, 3) : all;
        return { proposer: signers[at % signers.length], signers };
      },
      ...changes,
    }),
  );
}

test("a silent validator whose member has a new address is reported with both addresses", async () => {
  const { violations, texts } = await judge(true, { identityOf });
  expect(violations?.map(({ cause }) => cause)).toEqual([
    "member-3 changed its validator address from v3 to new, and validator member-3 did not sign enough blocks",
  ]);
  expect(texts.participation).not.toContain("if that is normal");
});

test("a halt names the member that lost its key, although no block shows its silence", async () => {
  const { violations } = await judge(false, { identityOf, heightAt: (ms) => heightAt(Math.min(ms, 5_000)) });
  expect(violations?.[0]?.cause).toBe(
    "member-3 changed its validator address from v3 to new, and the chain halted at height 25",
  );
});

test("a halt without a silent validator names no member, and keeps its advice", async () => {
  const { violations, texts } = await judge(false, { heightAt: (ms) => heightAt(Math.min(ms, 5_000)) });
  expect(violations?.[0]?.cause).toBe("the chain halted at height 25");
  expect(texts.recovery).toContain("if that is normal");
});

test("a new address without damage is only a warning, which has the time of the first answer after the restart", async () => {
  const { verdict, warnings } = await judge(false, { identityOf });
  expect([verdict, warnings]).toMatchObject([
    "pass",
    [{ text: expect.stringMatching(/^member-3 was the validator v3, and reported the address new at 5\.\d s\.$/) }],
  ]);
});

test("a failed request for the address is no change", async () => {
  const { warnings } = await judge(false, { identityOf: (member, ms) => (ms > 6_000 ? undefined : `v${member}`) });
  expect(warnings).toEqual([]);
});
