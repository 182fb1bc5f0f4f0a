import { expect, test } from "vitest";
import { BlockIndex } from "../../../../checkers/chain/record/block-index.ts";

function firstOrphanOf(isLinked: (height: number) => boolean) {
  const index = new BlockIndex();
  const member = { group: "member", ordinal: 0, pod: "member-0", url: "http://member-0" };
  for (let height = 1; height <= 20; height += 1) {
    const parent = isLinked(height) ? `block ${height - 1}` : `other ${height - 1}`;
    index.addFinal(height, index.add(member, height, { hash: `block ${height}`, parent, transactions: [] }));
  }
  return index.firstOrphan();
}

test("blocks that stop naming the block below them as their parent are orphans", () => {
  expect(firstOrphanOf((height) => height < 12)).toEqual({ height: 12, blocks: 9 });
});

test.each([
  ["all parents match", () => true],
  ["parents use another hash from the start", () => false],
  ["a parent is one of several", (height: number) => height < 8 || height % 3 === 0],
])("there are no orphans if %s", (_, isLinked) => {
  expect(firstOrphanOf(isLinked)).toBeUndefined();
});
