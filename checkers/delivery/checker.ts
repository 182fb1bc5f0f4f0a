import type { Experiment } from "../../schema/experiment.ts";
import { kindNeeds } from "../../schema/faults/faults.ts";
import type { BuiltInChecker } from "../checker.ts";
import { maxPairwisePeers, peerTables } from "./tables.ts";

const ordinals = Array.from({ length: maxPairwisePeers }, (_, ordinal) => String(ordinal));

/**
 * Measures how writes propagate between peers, which time them with their own clocks. The connector collects the peers'
 * reports, and reports.ts derives the metrics and tables.
 */
export const delivery: BuiltInChecker = {
  name: "delivery",
  title: "Between peers",
  check: null,
  isShownFirst: true,
  appliesTo: ({ reportsDelivery }) => reportsDelivery === true,
  // Only objectives define how much delivery is enough, so this checker has no properties.
  properties: {},
  metrics: {
    message_latency: {
      kind: "duration",
      text: "median time from a write until another peer had it; `message_latency.<writer>.<reader>` for one pair",
      merge: "largest",
      scopes: ordinals,
      keyFigure: { name: "message latency p50", leads: true },
    },
    message_latency_p99: {
      kind: "duration",
      text: "99th percentile of the same time",
      merge: "largest",
      keyFigure: { name: "message latency p99", leads: true },
    },
    neighbour_latency: { kind: "duration", text: "median of the same time between neighbors", merge: "largest" },
    delivered_ratio: {
      kind: "ratio",
      text: "writes that other peers received / writes that they should have received",
      merge: "share",
    },
    write_gap: {
      kind: "duration",
      text: "longest time between two scheduled writes of a peer",
      better: "lower",
      threshold: 1,
      merge: "largest",
    },
    resync_time: {
      kind: "duration",
      text: "time from the end of a fault, or the restart of a killed peer, until the last peer had caught up",
      ofFaults: true,
      merge: "largest",
    },
    resync_bytes_ratio: {
      kind: "ratio",
      text: "bytes sent to peers that were catching up / bytes of complete documents",
      better: "lower",
      merge: "share",
    },
  },
  tables: peerTables,
  objectiveProblem: ({ subject, scopes }, place, experiment, system) => {
    const drop = { [place]: null };
    const intervalMs = writeIntervalMs(experiment);
    const measureMs = experiment.workload.phases.measure;
    if (subject === "write_gap" && intervalMs >= measureMs) {
      const rule = `each peer writes every ${intervalMs} ms, so no peer writes twice in a measure phase of ${measureMs} ms.`;
      return { rule, fix: [{ "workload.parameters.interval": `${Math.floor(measureMs / 10)}ms` }, drop] };
    }
    const rule = scopes.length === 0 ? undefined : pairProblem(system.members(experiment.network), scopes);
    return rule === undefined ? undefined : { rule, fix: [{ [`${place}.metric`]: subject }, drop] };
  },
  // Delivery is measured between peers that have not restarted, and a rollout leaves none.
  scenarioSettings: (_, kind) => (kind !== undefined && kindNeeds(kind, "rollout") ? null : {}),
  judge: async (run) => (await import("./judge.ts")).judge(run),
};

const writeIntervalMs = ({ workload: { parameters } }: Experiment): number =>
  "interval" in parameters ? parameters.interval : 0;

function pairProblem(peers: number, [writer, reader]: readonly string[]): string | undefined {
  if (peers > maxPairwisePeers)
    return `pairwise metrics are not available for ${peers} peers; the limit is ${maxPairwisePeers}.`;
  if (reader === undefined || reader === writer) return "it is measured from one peer to another, as in 0.1.";
  const missing = [writer, reader].find((ordinal) => Number(ordinal) >= peers);
  return missing === undefined ? undefined : `there is no peer ${missing} among ${peers}.`;
}
