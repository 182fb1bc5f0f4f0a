/**
 * A scenario is a sound design, an experiment, their conditions, and damage or none. They are drawn independently, so
 * they refer to members by index and to times by share. timeline.ts resolves both.
 */
import fc from "fast-check";
import { seededRandom } from "../../../workloads/core/random.ts";
import { clusterOutages, type DrawnClusterOutage } from "./cluster-outages.ts";
import { type Conditions, conditions } from "./conditions.ts";
import { type DrawnDefect, defects } from "./defects.ts";
import { type Design, designs, logUniform, maxMembers, permutationsOf, shares } from "./designs.ts";
import { type PlannedRestarts, plannedRestarts } from "./planned-restarts.ts";
import { type Silence, silences } from "./silence.ts";
import type { DrawnSlowdown } from "./slowdowns.ts";
import { type UnknownOutcomes, unknownOutcomes } from "./unknown-outcomes.ts";

export interface DrawnFault {
  readonly kind: "kill" | "pause" | "partition";
  readonly victims: "one" | "half" | "all";
  readonly firstVictim: number;
  /** The start as a share of the fault's part of the measure phase, and the length as a share of the time left in it. */
  readonly start: number;
  readonly length: number;
}

export interface DrawnExperiment {
  readonly measureSeconds: number;
  readonly arrival: "uniform" | "poisson" | "closed";
  /** The rate of a chain's operations. A store gets three times as many. */
  readonly perSecond: number;
  readonly workers: number;
  /** The ordinal of each member by its index. Ordinals that the network does not have are skipped. */
  readonly ordinals: readonly number[];
  readonly faults: readonly DrawnFault[];
  /** If true, each fault hits one member of its own at any time. Otherwise, the faults follow each other. */
  readonly faultsOverlap: boolean;
  /** The start of a rolling upgrade, which replaces the faults, as a share of the time in which it can start. */
  readonly upgradeStart: number | null;
  /** A sufficient `recover` is twice the time that the design may need. */
  readonly recoverMs: number | "sufficient" | null;
  readonly hasObjectives: boolean;
}

/**
 * | Subject | While it does not work |
 * | --- | --- |
 * | progress | the chain makes no block, or the store commits no write |
 * | finality | the final height stands still while the head grows |
 * | inclusion | transactions are accepted and dropped |
 * | account | the same, for one sender |
 * | operation | all members reject one operation |
 * | endpoint | one member fails one operation |
 * | member | one member receives no new data |
 * | votes, proposals, validator | one validator does not vote, does not propose, or does neither |
 * | container | a second container of one member is not ready |
 */
export const subjects = [
  "progress",
  "finality",
  "inclusion",
  "account",
  "operation",
  "endpoint",
  "member",
  "votes",
  "proposals",
  "validator",
  "container",
] as const;
export type Subject = (typeof subjects)[number];

export interface DrawnDamage {
  /** The first of these subjects that the design has is damaged, and `progress` if it has none of them. */
  readonly subjects: readonly Subject[];
  readonly victim: number;
  readonly operation: "write" | "read";
  /** Damage that cannot begin before the load or with the end of the faults begins during the load. */
  readonly onset: "during the load" | "after the faults" | "before the load";
  /** The time of an onset during the load, as a share of the measure phase. */
  readonly start: number;
  readonly pattern: "permanent" | "periodic" | "share" | "growing";
  /** The share of its events or of the time in which the subject still works. Growing damage passes it after a period. */
  readonly kept: number;
  readonly periodMs: number;
}

export interface Scenario {
  /** The seed of the load and of the network's random choices. */
  readonly seed: number;
  readonly design: Design;
  readonly experiment: DrawnExperiment;
  readonly conditions: Conditions;
  readonly damage: DrawnDamage | null;
  /** A defect replaces the damage. */
  readonly defect: DrawnDefect | null;
  /** Only stores use this part. */
  readonly unknownOutcomes: UnknownOutcomes | null;
  readonly clusterOutage: DrawnClusterOutage | null;
  readonly silence: Silence;
  readonly plannedRestarts: PlannedRestarts;
  /** A slowdown is added only to a copy of a sound scenario. */
  readonly slowdown?: DrawnSlowdown;
}

export const numberings = permutationsOf([...Array(maxMembers).keys()]);

export const faults: fc.Arbitrary<DrawnFault> = fc.record({
  kind: fc.constantFrom("kill", "kill", "pause", "partition"),
  victims: fc.constantFrom("one", "one", "half", "all"),
  firstVictim: fc.nat(maxMembers - 1),
  start: shares,
  length: fc.oneof(fc.constant(0), { weight: 4, arbitrary: shares }, { weight: 2, arbitrary: fc.constant(1) }),
});

const experiments: fc.Arbitrary<DrawnExperiment> = fc.record({
  measureSeconds: logUniform(20, 300),
  arrival: fc.constantFrom("uniform", "poisson", "closed"),
  perSecond: logUniform(2, 12),
  workers: fc.constantFrom(1, 1, 1, 1, 2, 3),
  ordinals: numberings,
  faults: fc.array(faults, { maxLength: 3 }),
  faultsOverlap: fc.constantFrom(false, false, false, true),
  upgradeStart: fc.oneof({ weight: 5, arbitrary: fc.constant(null) }, shares),
  recoverMs: fc.constantFrom<DrawnExperiment["recoverMs"]>(
    null,
    null,
    null,
    15_000,
    60_000,
    "sufficient",
    "sufficient",
  ),
  hasObjectives: fc.boolean(),
});

export const damages: fc.Arbitrary<DrawnDamage> = fc.record({
  // A halt is the most important damage, and only some designs have finality or validators that can be damaged.
  subjects: fc.oneof(
    { weight: 3, arbitrary: permutationsOf(subjects) },
    fc.constant<Subject[]>(["progress"]),
    permutationsOf<Subject>(["finality", "votes", "proposals"]),
  ),
  victim: fc.nat(maxMembers - 1),
  operation: fc.constantFrom("write", "read"),
  onset: fc.constantFrom("during the load", "after the faults", "before the load"),
  start: shares,
  // Permanent damage is rarely a matter of opinion, so it is drawn less often to balance the judged cases.
  pattern: fc.oneof(fc.constant("permanent"), {
    weight: 12,
    arbitrary: fc.constantFrom("periodic", "share", "growing"),
  }),
  kept: fc.integer({ min: 5, max: 99 }).map((percent) => percent / 100),
  periodMs: logUniform(8_000, 60_000),
});

const parts = {
  seed: fc.nat(999_999),
  design: designs,
  experiment: experiments,
  damage: fc.option(damages, { freq: 5 }),
  conditions,
  defect: fc.oneof({ weight: 4, arbitrary: fc.constant(null) }, defects),
  unknownOutcomes,
  clusterOutage: clusterOutages,
  silence: silences,
  plannedRestarts,
};

export const scenarios: fc.Arbitrary<Scenario> = fc.record(parts);

/** Returns one scenario of a seed. Each part has a seed of its own, so a wider generator keeps the other parts. */
export function drawScenario(seed: number, index: number): Scenario {
  const random = seededRandom(seed, index);
  const draw = <Part>(part: fc.Arbitrary<Part>): Part =>
    fc.sample(part, { seed: random.below(2 ** 31), numRuns: 1, unbiased: true })[0] as Part;
  return {
    seed: draw(parts.seed),
    design: draw(parts.design),
    experiment: draw(parts.experiment),
    damage: draw(parts.damage),
    conditions: draw(parts.conditions),
    defect: draw(parts.defect),
    unknownOutcomes: draw(parts.unknownOutcomes),
    clusterOutage: draw(parts.clusterOutage),
    silence: draw(parts.silence),
    plannedRestarts: draw(parts.plannedRestarts),
  };
}
