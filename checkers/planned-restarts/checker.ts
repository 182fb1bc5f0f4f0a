import { type FaultKind, faultTraits } from "../../schema/faults/faults.ts";
import type { BuiltInChecker } from "../checker.ts";

type Faults = readonly { readonly kind: FaultKind }[];

const hasShutdown = (faults: Faults): boolean => faults.some(({ kind }) => faultTraits[kind].isGraceful);
const hasRollout = (faults: Faults): boolean => faults.some(({ kind }) => faultTraits[kind].isGradual);
const isOfRollouts = (metric: string): boolean => metric.startsWith("rollout_");
const measuresWith = (metric: string, faults: Faults) => (isOfRollouts(metric) ? hasRollout : hasShutdown)(faults);

/** Checks how members behave when they are stopped on purpose: in a stop, an eviction, a rolling restart or a chart upgrade. */
export const plannedRestarts: BuiltInChecker = {
  name: "planned-restarts",
  title: "Planned restarts",
  check: { name: "planned-restarts", title: "Was each planned restart observed to its end?" },
  isOptIn: true,
  isEnabled: ({ faults }) => hasShutdown(faults),
  properties: {
    shutdown: { title: "Members shut down on SIGTERM within their grace period" },
    rollout: { title: "Rolling restarts, chart upgrades and evictions end" },
    "rollout-progress": { title: "The network makes progress while members restart in turn" },
    "stable-secrets": { title: "An upgrade with unchanged values changes no Secret" },
  },
  metrics: {
    stop_time: {
      kind: "duration",
      text: "time from the start of a planned shutdown until the member's containers had exited; the longest over all members",
      ofFaults: true,
      holdsDuringFaults: true,
      floor: 1_000,
    },
    forced_stops: {
      kind: "count",
      text: "planned shutdowns in which a member was killed after its grace period, or had no handler for SIGTERM",
      ofFaults: true,
    },
    rollout_time: {
      kind: "duration",
      text: "time from the start of a rolling restart or an eviction until all its members were ready again; the longest of the run",
      ofFaults: true,
      holdsDuringFaults: true,
      floor: 1_000,
    },
    rollout_halt: {
      kind: "duration",
      text: "longest halt of the blocks or the writes during a rolling restart or an eviction; 0 if there was none",
      ofFaults: true,
      holdsDuringFaults: true,
      floor: 5_000,
    },
  },
  violations: {
    "forced-stop": {
      description: "A member did not shut down on SIGTERM.",
      property: "shutdown",
      metric: "forced_stops",
      max: 0,
      needsHealthyCluster: true,
      isCause: true,
    },
    "stuck-rollout": {
      description: "A rolling restart or an eviction did not end.",
      property: "rollout",
      needsHealthyCluster: true,
      isCause: true,
    },
    "rollout-halt": {
      description: "The network halted while members restarted in turn.",
      property: "rollout-progress",
      metric: "rollout_halt",
      max: 0,
      needsHealthyCluster: true,
      isCause: true,
    },
    "regenerated-secret": {
      description: "An upgrade with unchanged values changed a Secret.",
      property: "stable-secrets",
    },
  },
  measuresWith,
  objectiveProblem: ({ subject }, place, { faults }) => {
    if (measuresWith(subject, faults)) return undefined;
    const kinds = isOfRollouts(subject) ? "rolling-restart or evict" : "rolling-restart, stop or evict";
    return { rule: `${subject} needs a fault of the kind ${kinds}.`, fix: [{ [place]: null }, "add such a fault"] };
  },
  scenarioObjectives: (kind, haltMs) =>
    faultTraits[kind].isGradual ? [{ metric: "rollout_halt", max: `${haltMs / 1000}s` }] : [],
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
