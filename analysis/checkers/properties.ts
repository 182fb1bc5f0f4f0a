import type { BuiltInViolationKind, RegisteredChecker } from "../../schema/checkers/definition.ts";
import { propertiesOf, violatedProperty } from "../../schema/checkers/definition.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import type { PropertyResult } from "../../schema/results/summary.ts";
import type { CheckerOutcome, JudgedViolation } from "../measured-run.ts";
import type { BuiltInJudgement, EvidenceGap, Violation } from "./judgement.ts";

type CheckerDeclaration = Pick<RegisteredChecker, "name" | "title" | "check" | "metrics" | "properties" | "violations">;
type Requirements = Pick<Experiment, "objectives" | "waive">;

/**
 * Determines the state of each property of a checker. The order of precedence is: a waiver, a violation, an evidence
 * gap, a violation that an objective allows, `tolerated`, `notApplicable`, `notChecked`, and evidence. A property with
 * none of these is unknown.
 *
 * @throws Error if the judgement names a property or a kind of violation that the checker does not declare
 */
export function evaluateChecker(
  checker: CheckerDeclaration,
  judgement: BuiltInJudgement,
  experiment: Requirements,
): CheckerOutcome {
  requireDeclaredProperties(checker, judgement);
  const { waive = [] } = experiment;
  const violations = (judgement.violations ?? []).map((one) => judgeViolation(one, checker, judgement, experiment));
  const doubts = (judgement.unknown ?? []).filter(({ property = "" }) => !waive.includes(property));
  const held = { ...(checker.properties === undefined && coverageAsEvidence(checker, judgement)), ...judgement.held };
  const unproved: EvidenceGap[] = [];

  const stateOf = (name: string, title: string): Omit<PropertyResult, "name" | "checker" | "title"> | undefined => {
    const own = violations.filter(({ property }) => property === name);
    const tolerated = judgement.tolerated?.[name];
    if (waive.includes(name)) {
      const damage = own[0]?.text ?? tolerated;
      if (damage === undefined) return { state: "not-checked", text: "the experiment waives it", waived: true };
      return { state: "violated", text: damage, allowed: true, waived: true, ...(!own[0] && { tolerated: true }) };
    }
    const failing = own.find(({ isAllowed }) => !isAllowed);
    if (failing !== undefined) return { state: "violated", text: failing.text };
    const isApplicable = !judgement.notApplicable?.includes(name);
    const doubt =
      doubts.find(({ property }) => property === name) ?? doubts.find(({ property }) => !property && isApplicable);
    if (doubt !== undefined) return { state: "unknown", text: withoutPeriod(doubt.text) };
    if (own[0] !== undefined) return { state: "violated", text: own[0].text, allowed: true };
    if (tolerated !== undefined) return { state: "violated", text: tolerated, allowed: true, tolerated: true };
    if (!isApplicable) return undefined;
    const whyNot = judgement.notChecked?.[name];
    if (whyNot) return { state: "not-checked", text: withoutPeriod(whyNot) };
    if (held[name]) return { state: "held", text: withoutPeriod(held[name]) };
    const text = `the checker ${checker.name} returned no evidence for "${title}"`;
    unproved.push({ text: `${text}.`, fix: `Fix the checker, or add ${name} to \`waive\`.`, property: name });
    return { state: "unknown", text };
  };

  const properties = Object.entries(propertiesOf(checker)).flatMap(([name, definition]) => {
    const title = judgement.titles?.[name] ?? definition.title;
    const result = stateOf(name, title);
    return result === undefined ? [] : { name, checker: checker.name, title, ...result };
  });
  // An evidence gap that names no property also affects the checker's metrics, so it is kept if an objective may use
  // one of them.
  const isAllWaived = properties.length > 0 && properties.every(({ waived }) => waived);
  const hasObjective = experiment.objectives.some(
    ({ metric }) => metric in checker.metrics || metric in judgement.metrics,
  );
  const unknown = isAllWaived && !hasObjective ? [] : [...doubts, ...unproved];
  return { checker, judgement: { ...judgement, unknown }, violations, properties };
}

const withoutPeriod = (text: string): string => text.replace(/\.$/, "");

/** Returns `coverage` as the evidence for a checker that declares no properties. */
const coverageAsEvidence = ({ name }: CheckerDeclaration, { coverage }: BuiltInJudgement): Record<string, string> => ({
  [name]: coverage || "the checker reported no violation",
});

function requireDeclaredProperties(checker: CheckerDeclaration, judgement: BuiltInJudgement): void {
  const { held = {}, notChecked = {}, notApplicable = [], unknown = [] } = judgement;
  const doubted = unknown.flatMap(({ property }) => property ?? []);
  const named = [...Object.keys(held), ...Object.keys(notChecked), ...notApplicable, ...doubted];
  const undeclared = named.find((name) => !Object.hasOwn(propertiesOf(checker), name));
  if (undeclared !== undefined)
    throw new Error(`judge returned the property ${undeclared}, which is not in its \`properties\``);
}

function judgeViolation(
  violation: Violation,
  checker: CheckerDeclaration,
  { metrics }: BuiltInJudgement,
  { objectives, waive = [] }: Requirements,
): JudgedViolation {
  const rule = checker.violations?.[violation.kind];
  if (rule === undefined)
    throw new Error(`judge returned the kind ${violation.kind}, which is not in its \`violations\``);
  const property = violatedProperty(checker, rule);
  // Without a property, the violation would have no row in the verdict.
  if (property === undefined || !Object.hasOwn(propertiesOf(checker), property))
    throw new Error(`the kind ${violation.kind} violates none of the checker's \`properties\``);
  const isAllowed = waive.includes(property) || isWithinObjectives(rule, metrics, objectives);
  return { ...violation, rule, property, isAllowed };
}

/**
 * Returns true if objectives allow a violation: its metric must reflect it, and every objective on that metric must
 * accept the value.
 */
function isWithinObjectives(
  rule: BuiltInViolationKind,
  metrics: BuiltInJudgement["metrics"],
  objectives: readonly Objective[],
): boolean {
  const value = rule.metric === undefined ? undefined : metrics[rule.metric];
  const written = objectives.filter(({ metric }) => metric === rule.metric);
  if (rule.strict || value === undefined || written.length === 0) return false;
  if (value > (rule.max ?? value)) return written.every(({ max = value }) => value <= max);
  return value < (rule.min ?? value) && written.every(({ min = value }) => value >= min);
}
