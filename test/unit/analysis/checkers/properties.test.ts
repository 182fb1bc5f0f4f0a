import { describe, expect, test } from "vitest";
import type { BuiltInJudgement } from "../../../../analysis/checkers/judgement.ts";
import { evaluateChecker } from "../../../../analysis/checkers/properties.ts";

type Checker = Parameters<typeof evaluateChecker>[0];
type Requirements = Parameters<typeof evaluateChecker>[2];

const checker: Checker = {
  name: "blocks",
  title: "Blocks",
  properties: { order: { title: "Blocks are in order" }, size: { title: "Blocks are small" } },
  metrics: { swaps: { kind: "count", text: "swapped blocks" }, bytes: { kind: "count", text: "bytes" } },
  violations: { swap: { description: "Blocks were swapped.", property: "order", metric: "swaps", max: 0 } },
};

const held = { held: { order: "9 blocks were read.", size: "9 blocks were measured" } };
const notChecked = { notChecked: { order: "there is one block" } };
const notApplicable = { notApplicable: ["order"] };
const doubt = { unknown: [{ property: "order", text: "a block was unreadable.", fix: "Run again." }] };
const generalGap = { unknown: [{ text: "no block was read.", fix: "Run again." }] };
const violation = { metrics: { swaps: 2 }, violations: [{ kind: "swap", text: "block 3 came before block 2" }] };
const atMost = (max: number, metric = "swaps"): Requirements["objectives"] => [{ metric, kind: "count", max }];

function outcome(result: Partial<BuiltInJudgement>, requirements: Partial<Requirements> = {}, declared = checker) {
  return evaluateChecker(
    declared,
    { metrics: {}, coverage: "Covered.", ...result },
    { objectives: [], ...requirements },
  );
}
const orderOf = (...args: Parameters<typeof outcome>) =>
  outcome(...args).properties.find(({ name }) => name === "order");

test("a property without evidence is unknown, and a gap says so", () => {
  const { properties, judgement } = outcome({ held: { size: "9 blocks were measured" } });
  expect(properties.map(({ state }) => state)).toEqual(["unknown", "held"]);
  expect(judgement.unknown).toMatchObject([{ property: "order", text: expect.stringContaining("no evidence") }]);
});

test("a property that held has its title and its evidence as a clause", () => {
  expect(orderOf(held)).toEqual({
    name: "order",
    checker: "blocks",
    title: "Blocks are in order",
    state: "held",
    text: "9 blocks were read",
  });
  expect(orderOf({ ...held, titles: { order: "Entries are in order" } })?.title).toBe("Entries are in order");
});

test.each<[string, Partial<BuiltInJudgement>, string | undefined]>([
  ["notChecked overrides evidence", { ...held, ...notChecked }, "not-checked"],
  ["notApplicable overrides both", { ...held, ...notChecked, ...notApplicable }, undefined],
  ["a gap overrides all three", { ...held, ...notChecked, ...notApplicable, ...doubt }, "unknown"],
  ["a gap without a property overrides evidence", { ...held, ...generalGap }, "unknown"],
  ["a gap without a property does not make a property apply", { ...notApplicable, ...generalGap }, undefined],
  ["a violation overrides everything", { ...held, ...notApplicable, ...doubt, ...violation }, "violated"],
])("%s", (_, result, state) => {
  expect(orderOf(result)?.state).toBe(state);
});

test("a violation or a gap does not affect the other property", () => {
  expect(outcome({ ...held, ...violation, ...doubt }).properties[1]).toMatchObject({ name: "size", state: "held" });
});

describe("an objective", () => {
  test("allows a violation within its bound, and the property is still not held", () => {
    expect(orderOf({ ...held, ...violation }, { objectives: atMost(2) })).toMatchObject({
      state: "violated",
      allowed: true,
    });
    expect(orderOf({ ...held, ...violation }, { objectives: atMost(1) })).not.toHaveProperty("allowed");
  });

  test("needs complete evidence, because more violations may be hidden", () => {
    expect(orderOf({ ...violation, ...doubt }, { objectives: atMost(2) })?.state).toBe("unknown");
  });

  test.each([
    ["is strict", { description: "", metric: "swaps", max: 0, strict: true }],
    ["has no metric", { description: "" }],
  ] as const)("cannot allow a kind that %s", (_, swap) => {
    const { violations } = outcome(violation, { objectives: atMost(2) }, { ...checker, violations: { swap } });
    expect(violations).toMatchObject([{ property: "order", isAllowed: false }]);
  });
});

describe("a waiver", () => {
  test("allows a violation, and the result still mentions it", () => {
    const { properties, violations } = outcome({ ...held, ...violation }, { waive: ["order"] });
    expect(properties[0]).toMatchObject({
      state: "not-checked",
      waived: true,
      text: expect.stringContaining("block 3"),
    });
    expect(violations).toMatchObject([{ isAllowed: true }]);
  });

  test("removes the doubts about its property only", () => {
    expect(outcome({ ...held, ...doubt }, { waive: ["order"] }).judgement.unknown).toEqual([]);
    expect(outcome({ ...held, ...doubt }, { waive: ["size"] }).judgement.unknown).toEqual(doubt.unknown);
    expect(outcome(generalGap, { waive: ["order"] }).judgement.unknown).toEqual(generalGap.unknown);
  });

  test("of all properties removes every doubt, unless an objective uses a metric of the checker", () => {
    const waive = ["order", "size"];
    expect(outcome(generalGap, { waive }).judgement.unknown).toEqual([]);
    expect(outcome(generalGap, { waive, objectives: atMost(9, "bytes") }).judgement.unknown).toHaveLength(1);
  });
});

describe("undeclared names", () => {
  test.each<Partial<BuiltInJudgement>>([
    { held: { ordre: "9 blocks" } },
    { notChecked: { ordre: "one block" } },
    { notApplicable: ["ordre"] },
    { unknown: [{ property: "ordre", text: "", fix: "" }] },
  ])("are refused in %j", (result) => {
    expect(() => outcome(result)).toThrow(/property ordre/);
  });

  test("are refused as the property of a violation, which would otherwise have no row", () => {
    const violations = { swap: { description: "", property: "ordre" } };
    expect(() => outcome(violation, {}, { ...checker, violations })).toThrow(/kind swap violates none/);
  });
});

test("a checker with metrics only has no row, and keeps its doubts", () => {
  const { properties, judgement } = outcome(generalGap, {}, { ...checker, properties: {} });
  expect(properties).toEqual([]);
  expect(judgement.unknown).toEqual(generalGap.unknown);
});

test.each<[Partial<BuiltInJudgement>, string, string]>([
  [{}, "held", "Covered"],
  [{ coverage: "" }, "held", "the checker reported no violation"],
  [{ held: { blocks: "9 blocks were read" } }, "held", "9 blocks were read"],
  [{ notChecked: { blocks: "there is one block" } }, "not-checked", "there is one block"],
  [generalGap, "unknown", "no block was read"],
])("a checker without `properties` that returns %j", (result, state, text) => {
  const { properties } = outcome(result, {}, { name: "blocks", title: "Blocks", metrics: {} });
  expect(properties).toEqual([{ name: "blocks", checker: "blocks", title: "Blocks", state, text }]);
});
