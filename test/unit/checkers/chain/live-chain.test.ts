import { expect, test } from "vitest";
import { LiveChain } from "../../../../checkers/chain/record/live-chain.ts";

const second = 1_000_000;

test("the block interval rises during a halt, and returns to normal after it", () => {
  const chain = new LiveChain();
  const intervalAt = (seconds: number) => chain.progress([], seconds * second).blockIntervalMs;
  expect(intervalAt(0)).toBeUndefined();
  chain.block(1, [], 0);
  chain.block(3, [], 4 * second);
  expect([intervalAt(5), intervalAt(20)]).toEqual([2_000, 16_000]);
  chain.block(4, [], 21 * second);
  chain.block(5, [], 23 * second);
  expect(intervalAt(23)).toBe(2_000);
});

test("the transactions of each height count once, in any order", () => {
  const chain = new LiveChain();
  chain.block(1, undefined, 0);
  expect(chain.progress([], 0).transactions).toBeUndefined();
  chain.block(3, ["a"], 0);
  chain.block(2, ["b", "c"], 0);
  chain.block(3, ["a"], 0);
  expect(chain.progress([], 0).transactions).toBe(3);
});

test("a pod that does not respond has no heights, and one without a final block has only a head", () => {
  const endpoint = (ordinal: number) => ({ group: "member", ordinal, pod: `member-${ordinal}`, url: "http://node" });
  const pods = [
    { endpoint: endpoint(0), state: "ok", head: 9, final: 5 },
    { endpoint: endpoint(1), state: "silent", head: 9, final: 5 },
    { endpoint: endpoint(2), state: "no-final", head: 2, final: -1 },
  ] as const;
  expect(new LiveChain().progress(pods, 0).pods).toEqual([
    { pod: "member-0", head: 9, final: 5 },
    { pod: "member-2", head: 2 },
  ]);
});
