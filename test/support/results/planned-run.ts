import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import { analyseSimulatedRun } from "./analysed-run.ts";
import { podRecord } from "./conductor-results.ts";
import { measureFromMs } from "./crashed-run.ts";
import type { RunOptions } from "./results.ts";

type Member = FaultEvidence["members"][number];

/** What happens to one member. Times are milliseconds into the measure phase. */
export interface Turn {
  /** Null if the member is never stopped. */
  readonly atMs: number | null;
  readonly tookMs?: number;
  readonly exitCode?: number;
  /** Changes to the evidence, and to the records of the stopped pod and of the new one. */
  readonly member?: Partial<Member>;
  readonly stopped?: Partial<PodRecord>;
  readonly replacement?: Partial<PodRecord>;
}

const graceMs = 5_000;
const startupMs = 1_000;

function turnOf({ atMs, tookMs = 300, exitCode = 0, ...changes }: Turn, ordinal: number) {
  const pod = `kv-${ordinal}`;
  const programs = [{ container: "kv", name: "kv", handlesSigterm: true }];
  const untouched = { pod, ordinal, role: "follower", uid: `uid-${pod}`, programs };
  if (atMs === null) {
    const member = { ...untouched, goneAtMs: null, replacementUid: null, readyAtMs: null, ...changes.member };
    return { member, records: [podRecord(pod)] };
  }
  const goneAtMs = measureFromMs + atMs;
  const endedAtMs = goneAtMs + tookMs;
  const shutdown = { graceMs, endedAtMs, exits: [{ container: "kv", exitCode, reason: "Completed" }] };
  const times = { seenAtMs: endedAtMs, readyAtMs: endedAtMs + startupMs };
  const next = podRecord(pod, { uid: `new-${pod}`, revision: "kv-2", ...times, ...changes.replacement });
  const member = { ...untouched, goneAtMs, replacementUid: next.uid, readyAtMs: next.readyAtMs, ...changes.member };
  const stopped = podRecord(pod, { goneAtMs, shutdown, ...changes.stopped });
  return { member, records: member.replacementUid === null ? [stopped] : [stopped, next] };
}

/** Analyses a run of 30 s with one planned restart of all three members, which starts after 2 s. */
export function analysePlannedRun(
  kind: FaultEvidence["kind"],
  turns: readonly [Turn, Turn, Turn],
  { evidence: changes, ...options }: RunOptions & { readonly evidence?: Partial<FaultEvidence> } = {},
) {
  const target = { ordinals: [0, 1, 2] };
  const all = turns.map(turnOf);
  const evidence: FaultEvidence = {
    index: 0,
    kind,
    target,
    revisions: ["kv-2"],
    plannedAtMs: measureFromMs + 2_000,
    actedAtMs: measureFromMs + 2_000,
    applied: turns.every(({ atMs }) => atMs !== null),
    members: all.map(({ member }) => member),
    leaderBefore: null,
    leaderAfter: null,
    leaderAfterAtMs: null,
    observations: [],
    ...changes,
  };
  return analyseSimulatedRun({
    measureMs: 30_000,
    ratePerSecond: 40,
    objectives: [],
    editSpec: (spec) => ({ ...spec, faults: [{ index: 0, kind, atMs: 2_000, target }] }),
    editExperiment: (experiment) => ({ ...experiment, faults: [{ at: "2s", kind, target }] }),
    editConductor: (conductor) => ({
      ...conductor,
      faults: [evidence],
      members: { pods: all.flatMap(({ records }) => records) },
    }),
    ...options,
  });
}
