/** Executes a report card with the engine, and verifies that it has tested the content of its key. */

import { acquireNetwork } from "../../../engine/network/lease.ts";
import { withStackLocks } from "../../../engine/network/locks.ts";
import { stackName } from "../../../engine/network/pulumi/find-stack.ts";
import { storedSettings } from "../../../engine/network/pulumi/stack-file.ts";
import { chooseTarget } from "../../../engine/run/prepare/target.ts";
import { requireSamePrograms } from "../../../engine/run/tested/program-digests.ts";
import { describeTested } from "../../../engine/run/tested/record.ts";
import { testedImagesOf } from "../../../engine/run/tested/tested-images.ts";
import type { Session } from "../../../engine/session.ts";
import { programDigests } from "../../../engine/studies/program-digests.ts";
import { runOrResumeStudy } from "../../../engine/studies/run-or-resume.ts";
import { messageOf } from "../../../schema/errors.ts";
import { fingerprintOf } from "../../../schema/files/canonical-json.ts";
import type { Judgement } from "../stored-verdict.ts";
import type { CardRequest } from "./study.ts";
import { judgeCard, studyOf, testedExperimentOf } from "./study.ts";

/** @throws RunFailure if a program differs from the one in the key */
export async function executeCard(request: CardRequest, session: Session, run = runOrResumeStudy): Promise<Judgement> {
  const { file, selection, tested, options } = request;
  const study = await studyOf(request, fingerprintOf(tested));
  const experiment = testedExperimentOf(request);
  const chosen = await chooseTarget(options);
  const requireUnchanged = async () => {
    const now = await describeTested(experiment, chosen, {});
    requireSamePrograms(
      { ...tested.programs, experiment: tested.experiment },
      { ...now.programs, experiment: now.experiment },
    );
  };
  // A study names its programs by their sources, whereas the key names them by their roles.
  const expected = await programDigests([{ ...study.base, experiment }], options);
  await requireUnchanged();

  const { record, page } = await run(study, file, options, session);
  await removeStack(stackName(experiment.name, options), session);
  const images = await testedImagesOf(experiment, chosen, []);
  requireSamePrograms(expected, record.programs ?? {});
  await requireUnchanged();
  return {
    ...judgeCard(record, selection),
    metrics: "{}",
    report: page,
    images,
    hasSecrets: false,
  };
}

/** The verdict does not depend on it, so a failure is a warning. */
async function removeStack(name: string, session: Session): Promise<void> {
  if ((await storedSettings(name)).target === undefined) return;
  await withStackLocks(async (locks) => {
    const network = await acquireNetwork(name, locks, session);
    if (await network.stack.isEmpty()) await network.destroyOnRequest({ remove: true });
  }).catch((error: unknown) => session.reporter.warn(`the stack ${name} was not removed: ${messageOf(error)}`));
}
