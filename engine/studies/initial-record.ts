import { findStudy, readStudy } from "../../analysis/study/folders.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { type StudyRecord, startedRunsOf } from "../../schema/study/record.ts";
import type { Reporter } from "../events.ts";
import { stackName } from "../network/pulumi/find-stack.ts";
import { storedSettings } from "../network/pulumi/stack-file.ts";
import type { RunOptions } from "../session.ts";
import { destroysAtEnd, type LifetimeOptions } from "./network-lifetime.ts";
import { changedProgramsText, programDigests } from "./program-digests.ts";
import { isStudyComplete, newStudyRecord } from "./study.ts";

/**
 * Returns the study's latest record if it is unfinished and tested the same programs, and otherwise a new record. The new
 * record inherits a network that the earlier one left behind, so that its first run replaces that network.
 */
export async function initialRecord(
  study: LoadedStudy,
  options: RunOptions & LifetimeOptions & { readonly restart?: boolean },
  reporter: Pick<Reporter, "info">,
): Promise<StudyRecord> {
  const fresh = newStudyRecord(study, new Date());
  const folder = options.restart ? undefined : await findStudy(options.results, `${fresh.experiment}/${study.name}`);
  const stored = folder === undefined ? undefined : await readStudy(folder);
  if (stored?.experiment !== fresh.experiment) return fresh;
  // The mark on the stack shows whether the network is still the study's. Versions that do not write `running` set no mark.
  const isMarked = destroysAtEnd(study, options) && stored.running !== undefined;
  const earlier = isMarked ? { ...stored, wasDeployed: undefined } : stored;
  const isSameStudy = earlier.digest === study.digest;
  if (isSameStudy && isStudyComplete(study, earlier)) return fresh;
  const reason = isSameStudy
    ? await programChange(study, earlier, options)
    : "the experiment, a file that it includes, the study's settings or the version of Orrery changed";
  if (reason === undefined) return earlier;
  reporter.info(`starting from scratch, without the runs of ${earlier.study}/${earlier.id}: ${reason}`);
  const wouldDestroy = isSameStudy && destroysAtEnd(study, options);
  const inherits = earlier.wasDeployed === false && (wouldDestroy || (await holdsInterruptedRun(earlier, options)));
  return inherits ? { ...fresh, wasDeployed: false } : fresh;
}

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

/** Every command that deploys or destroys a stack resets its run, so a match shows that the user has not reused the stack. */
async function holdsInterruptedRun(record: StudyRecord, options: RunOptions): Promise<boolean> {
  const { run } = await storedSettings(stackName(record.experiment, options));
  return startedRunsOf(record).some((started) => started.run === run);
}
