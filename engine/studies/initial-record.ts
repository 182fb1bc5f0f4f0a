import { findStudy, readStudy } from "../../analysis/study/folders.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { type StudyRecord, startedRunsOf } from "../../schema/study/record.ts";
import type { Reporter } from "../events.ts";
import type { Claim } from "../network/lease.ts";
import type { RunOptions } from "../session.ts";
import { changedProgramsText, programDigests } from "./program-digests.ts";
import { isStudyComplete, newStudyRecord } from "./study.ts";

/**
 * Returns the study's latest record if it is unfinished and tested the same programs, and otherwise a new record. The claim
 * of a new record covers the network of an interrupted run, so that its first run replaces that network.
 */
export async function initialRecord(
  study: LoadedStudy,
  options: RunOptions & { readonly restart?: boolean },
  reporter: Pick<Reporter, "info">,
): Promise<{ readonly record: StudyRecord; readonly claim: Claim }> {
  const fresh = newStudyRecord(study, new Date());
  const folder = options.restart ? undefined : await findStudy(options.results, `${fresh.experiment}/${study.name}`);
  const earlier = folder === undefined ? undefined : await readStudy(folder);
  const isSameStudy = earlier?.digest === study.digest;
  if (earlier?.experiment !== fresh.experiment || (isSameStudy && isStudyComplete(study, earlier)))
    return { record: fresh, claim: { id: claimIdOf(fresh) } };
  const reason = isSameStudy
    ? await programChange(study, earlier, options)
    : "the experiment, a file that it includes, the study's settings or the version of Orrery changed";
  if (reason !== undefined)
    reporter.info(`starting from scratch, without the runs of ${earlier.study}/${earlier.id}: ${reason}`);
  const record = reason === undefined ? earlier : fresh;
  const interrupted = earlier.wasDeployed === false ? startedRunsOf(earlier).map(({ run }) => run) : [];
  const formerIds = interrupted.length === 0 ? [] : [claimIdOf(earlier), ...interrupted];
  return { record, claim: { id: claimIdOf(record), formerIds } };
}

const claimIdOf = ({ study, id }: StudyRecord): string => `${study}/${id}`;

/** Returns the reason why the runs of a record say nothing about today's programs, if there is one. */
async function programChange(
  study: LoadedStudy,
  { programs }: StudyRecord,
  options: RunOptions,
): Promise<string | undefined> {
  if (programs === undefined) return "an earlier version of Orrery did not record which programs they tested";
  if (Object.keys(programs).length === 0) return undefined;
  const control = study.break?.control === undefined ? [] : [study.experimentWith(study.break.control)];
  const [first = study.base, ...others] = study.points.map(({ loaded }) => loaded);
  return changedProgramsText(programs, await programDigests([first, ...others, ...control], options));
}
