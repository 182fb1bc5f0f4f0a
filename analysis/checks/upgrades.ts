import { activityText, operationText } from "../../schema/faults/crash-points.ts";
import { executedUpgrades, startFailuresOf } from "../../schema/results/upgrades.ts";
import { type FaultEvidence, type PlannedUpgrade, versionName } from "../../schema/run/spec.ts";
import type { RunExecution } from "../measured-run.ts";
import { faultName } from "../report/format.ts";
import type { CheckFindings } from "./check.ts";
import { reasons } from "./check-texts.ts";

const fixes = reasons.faults;

/** Returns the first start failure of a version that was not seen to start anywhere, such as an image that is missing. */
export const findUnusableVersion = ({ spec, conductor }: RunExecution) =>
  startFailuresOf(executedUpgrades(spec, conductor)).find(({ startsElsewhere }) => startsElsewhere === undefined);

export function checkVersionsCanStart(run: RunExecution, found: CheckFindings): void {
  const unusable = findUnusableVersion(run);
  if (unusable === undefined) return;
  const { planned, member, failure } = unusable;
  const trial = failure.startsEmpty === false ? ". It does not start on an empty volume either" : "";
  const text = `pod ${member.pod} does not serve with ${versionName(planned)}: ${failure.text}${trial}.`;
  found.all.push({ severity: "failure", text, fix: fixes.image, explainsDamage: true });
}

/** Checks an upgrade that was applied during the load. */
export function checkUpgrade(
  planned: PlannedUpgrade,
  evidence: FaultEvidence,
  run: RunExecution,
  found: CheckFindings,
): void {
  checkVersions(planned, evidence, run, found);
  for (const { pod, secondCrash } of evidence.members) {
    const point = planned.crashes?.[pod];
    if (point === undefined || secondCrash?.crashed) continue;
    const text = `${faultName(planned)}: ${pod} was not crashed at ${operationText(point)}${activityText(evidence)}.`;
    found.failure(text, fixes.crashPoint);
  }
}

/** Checks against the pod records that the upgraded members run the requested image. */
function checkVersions(
  planned: PlannedUpgrade,
  { members }: FaultEvidence,
  { conductor }: RunExecution,
  found: CheckFindings,
): void {
  const name = faultName(planned);
  const { image, name: upgraded } = planned.program;
  const isNew = (container: { name: string; image: string }) =>
    container.image === image && container.name === (upgraded ?? container.name);
  const pods = conductor.members?.pods ?? [];
  for (const { pod, uid, replacementUid } of members) {
    const [before, after] = [uid, replacementUid].map((one) => pods.find((record) => record.uid === one));
    const isSeen = after?.readyAtMs != null && after.containers.some(isNew);
    if (!isSeen || after.revision === before?.revision) {
      found.failure(`${name}: ${pod} was not seen to serve with ${image}.`, fixes.look);
    }
  }
  if (members.length === 0) found.failure(`${name} replaced no member.`, fixes.look);
}
