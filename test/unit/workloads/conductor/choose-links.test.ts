import fc from "fast-check";
import { expect, test } from "vitest";
import type { LinkChoice } from "../../../../schema/links/links.ts";
import { chooseLinks } from "../../../../workloads/conductor/network/choose-links.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

const members = (count: number) =>
  Array.from({ length: count }, (_, ordinal) => ({
    pod: `kv-${ordinal}`,
    ordinal,
    role: ordinal === 1 ? "leader" : "follower",
  }));

const chosen = (choice: LinkChoice, count = 5, seed = 1): string[] => {
  const links = chooseLinks(choice, members(count), seededRandom(seed));
  if (typeof links === "string") throw new Error(links);
  return [...links].map(({ from, to }) => `${from.slice(3)}>${to.slice(3)}`).sort();
};

test("links are named by role, ordinal and direction", () => {
  expect(chosen({ isolate: { role: "leader" } }, 3)).toEqual(["0>1", "1>0", "1>2", "2>1"]);
  expect(chosen({ from: { role: "leader" }, to: "others" }, 3)).toEqual(["1>0", "1>2"]);
  expect(chosen({ between: [{ ordinals: [0] }, { ordinals: [2] }] }, 3)).toEqual(["0>2", "2>0"]);
  expect(chosen("all", 3)).toHaveLength(6);
  expect(chosen("ring", 5)).toEqual(["0>2", "0>3", "1>3", "1>4", "2>0", "2>4", "3>0", "3>1", "4>1", "4>2"]);
});

test("a role that nobody holds yet is said, not taken for no links", () => {
  const all = members(3).map((member) => ({ ...member, role: "follower" }));
  expect(chooseLinks({ isolate: { role: "leader" } }, all, seededRandom(1))).toMatch(/1 leader could not be found/);
});

/** Members that reach each other, over others too, when these links are cut. */
function groups(count: number, cut: readonly string[]): number[] {
  const left = new Set(Array.from({ length: count }, (_, index) => index));
  const sizes: number[] = [];
  while (left.size > 0) {
    const found = [...left].slice(0, 1);
    for (const one of found) {
      left.delete(one);
      found.push(...[...left].filter((other) => !cut.includes(`${one}>${other}`) && left.delete(other)));
    }
    sizes.push(found.length);
  }
  return sizes.sort();
}

test("halves are two groups apart, and a bridge is one member that joins them", () => {
  fc.assert(
    fc.property(fc.integer({ min: 3, max: 12 }), fc.nat(), (count, seed) => {
      expect(groups(count, chosen("halves", count, seed))).toEqual(
        [Math.floor(count / 2), Math.ceil(count / 2)].sort(),
      );
      const cut = chosen("bridge", count, seed);
      expect(groups(count, cut)).toEqual([count]);
      const joined = members(count).filter(({ ordinal }) => !cut.some((link) => link.startsWith(`${ordinal}>`)));
      expect(joined).toHaveLength(1);
    }),
  );
});
