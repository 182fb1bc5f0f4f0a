import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatMs, formatNames } from "../../analysis/report/format.ts";
import { type PropertyFinding, reportDamage } from "../shared/liveness/findings.ts";
import { blockingLimitMs } from "../shared/liveness/settings.ts";
import { type Timeline, unreadyPredecessorOf } from "../shared/liveness/timeline.ts";

/** Reports the pods that do not exist at the end, because an earlier pod of their StatefulSet did not become ready. */
export function judgeMissingPods(run: AnalyzedRun, { faultsToMs, nowMs }: Timeline): PropertyFinding | undefined {
  const pods = run.conductor.members?.pods ?? [];
  const missing = run.spec.endpoints
    .filter(({ pod, removed }) => !removed && pods.findLast((record) => record.pod === pod)?.goneAtMs != null)
    .map(({ pod }) => pod);
  const [awaited] = missing.flatMap((pod) => unreadyPredecessorOf(pod, pods) ?? []);
  const sinceMs = Math.max(awaited?.seenAtMs ?? 0, faultsToMs);
  if (awaited === undefined || nowMs - sinceMs < blockingLimitMs(run.spec.recovery)) return undefined;
  const cause = `${awaited.pod} was not ready after ${formatMs(nowMs - sinceMs)}, and OrderedReady does not create ${formatNames(missing)} before it is`;
  const text = `${cause}; set \`podManagementPolicy: Parallel\` if it needs its peers, or increase \`recover\` if it is only slow`;
  return reportDamage(run, { kind: "blocked-pods", cause, text }, sinceMs, nowMs);
}
