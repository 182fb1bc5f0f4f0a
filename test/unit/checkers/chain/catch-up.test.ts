import { expect, test } from "vitest";
import { judgeSimulated, plainChain } from "../../../support/chains/simulated-chain.ts";

/** Judges a chain with two blocks per second, in which member 3 has the chain of an earlier time. */
function judgeDelayed(timeOf: (ms: number) => number) {
  const chain = plainChain({ blockMs: 500 }, 50);
  const heightAt = (ms: number) => 50 + Math.floor(ms / 500);
  return judgeSimulated({ ...chain, view: (member, ms) => ({ head: heightAt(member === 3 ? timeOf(ms) : ms) }) });
}

/** Returns the time of a load balancer whose every third answer comes from one backend. */
function balancer(backendTimeOf: (ms: number) => number) {
  return (ms: number) => (Math.floor(ms / 200) % 3 === 0 ? backendTimeOf(ms) : ms);
}

test.each([
  ["is always 6 s behind", (ms: number) => ms - 6_000],
  ["keeps pace but stays 6 s behind after a pause", (ms: number) => Math.min(ms, Math.max(6_000, ms - 6_000))],
  ["gains slowly", (ms: number) => Math.min(ms, Math.max(6_000, 6_000 + 1.2 * (ms - 18_000)))],
  ["falls behind, and catches up after the load", (ms: number) => (ms < 6_000 || ms > 20_000 ? ms : 6_000)],
  ["is a load balancer with a backend that is 1 s late", balancer((ms) => ms - 1_000)],
])("a member that %s passes", async (_, timeOf) => {
  const { verdict, texts } = await judgeDelayed(timeOf);
  expect(verdict, JSON.stringify(texts)).toBe("pass");
});

test.each([
  ["imports more slowly than the chain grows", (ms: number) => Math.min(ms, 6_000 + 0.6 * (ms - 6_000))],
  ["is a load balancer with a backend that has stopped", balancer((ms) => Math.min(ms, 6_000))],
])("a member that %s does not catch up", async (_, timeOf) => {
  const { verdict, texts } = await judgeDelayed(timeOf);
  expect([verdict, texts["catch-up"]]).toEqual(["fail", expect.stringContaining("member-3 never caught up")]);
});

test("a member that is always 3 s behind passes, even if it has no final block at the start of the load", async () => {
  const chain = plainChain({ depth: 6, reportsFinal: true }, 0);
  chain.view = (member, ms) => ({ head: chain.heightAt(member === 3 ? ms - 3_000 : ms) });
  const { verdict, texts } = await judgeSimulated(chain);
  expect(verdict, JSON.stringify(texts)).toBe("pass");
});

test("no member is behind blocks that all members have lost", async () => {
  const chain = plainChain();
  const { metrics } = await judgeSimulated({
    ...chain,
    view: (_, ms) => ({ head: ms < 8_000 ? chain.heightAt(ms) : 7 }),
  });
  expect(metrics.catch_up_time).toBeLessThan(1_000);
});

test("a member that stands still again and again fails the run, even if an objective allows each halt", async () => {
  const stalls = (times: number) => (ms: number) => {
    const phaseMs = (ms - 6_000) % 13_000;
    return ms < 6_000 || ms > 6_000 + 13_000 * times || phaseMs > 6_000 ? ms : ms - phaseMs;
  };
  const { verdict, texts } = await judgeDelayed(stalls(99));
  expect([verdict, texts["catch-up"]]).toEqual([
    "fail",
    expect.stringContaining("member-3 kept falling behind: member-3 stopped 3 times"),
  ]);
  expect((await judgeDelayed(stalls(1))).verdict).toBe("pass");
});

test("a chain that halts again and again fails the run, but one that does so once passes", async () => {
  const halts = (times: number) => (ms: number) => {
    const cycles = Math.min(times, Math.max(0, Math.floor((ms - 6_000) / 10_000)));
    const inCycleMs = cycles === times ? 0 : Math.min(6_000, Math.max(0, ms - 6_000 - 10_000 * cycles));
    return 5 + Math.floor((ms - 6_000 * cycles - inCycleMs) / 250);
  };
  const { verdict, texts } = await judgeSimulated(plainChain({ heightAt: halts(99) }));
  expect([verdict, texts.recovery]).toEqual([
    "fail",
    expect.stringMatching(
      /^the chain stopped \d times .* against 250 ms at the start; if that is normal, set `usualGap`$/,
    ),
  ]);
  const objectives = [{ metric: "finality_gap", max: 8_000 }];
  expect((await judgeSimulated(plainChain({ heightAt: halts(99), objectives }))).verdict).toBe("fail");
  expect((await judgeSimulated(plainChain({ heightAt: halts(2), objectives }))).verdict).toBe("pass");
  expect((await judgeSimulated(plainChain({ heightAt: halts(1) }))).verdict).toBe("pass");
});

test("a member that takes long to sync the heights from before the run does not leave agreement unknown", async () => {
  const chain = plainChain({}, 5_000);
  const syncedAtMs = 11_000;
  chain.view = (member, ms) => ({
    head: Math.floor(chain.heightAt(ms) * (member === 3 ? Math.min(1, ms / syncedAtMs) : 1)),
  });
  const { states, texts } = await judgeSimulated(chain);
  expect(states.agreement, JSON.stringify(texts)).toBe("held");
});
