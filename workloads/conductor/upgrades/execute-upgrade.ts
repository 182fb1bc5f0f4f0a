import { messageOf } from "../../../schema/errors.ts";
import { isBlockEvent } from "../../../schema/faults/timing.ts";
import { podsWithChain } from "../../../schema/network/groups.ts";
import type { FaultEvidence, PlannedUpgrade } from "../../../schema/run/spec.ts";
import type { PresetBlockReader } from "../../core/whole-answers.ts";
import {
  addObservation,
  createLeaderTracker,
  type FaultContext,
  type FaultTimes,
  latestPod,
  type MutableEvidence,
} from "../faults/context.ts";
import { crashReplacement } from "../faults/crash-again.ts";
import { runAndRecordEvidence } from "../faults/execute-fault.ts";
import { crashMethods } from "../faults/handlers.ts";
import { crashAndDelete } from "../faults/kill.ts";
import type { RoleWatch } from "../faults/role-watch.ts";
import type { HeightWatch } from "../height-watch.ts";
import { pause } from "../pause.ts";
import type { ActiveUpgrade, UpgradedMember } from "./context.ts";
import { coordinate } from "./coordinated-upgrade.ts";
import { pollMs, withLimit } from "./retry.ts";
import { rollOut } from "./rolling-upgrade.ts";

export interface UpgradeContext
  extends Omit<FaultContext, "kubernetes">,
    Pick<ActiveUpgrade, "kubernetes" | "versions" | "outgrown"> {
  /** Undefined if the network has no blocks. */
  readonly heights?: HeightWatch | undefined;
  readonly propose?: PresetBlockReader["propose"] | undefined;
  readonly credentials?: string | undefined;
}

/**
 * Performs a rolling or a coordinated upgrade during the load.
 *
 * @param earlier The evidence saved before a conductor restart. Members that were already upgraded are skipped.
 */
export async function executeUpgrade(
  planned: PlannedUpgrade,
  times: FaultTimes,
  context: UpgradeContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  const { spec, heights, now, over } = context;
  const measureFromMs = times.latestAtMs - spec.phases.measureMs;
  // The members of a coordinated upgrade are watched during the whole measure phase.
  const start = planned.switch === undefined ? times : { ...times, plannedAtMs: measureFromMs };
  await runAndRecordEvidence(planned, start, context, earlier, async (evidence, watch) => {
    const upgrade: ActiveUpgrade = {
      ...context,
      planned,
      evidence,
      roleOf: (name) => watch.members().find(({ pod }) => pod === name)?.role,
      heightOf: (pod, sinceMs) => heights?.heightOf(pod, sinceMs),
      crash: (member) => crashNewVersion(planned, context, evidence, member),
    };
    const loadOver = withLimit(over, times.latestAtMs - now());
    const execute = async (): Promise<void> => {
      if (planned.switch === undefined) return await rollOut(upgrade, loadOver);
      const { when: event, atMs } = planned;
      if (heights === undefined || !isBlockEvent(event)) throw new Error("a coordinated upgrade needs a block");
      const readPod = (name: string) => latestPod(context, name);
      evidence.plannedAtMs = evidence.actedAtMs ?? measureFromMs + atMs;
      const propose = (height: number) => proposeUpgrade(planned, context, evidence, height);
      await coordinate(upgrade, { event, limitMs: measureFromMs + atMs, heights, readPod, loadOver, propose });
    };
    const ended = new AbortController();
    await Promise.all([trackLeader(evidence, context, watch, ended.signal), execute().finally(() => ended.abort())]);
  });
}

/** Lets the validators vote on an upgrade that has a proposal, unless that was done before a restart of the conductor. */
async function proposeUpgrade(
  { proposal: name }: PlannedUpgrade,
  context: UpgradeContext,
  evidence: MutableEvidence,
  height: number,
): Promise<void> {
  const { spec, propose, credentials, over } = context;
  if (name === undefined || evidence.proposedAtMs !== undefined) return;
  if (propose === undefined) throw new Error("the preset of the chain cannot propose upgrades");
  const result = await propose({ name, height, members: podsWithChain(spec.endpoints), credentials, over });
  addObservation(evidence, context, result);
  evidence.proposedAtMs = context.now();
  await context.save(evidence);
}

/** Records the leader before the first member switches, and its successors. */
async function trackLeader(evidence: MutableEvidence, context: FaultContext, watch: RoleWatch, ended: AbortSignal) {
  for (; evidence.actedAtMs === null && !ended.aborted; await pause(pollMs, ended))
    evidence.leaderBefore = watch.leader() ?? null;
  const noteLeader = createLeaderTracker(evidence, context, watch);
  for (; !ended.aborted; await pause(pollMs, ended)) await noteLeader();
}

/** A crash that fails leaves `secondCrash` null, which makes the run invalid. The upgrade continues. */
async function crashNewVersion(
  planned: PlannedUpgrade,
  context: FaultContext,
  evidence: MutableEvidence,
  member: UpgradedMember,
): Promise<void> {
  const crash = planned.crashes?.[member.pod];
  if (crash === undefined) return;
  const { kind, ...point } = crash;
  member.secondCrash = null;
  await crashReplacement(context, evidence, { member, point }, (result, pod) =>
    crashAndDelete(context, evidence, result, pod, crashMethods[kind]),
  ).catch((error: unknown) => addObservation(evidence, context, `${member.pod} was not crashed: ${messageOf(error)}`));
}
