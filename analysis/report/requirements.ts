import type { CheckerResult, ObjectiveResult, PropertyResult, Summary } from "../../schema/results/summary.ts";
import { isFailingProperty } from "../verdict.ts";
import { formatBounds, formatMetric } from "./format.ts";
import type { StatusBadge } from "./html/markup.ts";

/** A property or an objective, as one row under the conclusion. */
export interface Requirement {
  readonly name: string;
  readonly result: StatusBadge;
  /** The evidence, the measured value, or the reason why there is none. */
  readonly evidence: string;
}

/** Returns one row for each property, then one for each objective that does not repeat a violated property. */
export function requirementsOf(summary: Summary): Requirement[] {
  const { properties = [], valid } = summary;
  return [
    ...properties.map((property) => propertyRow(property, valid)),
    ...distinctObjectives(summary).map((objective) => objectiveRow(objective, valid)),
  ];
}

/** Returns the objectives that do not repeat a violated property. */
export const distinctObjectives = ({ properties = [], objectives }: Summary): ObjectiveResult[] =>
  objectives.filter((objective) => !properties.some((property) => duplicatesProperty(objective, property)));

/** Returns true if an implied objective duplicates the violation that a property already reports. */
export function duplicatesProperty(objective: ObjectiveResult, property: PropertyResult): boolean {
  if (objective.implied !== true || !isFailingProperty(property)) return false;
  // Summaries of release 01a2a09 and earlier do not name the property, and are never rewritten.
  if (objective.property === undefined) return objective.reason?.startsWith(property.text) === true;
  return objective.property === property.name;
}

/** Returns the reason why a violated property does not fail the run. */
export const whyAllowed = ({ waived, tolerated }: PropertyResult): string =>
  waived ? "waived" : tolerated ? "tolerated" : "allowed by an objective";

function propertyRow(property: PropertyResult, isValid: boolean): Requirement {
  const { title, state, text, allowed } = property;
  const results: Record<PropertyResult["state"], StatusBadge> = {
    held: { state: isValid ? "good" : "open", text: "held" },
    violated: allowed ? { state: "doubt", text: "violated" } : { state: "bad", text: "violated" },
    unknown: { state: "doubt", text: "unknown" },
    "not-checked": { state: "open", text: "not checked" },
  };
  return { name: title, result: results[state], evidence: allowed ? `${text} (${whyAllowed(property)})` : text };
}

function objectiveRow(objective: ObjectiveResult, isValid: boolean): Requirement {
  const { metric, met, implied, reason = "the run gave no value" } = objective;
  const value = measuredValue(objective);
  const text = met ? "met" : value === undefined ? "not measured" : "missed";
  return {
    name: metric,
    result: { state: isValid ? (met ? "good" : "bad") : "open", text },
    evidence: implied ? reason : `${value ?? reason} (wanted: ${formatBounds(objective)})`,
  };
}

/**
 * Returns the formatted value of an objective, or undefined if it was not measured. If an objective is not met although
 * its value is within the bounds, the value is not based on observations, such as 0 lost writes when no write was
 * acknowledged.
 */
export function measuredValue({
  kind,
  value,
  met,
  min = -Infinity,
  max = Infinity,
}: ObjectiveResult): string | undefined {
  if (value === null || (!met && min <= value && value <= max)) return undefined;
  return formatMetric(kind, value);
}

type Violation = CheckerResult["violations"][number];

/**
 * Returns the first violation that fails the run, and its checker. Returns undefined unless the stored verdict is
 * `fail`.
 */
export function firstViolation({
  verdict,
  checkers = [],
  damage = [],
}: Summary): { checker: CheckerResult; violation: Violation } | undefined {
  if (verdict !== "fail") return undefined;
  const failing = checkers
    .flatMap((checker) => checker.violations.map((violation, index) => ({ checker, violation, index })))
    .filter(({ violation }) => !violation.allowed);
  const [earliest] = damage.flatMap(({ violation }) => violation ?? []);
  return (
    failing.find(({ checker, index }) => checker.name === earliest?.checker && index === earliest.index) ?? failing[0]
  );
}

/**
 * Returns the names of the failed validity checks, or of the unmet objectives and violated properties. They are shown
 * in run lists.
 */
export function failureNamesOf(summary: Pick<Summary, "valid" | "reasons" | "objectives" | "properties">): string[] {
  const { valid, reasons, objectives, properties = [] } = summary;
  if (!valid) return [...new Set(reasons.map(({ check }) => check))];
  const unmet = objectives.filter(({ met }) => !met);
  const violated = properties.filter(
    (one) => isFailingProperty(one) && !unmet.some((objective) => duplicatesProperty(objective, one)),
  );
  return [...new Set([...violated.map(({ name }) => name), ...unmet.map(({ metric }) => metric)])];
}
