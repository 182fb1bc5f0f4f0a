import { expect, test } from "vitest";
import { decideVerdict, type ValidityFailure, type VerdictInput } from "../../../analysis/verdict.ts";

const failure = (check: string, more: Partial<ValidityFailure> = {}): ValidityFailure => ({
  check,
  text: "",
  fix: "",
  ...more,
});
const contradiction = failure("events-disagree");
const lostWorker = failure("workers");
const gap = failure("durability", { property: "durability" });
const busyGap = failure("chain", { property: "recovery", machine: true });

/** The facts that a run can have, each as its part of the input. */
const facts = {
  "contradicting files": { failures: [contradiction] },
  "a mistake that explains the damage": { failures: [failure("faults", { explainsDamage: true })] },
  "a violation": { properties: [{ state: "violated" }] },
  "a failed validity check": { failures: [lostWorker] },
  "evidence that a busy machine cost": { failures: [busyGap], properties: [{ state: "unknown" }] },
  "a missed objective": { objectives: [{ met: false, lacksEvidence: false }] },
  "an event that never came": { failures: [failure("faults", { missesEvent: true })] },
  "an unknown property": { failures: [gap], properties: [{ state: "unknown" }] },
  "a missed objective that lacks evidence": { objectives: [{ met: false, lacksEvidence: true }] },
  "an allowed violation": { properties: [{ state: "violated", allowed: true }] },
  "a property that was not checked": { properties: [{ state: "not-checked" }] },
  "a property that held": { properties: [{ state: "held" }] },
  "a met objective": { objectives: [{ met: true, lacksEvidence: false }] },
} as const satisfies Record<string, Partial<VerdictInput>>;
type Fact = keyof typeof facts;

/** The verdict of each fact, from the highest precedence to the lowest. */
const precedence = [
  ["contradicting files", "invalid"],
  ["a mistake that explains the damage", "invalid"],
  ["a violation", "fail"],
  ["a failed validity check", "invalid"],
  ["evidence that a busy machine cost", "invalid"],
  ["a missed objective", "fail"],
  ["an unknown property", "invalid"],
  ["an event that never came", "invalid"],
  ["a missed objective that lacks evidence", "fail"],
  ["an allowed violation", "pass"],
  ["a property that was not checked", "pass"],
  ["a property that held", "pass"],
  ["a met objective", "pass"],
] as const;

function decide(...names: readonly Fact[]) {
  const parts = names.map((name): Partial<VerdictInput> => facts[name]);
  return decideVerdict({
    failures: parts.flatMap(({ failures = [] }) => failures),
    properties: parts.flatMap(({ properties = [] }) => properties),
    objectives: parts.flatMap(({ objectives = [] }) => objectives),
  });
}

test.each(precedence)("a run with %s gets the verdict %s, in every combination with lower facts", (fact, expected) => {
  const names = precedence.map(([name]) => name);
  const lower = names.slice(names.indexOf(fact) + 1);
  for (let subset = 0; subset < 2 ** lower.length; subset += 1) {
    const others = lower.filter((_, index) => subset & (1 << index));
    const { verdict, reasons } = decide(fact, ...others);
    expect({ verdict, hasReasons: reasons.length > 0 }, others.join(", ")).toEqual({
      verdict: expected,
      hasReasons: expected === "invalid",
    });
  }
});

test("an unknown property prevents a pass even if no validity check reports it", () => {
  expect(decideVerdict({ failures: [], objectives: [], properties: [{ state: "unknown" }] }).verdict).toBe("invalid");
});

test.each<[Fact[], object]>([
  [["a violation", "a failed validity check"], { reasons: [], irrelevant: [], overruled: [lostWorker] }],
  [["a missed objective", "an unknown property"], { reasons: [], irrelevant: [gap], overruled: [] }],
  [["a failed validity check", "an unknown property"], { reasons: [lostWorker, gap], irrelevant: [], overruled: [] }],
  [
    ["a failed validity check", "a missed objective", "an unknown property"],
    { reasons: [lostWorker], irrelevant: [gap], overruled: [] },
  ],
])("each validity failure is reported exactly once for a run with %j", (names, expected) => {
  expect(decide(...names)).toMatchObject(expected);
});
