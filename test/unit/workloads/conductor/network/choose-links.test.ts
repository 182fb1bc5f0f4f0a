import fc from "fast-check";
import { expect, test } from "vitest";
import type { LinkChoice } from "../../../../../schema/links/links.ts";
import { chooseLinks } from "../../../../../workloads/conductor/network/choose-links.ts";
import { seededRandom } from "../../../../../workloads/core/random.ts";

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

test("selects links by role, ordinal and direction", () => {
  expect(chosen({ isolate: { role: "leader" } }, 3)).toEqual(["0>1", "1>0", "1>2", "2>1"]);
  expect(chosen({ from: { role: "leader" }, to: "others" }, 3)).toEqual(["1>0", "1>2"]);
  expect(chosen({ between: [{ ordinals: [0] }, { ordinals: [2] }] }, 3)).toEqual(["0>2", "2>0"]);
  expect(chosen("all", 3)).toHaveLength(6);
  expect(chosen("ring", 5)).toEqual(["0>2", "0>3", "1>3", "1>4", "2>0", "2>4", "3>0", "3>1", "4>1", "4>2"]);
});

test("returns an error message instead of an empty selection if no member has the role", () => {
  const followers = members(3).map((member) => ({ ...member, role: "follower" }));
  expect(chooseLinks({ isolate: { role: "leader" } }, followers, seededRandom(1))).toMatch(
    /1 leader could not be found/,
  );
});

/** Returns the sizes of the connected components that remain when these links are cut. */
function componentSizes(count: number, cut: readonly string[]): number[] {
  const unvisited = new Set(Array.from({ length: count }, (_, index) => index));
  const sizes: number[] = [];
  while (unvisited.size > 0) {
    const component = [...unvisited].slice(0, 1);
    for (const member of component) {
      unvisited.delete(member);
      component.push(
        ...[...unvisited].filter((other) => !cut.includes(`${member}>${other}`) && unvisited.delete(other)),
      );
    }
    sizes.push(component.length);
  }
  return sizes.sort();
}

test("`halves` splits the members into two groups, and `bridge` leaves them connected through one member", () => {
  fc.assert(
    fc.property(fc.integer({ min: 3, max: 12 }), fc.nat(), (count, seed) => {
      expect(componentSizes(count, chosen("halves", count, seed))).toEqual(
        [Math.floor(count / 2), Math.ceil(count / 2)].sort(),
      );
      const cut = chosen("bridge", count, seed);
      expect(componentSizes(count, cut)).toEqual([count]);
      const bridges = members(count).filter(({ ordinal }) => !cut.some((link) => link.startsWith(`${ordinal}>`)));
      expect(bridges).toHaveLength(1);
    }),
  );
});
