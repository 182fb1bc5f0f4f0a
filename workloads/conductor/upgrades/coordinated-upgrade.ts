import type { BlockEvent } from "../../../schema/faults/timing.ts";
import type { HeightWatch } from "../height-watch.ts";
import { pause } from "../pause.ts";
import type { Pod } from "../pod.ts";
import type { ActiveUpgrade, UpgradedMember } from "./context.ts";
import { hasStoppedEarly, StopSignal, upgradedContainer } from "./program-stops.ts";
import { pollMs, retry, withLimit } from "./retry.ts";
import { addMember, awaitNewBlocks, forEachPod, outdatedPods, switchMember } from "./switch-member.ts";

/** A member that stops does not report its last blocks. This is the time in which they can have been made. */
const unobservedMs = 200;
/** The pod watch can record an exit this long before the signal is detected. */
const detectionMs = 3_000;
/** The time that a ready member has to report its first height. */
const firstHeightLimitMs = 5_000;

export interface Coordination {
  readonly event: BlockEvent;
  /** The deadline for the block. */
  readonly limitMs: number;
  readonly heights: Pick<HeightWatch, "resolve" | "isNear" | "highest">;
  readonly readPod: (name: string) => Promise<Pod | undefined>;
  /** Aborts at the end of the load. */
  readonly loadOver: AbortSignal;
  /** Schedules the halt on the chain, if the upgrade has a proposal. */
  readonly propose?: (height: number) => Promise<void>;
}

/**
 * Switches each member at its own signal, as Cosmovisor does. The members also switch if the height comes too early or
 * too late for a valid run, because a chain that is left at its planned halt would look broken.
 */
export async function coordinate(upgrade: ActiveUpgrade, coordination: Coordination): Promise<void> {
  const { planned, evidence, now } = upgrade;
  const { event, limitMs, heights, loadOver } = coordination;
  const resolved = evidence.height?.wanted ?? (await heights.resolve(event, limitMs));
  const wanted = "height" in event ? event.height : resolved;
  if (typeof wanted === "string") throw new Error(wanted);
  if (typeof resolved === "number") evidence.height ??= { wanted, seen: null };
  await upgrade.save(evidence);
  await coordination.propose?.(wanted);

  await forEachPod(upgrade, await outdatedPods(upgrade), async (pod) => {
    const member =
      evidence.members.find((one) => one.pod === pod) ??
      (await addMember(upgrade, pod, await awaitSignal(upgrade, coordination, pod, wanted)));
    evidence.plannedAtMs = evidence.actedAtMs ?? now();
    if (evidence.height !== undefined) evidence.height.seen ??= heights.highest;
    await pause((member.dueAtMs ?? 0) + (planned.delaysMs?.[pod] ?? 0) - now(), loadOver);
    await switchMember(upgrade, member);
    if (member.plannedStop !== undefined) await awaitResumeHeight(upgrade, member);
    if (hasStoppedEarly(wanted, member.switchHeight, member.resumeHeight)) delete member.plannedStop;
  });
  if (typeof resolved === "string") throw new Error(resolved);
  if (evidence.plannedAtMs > limitMs) throw new Error(`the chain reached height ${wanted} only after the deadline`);
  evidence.applied = true;
  await awaitNewBlocks(upgrade, wanted);
}

/** Records the first height of a new version that became ready before its height was polled. */
async function awaitResumeHeight({ heightOf, over }: ActiveUpgrade, member: UpgradedMember): Promise<void> {
  const limit = withLimit(over, firstHeightLimitMs);
  while (member.resumeHeight === undefined && !limit.aborted) {
    const height = heightOf?.(member.pod, member.readyAtMs ?? Infinity);
    if (height === undefined) await pause(pollMs, limit);
    else member.resumeHeight = height;
  }
}

/** Waits until a member is due to switch. Returns the evidence of its planned stop, if it has one. */
async function awaitSignal(
  upgrade: ActiveUpgrade,
  { heights, readPod }: Coordination,
  name: string,
  height: number,
): Promise<Pick<UpgradedMember, "plannedStop">> {
  const { planned, heightOf, now, over } = upgrade;
  const signal = new StopSignal(upgrade, planned);
  const verb = planned.switch === "height" ? "reach" : planned.switch === "exit" ? "exit at" : "log the line at";
  let nearSinceMs: number | undefined;
  return await retry(`${name} did not ${verb} height ${height}`, over, async () => {
    const where = `it was at ${heightOf?.(name) ?? "an unknown height"}`;
    if (planned.switch === "height") return (heightOf?.(name) ?? -1) >= height ? {} : where;
    const pod = await readPod(name);
    if (pod === undefined) return "it had no pod";
    if (heights.isNear(height, unobservedMs)) nearSinceMs ??= now();
    if (nearSinceMs === undefined) signal.ignoreExits(pod);
    if (nearSinceMs === undefined || !(await signal.hasCome(pod))) return where;
    const fromMs = Math.max(nearSinceMs - unobservedMs, now() - detectionMs);
    const { name: container = "", exitCode } = upgradedContainer(planned, pod) ?? {};
    return {
      plannedStop: { fromMs, revision: pod.revision, container, ...(planned.switch === "exit" && { exitCode }) },
    };
  });
}
