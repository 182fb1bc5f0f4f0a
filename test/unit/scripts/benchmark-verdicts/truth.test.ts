import { globSync, readFileSync } from "node:fs";
import { assert, describe, expect, test } from "vitest";
import { drawCases } from "../../../support/verdicts/cases.ts";
import { defectKinds } from "../../../support/verdicts/defects.ts";
import { experimentFileOf } from "../../../support/verdicts/experiment-file.ts";
import { failsEvent, workedUntilMs } from "../../../support/verdicts/patterns.ts";
import { noPlannedRestarts, plannedKinds, restartDefectKinds } from "../../../support/verdicts/planned-restarts.ts";
import { type DrawnDamage, drawScenario, type Scenario, subjects } from "../../../support/verdicts/scenarios.ts";
import { type Damage, faultsOf, isGradual, isPlanned, timelineOf } from "../../../support/verdicts/timeline.ts";
import { truthOf } from "../../../support/verdicts/truth.ts";

const { cases } = drawCases(1, { sound: 300, damaged: 300, unsafe: 300 });

/** A plain chain with 200 s of load, which begins to halt for 24 of every 30 s in the middle of it. */
function stuttering(changes: Partial<DrawnDamage> = {}): Scenario {
  const { design, experiment, conditions } =
    cases.find(({ scenario }) => scenario.design.kind === "chain")?.scenario ?? {};
  assert(design?.kind === "chain" && experiment !== undefined && conditions !== undefined);
  return {
    seed: 1,
    conditions: { ...conditions, shortage: null },
    defect: null,
    unknownOutcomes: null,
    clusterOutage: null,
    silence: { missedTurnMs: 0, losesKey: false },
    plannedRestarts: noPlannedRestarts,
    design: { ...design, blockMs: 500, intervals: "regular", blocks: "always", pauseMs: 0, closesAtQuorum: false },
    experiment: { ...experiment, measureSeconds: 200, faults: [], upgradeStart: null },
    damage: {
      subjects: ["progress"],
      victim: 0,
      operation: "write",
      onset: "during the load",
      start: 0.5,
      pattern: "periodic",
      kept: 0.2,
      periodMs: 30_000,
      ...changes,
    },
  };
}

const damageOf = (changes: Partial<DrawnDamage>) => timelineOf(stuttering(changes)).damage as Damage;

test.each<[Partial<DrawnDamage>, string]>([
  [{}, "damaged"],
  [{ kept: 0.49 }, "damaged"],
  [{ kept: 0.5 }, "moderate"],
  [{ kept: 0.9 }, "moderate"],
  [{ kept: 0.91 }, "sound"],
  [{ kept: 0.91, subjects: ["inclusion"] }, "slight"],
  [{ kept: 0.4, periodMs: 8_000 }, "brief"],
  [{ start: 0.01 }, "early"],
  [{ start: 0.9 }, "late"],
  [{ start: 0.9, pattern: "permanent" }, "damaged"],
  [{ kept: 0.875, pattern: "growing", subjects: ["member"] }, "damaged"],
])("a stuttering chain with the changes %j is labelled %s", (changes, label) => {
  expect(truthOf(timelineOf(stuttering(changes)))).toBe(label);
});

describe("a damaged subject", () => {
  const keptShare = (damage: Damage): number =>
    Array.from({ length: 900 }, (_, index) => failsEvent(damage, damage.fromMs + 1000 * index, index)).filter(
      (fails) => !fails,
    ).length / 900;

  test.each(["progress", "votes"] as const)("keeps the share that was drawn: %s", (subject) => {
    expect(keptShare({ ...damageOf({ pattern: "periodic" }), subject })).toBeCloseTo(0.2, 1);
    expect(keptShare({ ...damageOf({ pattern: "share" }), subject })).toBeCloseTo(0.2, 1);
    expect(keptShare({ ...damageOf({ pattern: "growing" }), subject })).toBeLessThan(0.05);
    expect(keptShare({ ...damageOf({ pattern: "permanent" }), subject })).toBe(0);
  });

  test("with a growing lag falls behind at a steady rate from the onset", () => {
    const damage = damageOf({ pattern: "growing", subjects: ["member"] });
    const lagsMs = [-1_000, 10_000, 20_000].map((ms) => damage.fromMs + ms - workedUntilMs(damage, damage.fromMs + ms));
    expect(lagsMs).toEqual([0, 8_000, 16_000]);
  });
});

describe("the generator", () => {
  test("draws the same scenario for the same seed, and another for another seed", () => {
    expect(drawScenario(5, 9)).toEqual(drawScenario(5, 9));
    expect(drawScenario(6, 9)).not.toEqual(drawScenario(5, 9));
  });

  test("has undisputed damage of every subject and pattern", () => {
    const damages = cases.flatMap(({ scenario, truth }) => (truth === "damaged" && timelineOf(scenario).damage) || []);
    expect(new Set(damages.map(({ subject }) => subject))).toEqual(new Set(subjects));
    expect(new Set(damages.map(({ pattern }) => pattern))).toEqual(
      new Set(["permanent", "periodic", "share", "growing"]),
    );
  });

  test("has every kind of defect", () => {
    const kinds = cases.flatMap(({ scenario }) => timelineOf(scenario).defect?.kind ?? []);
    expect(new Set(kinds)).toEqual(new Set(defectKinds));
  });

  test("has every planned restart in every class, and every defect of planned restarts", () => {
    for (const own of Map.groupBy(cases, ({ truth }) => truth).values()) {
      const steps = own.flatMap(({ scenario }) => timelineOf(scenario).outages.filter(isPlanned));
      expect(new Set(steps.map(({ kind }) => kind))).toEqual(new Set(plannedKinds));
    }
    const copies = drawCases(1, { mishandled: 60 }).cases;
    expect(new Set(copies.map(({ scenario }) => scenario.plannedRestarts.defect?.kind))).toEqual(
      new Set(restartDefectKinds),
    );
  });

  test("takes the next step of a rollout only when a pod is ready, and restarts the highest ordinal first", () => {
    for (const steps of cases.flatMap(({ scenario }) => faultsOf(timelineOf(scenario).outages.filter(isGradual)))) {
      for (const [index, { kind, members, fromMs }] of steps.entries()) {
        expect(fromMs).toBeGreaterThan(steps[index - 1]?.readyAtMs ?? 0);
        if (kind === "rolling-restart") expect(members[0]?.ordinal).toBe(steps.length - 1 - index);
      }
    }
  });

  test("writes the same experiment with and without the damage", () => {
    const fileOf = (scenario: Scenario) => experimentFileOf(timelineOf(scenario), "network.orrery");
    for (const { scenario } of cases)
      expect(fileOf(scenario)).toEqual(fileOf({ ...scenario, damage: null, defect: null }));
  });

  test("imports nothing from the checkers", () => {
    const files = globSync("test/support/verdicts/**/*.ts");
    expect(files).toContain("test/support/verdicts/truth.ts");
    expect(files.filter((file) => readFileSync(file, "utf8").includes("../checkers/"))).toEqual([]);
  });
});
