import type { z } from "zod";
import type { ValidationFinding } from "../advice/fixes.ts";
import { durationSchema } from "../units.ts";

/** Something that a fault requires from the system under test or from the cluster. */
export type FaultNeed =
  | "volumes" // Members store data on volumes.
  | "neighbors" // The system's connector can change the neighbors of a member.
  | "pod-exec" // The conductor runs a command in the pod, over the WebSocket protocol of Kubernetes 1.30.
  | "pod-resize" // The kubelet changes the limits of a running container, and reports them.
  | "agents" // A fault agent runs on every node.
  | "privileged-agents" // The agents may change the node itself: its mounts and memory limits.
  | "x86-64" // The agents patch or trace processes, which they support on this architecture only.
  | "packet-duplication" // The nodes' kernels have the nftables statement `dup`.
  | "own-file-system" // Each volume has a separate file system.
  | "volume-deletion" // The conductor may delete PersistentVolumeClaims.
  | "rollout" // The conductor may annotate the pod templates, so that the controller replaces every pod of a StatefulSet.
  | "chart" // The network has a Helm release, whose objects the conductor may change.
  | "eviction"; // The conductor may evict pods.

/** The properties of a fault kind that shared code reads instead of comparing names. */
export interface FaultTraits {
  /** The past participle for reports, which completes "the leader was ..." or "3 links were ...". */
  readonly done: string;
  /** Timeline labels for a member during the fault and at its end. */
  readonly state: string;
  readonly back: string;
  /** A member may lack acknowledged writes afterwards, so the run must be able to detect a loss. */
  readonly canLoseData: boolean;
  /** The member does not respond during the fault. */
  readonly isAway?: boolean;
  /** A new pod replaces the member's pod, unless the fault names a container. */
  readonly isReplaced?: boolean;
  /** The member shuts down as in production: its hooks run, and it gets SIGTERM and its grace period. */
  readonly isGraceful?: boolean;
  /** Kubernetes decides when each member stops, so a member may be unaffected long after the fault has started. */
  readonly isGradual?: boolean;
  /** The member restarts without its in-memory state, or without its volumes as well. */
  readonly erases?: "memory" | "volumes";
  /** The member restarts with damaged data, which only the other members can repair. */
  readonly damagesFiles?: boolean;
  /** The member is down from before the load until the fault acts. */
  readonly startsLate?: boolean;
  /** A fault that replaces the member's pod may start during this one, and ends it. */
  readonly endsWithPod?: boolean;
  /** The aspect that an action changes: the number of members, or their version. */
  readonly changes?: "membership" | "version";
  /** Timestamps that members report are wrong during the fault. */
  readonly shiftsClocks?: boolean;
  /** The fault traces the disk operations of the member, as a crash point does. */
  readonly tracesDisk?: boolean;
  readonly needs?: readonly FaultNeed[];
}

type Shape = z.core.$ZodShape;
export type ValuesOf<Fields extends Shape> = z.output<z.ZodObject<Fields>>;

/** A fault kind that users can list under `faults`. */
export interface FaultDefinition<Fields extends Shape = Shape> extends FaultTraits {
  readonly description: string;
  /** Fields in addition to the kind, the timing and the target. The search tries the `examples` of each field. */
  readonly fields: Fields;
  /**
   * The priority in the fault search. Rank 0 is tried before rank 1, and an opt-in kind only if `break.with` lists it.
   * `longestMs` limits the durations that the search tries.
   */
  readonly search: { readonly rank: 0 | 1; readonly isOptIn?: boolean; readonly longestMs?: number };
}

export interface MemberFaultDefinition<Fields extends Shape, Stored extends Shape> extends FaultDefinition<Fields> {
  /** Why the fault cannot be limited to one container. Without this field, the fault accepts `container`. */
  readonly hitsWholePod?: string;
  /** True if the fault targets all members unless it has a `target`. */
  readonly targetsAllByDefault?: boolean;
  /** The parameters as the run specification and the evidence store them. `for` is always stored, as `forMs`. */
  readonly stored?: Stored;
  /** Converts the fields to the stored parameters. Without this function, the fields are stored unchanged. */
  plan?(fields: Omit<ValuesOf<Fields>, "for" | "until">): ValuesOf<Stored>;
  /** Names the fault and its parameters in reports. The default is the name of the kind. */
  label?(
    stored: Partial<ValuesOf<Stored>>,
    format: Record<"ms" | "ratio", (value: number) => string>,
  ): string | undefined;
  /** Validates the fault at `path`. `cpuLimit` is a member's limit in cores, or 0 without a limit. */
  problems?(fields: ValuesOf<Fields>, path: string, member: { readonly cpuLimit: number }): ValidationFinding[];
}

/** The `for` field of a fault. */
export const faultDuration = (description: string, example = "20s") =>
  durationSchema({ min: "1s", max: "24h" }).meta({ description, examples: [example] });
