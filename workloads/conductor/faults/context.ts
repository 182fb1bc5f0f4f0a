import type { FaultEvidence, PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import type { ConnectorModule } from "../../core/connector.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { Pod } from "../pod.ts";
import type { HitByAgent } from "./agent-faults.ts";
import type { Locate } from "./locate.ts";
import type { AskRole, RoleWatch } from "./role-watch.ts";

/** The means to carry out a fault. */
export interface FaultContext {
  readonly spec: RunSpec;
  readonly kubernetes: Pick<
    Kubernetes,
    "pod" | "lastState" | "delete" | "exec" | "resize" | "claims" | "deleteClaim" | "changeConfigMap"
  >;
  readonly role: AskRole;
  readonly rewire?: ConnectorModule["rewire"];
  readonly byAgent: HitByAgent;
  readonly locate?: Locate;
  /** Returns a pod as the run's watch last saw it. */
  readonly watchedPod?: (name: string) => Promise<Pod | undefined>;
  /** Pods that faults of this run are hitting now; all of them share it. */
  readonly hit: Set<string>;
  /** By the UID of a pod, the fault that a crash of its member would end. All faults of the run share it. */
  readonly lasting?: Map<string, BeforeCrash>;
  /** ms since 1970. */
  readonly now: () => number;
  /** Keeps the evidence as it is now. */
  readonly save: (evidence: FaultEvidence) => Promise<void>;
  /** Aborts when the run is over; what was not seen by then stays unknown. */
  readonly over: AbortSignal;
}

export type Means = Pick<FaultContext, "spec" | "kubernetes" | "now" | "over">;

/**
 * Takes the last evidence of a fault while the member is still alive; the crash waits for it.
 *
 * @param dead Resolves when the member's processes are gone. The fault must stay in force until then.
 */
export type BeforeCrash = (pod: Pod, dead: Promise<void>) => Promise<void>;

export interface FaultTimes {
  readonly plannedAtMs: number;
  /** Acting later than this would say nothing about the run: the end of the measure phase. */
  readonly latestAtMs: number;
  /**
   * The event that the fault waits for, until its planned time at most; absent for faults that act at that time. `come` tells why
   * there was none. `near` resolves shortly before the event, if that can be predicted.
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
export type Evidence = Mutable<Omit<FaultEvidence, "members">> & {
  members: Mutable<FaultEvidence["members"][number]>[];
};

/** Carries out one kind of fault on pods that have been chosen, and proves it. */
export interface FaultProgram {
  /** Done before the load begins, which waits for it; absent: nothing. */
  readonly prepare?: (context: Pick<FaultContext, "spec" | "kubernetes" | "byAgent">) => Promise<void>;
  /** Takes the members down before the load and lists them in the evidence; `act` then gets no pods. An error abandons the run. */
  readonly holdBack?: (
    context: Means & Pick<FaultContext, "save">,
    evidence: Evidence,
    fault: PlannedMemberFault,
  ) => Promise<void>;
  /** Does it. The evidence holds the pods and the time of the act, and is saved. */
  readonly act: (context: FaultContext, evidence: Evidence, pods: readonly Pod[], watch: RoleWatch) => Promise<void>;
  /** Watches what follows, until it is over or the run is. Also called by a conductor that did not act itself. */
  readonly follow: (context: FaultContext, evidence: Evidence, watch: RoleWatch) => Promise<void>;
  /** True for a member that shows the fault. */
  readonly hit: (member: Evidence["members"][number]) => boolean;
  /** Reason why the fault does not count when it acted but some member was not hit. */
  readonly unproved: string;
}

/** Repeated sights are kept once. */
export function observe(evidence: Evidence, context: Pick<FaultContext, "now">, what: string): void {
  if (evidence.observations.at(-1)?.what !== what) {
    evidence.observations = [...evidence.observations, { atMs: context.now(), what }];
  }
}

/** Records that a fault was in force on a member until another fault crashed that member. */
export function endByCrash(evidence: Evidence, context: FaultContext, member: Evidence["members"][number]): void {
  member.endedByCrash = true;
  member.readyAtMs = context.now();
  observe(evidence, context, `another fault crashes ${member.pod}, which ends this one`);
}

/** Notes that others have a new leader. The time of the first one after the fault tells how long the network needed. */
export async function noteLeader(evidence: Evidence, context: FaultContext, leader: string): Promise<void> {
  if (evidence.leaderAfterAtMs === null) {
    evidence.leaderAfter = leader;
    evidence.leaderAfterAtMs = context.now();
  }
  observe(evidence, context, `a majority takes ${leader} for the leader`);
  await context.save(evidence);
}

/**
 * Watches who leads after a fault. Leaders after the first other one are among the observations.
 *
 * @returns a function that looks once
 */
export function leaderNotes(evidence: Evidence, context: FaultContext, watch: RoleWatch): () => Promise<void> {
  let last = evidence.leaderAfter ?? evidence.leaderBefore;
  return async () => {
    const leader = watch.leader();
    if (leader === undefined || leader === last) return;
    last = leader;
    await noteLeader(evidence, context, leader);
  };
}
