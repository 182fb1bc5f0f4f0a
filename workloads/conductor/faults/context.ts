import { type PlannedFaultEvent, type RunRole, runRolesIn } from "../../../schema/faults/sequences.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { FaultEvidence, PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import type { ConnectorModule } from "../../core/connector.ts";
import type { Kubernetes } from "../kubernetes.ts";
import { narrowToContainer, type Pod } from "../pod.ts";
import type { AgentFaultInjector } from "./agent-faults.ts";
import type { PlacementResolver } from "./resolve-placement.ts";
import type { RoleQuery, RoleWatch } from "./role-watch.ts";

/** The dependencies and shared state that a fault needs to execute. */
export interface FaultContext {
  readonly spec: RunSpec;
  readonly kubernetes: Pick<
    Kubernetes,
    "pod" | "lastState" | "delete" | "exec" | "resize" | "setImage" | "claims" | "deleteClaim" | "changeConfigMap"
  >;
  /** What planned restarts need in addition. */
  readonly planned?: {
    readonly kubernetes: Pick<Kubernetes, "evict" | "statefulSet" | "restartStatefulSet" | "request">;
    /** The records of the run's pod watch, which change as the pods do. */
    readonly pods: readonly PodRecord[];
    /** Returns the block heights of the pods that respond. It is empty if the network has no blocks. */
    heights(): Promise<ReadonlyMap<string, number>>;
  };
  readonly role: RoleQuery;
  readonly rewire?: ConnectorModule["rewire"];
  readonly byAgent: AgentFaultInjector;
  readonly locate?: PlacementResolver;
  /** Observes the other faults of the run. See `FaultSequence`. */
  readonly sequence?: {
    awaitEvent(event: PlannedFaultEvent, limitMs: number): Promise<string | undefined>;
    holderOf(role: RunRole): Promise<string | undefined>;
  };
  /** Returns the latest state of a pod from the run's pod watch. */
  readonly watchedPod?: (name: string) => Promise<Pod | undefined>;
  /** The names of the pods that currently have an active fault. All faults of the run share this set. */
  readonly hit: Set<string>;
  /** The hooks of active faults that a member crash would end, by pod UID. All faults of the run share this map. */
  readonly lasting?: Map<string, BeforeCrashHook>;
  /** Returns the current time in ms since the Unix epoch. */
  readonly now: () => number;
  /** Persists the current state of the evidence. */
  readonly save: (evidence: FaultEvidence) => Promise<void>;
  /** Aborts when the run ends. Effects that were not observed by then remain unknown. */
  readonly over: AbortSignal;
}

export type BasicFaultContext = Pick<FaultContext, "spec" | "kubernetes" | "now" | "over">;

/**
 * Collects the final evidence of a fault while the member is still alive. The crash waits until this hook returns.
 *
 * @param dead Resolves when the member's processes have exited. The fault must stay active until then.
 */
export type BeforeCrashHook = (pod: Pod, dead: Promise<void>) => Promise<void>;

export interface FaultTimes {
  readonly plannedAtMs: number;
  /** The end of the measure phase. A fault that is injected later cannot affect the results. */
  readonly latestAtMs: number;
  /**
   * The event that triggers the fault. The fault waits for it until the planned time at the latest. Undefined if the
   * fault simply starts at the planned time. `come` waits for the event, and returns a reason if the event did not
   * happen. `near` resolves shortly before the event, if the event can be predicted.
   */
  readonly event?:
    | {
        readonly fromMs: number;
        readonly near?: () => Promise<unknown>;
        readonly come: () => Promise<string | undefined>;
      }
    | undefined;
}

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };
export type MutableEvidence = Mutable<Omit<FaultEvidence, "members">> & {
  members: Mutable<FaultEvidence["members"][number]>[];
};

/** Injects one kind of fault into the selected pods and verifies that it took effect. */
export interface FaultHandler {
  /** An optional setup step. The load does not start until it has finished. */
  readonly prepare?: (context: Pick<FaultContext, "spec" | "kubernetes" | "byAgent">) => Promise<void>;
  /**
   * Stops the members before the load and lists them in the evidence. `act` then receives no pods. An error aborts the
   * run.
   */
  readonly holdBack?: (
    context: BasicFaultContext & Pick<FaultContext, "save">,
    evidence: MutableEvidence,
    fault: PlannedMemberFault,
  ) => Promise<void>;
  /** Returns the names of all pods that the fault hits if it targets these. */
  readonly widen?: (context: FaultContext, targets: readonly string[], index: number) => Promise<readonly string[]>;
  /** Examines the pods just before the injection, and returns further evidence for each of them. */
  readonly inspect?: (
    context: FaultContext,
    evidence: MutableEvidence,
    pods: readonly Pod[],
  ) => Promise<readonly Partial<MutableEvidence["members"][number]>[]>;
  /** Injects the fault. The evidence already contains the pods and the injection time, and has been saved. */
  readonly act: (
    context: FaultContext,
    evidence: MutableEvidence,
    pods: readonly Pod[],
    watch: RoleWatch,
  ) => Promise<void>;
  /**
   * Observes the effects until the fault or the run ends. Also called after a conductor restart, without a new call to
   * `act`.
   */
  readonly follow: (context: FaultContext, evidence: MutableEvidence, watch: RoleWatch) => Promise<void>;
  /** Returns whether the evidence shows that the fault took effect on a member. */
  readonly hit: (member: MutableEvidence["members"][number]) => boolean;
  /** The reason to report if the fault was injected but could not be verified on every member. */
  readonly unverifiedReason: string;
}

/** Returns a pod from the run's pod watch, if there is one. A loop can call it without loading the API server. */
export const latestPod = (
  {
    watchedPod,
    kubernetes,
    spec,
  }: Pick<FaultContext, "watchedPod" | "spec"> & { kubernetes: Pick<FaultContext["kubernetes"], "pod"> },
  name: string,
): Promise<Pod | undefined> => (watchedPod ? watchedPod(name) : kubernetes.pod(spec.pods.namespace, name));

/** Reads a pod from the API server, narrowed to the fault's container if the fault names one. */
export async function readTargetPod(
  { kubernetes, spec }: BasicFaultContext,
  { container }: Pick<FaultEvidence, "container">,
  name: string,
): Promise<Pod | undefined> {
  const pod = await kubernetes.pod(spec.pods.namespace, name);
  return pod && narrowToContainer(pod, container);
}

/** Returns the role of each responding pod. A run role that the selection names replaces the role of its holder. */
export async function currentRoles(
  selection: unknown,
  { sequence }: FaultContext,
  watch: RoleWatch,
): Promise<Map<string, string>> {
  const roles = new Map(watch.members().map(({ pod, role }) => [pod, role]));
  for (const role of runRolesIn(selection)) {
    const holder = await sequence?.holderOf(role);
    if (holder !== undefined) roles.set(holder, role);
  }
  return roles;
}

/** Adds an observation to the evidence, unless it repeats the previous one. */
export function addObservation(evidence: MutableEvidence, context: Pick<FaultContext, "now">, what: string): void {
  if (evidence.observations.at(-1)?.what !== what) {
    evidence.observations = [...evidence.observations, { atMs: context.now(), what }];
  }
}

/** Records that a fault was active on a member until another fault crashed that member. */
export function markEndedByCrash(
  evidence: MutableEvidence,
  context: FaultContext,
  member: MutableEvidence["members"][number],
): void {
  member.endedByCrash = true;
  member.readyAtMs = context.now();
  addObservation(evidence, context, `another fault crashes ${member.pod}, which ends this one`);
}

/**
 * Records the leader that a majority agrees on. The time of the first leader after the fault determines the failover
 * time.
 */
export async function recordLeader(evidence: MutableEvidence, context: FaultContext, leader: string): Promise<void> {
  if (evidence.leaderAfterAtMs === null) {
    evidence.leaderAfter = leader;
    evidence.leaderAfterAtMs = context.now();
  }
  addObservation(evidence, context, `a majority takes ${leader} for the leader`);
  await context.save(evidence);
}

/**
 * Tracks leader changes after a fault. Changes after the first one are recorded only as observations.
 *
 * @returns a function that checks the current leader once and records a change
 */
export function createLeaderTracker(
  evidence: MutableEvidence,
  context: FaultContext,
  watch: RoleWatch,
): () => Promise<void> {
  let last = evidence.leaderAfter ?? evidence.leaderBefore;
  return async () => {
    const leader = watch.leader();
    if (leader === undefined || leader === last) return;
    last = leader;
    await recordLeader(evidence, context, leader);
  };
}
