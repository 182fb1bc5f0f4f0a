import type { ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import type { FaultKind } from "../faults/faults.ts";
import type { ParsedMetric } from "../objectives/metric-definition.ts";
import type { Metric } from "../objectives/metrics.ts";
import type { RunSpec } from "../run/spec.ts";
import type { AnySystem } from "../systems/index.ts";
import type { RegisteredChecker } from "./definition.ts";
import { checkersOf } from "./registry.ts";

type Advice = Pick<ValidationFinding, "rule" | "fix">;

/** The optional hooks with which a built-in checker validates and plans an experiment. */
export interface ExperimentRules extends RegisteredChecker {
  /** Returns false for an experiment to which an opt-in checker does not apply, although it applies to the system. */
  isEnabled?(experiment: Pick<Experiment, "faults">): boolean;
  /** Returns false if a metric has no value with these faults. A study that replaces the faults then drops its objectives. */
  measuresWith?(metric: string, faults: readonly { readonly kind: FaultKind }[]): boolean;
  /** Returns the checker's objectives for a standard scenario in which the network may halt for at most `haltMs`. */
  scenarioObjectives?(kind: FaultKind, haltMs: number): readonly Readonly<Record<string, string | number>>[];
  /** Returns the number of operations that an objective needs, given the number that the load is expected to have. */
  operationsNeeded?(expected: number, experiment: Experiment): number;
  /** Explains why no run of the experiment could judge an objective. `place` is the path of the objective. */
  objectiveProblem?(metric: ParsedMetric, place: string, experiment: Experiment, system: AnySystem): Advice | undefined;
  /** Finds settings that conflict with the checker. */
  problems?(experiment: Experiment, system: AnySystem): ValidationFinding[];
  /** Returns the checker's fields of the run specification, and the time that its recorder may need after the load. */
  plan?(
    experiment: Experiment,
    system: AnySystem,
  ): { readonly spec: Partial<RunSpec>; readonly afterLoadMs: number } | undefined;
  /** For a checker that watches the recovery beyond the load. The fault search then needs less load after its last fault. */
  readonly stall?: {
    /** Returns how long the recorder waits for progress after the load. */
    waitMs(experiment: Experiment, system: AnySystem): number;
    /** The metric of the longest time without progress. */
    readonly metric: string;
  };
  /**
   * Returns the overrides that the checker needs in a standard scenario, or null if it cannot measure with that kind of
   * fault. The scenario then drops the objectives on its ratios.
   */
  scenarioSettings?(
    experiment: Experiment,
    kind: FaultKind | undefined,
    measureMs: number,
  ): Readonly<Record<string, string>> | null;
  /** Returns the properties that a run of the fault search waives, because only other faults than these could show them. */
  waivedInSearch?(system: AnySystem, faults: readonly Readonly<Record<string, unknown>>[]): readonly string[];
}

/** Returns the experiment rules of the checkers that apply to a system. */
export const experimentRulesOf = (system: AnySystem): readonly ExperimentRules[] => checkersOf(system);

/** Returns false if a checker applies to the system of an experiment, but not to the experiment. */
export const isEnabledFor = (checker: ExperimentRules, experiment: Experiment): boolean =>
  checker.isEnabled?.(experiment) ?? true;

/** Returns the experiment rules of the checker that computes a metric, if there is one. */
export const rulesOfMetric = (metric: Metric | undefined): ExperimentRules | undefined => metric?.checker;
