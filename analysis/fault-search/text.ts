import { violationName } from "../../schema/results/violation-names.ts";
import { survived } from "../../schema/study/fault-search.ts";
import { type Found, type StudyRecord, type StudyRun, searchRunsOf } from "../../schema/study/record.ts";
import { plural } from "../report/format.ts";
import { countFaultPairs, faultCoverageOf, ruledOutText, settingCoverageOf, variationCoverageOf } from "./coverage.ts";

export const confidenceText = "Failure rates are ruled out with 95 % confidence; each run is one trial.";

/** Converts a kind of finding into a title. For example, `lost-writes` becomes `Lost writes`. */
export function findingTitle(what: string): string {
  const name = violationName(what);
  return (name.charAt(0).toUpperCase() + name.slice(1)).replaceAll("-", " ");
}

/** A finding as it is reported, with the other kinds of failure that its schedule causes. */
export interface ReportedFinding extends Found {
  readonly others: readonly Found[];
}

/** Lists one finding for each schedule. */
export const reportedFindings = ({ found = [] }: Pick<StudyRecord, "found">): ReportedFinding[] =>
  found
    .filter(({ sameScheduleAs }) => sameScheduleAs === undefined)
    .map((one) => ({ ...one, others: found.filter(({ sameScheduleAs }) => sameScheduleAs === one.what) }));

/** Returns a title such as `Lost writes (also stale reads)`. */
export function reportedTitle({ what, others }: ReportedFinding): string {
  const names = others.map((other) => findingTitle(other.what).toLowerCase());
  return `${findingTitle(what)}${names.length === 0 ? "" : ` (also ${names.join(", ")})`}`;
}

/** Describes a further kind of failure of a finding's schedule. */
export const otherFailureText = ({ what, broke, of, text }: Found): string =>
  `Also ${findingTitle(what).toLowerCase()} ${formatReproductionRate({ broke, of })}: ${text}`;

/** Summarizes the result of a fault search in one sentence. */
export function faultSearchHeadline(record: StudyRecord): string {
  const found = reportedFindings(record);
  const runs = searchRunsOf(record);
  const tried = faultCoverageOf(record);
  const acted = tried.reduce((sum, fault) => sum + fault.acted, 0);
  const inconclusive = runs.filter(({ seen }) => seen?.conclusive !== true && (seen?.broken.length ?? 0) === 0).length;
  const invalid = inconclusive === 0 ? "" : `; ${inconclusive} inconclusive`;
  const effort = `${plural(acted, "fault")} in ${plural(runs.length, "run")}${invalid}`;
  if (found.length > 0) return `${found.map(reportedTitle).join(", ")}: ${effort}.`;
  const [first, ...others] = runs.map(({ seen }) => seen).filter(survived);
  if (first === undefined)
    return `No result: no fault took effect in a conclusive run (${plural(runs.length, "run")}${invalid}).`;
  const unchecked = first.notChecked?.filter((name) => others.every((seen) => seen?.notChecked?.includes(name))) ?? [];
  return [
    `No failure was found: ${effort}.`,
    ...listSentence("Not checked", unchecked),
    ...listSentence(
      "Variations of the upgrade without a complete run",
      variationCoverageOf(record).flatMap(([name, count]) => (count === 0 ? name : [])),
    ),
    ...listSentence("Not supported by the cluster", record.omittedFaults),
    ...listSentence("Excluded", record.excludedFaults),
  ].join(" ");
}

const listSentence = (label: string, names: readonly string[] = []): string[] =>
  names.length === 0 ? [] : [`${label}: ${names.join(", ")}.`];

/** Explains why a run without a finding does not show that the network survived. */
export function inconclusiveText({ seen, against, objectives }: StudyRun): string {
  if (seen?.conclusive === true) return seen.faults.length === 0 ? "held without faults" : "no fault took effect";
  const missed = objectives.filter(({ met }) => !met).map(({ metric }) => `${metric} missed`);
  const unchecked = seen?.notChecked?.map((name) => `${name} not checked`) ?? [];
  return `inconclusive (${[...against, ...missed, ...unchecked].join(", ") || "incomplete evidence"})`;
}

/** Formats a reproduction rate, such as `in 7 of 8 runs`. */
export function formatReproductionRate(found: Pick<Found, "broke" | "of" | "control" | "upgrade">): string {
  const { broke, of, control, upgrade } = found;
  const notes = [upgrade && upgradeText(upgrade), control && controlText(control)].flatMap((note) => note ?? []);
  return `in ${broke} of ${plural(of, "run")}${notes.length === 0 ? "" : ` (${notes.join("; ")})`}`;
}

function upgradeText({ alone, isCoordinated }: NonNullable<Found["upgrade"]>): string {
  if (alone === undefined) return "it does not need the upgrade";
  const results = Object.entries(alone).map(([version, { broke, of }]) => {
    const result = broke > 0 ? "failed" : of === 0 ? "has no conclusive run" : `passed ${plural(of, "run")}`;
    return `the ${version} version alone ${result}`;
  });
  const isNeeded = Object.values(alone).every(({ broke, of }) => broke === 0 && of > 0);
  const caveat = isCoordinated && alone.old.broke > 0 ? ", as it must if it stops at the upgrade's height" : "";
  return `it ${isNeeded ? "needs" : "may not need"} the upgrade: ${results[0]}${caveat}, and ${results[1]}`;
}

function controlText({ broke, of }: NonNullable<Found["control"]>): string {
  if (of === 0) return "unconfirmed: the control has no conclusive run";
  return broke > 0 ? "unconfirmed: the control failed too" : `the control passed ${plural(of, "run")}`;
}

/** Renders the findings of a fault search for a terminal. If there are none, lists the faults that were tried. */
export function renderFaultSearch(record: StudyRecord): string {
  const found = reportedFindings(record);
  const findings = found.flatMap((one) => [
    `  ${findingTitle(one.what)} ${formatReproductionRate(one)}: ${one.faults}`,
    `    ${one.text}`,
    ...one.others.map((other) => `    ${otherFailureText(other)}`),
    `    orrery run ${one.file}`,
  ]);
  const tried = faultCoverageOf(record).map(
    (fault) => `  ${fault.name}: injected ${plural(fault.acted, "time")}; ruled out: ${ruledOutText(fault)}`,
  );
  for (const [setting, runs] of settingCoverageOf(record)) tried.push(`  ${setting}: survived ${plural(runs, "run")}`);
  const pairs = `${plural(countFaultPairs(record).size, "pair")} of fault kinds ran in sequence. ${confidenceText}`;
  return [faultSearchHeadline(record), "", ...(found.length > 0 ? findings : [...tried, "", pairs])].join("\n");
}
