import { expect, test } from "vitest";
import { limits } from "../../../../checkers/shared/liveness/limits.ts";
import { unshapedLink } from "../../../../schema/links/links.ts";
import { judgeSimulated, plainChain } from "../../../support/chains/simulated-chain.ts";

const blockMs = 500;
const partition = { actedAtMs: 6_000, healedAtMs: 8_000, links: [], shape: { ...unshapedLink, cut: true } };
const syncedAtMs = 30_000;

/** Returns the time whose chain member 3 has, if it syncs steadily after the partition. */
function syncing(ms: number): number {
  const progress = Math.max(0, (ms - partition.healedAtMs) / (syncedAtMs - partition.healedAtMs));
  return Math.min(ms, partition.actedAtMs + progress * (syncedAtMs - partition.actedAtMs));
}

/** Judges a chain whose validator 3 takes part before the partition, and later whenever `works` says so. */
function judge(works: (ms: number) => boolean, timeOf = syncing) {
  const chain = plainChain({ blockMs, faults: [partition] }, 0);
  chain.view = (member, ms) => ({ head: chain.heightAt(member === 3 ? timeOf(ms) : ms) });
  chain.validatorsIn = (height) => {
    const ms = height * blockMs;
    const signers = ["v0", "v1", "v2", ...(ms < partition.actedAtMs || works(ms) ? ["v3"] : [])];
    return { signers, proposer: signers[height % signers.length] };
  };
  return judgeSimulated(chain);
}

test("a validator need not make up for the blocks that it missed while it synced", async () => {
  const { verdict, endedAtMs } = await judge((ms) => ms > syncedAtMs);
  expect(verdict).toBe("pass");
  expect(endedAtMs).toBeLessThan(syncedAtMs + limits.afterSyncMs + 3_000);
});

test.each([
  ["never votes after its sync", () => false],
  ["stops again 12 s after its sync", (ms: number) => ms > syncedAtMs && ms < syncedAtMs + 12_000],
  ["works for only 4 s in 10 after its sync", (ms: number) => ms > syncedAtMs && ms % 10_000 < 4_000],
])("a validator that %s fails the run", async (_, works) => {
  expect((await judge(works)).states.participation).toBe("violated");
});

test("a validator that was silent although it had the blocks is watched until it has made up for them", async () => {
  const relapses = (ms: number) => ms > syncedAtMs && ms < syncedAtMs + 20_000;
  expect((await judge(relapses, (ms) => ms)).states.participation).toBe("violated");
});

test("a validator whose member never catches up violates both properties", async () => {
  const stuck = (ms: number) => Math.min(ms, partition.actedAtMs);
  expect((await judge(() => false, stuck)).states).toMatchObject({ participation: "violated", "catch-up": "violated" });
});
