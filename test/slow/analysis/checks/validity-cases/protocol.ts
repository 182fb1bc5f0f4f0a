import { validityThresholds } from "../../../../../analysis/checks/thresholds.ts";
import { unshapedLink } from "../../../../../schema/links/links.ts";
import type { PodRecord, WatchedPods } from "../../../../../schema/network/member-pods.ts";
import type { ConductorResult } from "../../../../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../../../../schema/run/spec.ts";
import { podRecord } from "../../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../../support/results/results.ts";
import type { Cases } from "../../../../support/results/run-edits.ts";

const conductorWorker =
  (change: Partial<ConductorResult["workers"][number]>) =>
  (conductor: ConductorResult): ConductorResult => ({
    ...conductor,
    workers: conductor.workers.map((worker) => (worker.index === 1 ? { ...worker, ...change } : worker)),
  });
const fault =
  (change: (evidence: FaultEvidence) => Partial<FaultEvidence>) =>
  (conductor: ConductorResult): ConductorResult => ({
    ...conductor,
    faults: conductor.faults.map((evidence) => ({ ...evidence, ...change(evidence) })),
  });
const member = (change: Partial<FaultEvidence["members"][number]>) =>
  fault((evidence) => ({ members: evidence.members.map((one) => ({ ...one, ...change })) }));
/** Returns a run without faults, with these changes to the pod record of kv-1. */
const pods = (
  changes: Partial<PodRecord>,
  more: readonly PodRecord[] = [],
  watched: Partial<WatchedPods> = {},
): RunOptions => ({
  killAtMs: null,
  editConductor: (conductor) => {
    const members = ["kv-0", "kv-1", "kv-2"].map((pod) => podRecord(pod, pod === "kv-1" ? changes : {}));
    return { ...conductor, members: { pods: [...members, ...more], ...watched } };
  },
});
/** Returns a run whose kill fault is planned to keep its member down for 2 s. `downMs` is the measured downtime. */
const keptDown = (downMs: number | undefined): RunOptions => ({
  editSpec: (spec) => ({ ...spec, faults: spec.faults.map((planned) => ({ ...planned, forMs: 2_000 })) }),
  editConductor: member(downMs === undefined ? {} : { down: { fromMs: startAtMs, untilMs: startAtMs + downMs } }),
});
/** Returns a run in which kv-0 is not ready when the load starts. A fault of the given kind replaces its pod. */
const unready = (kind: "kill" | "start"): RunOptions => ({
  editConductor: (conductor) => ({
    ...fault(() => ({ kind }))(member({ replacementUid: "uid-kv-0" })(conductor)),
    members: { pods: [podRecord("kv-0", { readyAtMs: startAtMs + 7_000 }), podRecord("kv-1"), podRecord("kv-2")] },
  }),
});
const goneAtMs = startAtMs + 5_000;
const replacement = { uid: "second", seenAtMs: goneAtMs + 400, readyAtMs: goneAtMs + 900 };
const oomKill = { container: "kv", atMs: goneAtMs, exitCode: 137, reason: "OOMKilled" };
const partition = { at: "5s", for: "2s", kind: "partition", links: { isolate: { ordinals: [1] } } };
const briefLoss = { at: "5s", for: "1s", kind: "loss", share: 0.01 };

export const protocolCases: Cases = {
  workers: {
    fails: [
      ["a worker never joined", { editConductor: conductorWorker({ joinedAtMs: null, doneAtMs: null }) }],
      ["a worker was lost", { editConductor: conductorWorker({ doneAtMs: null }) }],
      [
        "a worker joined after the start",
        { editConductor: (conductor) => conductorWorker({ joinedAtMs: (conductor.startAtMs ?? 0) + 50 })(conductor) },
      ],
      ["the run never started", { editConductor: (conductor) => ({ ...conductor, startAtMs: null }) }],
    ],
    passes: [
      [
        "a worker joined just before the start",
        { editConductor: (conductor) => conductorWorker({ joinedAtMs: (conductor.startAtMs ?? 0) - 1 })(conductor) },
      ],
    ],
  },
  members: {
    fails: [
      ["a pod was deleted and recreated", pods({ goneAtMs }, [podRecord("kv-1", replacement)])],
      ["a pod was deleted and not recreated", pods({ goneAtMs })],
      ["a node was drained", pods({ goneAtMs, goneBecause: "EvictionByEvictionAPI: evicting" })],
      ["a pod was terminating when the load started", pods({ goneAtMs: startAtMs - 1_500, readyAtMs: null })],
      ["a pod was not ready when the load started", pods({ readyAtMs: startAtMs + 10 })],
      ["a member without a planned late start was not ready when the load started", unready("kill")],
      ["a member had no pod when the load started", pods({ seenAtMs: startAtMs + 10 })],
      ["the network was scaled up during the run", pods({}, [podRecord("kv-3", { seenAtMs: goneAtMs })])],
      ["a container was lost with its node", pods({ ends: [{ ...oomKill, reason: "ContainerStatusUnknown" }] })],
      ["a pod that serves no operations was deleted", pods({}, [podRecord("bootnode-5d7f", { goneAtMs })])],
      ["the pods could not be watched", pods({}, [], { problem: "the API server does not answer" })],
      [
        "the killed member restarted with a different revision",
        {
          editConductor: ({ members, ...conductor }) => ({
            ...conductor,
            members: {
              pods: (members?.pods ?? []).map((pod, index) => (index < 3 ? pod : { ...pod, revision: "kv-2" })),
            },
          }),
        },
      ],
    ],
    passes: [
      [
        "the conductor first listed the pods, all ready, just after the load started",
        pods({ seenAtMs: startAtMs + 300, readyAtMs: startAtMs + 300 }),
      ],
      ["a member was killed by a fault", {}],
      ["a member was not ready because of a planned late start", unready("start")],
      ["a member crashed", pods({ ends: [oomKill] })],
      [
        "a member crashed before the load and never became ready",
        pods({ readyAtMs: null, ends: [{ ...oomKill, atMs: startAtMs - 9 }] }),
      ],
      [
        "a member was evicted for filling its volume",
        pods({ goneAtMs, goneBecause: 'Evicted: Usage of EmptyDir volume "x" exceeds the limit "1Mi".' }),
      ],
      [
        "the results come from an older conductor that did not watch pods",
        { editConductor: ({ members: _, ...conductor }) => conductor },
      ],
    ],
  },
  faults: {
    fails: [
      ["the fault was not applied", { editConductor: fault(() => ({ applied: false, reason: "no pod leads" })) }],
      ["the fault has no injection time", { editConductor: fault(() => ({ actedAtMs: null })) }],
      [
        "the conductor recorded no evidence of the fault",
        { editConductor: (conductor) => ({ ...conductor, faults: [] }) },
      ],
      ["the killed pod was never observed to terminate", { editConductor: member({ goneAtMs: null }) }],
      ["the killed pod still has the same UID", { editConductor: member({ replacementUid: "5e0c8a3e-0001" }) }],
      ["the member was down for less than the planned time", keptDown(1_999)],
      ["the downtime was not measured", keptDown(undefined)],
      ["a fault that targets the leader hit a follower", { editConductor: member({ role: "follower" }) }],
      [
        "the fault was injected after the measure phase",
        { editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + 60_000 })) },
      ],
    ],
    warns: [
      [
        "the fault was injected late",
        {
          editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + validityThresholds.faultDelayMs + 1 })),
        },
      ],
      ["the member was down much longer than planned", keptDown(2_001 + validityThresholds.downtimeOverrunMs)],
    ],
    passes: [
      [
        "the fault was injected only slightly late",
        { editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + 400 })) },
      ],
      ["the member was down for slightly longer than planned", keptDown(2_010)],
      ["no fault is planned", { killAtMs: null }],
    ],
  },
  links: {
    fails: [
      [
        "packets still passed over a link that should have been cut",
        { links: { faults: [partition], actual: () => unshapedLink } },
      ],
      [
        "the links of a partition were not measured",
        { links: { faults: [partition] }, editConductor: ({ network: _, ...conductor }) => conductor },
      ],
    ],
    warns: [["packet loss was too brief to be detected", { links: { faults: [briefLoss] } }]],
    passes: [
      ["the links were cut as planned", { links: { faults: [partition] } }],
      ["the run has no link faults", {}],
    ],
  },
};
