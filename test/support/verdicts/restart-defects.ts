/** Adds a defect of planned restarts to a copy of a sound scenario. planned-restarts.ts lists the kinds. */
import { seededRandom } from "../../../workloads/core/random.ts";
import type { DrawnDefect } from "./defects.ts";
import { maxMembers } from "./designs.ts";
import { longestGapMs } from "./pace.ts";
import {
  longestShutdownMs,
  type PlannedKind,
  plannedKinds,
  type RestartDefectKind,
  restartDefectKinds,
} from "./planned-restarts.ts";
import type { Scenario } from "./scenarios.ts";
import { timelineOf } from "./timeline.ts";

/** The ID of such a case is that of its sound scenario with this suffix. */
export const mishandledSuffix = "-mishandled";

/** With these times, a rollout of prematurely ready members halts a network for much longer than its design does. */
const prematureSyncMs = 60_000;
const longestUsualGapMs = 15_000;
/** The other copies sync quickly, so that their rollouts stay short. */
const longestSyncMs = 3_000;

const operationsOf: Partial<Record<RestartDefectKind, readonly PlannedKind[]>> = {
  "premature readiness": ["rolling-restart", "evict"],
  "endless rollout": ["rolling-restart", "evict"],
  "forbidden eviction": ["evict"],
};

/** Returns the defects that a network can have. Stores are rare, so they have their own defect more often. */
function candidatesOf(scenario: Scenario): RestartDefectKind[] {
  const { design } = scenario;
  const needsQuorum = design.kind === "store" || design.finality !== "depth";
  return restartDefectKinds.flatMap((kind) => {
    if (kind === "lossy shutdown") return Array(design.kind === "store" ? 6 : 0).fill(kind);
    if (kind !== "premature readiness") return kind;
    return needsQuorum && longestGapMs(timelineOf(scenario)) <= longestUsualGapMs ? [kind, kind] : [];
  });
}

/** Returns the defect of defects.ts that has the same effect on the data or on the container, if there is one. */
function effectOf(kind: RestartDefectKind, operation: PlannedKind, victim: number): DrawnDefect | null {
  if (kind !== "lossy shutdown" && kind !== "liveness restart") return null;
  return {
    kinds: [kind === "lossy shutdown" ? "lost updates" : "crash"],
    victim,
    scope: operation === "stop" ? "all" : "one",
    onset: "with the last fault",
    start: 0,
    pattern: "rollback",
    windowMs: 5_000,
    share: 1,
    depth: 1,
    crashAfterMs: 15_000,
  };
}

/** Replaces the faults of a scenario without damage by one planned restart of all members, which shows a defect. */
export function withRestartDefect(scenario: Scenario): Scenario {
  const { seed, design, experiment, plannedRestarts } = scenario;
  const random = seededRandom(seed, 0x5167);
  const pick = <Value>(values: readonly Value[]) => values[random.below(values.length)] as Value;
  const kind = pick(candidatesOf(scenario));
  const operation = pick(operationsOf[kind] ?? plannedKinds);
  const step = random.below(maxMembers);
  const sync =
    kind === "premature readiness"
      ? { syncMs: prematureSyncMs, whileSyncing: pick(["serves", "503"] as const) }
      : { syncMs: Math.min(design.syncMs, longestSyncMs) };
  return {
    ...scenario,
    design: { ...design, ...sync },
    experiment: {
      ...experiment,
      measureSeconds: 60 + (design.members * (longestShutdownMs + longestSyncMs)) / 1000,
      faults: [{ kind: "kill", victims: "all", firstVictim: step, start: 0.2, length: pick([0, 0.1]) }],
      faultsOverlap: false,
      upgradeStart: null,
      recoverMs: "sufficient",
    },
    defect: effectOf(kind, operation, step),
    unknownOutcomes: scenario.unknownOutcomes && { ...scenario.unknownOutcomes, diverges: false },
    plannedRestarts: { ...plannedRestarts, kinds: [operation], defect: { kind, step } },
  };
}
