import { formatMs } from "../../../analysis/report/format.ts";
import type { Design } from "./designs.ts";
import { recoverLimitMs } from "./pace.ts";
import { placeClusterOutage } from "./simulation/cluster-outage.ts";
import { addedMsOf, onsetMsOf } from "./slowdowns.ts";
import { isPlanned, measureFromMs, type Timeline } from "./timeline.ts";

const namesOf = (traits: Readonly<Record<string, boolean>>): string[] =>
  Object.keys(traits).filter((name) => traits[name]);

/** Returns the traits of a design, by which the benchmark groups its cases. */
export function traitsOf(design: Design): string[] {
  const common = namesOf({
    "any: 503 while syncing": design.syncMs > 0 && design.whileSyncing !== "serves",
    "any: doubling timeouts": design.doublesTimeouts,
    "any: rejects some operations": design.rejectedShare > 0,
  });
  if (design.kind === "store")
    return [`store: ${design.reads} reads`, `store: followers ${design.followers}`, ...common];
  const { blockMs } = design;
  return [
    `intervals: ${blockMs < 500 ? "0.05 to 0.5 s" : blockMs < 3_000 ? "0.5 to 3 s" : "3 to 15 s"}`,
    `intervals: ${design.intervals}`,
    `blocks: ${design.blocks}`,
    `finality: ${design.finality}`,
    `proposers: ${design.proposers}`,
    `validators in blocks: ${design.names}`,
    `chain: acknowledges ${design.acknowledges}`,
    ...namesOf({
      "chain: pauses at epochs": design.pauseMs > 0,
      "chain: certificates close at the quorum": design.closesAtQuorum,
      "chain: a crash empties the mempool": design.crashEmptiesMempool,
      "chain: pruning": design.prunes,
    }),
    ...common,
  ];
}

function describeClusterOutage(timeline: Timeline, timeOf: (atMs: number) => string): string[] {
  const outage = placeClusterOutage(timeline);
  if (outage === null) return [];
  const { service, fromMs, toMs, requests, driversReconnect, peersReconnect } = outage;
  const effects = JSON.stringify({ requests, driversReconnect, peersReconnect });
  return [`Outage of ${service} from ${timeOf(fromMs)} to ${timeOf(toMs)}: ${effects}`];
}

/** Returns lines that describe what happens in a scenario. Times count from the start of the measure phase. */
export function describeTimeline(timeline: Timeline): string[] {
  const { design, experiment, conditions, outages, damage, defect } = timeline;
  const recoverMs = recoverLimitMs(timeline);
  const timeOf = (atMs: number): string => `${((atMs - measureFromMs) / 1000).toFixed(1)} s`;
  const lines = [
    `Design: ${Object.entries(design)
      .map(([name, value]) => `${name}=${value}`)
      .join(", ")}`,
    `Conditions: ${JSON.stringify(conditions)}`,
    ...(design.kind === "store" ? [`Writes without a leader: ${JSON.stringify(timeline.unknownOutcomes)}`] : []),
    `Load: ${experiment.arrival}, for ${experiment.measureSeconds} s`,
    ...(recoverMs === null ? [] : [`Deadline for the recovery: ${formatMs(recoverMs)}`]),
    ...outages.map(
      ({ kind, members, fromMs, syncedAtMs }) =>
        `At ${timeOf(fromMs)}: ${kind} of ${members.map(({ pod }) => pod).join(", ")}; back in service at ${timeOf(syncedAtMs)}`,
    ),
    ...(outages.some(isPlanned) ? [`Planned restarts: ${JSON.stringify(timeline.plannedRestarts)}`] : []),
    ...describeClusterOutage(timeline, timeOf),
  ];
  if (defect !== null) {
    const { kind, member, fromMs, ...extent } = defect;
    return [...lines, `Defect from ${timeOf(fromMs)}: ${kind} (${member.pod}), ${JSON.stringify(extent)}`];
  }
  if (timeline.slowdown !== undefined) {
    const added = formatMs(addedMsOf(timeline));
    return [...lines, `Slowdown from ${timeOf(onsetMsOf(timeline))} by ${added}: ${JSON.stringify(timeline.slowdown)}`];
  }
  if (damage === null) return [...lines, "Damage: none"];
  const { subject, pattern, kept, periodMs, member, operation, fromMs } = damage;
  const ofOperation = subject === "operation" || subject === "endpoint" ? ` ${operation}` : "";
  const isNetworkWide = ["progress", "finality", "inclusion", "account", "operation"].includes(subject);
  const extent = pattern === "permanent" ? "" : `, keeps a share of ${kept}, period ${formatMs(periodMs)}`;
  return [
    ...lines,
    ...(damage.hasNewKey ? [`${member.pod} loses its key at its last restart`] : []),
    ...(damage.missedTurnMs > 0 ? [`Each missed turn halts the chain for ${formatMs(damage.missedTurnMs)}`] : []),
    `Damage from ${timeOf(fromMs)}: ${subject}${ofOperation}${isNetworkWide ? "" : ` (${member.pod})`}, ${pattern}${extent}`,
  ];
}
