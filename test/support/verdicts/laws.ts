/** Relations between verdicts that must hold for any sensible rules. The first two laws also cover matters of opinion. */
import fc from "fast-check";
import { judgeScenario, type Outcome } from "./cases.ts";
import { addedDepth } from "./pace.ts";
import { scenarios as allScenarios, damages, faults, numberings, type Scenario } from "./scenarios.ts";
import { timelineOf } from "./timeline.ts";
import { isOpinion, truthOf } from "./truth.ts";

export interface Law {
  readonly name: string;
  readonly statement: string;
  /** Draws the scenarios whose outcomes the law relates. */
  readonly scenarios: fc.Arbitrary<readonly Scenario[]>;
  holdsFor(outcomes: readonly Outcome[]): boolean;
}

/** The laws concern recovery on a machine with enough CPU, in a cluster without outages. */
const scenarios = allScenarios.map(
  (scenario): Scenario => ({
    ...scenario,
    defect: null,
    clusterOutage: null,
    conditions: { ...scenario.conditions, shortage: null },
  }),
);

const recoveryProperties = ["recovery", "catch-up", "participation", "service", "readiness", "leadership", "freshness"];
const severities = { pass: 0, invalid: 1, fail: 2 };

const neverGetsMilder = (outcomes: readonly Outcome[]): boolean =>
  outcomes.every(({ verdict }, index) => severities[verdict] >= severities[outcomes[index - 1]?.verdict ?? "pass"]);

const neverFlips = (outcomes: readonly Outcome[]): boolean =>
  !["pass", "fail"].every((wanted) => outcomes.some(({ verdict }) => verdict === wanted));

const areUndisputed = (some: readonly Scenario[]): boolean => some.every((one) => !isOpinion(truthOf(timelineOf(one))));

const withExperiment = (scenario: Scenario, changes: Partial<Scenario["experiment"]>): Scenario => ({
  ...scenario,
  experiment: { ...scenario.experiment, ...changes },
});

export const laws: readonly Law[] = [
  {
    name: "more-damage",
    statement: "more damage never gets a milder verdict",
    scenarios: fc
      .tuple(
        scenarios,
        damages.filter(({ pattern }) => pattern !== "permanent"),
        fc.boolean(),
      )
      .map(([scenario, damage, becomesPermanent]): Scenario[] => [
        { ...scenario, damage },
        {
          ...scenario,
          damage: becomesPermanent ? { ...damage, pattern: "permanent" } : { ...damage, kept: damage.kept / 2 },
        },
      ]),
    holdsFor: neverGetsMilder,
  },
  {
    name: "longer-outage",
    statement: "a longer outage before the same damage never gets a milder verdict",
    scenarios: fc
      .tuple(
        scenarios,
        damages,
        faults.filter(({ length }) => length > 0),
      )
      .map(([scenario, damage, fault]) =>
        [fault.length / 2, fault.length].map(
          (length): Scenario => ({
            // The limits of objectives and of `recover` would grow with the outage.
            ...withExperiment(scenario, {
              faults: [{ ...fault, length }],
              upgradeStart: null,
              hasObjectives: false,
              recoverMs: null,
            }),
            damage: { ...damage, onset: "after the faults", pattern: "permanent" },
          }),
        ),
      ),
    holdsFor: neverGetsMilder,
  },
  {
    name: "as-at-the-start",
    statement: "a network that behaves at the end as it did at the start never fails a property about recovery",
    scenarios: scenarios
      .map((scenario) => [{ ...scenario, damage: null }])
      .filter((some) =>
        some.map(timelineOf).every((timeline) => truthOf(timeline) === "sound" && addedDepth(timeline) === 0),
      ),
    holdsFor: (outcomes) =>
      outcomes.every(({ states }) => recoveryProperties.every((name) => states[name] !== "violated")),
  },
  {
    name: "renumbering",
    statement: "renumbering the members does not turn a pass into a failure or the reverse",
    scenarios: fc
      .tuple(scenarios, numberings)
      .map(([scenario, ordinals]) => [scenario, withExperiment(scenario, { ordinals })])
      .filter(areUndisputed),
    holdsFor: neverFlips,
  },
  {
    name: "workers",
    statement: "changing the number of workers does not turn a pass into a failure or the reverse",
    scenarios: fc
      .tuple(scenarios, fc.integer({ min: 2, max: 3 }))
      .map(([scenario, several]) => [1, several].map((workers) => withExperiment(scenario, { workers })))
      .filter(areUndisputed),
    holdsFor: neverFlips,
  },
];

/** Judges the scenarios one after another, because a simulation occupies its thread. */
export async function obeys(law: Law, related: readonly Scenario[]): Promise<boolean> {
  const outcomes: Outcome[] = [];
  for (const scenario of related) outcomes.push(await judgeScenario(scenario));
  return law.holdsFor(outcomes);
}

export const propertyOf = (law: Law) => fc.asyncProperty(law.scenarios, (related) => obeys(law, related));
