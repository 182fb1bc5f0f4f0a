import { formatNames } from "../../analysis/report/format.ts";
import { findStudy, readStudy } from "../../analysis/study/folders.ts";
import { changedInputs } from "../../schema/study/inputs.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { type StudyRecord, startedRunsOf } from "../../schema/study/record.ts";
import type { Reporter } from "../events.ts";
import type { Claim } from "../network/lease.ts";
import { targetName } from "../run/prepare/target.ts";
import type { RunOptions } from "../session.ts";
import { hasSameScenarios, runsToKeep, withKeptRuns } from "./collected-card.ts";
import { changedProgramsText, programDigests } from "./program-digests.ts";
import { isStudyComplete, newStudyRecord } from "./study.ts";

/**
 * Returns the study's latest record if it is unfinished and tested the same programs, and otherwise a new record. A new report
 * card starts with the results that are still true. The claim of a new record covers the network of an interrupted run, so that
 * its first run replaces that network.
 */
export async function initialRecord(
  study: LoadedStudy,
  options: RunOptions & { readonly restart?: boolean },
  reporter: Pick<Reporter, "info">,
): Promise<{ readonly record: StudyRecord; readonly claim: Claim }> {
  const fresh = { ...newStudyRecord(study, new Date()), ...(study.scenarios && { cluster: clusterOf(options) }) };
  const folder = options.restart ? undefined : await findStudy(options.results, `${fresh.experiment}/${study.name}`);
  const earlier = folder === undefined ? undefined : await readStudy(folder);
  if (earlier?.experiment !== fresh.experiment) return { record: fresh, claim: { id: claimIdOf(fresh) } };
  const { record, message } = await continueFrom(earlier, fresh, study, options);
  if (message !== undefined) reporter.info(message);
  const interrupted = earlier.wasDeployed === false ? startedRunsOf(earlier).map(({ run }) => run) : [];
  const formerIds = interrupted.length === 0 ? [] : [claimIdOf(earlier), ...interrupted];
  return { record, claim: { id: claimIdOf(record), formerIds } };
}

const claimIdOf = ({ study, id }: StudyRecord): string => `${study}/${id}`;

const clusterOf = (options: RunOptions): string =>
  options.context === undefined ? targetName(options) : `context ${options.context}`;

/** Decides whether a command resumes the earlier record, keeps some of its runs, or starts from scratch. */
async function continueFrom(
  earlier: StudyRecord,
  fresh: StudyRecord,
  study: LoadedStudy,
  options: RunOptions,
): Promise<{ readonly record: StudyRecord; readonly message?: string }> {
  const fromScratch = (reason: string) => ({
    record: fresh,
    message: `starting from scratch, without the runs of ${claimIdOf(earlier)}: ${reason}`,
  });
  const isSameStudy = earlier.digest === study.digest;
  if (isSameStudy && !isStudyComplete(study, earlier)) {
    const reason = clusterChange(earlier, fresh) ?? (await programChange(study, earlier, options));
    return reason === undefined ? { record: earlier } : fromScratch(reason);
  }
  if (!hasSameScenarios(earlier, fresh))
    return isSameStudy ? { record: fresh } : fromScratch(inputChange(earlier, fresh));
  // The verdict of a gate rests only on the runs of its own card.
  const runs = study.key === undefined ? runsToKeep(study, earlier) : [];
  if (runs.length === 0) return { record: fresh };
  const reason = clusterChange(earlier, fresh) ?? (await programChange(study, earlier, options, { isExact: true }));
  if (reason !== undefined) return fromScratch(reason);
  const names = formatNames([...new Set(runs.map(({ settings }) => settings.scenario ?? ""))]);
  return {
    record: withKeptRuns({ ...fresh, programs: earlier.programs }, runs),
    message: `keeping the results of ${names} from ${claimIdOf(earlier)}, which tested the same build; --restart discards them`,
  };
}

function inputChange(earlier: StudyRecord, fresh: StudyRecord): string {
  if (earlier.inputs === undefined)
    return "the experiment, the study's settings or the version of Orrery changed; that record is too old to show which";
  const changed = changedInputs(earlier.inputs, fresh.inputs ?? {});
  if (changed.length > 0) return `${formatNames(changed)} changed`;
  return "the experiment's values are the same, but its text, a scenario or the version of Orrery changed";
}

function clusterChange({ cluster: before }: StudyRecord, { cluster: now }: StudyRecord): string | undefined {
  return before === undefined || before === now ? undefined : `the cluster target changed from ${before} to ${now}`;
}

/**
 * Returns the reason why the runs of a record say nothing about today's programs, if there is one.
 *
 * @param isExact If true, a program that only one side has is a change too
 */
async function programChange(
  study: LoadedStudy,
  { programs }: StudyRecord,
  options: RunOptions,
  { isExact = false } = {},
): Promise<string | undefined> {
  if (programs === undefined) return "an earlier version of Orrery did not record which programs they tested";
  if (Object.keys(programs).length === 0 && !isExact) return undefined;
  const control = study.break?.control === undefined ? [] : [study.experimentWith(study.break.control)];
  const [first = study.base, ...others] = study.points.map(({ loaded }) => loaded);
  const now = await programDigests([first, ...others, ...control], options);
  const unmatched = isExact ? changedInputs(programs, now) : [];
  return (
    changedProgramsText(programs, now) ??
    (unmatched.length === 0
      ? undefined
      : `only one of the two commands could identify the ${unmatched.join(" and the ")}`)
  );
}
