/** Rolling restarts, stops and evictions, which replace some of an experiment's kills. */
import fc from "fast-check";
import { logUniform, maxMembers } from "./designs.ts";

export const plannedKinds = ["rolling-restart", "stop", "evict"] as const;
export type PlannedKind = (typeof plannedKinds)[number];

/**
 * | Kind | What happens |
 * | --- | --- |
 * | ignored SIGTERM | a member keeps working until it is killed after its grace period |
 * | unhandled SIGTERM | the main process of a member has no handler for the signal |
 * | lossy shutdown | a store forgets the writes of the last seconds before a clean shutdown |
 * | premature readiness | the members are ready long before they take part, so that a rollout loses the quorum |
 * | endless rollout | a restarted member never becomes ready |
 * | forbidden eviction | the disruption budget allows no eviction |
 * | liveness restart | the kubelet restarts a member whose liveness probe fails |
 */
export const restartDefectKinds = [
  "ignored SIGTERM",
  "unhandled SIGTERM",
  "lossy shutdown",
  "premature readiness",
  "endless rollout",
  "forbidden eviction",
  "liveness restart",
] as const;
export type RestartDefectKind = (typeof restartDefectKinds)[number];

export interface PlannedRestarts {
  /** The kind that replaces the fault at each position, if that fault is a kill and the replacement fits into its time. */
  readonly kinds: readonly (PlannedKind | null)[];
  /** The time from SIGTERM until the exit, for each step of an operation. */
  readonly shutdownsMs: readonly number[];
  /** If true, a member works until it exits. Otherwise, it stops working when it receives SIGTERM. */
  readonly worksUntilExit: boolean;
  /** A defect is added only to a copy of a sound scenario; see restart-defects.ts. `step` is the step that it hits. */
  readonly defect: { readonly kind: RestartDefectKind; readonly step: number } | null;
}

export const longestShutdownMs = 6_000;
/** The default grace period of a pod. */
export const graceMs = 30_000;

export const noPlannedRestarts: PlannedRestarts = { kinds: [], shutdownsMs: [], worksUntilExit: false, defect: null };

export const plannedRestarts: fc.Arbitrary<PlannedRestarts> = fc.record({
  // A rolling restart is drawn more often, because it does not fit into a short load.
  kinds: fc.array(fc.constantFrom(null, null, "stop", "evict", "rolling-restart", "rolling-restart"), {
    minLength: 3,
    maxLength: 3,
  }),
  shutdownsMs: fc.array(logUniform(200, longestShutdownMs), { minLength: maxMembers, maxLength: maxMembers }),
  worksUntilExit: fc.constantFrom(false, false, true),
  defect: fc.constant(null),
});
