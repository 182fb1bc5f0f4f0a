import type { MetricDefinition, ParsedMetric } from "../objectives/metric-definition.ts";
import type { MeasuredSystem } from "./measured-system.ts";

export type Awaitable<Value> = Value | Promise<Value>;

/** The part of a checker that declares its properties, metrics and kinds of violations. */
export interface CheckerDefinition {
  /** Lowercase letters, digits and dashes. */
  readonly name: string;
  /** The heading of the checker's section in the report. */
  readonly title: string;
  /**
   * The properties to check, by the name that `waive` uses.
   *
   * @default one property with the checker's name and title, whose evidence is the `coverage` of the judgement
   */
  readonly properties?: Readonly<Record<string, PropertyDefinition>>;
  /** The metrics that objectives can use, by name. */
  readonly metrics: Readonly<Record<string, MetricDefinition>>;
  /** The kinds of violations that `judge` can return. The fault search names a finding and its file after the kind. */
  readonly violations?: Readonly<Record<string, ViolationKind>>;
  /** Selects the systems to check. @default all systems */
  appliesTo?(system: MeasuredSystem): boolean;
}

/** A statement about the network that a passing run has evidence for. */
export interface PropertyDefinition {
  /** The statement without a period, such as `Members agree on final blocks`. */
  readonly title: string;
}

/** A kind of violation, defined by the bound that it breaks. An objective on the same metric replaces that bound. */
export interface ViolationKind {
  /** One sentence for the conclusion of a failed run. */
  readonly description: string;
  /** The property that is violated. A checker with one property can omit it. */
  readonly property?: string;
  readonly metric: string;
  readonly min?: number;
  readonly max?: number;
  /** No objective can allow the violation. */
  readonly strict?: true;
}

/** A kind of violation that may have no metric. Only waiving its property then allows it. */
export interface BuiltInViolationKind extends Omit<ViolationKind, "metric"> {
  readonly metric?: string;
  /** Custom checkers may use the same name, as they could before this kind was added. */
  readonly sharesName?: true;
  /** A correct network can show this violation if a node fails or a pod is removed from outside the experiment. */
  readonly needsHealthyCluster?: true;
  /** Although it needs a healthy cluster, this violation causes others, so the verdict lists it before them. */
  readonly isCause?: true;
  /** This violation concerns single members even if it names no pod, so the verdict lists it before those of the network. */
  readonly isOfMember?: true;
}

/** A checker in the registry. Only built-in checkers use the members that {@link CheckerDefinition} lacks. */
export interface RegisteredChecker extends Omit<CheckerDefinition, "violations"> {
  readonly violations?: Readonly<Record<string, BuiltInViolationKind>>;
  /** The checker's entry in the list of validity checks, or null for none. @default its name and title */
  readonly check?: { readonly name: string; readonly title: string } | null;
  /** Metrics whose names have variable parts: their parser, their short forms for messages, and their descriptions. */
  readonly metricFamily?: {
    parse(name: string, system: MeasuredSystem): ParsedMetric | undefined;
    readonly forms: readonly string[];
    readonly texts: Readonly<Record<string, string>>;
  };
  /**
   * The checker applies only to experiments that enable it. Other runs do not list it, and their custom checkers may use
   * its names, as they could before it was added.
   */
  readonly isOptIn?: true;
  /** Reports show the results of this checker before those of the operations. */
  readonly isShownFirst?: true;
  /** The labels of the metrics that a report card quotes from its run without a fault, by metric. */
  readonly baselineFigures?: Readonly<Record<string, string>>;
  /** A run of a fault search is inconclusive if a property of this checker was not checked, unless it is waived. */
  readonly isRequiredBySearch?: true;
  /** Returns the operations that a metric covers. @default the system's `judged` entry for the metric, or all operations */
  judgedOperations?(metric: ParsedMetric, system: MeasuredSystem): readonly string[] | undefined;
  /** Explains why `orrery compare` shows a metric without judging it, unless the user requests that metric. */
  whyNotCompared?(metric: ParsedMetric): string | undefined;
  /**
   * Explains how an earlier version defined a metric, if a stored run has its value from that version.
   *
   * @param samples The stored run's number of samples, by subject
   */
  whyOutdated?(metric: ParsedMetric, samples: Readonly<Record<string, number>>): string | undefined;
}

/** Returns the properties of a checker. A checker that declares none has one, with its own name. */
export const propertiesOf = ({
  name,
  title,
  properties,
}: RegisteredChecker): Readonly<Record<string, PropertyDefinition>> => properties ?? { [name]: { title } };

/** Returns the name of the property that a kind of violation violates. */
export const violatedProperty = (checker: RegisteredChecker, kind: BuiltInViolationKind): string | undefined =>
  kind.property ?? Object.keys(propertiesOf(checker))[0];
