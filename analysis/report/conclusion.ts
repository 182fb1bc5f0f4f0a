import type { Summary, Verdict } from "../../schema/results/summary.ts";
import { mainReason } from "./advice.ts";
import { formatBounds, formatRatio, lowerFirst, plural, upperFirst } from "./format.ts";
import { firstViolation, measuredValue } from "./requirements.ts";

/** Returns the reason for the verdict as one short sentence that starts in lowercase. Caveats lead a pass. */
export function conclusion(summary: Summary): string {
  const { drift = [] } = summary.environment ?? {};
  const shown = drift.length > 3 ? [...drift.slice(0, 2), `environment.json lists ${drift.length - 2} more`] : drift;
  const difference = drift.length === 0 ? "" : `; the network differed from the experiment: ${shown.join("; ")}`;
  return `${verdictReason(summary)}${difference}.`;
}

const passedBut = "the run passed, but ";

/** Returns true for the conclusion of a pass with caveats. */
export const statesCaveats = (text = ""): boolean => text.startsWith(passedBut);

/** Puts the verdict in front of its conclusion, as in `FAIL: the run failed because …` or `PASS, but …`. */
export const withVerdict = (verdict: Verdict, text: string): string =>
  `${verdict.toUpperCase()}${statesCaveats(text) ? `, but ${text.slice(passedBut.length)}` : `: ${text}`}`;

/** Returns what got worse in a run. An older summary can state only growing memory. */
export const caveatsOf = ({ caveats, memory_trend: memory }: Summary): string[] =>
  caveats ?? (memory === undefined ? [] : [memory]);

/** Leads the reason for a pass with its caveats. Several are numbered, because each may have clauses of its own. */
function withCaveats(caveats: readonly string[], reason: string): string {
  if (caveats.length === 0) return reason;
  if (caveats.length === 1) return `${passedBut}${caveats[0]}; ${reason}`;
  return `${passedBut}${caveats.map((caveat, index) => `(${index + 1}) ${caveat}`).join("; ")}. ${upperFirst(reason)}`;
}

function verdictReason(summary: Summary): string {
  switch (summary.verdict) {
    case "pass":
      return withCaveats(caveatsOf(summary), passReason(summary));
    case "fail":
      return `the run failed because ${summary.damage?.[0]?.text ?? violationCause(summary) ?? unmetObjective(summary)}`;
    case "invalid":
      return `this run says nothing about the network${invalidReason(summary)}`;
  }
}

/** Returns one sentence on what a passing run cannot show, or an empty string. */
export function blindSpotsText({ verdict, blind_spots: blindSpots = [] }: Summary): string {
  return verdict !== "pass" || blindSpots.length === 0 ? "" : `This experiment cannot see ${blindSpots.join("; ")}.`;
}

const countWithVerb = (count: number, one: string, many?: string): string =>
  `${plural(count, one, many)} ${count === 1 ? "was" : "were"}`;

function passReason(summary: Summary): string {
  const { properties = [], chain_start: start } = summary;
  // A lower bound of 0 only lifts a default, and cannot be missed.
  const objectives = summary.objectives.filter(
    ({ kind, min, max }) => kind !== "ratio" || min !== 0 || max !== undefined,
  );
  const namesOf = (wanted: string): string[] => properties.flatMap(({ name, state }) => (state === wanted ? name : []));
  const isWithinObjectives = !properties.some(({ allowed, waived, tolerated }) => allowed && (waived || tolerated));
  const held = namesOf("held").length;
  const shown = [
    ...(held > 0 ? [`${plural(held, "property", "properties")} held`] : []),
    ...(objectives.length > 0 ? [`${countWithVerb(objectives.length, "objective")} met`] : []),
  ];
  const exception = (names: readonly string[], what: string): string[] =>
    names.length === 0
      ? []
      : [`${countWithVerb(names.length, "property", "properties")} ${what} (${names.join(", ")})`];
  return [
    shown.join(" and ") || successShare(summary),
    ...exception(
      namesOf("violated"),
      isWithinObjectives ? "violated within the objectives" : "violated without failing the run",
    ),
    ...exception(namesOf("not-checked"), "not checked"),
    ...(start === undefined ? [] : [`the run started at height ${start.height}, with the data of ${start.source}`]),
  ].join("; ");
}

function successShare({ operations, metrics }: Summary): string {
  const offered = Object.values(operations).reduce((sum, one) => sum + one.offered, 0);
  return metrics.success_ratio === undefined
    ? "the run is valid, but it had no objectives"
    : `${formatRatio(metrics.success_ratio)} of ${plural(offered, "operation")} succeeded`;
}

/** Returns the cause from an older summary, which has no list of damage. */
function violationCause(summary: Summary): string | undefined {
  const { violation } = firstViolation(summary) ?? {};
  if (violation === undefined) return undefined;
  // Summaries without properties store the cause with the objective.
  const stored = summary.properties === undefined ? summary.objectives.find(({ cause }) => cause) : undefined;
  return violation.cause ?? stored?.cause ?? lowerFirst(violation.description).replace(/\.$/, "");
}

/** Names one objective that was not met, preferably one with a value, and counts the others. */
function unmetObjective({ objectives }: Summary): string {
  const unmet = objectives.filter(({ met }) => !met);
  const first = unmet.find((objective) => measuredValue(objective) !== undefined) ?? unmet[0];
  if (first === undefined) return "a property was violated";
  const value = measuredValue(first);
  const found =
    value === undefined ? `could not be measured: ${first.reason}` : `was ${value} (wanted: ${formatBounds(first)})`;
  const others = unmet.length > 1 ? `; ${countWithVerb(unmet.length - 1, "other objective")} not met` : "";
  return `${first.metric} ${found}${others}`;
}

/** A longer reason would make the conclusion exceed two lines. */
const maxQuotedReasonLength = 100;

function invalidReason(summary: Summary): string {
  const reason = mainReason(summary);
  if (reason?.check === "cluster-outage") return `, because ${lowerFirst(reason.text).replace(/\.$/, "")}`;
  if (reason?.machine) return ", because the machine was too busy to measure it";
  if (reason !== undefined && reason.text.length <= maxQuotedReasonLength) return `: ${reason.text.replace(/\.$/, "")}`;
  const unknown = summary.properties?.find(
    ({ state, text }) => state === "unknown" && (reason?.text.toLowerCase().startsWith(text.toLowerCase()) ?? true),
  );
  return unknown === undefined
    ? ", because it was not measured as planned"
    : `, because there is too little evidence for "${unknown.title}"`;
}
