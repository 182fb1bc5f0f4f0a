/** Collects a report card over several commands that select different scenarios. */
import { reportCardRows } from "../../analysis/study/report-card.ts";
import { remainingScenarios } from "../../analysis/study/scenario-runs.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { scenarioPlanOf } from "./scenario-study.ts";

/** Returns true if two cards have scenarios in common, and each of these is the same experiment in both. */
export function hasSameScenarios(
  { scenarios: before = [] }: StudyRecord,
  { scenarios: now = [] }: StudyRecord,
): boolean {
  const pairs = now.flatMap(({ name, digest }) => {
    const earlier = before.find((scenario) => scenario.name === name)?.digest;
    return earlier === undefined || digest === undefined ? [] : [{ earlier, digest }];
  });
  return pairs.length > 0 && pairs.every(({ earlier, digest }) => earlier === digest);
}

/**
 * Returns the valid runs of an earlier card that a new card takes over. If the earlier card has decided every selected
 * scenario, the command asks for a repetition, so only the runs of the other scenarios are kept.
 */
export function runsToKeep(study: LoadedStudy, earlier: StudyRecord): StudyRun[] {
  const isRepetition = remainingScenarios(scenarioPlanOf(study), earlier.runs).length === 0;
  const names = (study.scenarios ?? [])
    .filter(({ digest, skipped }) => digest !== undefined && !(isRepetition && skipped === undefined))
    .map(({ name }) => name);
  return earlier.runs
    .filter(({ settings, verdict }) => verdict !== "invalid" && names.includes(settings.scenario ?? ""))
    .map((run) => ({ ...run, keptFrom: run.keptFrom ?? earlier.id }));
}

/**
 * Adds earlier runs to a new card. A scenario that is not selected gets a verdict only if it has passed, so the card's
 * verdict and the exit code depend on the selected scenarios alone.
 */
export function withKeptRuns(fresh: StudyRecord, runs: StudyRun[]): StudyRecord {
  const allSelected = (fresh.scenarios ?? []).map(({ skipped: _, ...scenario }) => scenario);
  const rows = reportCardRows({ ...fresh, scenarios: allSelected, runs });
  const scenarios: NonNullable<StudyRecord["scenarios"]> = allSelected.map((scenario, index) =>
    rows[index]?.state === "pass" ? scenario : { ...scenario, skipped: fresh.scenarios?.[index]?.skipped },
  );
  const names = scenarios.flatMap(({ name, skipped }) => (skipped === undefined ? name : []));
  return { ...fresh, scenarios, vary: { scenario: names }, runs };
}
