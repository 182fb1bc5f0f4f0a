import { expect, test } from "vitest";
import { judgeSimulated, plainChain } from "../../../support/chains/simulated-chain.ts";

/** Returns an archive that is watched from 20 blocks below its head. `listed` returns the transactions of block 70 at member 2. */
function wipedChain(listed: () => string[], isArchive = true, head = 146) {
  const chain = plainChain({ isArchive, faults: [{ kind: "wipe", actedAtMs: 2_000 }] }, head);
  chain.view = (member, ms) => ({ head: chain.heightAt(ms), branch: { name: `${member}`, from: 0 } });
  chain.hashOf = (height) => `block-${height}`;
  chain.contentsOf = (height, member, planned) =>
    height !== 70 ? planned(height) : member === "2" ? listed() : ["old"];
  return chain;
}

function failingTimes(count: number): () => string[] {
  let requests = 0;
  return () => {
    requests += 1;
    if (requests <= count) throw new Error("internal error");
    return ["old"];
  };
}

test.each([
  [true, 125],
  [false, 32],
])("with archive %s, the result says that %i earlier heights were compared", async (isArchive, count) => {
  const { texts } = await judgeSimulated(wipedChain(() => ["old"], isArchive));
  expect(texts.agreement).toContain(`after the wipe, ${count} of 125 earlier heights were compared`);
});

test.each([
  ["has other transactions", () => ["other"], "violated", "held"],
  ["has lost its transactions", () => [], "held", "violated"],
  ["can never be read", failingTimes(Number.POSITIVE_INFINITY), "held", "unknown"],
  ["can be read at the fourth attempt", failingTimes(3), "held", "held"],
])("after a wipe, a single old block of an archive %s", async (_, listed, ...expected) => {
  const { states } = await judgeSimulated(wipedChain(listed));
  expect([states.agreement, states.retention]).toEqual(expected);
});

test("brief failures at other heights do not hide a block that can never be read", async () => {
  const chain = wipedChain(failingTimes(Number.POSITIVE_INFINITY));
  const { contentsOf } = chain;
  const failingOnce = new Set([1, 5, 9, 13, 17]);
  chain.contentsOf = (height, member, planned) => {
    if (member === "2" && failingOnce.delete(height)) throw new Error("too many requests");
    return contentsOf?.(height, member, planned) ?? [];
  };
  expect((await judgeSimulated(chain)).states.retention).toBe("unknown");
});

test.each([
  ["a sound archive", [] as number[], "held"],
  ["an archive that lacks one block", [1], "unknown"],
])("if every first request is refused, each one is repeated: %s", async (_, broken, expected) => {
  const chain = wipedChain(() => ["old"], true, 1_020);
  const requested = new Set<number>();
  const served = new Set<number>();
  chain.contentsOf = (height, member, planned) => {
    if (member !== "2" || height > 990) return planned(height);
    const isRefused = !requested.has(height) || broken.includes(height);
    requested.add(height);
    if (isRefused) throw new Error("too many requests");
    served.add(height);
    return planned(height);
  };
  const { states } = await judgeSimulated(chain);
  expect([states.retention, requested.size - served.size]).toEqual([expected, broken.length]);
});

test("the comparison of an archive continues after a burst of refused requests", async () => {
  const chain = wipedChain(() => ["other"], true, 1_020);
  const { contentsOf } = chain;
  const refuse = failingTimes(40);
  chain.contentsOf = (height, member, planned) => {
    if (member === "2" && height < 990) refuse();
    return contentsOf?.(height, member, planned) ?? [];
  };
  expect((await judgeSimulated(chain)).states.agreement).toBe("violated");
});
