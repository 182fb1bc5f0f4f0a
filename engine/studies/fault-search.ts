import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { reproducerObjectives } from "../../analysis/fault-search/base-experiment.ts";
import type { SearchFinding } from "../../analysis/fault-search/findings.ts";
import type { SearchRun } from "../../analysis/fault-search/history.ts";
import {
  decodeProposal,
  encodeProposal,
  needsNewNetwork,
  type Proposal,
} from "../../analysis/fault-search/proposal.ts";
import { renderReproducerFile } from "../../analysis/fault-search/reproducer-file.ts";
import { type BaseExperiment, describeSchedule, scheduleSettings } from "../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../analysis/fault-search/search.ts";
import { formatSeconds } from "../../analysis/report/format.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { fileInputError } from "../../schema/errors.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import {
  type Found,
  type RunMarks,
  type StudyRecord,
  type StudyRun,
  startedRunsOf,
  wasStarved,
} from "../../schema/study/record.ts";
import type { StudyDependencies } from "./recorded-runs.ts";
import type { RunSource } from "./run-source.ts";
import { baseExperimentOf, type FaultStudy, searchPlanOf } from "./search-plan.ts";
import { executeStudy } from "./study-loop.ts";

export const isFaultStudy = (study: LoadedStudy): study is FaultStudy => study.break !== undefined;

/** Rebuilds the state of a fault search by replaying the runs in a study record. */
export function restoreSearch(study: FaultStudy, { runs }: Pick<StudyRecord, "runs">): FaultSearch {
  const search = new FaultSearch(searchPlanOf(study));
  for (const run of runs) search.ended(proposalOf(run), toSearchRun(run));
  return search;
}

const findingsOf = ({ seen }: StudyRun) => seen ?? { conclusive: false, broken: [], faults: [] };

const toSearchRun = (run: StudyRun): SearchRun => ({
  run: run.run,
  tookMs: run.tookMs,
  seen: findingsOf(run),
  wasBusy: wasStarved(run),
});

function marksOf(proposal: Proposal): RunMarks {
  const { isControl, upgrade, alone } = proposal.schedule;
  return {
    ...(isControl && { isControl }),
    ...(upgrade && alone === undefined && { upgradeVariations: Object.keys(upgrade) }),
    proposal: encodeProposal(proposal),
  };
}

/** Records of earlier versions have no proposals, but they also have another digest, and are never resumed. */
function proposalOf({ proposal }: RunMarks = {}): Proposal {
  if (proposal !== undefined) return decodeProposal(proposal);
  throw fileInputError(
    "study.json",
    "the search cannot resume, because a run has no proposal",
    "Pass --restart to start a new search.",
  );
}

const countOf = ({ broke = 0, of = 0 } = {}) => ({ broke, of });

interface SearchDependencies extends StudyDependencies {
  /** The output folder for the experiments that reproduce the findings. */
  readonly folder: string;
  /** The path of the study file, as the user specified it. */
  readonly file: string;
}

/**
 * Runs the fault search until its time is used up. Each finding is written to an experiment file as soon as it is
 * discovered, and the file is updated as the fault schedule is minimized.
 *
 * @throws RunFailure if the infrastructure fails in two consecutive runs
 */
export async function runSearch(
  study: FaultStudy,
  initialRecord: StudyRecord,
  { folder, file, ...dependencies }: SearchDependencies,
): Promise<StudyRecord> {
  const search = restoreSearch(study, initialRecord);
  const frame = baseExperimentOf(study);
  // Other slots take new runs while these are being recovered.
  for (const { marks } of startedRunsOf(initialRecord)) search.started(proposalOf(marks));
  let lastResultMs = performance.now();
  const source: RunSource = {
    repeatsAfterError: true,
    next({ previous }, { slots }) {
      const proposal = search.propose(slots);
      if (proposal === undefined) return undefined;
      const { schedule } = proposal;
      return {
        settings: scheduleSettings(schedule, frame),
        label: describeSchedule(schedule),
        loadMs: schedule.measureMs,
        needsNewNetwork:
          previous !== undefined && needsNewNetwork(proposalOf(previous).schedule, findingsOf(previous), schedule),
        marks: marksOf(proposal),
      };
    },
    started: ({ marks }) => search.started(proposalOf(marks)),
    async ended({ marks }, run) {
      search.ended(proposalOf(marks), run && toSearchRun(run));
      if (run === undefined) return {};
      lastResultMs = performance.now();
      const { findings } = search;
      const found: Found[] = [];
      for (const finding of findings.values()) {
        // A user's checker may report a kind with the name of a renamed one. That kind keeps its file.
        const name = findings.has(violationName(finding.what)) ? finding.what : violationName(finding.what);
        found.push(await writeFinding(finding, study, frame, { folder, name, file }));
      }
      return { found, ...(frame.upgrade && { upgradeVariations: [...frame.upgrade.variations] }) };
    },
    outlook() {
      const spentMs = search.pastRuns.spentMs + performance.now() - lastResultMs;
      return `${formatSeconds(Math.max(0, study.break.for - spentMs) / 1000)} left`;
    },
  };
  return await executeStudy(study, initialRecord, source, dependencies);
}

async function writeFinding(
  { what, text, run, schedule, counted, control, alone, sameScheduleAs }: SearchFinding,
  study: FaultStudy,
  frame: BaseExperiment,
  { folder, name, file }: { readonly folder: string; readonly name: string; readonly file: string },
): Promise<Found> {
  const objectives = reproducerObjectives(what, study.base.experiment);
  const { source } = study.experimentWith({ ...scheduleSettings(schedule, frame), objectives });
  const found = {
    what,
    text,
    run,
    faults: describeSchedule(schedule),
    broke: counted.broke,
    of: counted.of,
    ...(sameScheduleAs !== undefined && { sameScheduleAs }),
    ...(study.break.control && { control: countOf(control) }),
    ...(frame.upgrade && {
      upgrade: {
        isCoordinated: frame.upgrade.isCoordinated,
        ...(schedule.upgrade && { alone: { old: countOf(alone?.old), new: countOf(alone?.new) } }),
      },
    }),
  };
  const path = join(folder, `${name}.yaml`);
  await mkdir(folder, { recursive: true });
  const content = renderReproducerFile(source, found, file);
  await writeAtomically(path, content);
  // Existing scripts read the file of a renamed kind under its former name.
  if (name !== what) await writeAtomically(join(folder, `${what}.yaml`), content);
  return { ...found, file: path };
}
