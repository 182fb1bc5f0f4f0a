import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { type ConductorResult, conductorResultVersion } from "../../../schema/results/run-files.ts";
import type { FaultEvidence, RunSpec } from "../../../schema/run/spec.ts";
import { linkFaultEvidence, measuredNetwork } from "./link-results.ts";
import { startAtMs } from "./operation-results.ts";
import type { Settings } from "./results.ts";

/** Returns the conductor's result for a simulated run. */
export function conductorOf(settings: Settings, spec: RunSpec): ConductorResult {
  const measureAtMs = startAtMs + settings.warmupMs;
  const endMs = measureAtMs + settings.measureMs + settings.cooldownMs;
  const times = { startAtMs, measureAtMs, endMs };
  const faults = [
    ...[settings.killAtMs ?? []].flat().map((atMs, index) => killEvidence(settings, atMs, index)),
    ...linkFaultEvidence(spec, times),
  ];
  return {
    schema: conductorResultVersion,
    run: settings.run,
    startAtMs,
    workers: Array.from({ length: settings.workers }, (_, index) => ({
      index,
      pod: `run-${index}`,
      node: "local",
      joinedAtMs: startAtMs - 3_000 + index * 40,
      doneAtMs: endMs + 1_500,
    })),
    faults,
    members: { pods: podsOf(spec, faults) },
    ...(settings.links && { network: measuredNetwork(settings.links, spec, faults, times) }),
  };
}

/** Returns a pod record for each member, and one for the replacement of each killed pod. */
function podsOf(spec: RunSpec, faults: readonly FaultEvidence[]): PodRecord[] {
  const killed = faults.flatMap(({ kind, members }) => (kind === "kill" ? members : []));
  const initial = spec.endpoints.map(({ pod }) => {
    const { uid = `uid-${pod}`, goneAtMs = null } = killed.find((member) => member.pod === pod) ?? {};
    return podRecord(pod, { uid, goneAtMs });
  });
  const replacements = killed.map(({ pod, replacementUid, goneAtMs, readyAtMs }) =>
    podRecord(pod, {
      uid: replacementUid ?? "",
      seenAtMs: (goneAtMs ?? 0) + 500,
      readyAtMs,
      goneAtMs: killed.find(({ uid }) => uid === replacementUid)?.goneAtMs ?? null,
    }),
  );
  return [...initial, ...replacements];
}

export const podRecord = (pod: string, changes: Partial<PodRecord> = {}): PodRecord => ({
  pod,
  uid: `uid-${pod}`,
  node: "local",
  revision: "kv-1",
  containers: [{ name: "kv", image: "orrery/kv:1", digest: `sha256:${"1".repeat(64)}`, endedBefore: 0 }],
  seenAtMs: startAtMs - 1_500,
  readyAtMs: startAtMs - 1_500,
  goneAtMs: null,
  goneBecause: null,
  ends: [],
  ...changes,
});

function killEvidence(settings: Settings, killAtMs: number, index: number): FaultEvidence {
  const plannedAtMs = startAtMs + settings.warmupMs + killAtMs;
  const actedAtMs = plannedAtMs + 2;
  const leaderAfterAtMs = actedAtMs + (settings.outage?.forMs ?? 700);
  return {
    index,
    kind: "kill",
    target: { role: "leader", count: 1 },
    plannedAtMs,
    actedAtMs,
    applied: true,
    members: [
      {
        pod: "kv-0",
        ordinal: 0,
        role: "leader",
        uid: `5e0c8a3e-000${index + 1}`,
        goneAtMs: actedAtMs + 60,
        replacementUid: `5e0c8a3e-000${index + 2}`,
        readyAtMs: actedAtMs + 3_200,
      },
    ],
    leaderBefore: "kv-0",
    leaderAfter: "kv-2",
    leaderAfterAtMs,
    observations: [
      { atMs: actedAtMs, what: "delete kv-0 accepted" },
      { atMs: leaderAfterAtMs, what: "kv-2 leads" },
    ],
  };
}
