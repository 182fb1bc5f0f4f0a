import { validityThresholds } from "../../../../analysis/checks/thresholds.ts";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { PodRecord, WatchedPods } from "../../../../schema/network/member-pods.ts";
import type { ConductorResult } from "../../../../schema/results/run-files.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import type { Cases } from "./changes.ts";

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
/** A run without faults in which something became of kv-1. */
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
/** The kill was to keep its member down for 2 s. */
const keptDown = (downMs: number | undefined): RunOptions => ({
  editSpec: (spec) => ({ ...spec, faults: spec.faults.map((planned) => ({ ...planned, forMs: 2_000 })) }),
  editConductor: member(downMs === undefined ? {} : { down: { fromMs: startAtMs, untilMs: startAtMs + downMs } }),
});
/** kv-0 is not ready when the load begins, and a fault of this kind replaced its pod. */
const unready = (kind: "kill" | "start"): RunOptions => ({
  editConductor: (conductor) => ({
    ...fault(() => ({ kind }))(member({ replacementUid: "uid-kv-0" })(conductor)),
    members: { pods: [podRecord("kv-0", { readyAtMs: startAtMs + 7_000 }), podRecord("kv-1"), podRecord("kv-2")] },
  }),
});
const goneAtMs = startAtMs + 5_000;
const later = { uid: "second", seenAtMs: goneAtMs + 400, readyAtMs: goneAtMs + 900 };
const end = { container: "kv", atMs: goneAtMs, exitCode: 137, reason: "OOMKilled" };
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
      ["a pod was deleted and came back", pods({ goneAtMs }, [podRecord("kv-1", later)])],
      ["a pod was deleted and stayed away", pods({ goneAtMs })],
      ["a node was drained", pods({ goneAtMs, goneBecause: "EvictionByEvictionAPI: evicting" })],
      ["a pod was on its way out when the load began", pods({ goneAtMs: startAtMs - 1_500, readyAtMs: null })],
      ["a pod was not ready when the load began", pods({ readyAtMs: startAtMs + 10 })],
      ["a member that does not start late was not ready", unready("kill")],
      ["a member had no pod when the load began", pods({ seenAtMs: startAtMs + 10 })],
      ["somebody scaled the network up", pods({}, [podRecord("kv-3", { seenAtMs: goneAtMs })])],
      ["a container was lost with its node", pods({ ends: [{ ...end, reason: "ContainerStatusUnknown" }] })],
      ["a pod that answers no operations was deleted", pods({}, [podRecord("bootnode-5d7f", { goneAtMs })])],
      ["the pods could not be watched", pods({}, [], { problem: "the API server does not answer" })],
      [
        "the killed member came back as another version",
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
        "the conductor first looked at ready pods when the load had just begun",
        pods({ seenAtMs: startAtMs + 300, readyAtMs: startAtMs + 300 }),
      ],
      ["a member was killed by a fault", {}],
      ["a member waited for its late start", unready("start")],
      ["a member ended by itself", pods({ ends: [end] })],
      [
        "a member crashed before the load and again after",
        pods({ readyAtMs: null, ends: [{ ...end, atMs: startAtMs - 9 }] }),
      ],
      [
        "a member filled its own volume",
        pods({ goneAtMs, goneBecause: 'Evicted: Usage of EmptyDir volume "x" exceeds the limit "1Mi".' }),
      ],
      ["older conductors did not watch the pods", { editConductor: ({ members: _, ...conductor }) => conductor }],
    ],
  },
  faults: {
    fails: [
      ["it was not applied", { editConductor: fault(() => ({ applied: false, reason: "no pod leads" })) }],
      ["it never acted", { editConductor: fault(() => ({ actedAtMs: null })) }],
      ["there is no evidence", { editConductor: (conductor) => ({ ...conductor, faults: [] }) }],
      ["nothing is seen gone", { editConductor: member({ goneAtMs: null }) }],
      ["the pod is the one it was", { editConductor: member({ replacementUid: "5e0c8a3e-0001" }) }],
      ["the member was down too briefly", keptDown(1_999)],
      ["the downtime was not measured", keptDown(undefined)],
      ["a follower was hit", { editConductor: member({ role: "follower" }) }],
      [
        "it acted after the measure phase",
        { editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + 60_000 })) },
      ],
    ],
    warns: [
      [
        "it acted late",
        {
          editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + validityThresholds.faultDelayMs + 1 })),
        },
      ],
      ["the member was down much longer", keptDown(2_001 + validityThresholds.downtimeOverrunMs)],
      ["the pod never came back", { editConductor: member({ readyAtMs: null }) }],
    ],
    passes: [
      ["it acted a little late", { editConductor: fault(({ plannedAtMs }) => ({ actedAtMs: plannedAtMs + 400 })) }],
      ["the member was down as requested, and took a while to start", keptDown(2_010)],
      ["no fault is planned", { killAtMs: null }],
    ],
  },
  links: {
    fails: [
      ["a link was to be cut, and packets went on", { links: { faults: [partition], actual: () => unshapedLink } }],
      [
        "links were to be cut, and nobody measured them",
        { links: { faults: [partition] }, editConductor: ({ network: _, ...conductor }) => conductor },
      ],
    ],
    warns: [["a loss was too short to be told from none", { links: { faults: [briefLoss] } }]],
    passes: [
      ["links were cut as asked for", { links: { faults: [partition] } }],
      ["links are left alone", {}],
    ],
  },
};
