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
const unknownOrder = { unknown: [{ property: "order", text: "a block was unreadable.", fix: "Run again." }] };
const unknownAll = { unknown: [{ text: "no block was read.", fix: "Run again." }] };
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

test("a property is `unknown` if the checker gives no evidence for it, and the result says that evidence is missing", () => {
  const { properties, judgement } = outcome({ held: { size: "9 blocks were measured" } });
  expect(properties.map(({ state }) => state)).toEqual(["unknown", "held"]);
  expect(judgement.unknown).toMatchObject([{ property: "order", text: expect.stringContaining("no evidence") }]);
});

test("a property that held is reported with its title and its evidence text, with the trailing period removed", () => {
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
  ["notApplicable overrides evidence and notChecked", { ...held, ...notChecked, ...notApplicable }, undefined],
  [
    "an `unknown` entry overrides evidence, notChecked and notApplicable",
    { ...held, ...notChecked, ...notApplicable, ...unknownOrder },
    "unknown",
  ],
  ["an `unknown` entry that names no property overrides evidence", { ...held, ...unknownAll }, "unknown"],
  [
    "an `unknown` entry that names no property does not override notApplicable",
    { ...notApplicable, ...unknownAll },
    undefined,
  ],
  [
    "a violation overrides evidence, notApplicable and an `unknown` entry",
    { ...held, ...notApplicable, ...unknownOrder, ...violation },
    "violated",
  ],
])("%s", (_, result, state) => {
  expect(orderOf(result)?.state).toBe(state);
});

test("a violation or an `unknown` entry for one property does not affect another property", () => {
  expect(outcome({ ...held, ...violation, ...unknownOrder }).properties[1]).toMatchObject({
    name: "size",
    state: "held",
  });
});

describe("an objective", () => {
  test("marks a violation as allowed if the count is within the objective's limit, but the property stays `violated`", () => {
    expect(orderOf({ ...held, ...violation }, { objectives: atMost(2) })).toMatchObject({
      state: "violated",
      allowed: true,
    });
    expect(orderOf({ ...held, ...violation }, { objectives: atMost(1) })).not.toHaveProperty("allowed");
  });

  test("that allows a violation leaves the property `unknown` if evidence is incomplete, as there may be more violations", () => {
    expect(orderOf({ ...violation, ...unknownOrder }, { objectives: atMost(2) })?.state).toBe("unknown");
  });

  test.each([
    ["is declared `strict`", { description: "", metric: "swaps", max: 0, strict: true }],
    ["has no metric", { description: "" }],
  ] as const)("cannot allow a violation whose kind %s", (_, swap) => {
    const { violations } = outcome(violation, { objectives: atMost(2) }, { ...checker, violations: { swap } });
    expect(violations).toMatchObject([{ property: "order", isAllowed: false }]);
  });
});

describe("a waiver", () => {
  test("allows a violation of the waived property, but the result still mentions the violation", () => {
    const { properties, violations } = outcome({ ...held, ...violation }, { waive: ["order"] });
    expect(properties[0]).toMatchObject({
      state: "violated",
      allowed: true,
      waived: true,
      text: expect.stringContaining("block 3"),
    });
    expect(violations).toMatchObject([{ isAllowed: true }]);
  });

  test("removes only the `unknown` entries of the waived property", () => {
    expect(outcome({ ...held, ...unknownOrder }, { waive: ["order"] }).judgement.unknown).toEqual([]);
    expect(outcome({ ...held, ...unknownOrder }, { waive: ["size"] }).judgement.unknown).toEqual(unknownOrder.unknown);
    expect(outcome(unknownAll, { waive: ["order"] }).judgement.unknown).toEqual(unknownAll.unknown);
  });

  test("that covers all properties removes every `unknown` entry, unless an objective uses one of the checker's metrics", () => {
    const waive = ["order", "size"];
    expect(outcome(unknownAll, { waive }).judgement.unknown).toEqual([]);
    expect(outcome(unknownAll, { waive, objectives: atMost(9, "bytes") }).judgement.unknown).toHaveLength(1);
  });
});

describe("undeclared property names", () => {
  test.each<Partial<BuiltInJudgement>>([
    { held: { ordre: "9 blocks" } },
    { notChecked: { ordre: "one block" } },
    { notApplicable: ["ordre"] },
    { unknown: [{ property: "ordre", text: "", fix: "" }] },
  ])("cause an error if the checker returns %j", (result) => {
    expect(() => outcome(result)).toThrow(/property ordre/);
  });

  test("cause an error if a violation kind refers to one, because the violation would not be listed under any property", () => {
    const violations = { swap: { description: "", property: "ordre" } };
    expect(() => outcome(violation, {}, { ...checker, violations })).toThrow(/kind swap violates none/);
  });
});

test("a checker that declares metrics but no properties still has its `unknown` entries reported", () => {
  const { properties, judgement } = outcome(unknownAll, {}, { ...checker, properties: {} });
  expect(properties).toEqual([]);
  expect(judgement.unknown).toEqual(unknownAll.unknown);
});

test.each<[Partial<BuiltInJudgement>, string, string]>([
  [{}, "held", "Covered"],
  [{ coverage: "" }, "held", "the checker reported no violation"],
  [{ held: { blocks: "9 blocks were read" } }, "held", "9 blocks were read"],
  [{ notChecked: { blocks: "there is one block" } }, "not-checked", "there is one block"],
  [unknownAll, "unknown", "no block was read"],
])(
  "a checker that declares no `properties` gets one default property, whose state is derived from the result %j",
  (result, state, text) => {
    const { properties } = outcome(result, {}, { name: "blocks", title: "Blocks", metrics: {} });
    expect(properties).toEqual([{ name: "blocks", checker: "blocks", title: "Blocks", state, text }]);
  },
);
