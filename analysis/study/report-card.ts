/** The result of a study with scenarios: one verdict for each scenario. */

import type { Verdict } from "../../schema/results/summary.ts";
import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { timingIn } from "../../schema/study/scenarios.ts";
import { baselineScenario } from "../../schema/study/standard-scenarios.ts";
import { statesCaveats } from "../report/conclusion.ts";
import { formatNames, formatTenths, upperFirst } from "../report/format.ts";
import type { StatusBadge } from "../report/html/markup.ts";
import { runsLeft } from "./next-run.ts";
import { hasBrokenBaseline, restartMsOf, runsOfScenario } from "./scenario-runs.ts";
import { sharedClusterNotes } from "./shared-cluster.ts";

export type ScenarioState = Verdict | "skipped" | "not run";

export interface ReportCardRow {
  readonly name: string;
  readonly description: string;
  readonly state: ScenarioState;
  /** The sentences that explain the state. */
  readonly result: string;
  /** The run that decided the state. */
  readonly run?: StudyRun;
}

const badgeStates = { pass: "good", fail: "bad", invalid: "doubt", skipped: "open", "not run": "open" } as const;
export const scenarioBadge = (state: ScenarioState): StatusBadge => ({ state: badgeStates[state], text: state });

const hasCaveats = (run: StudyRun | undefined): boolean => statesCaveats(run?.conclusion);

export function reportCardRows(record: StudyRecord): ReportCardRow[] {
  const { scenarios = [], runs, repeat } = record;
  return scenarios.map(({ name, description, skipped }): ReportCardRow => {
    const row = { name, description: upperFirst(description) };
    const own = runsOfScenario(name, runs);
    const passed = own.filter(({ verdict }) => verdict === "pass");
    const failed = own.find(({ verdict }) => verdict === "fail");
    if (skipped !== undefined) {
      const earlier = failed === undefined ? "" : ` It failed earlier, in run ${record.experiment}/${failed.run}.`;
      return { ...row, state: "skipped", result: `${upperFirst(skipped)}.${earlier}` };
    }
    if (failed === undefined && runsLeft({}, own, repeat) > 0) {
      const result = hasBrokenBaseline(runs, repeat)
        ? `The network must pass ${baselineScenario} first.`
        : "The command stopped before this scenario was complete; run the same command to continue.";
      return { ...row, state: "not run", result };
    }
    const pass = passed[repeat - 1] && (passed.find(hasCaveats) ?? passed[repeat - 1]);
    const run = failed ?? pass ?? own.findLast(({ verdict }) => verdict === "invalid");
    if (run === undefined) throw new Error(`the scenario ${name} is complete, but has no run`);
    return { ...row, state: run.verdict, result: resultText(run, own), run };
  });
}

/** Kubernetes alone can take almost this long to replace a pod. */
const shortestReportedRestartMs = 20_000;

function resultText(run: StudyRun, all: readonly StudyRun[]): string {
  const notes = run.verdict === "invalid" ? [] : (run.details?.notes ?? []);
  const restartMs = Math.max(0, ...(run.seen?.faults.map(restartMsOf) ?? []));
  const verdicts = all.map(({ verdict }) => verdict);
  const allPassed = verdicts.every((verdict) => verdict === "pass");
  return [
    upperFirst((run.conclusion ?? "").replace(/^the run failed because /, "")),
    ...notes.filter((note) => !run.conclusion?.includes(note)).map((note) => `${upperFirst(note)}.`),
    ...(restartMs >= shortestReportedRestartMs ? [`The restart took ${formatTenths(restartMs)}.`] : []),
    ...(all.length > 1 ? [allPassed ? `All ${all.length} runs passed.` : `Runs: ${verdicts.join(", ")}.`] : []),
  ].join(" ");
}

/** A failure counts whatever happened to the other scenarios. A pass needs a pass of every scenario that is not skipped. */
export function reportCardOutcome(record: StudyRecord): Verdict | "inconclusive" {
  const states = reportCardRows(record).map(({ state }) => state);
  if (states.includes("fail")) return "fail";
  if (states.includes("invalid")) return "invalid";
  return states.includes("not run") ? "inconclusive" : "pass";
}

/** Counts the scenarios that passed and failed, and names those with caveats and all others. */
export function reportCardHeadline(record: StudyRecord): string {
  const rows = reportCardRows(record);
  const namesOf = (wanted: ScenarioState) => rows.flatMap(({ name, state }) => (state === wanted ? name : []));
  const labels = { fail: "Failed", invalid: "Invalid", "not run": "Not run", skipped: "Skipped" } as const;
  const others = Object.entries(labels).flatMap(([state, label]) => {
    const names = namesOf(state as ScenarioState);
    return names.length === 0 ? [] : `${label}: ${names.join(", ")}.`;
  });
  const failedEarlier = namesOf("skipped").filter((name) =>
    runsOfScenario(name, record.runs).some(({ verdict }) => verdict === "fail"),
  );
  if (failedEarlier.length > 0) others.unshift(`Failed earlier, and not selected now: ${failedEarlier.join(", ")}.`);
  const worse = rows.flatMap(({ name, run }) => (hasCaveats(run) ? name : []));
  const caveats =
    worse.length === 0 ? "" : `, but ${formatNames(worse)} ${worse.length === 1 ? "has" : "have"} caveats`;
  return [`${namesOf("pass").length} passed, ${namesOf("fail").length} failed${caveats}.`, ...others].join(" ");
}

/** Returns sentences on the limits of the card: what its runs cannot see, and by how much their times were scaled. */
export function reportCardNotes(record: StudyRecord): string[] {
  const scale = Math.max(...record.runs.map(({ settings }) => timingIn(settings).scale));
  const decided = reportCardRows(record).filter(({ run }) => run !== undefined);
  const kept = decided.flatMap(({ name, run }) => (run?.keptFrom === undefined ? [] : name));
  return [
    ...(kept.length > 0 ? [`Earlier commands ran ${formatNames(kept)} on the same build.`] : []),
    ...blindSpotNotes(decided),
    ...(record.runs.some(({ details }) => details?.faultsMs.length)
      ? ["A fault lasts until its links are restored or its members are ready again."]
      : []),
    ...(scale > 1 ? [`The times of the standard scenarios were multiplied by ${scale}.`] : []),
    ...sharedClusterNotes(record),
    ...sharedCaveatNotes(decided),
  ];
}

/** Another slot can slow a network down, for example while it starts its pods. Returns how to rule that out. */
function sharedCaveatNotes(rows: readonly ReportCardRow[]): string[] {
  const names = rows.flatMap(({ name, run }) => (hasCaveats(run) && run?.networksBeside ? name : []));
  if (names.length === 0) return [];
  return [`To see whether the other networks caused a caveat, add --parallel 1 --restart --only ${names.join(",")}.`];
}

/** Returns one sentence for each set of passed scenarios that have blind spots in common. */
function blindSpotNotes(decided: readonly ReportCardRow[]): string[] {
  // The run without a fault cannot see recovery, but the card can.
  const withFaults = decided.filter(({ name }) => name !== baselineScenario);
  const rows = (withFaults.length > 0 ? withFaults : decided).filter(({ state }) => state === "pass");
  const subjectOf = (spot: string): string => {
    const names = rows.flatMap(({ name, run }) => (run?.blindSpots?.includes(spot) ? name : []));
    if (names.length === rows.length) return "These runs";
    return `The ${names.length === 1 ? "run" : "runs"} of ${formatNames(names)}`;
  };
  const spots = new Set(rows.flatMap(({ run }) => run?.blindSpots ?? []));
  return [...Map.groupBy(spots, subjectOf)].map(([subject, own]) => `${subject} cannot see ${own.join("; ")}.`);
}
