import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, formatNames, plural } from "../../analysis/report/format.ts";
import { minRelapses, spanOf } from "../shared/relapses.ts";
import { type Finding, fixes, reportDamage } from "./damage.ts";
import { flappingPodsOf, judgedPods, type UnreadyPod, unreadyPodsOf } from "./unready-pods.ts";

/**
 * Checks that every container of the network was ready when the run ended.
 *
 * @param limitMs The time for which a container may stay unready after the faults
 */
export function judgeReadiness(run: MeasuredRun, faultsEndMs: number, limitMs: number): Finding {
  const { spec, conductor } = run;
  if (conductor.members === undefined) return { notChecked: "the pods were not watched" };
  const { pods, problem } = conductor.members;
  if (problem !== undefined)
    return { unknown: { text: "the state of the pods at the end is unknown.", fix: fixes.undisturbed } };
  const untilMs = Math.max(...conductor.workers.map(({ doneAtMs }) => doneAtMs ?? 0));
  const [flapping] = flappingPodsOf(spec, pods, faultsEndMs, untilMs);
  // The drivers wait for a recovery to hold, so a single relapse happened after they had finished.
  if (flapping !== undefined && flapping.relapses.length > 1) {
    const { pod, relapses } = flapping;
    const text = `${pod} became unready ${plural(relapses.length, "time")} in ${formatMs(spanOf(relapses))} without a fault`;
    if (relapses.length >= minRelapses)
      return reportDamage(run, "unready-container", { text, sinceMs: relapses[0]?.fromMs ?? 0, untilMs });
    return { unknown: { text: `${text}, and the wait ended too soon afterward.`, fix: fixes.unready } };
  }
  const unready = unreadyPodsOf(spec, pods, faultsEndMs);
  const [first] = unready;
  if (first === undefined) {
    const present = judgedPods(spec, pods);
    const containers = present.reduce((sum, record) => sum + record.containers.length, 0);
    return { held: `${plural(containers, "container")} in ${plural(present.length, "pod")}` };
  }
  const stuck = unready.filter(({ sinceMs }) => untilMs - sinceMs >= limitMs);
  if (stuck.length === 0) {
    const why = first.sinceMs > untilMs ? "a fault had not ended" : `only for ${formatMs(untilMs - first.sinceMs)}`;
    return { unknown: { text: `${describe(unready)} not ready when the run ended, but ${why}.`, fix: fixes.unready } };
  }
  const after = first.sinceMs === faultsEndMs ? " after the last fault" : "";
  const text = `${describe(stuck)} still not ready ${formatMs(untilMs - first.sinceMs)}${after || " after becoming unready"}`;
  return reportDamage(run, "unready-container", { text, sinceMs: first.sinceMs, untilMs });
}

/** Returns a subject with its verb, such as `container validator of member-0 and member-1 was`. */
function describe(unready: readonly UnreadyPod[]): string {
  const containers = [...new Set(unready.flatMap(({ containers }) => containers))];
  const pods = formatNames(unready.map(({ pod }) => pod));
  if (containers.length === 0) return `${pods} ${unready.length === 1 ? "was" : "were"}`;
  return containers.length === 1
    ? `container ${containers[0]} of ${pods} was`
    : `containers ${formatNames(containers)} of ${pods} were`;
}
