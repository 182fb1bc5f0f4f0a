import { scrapeIntervalMs } from "../../schema/results/telemetry-files.ts";
import type { BlockProgress, RunStatus } from "../../schema/run/conductor-api.ts";
import { endOfFault, startOfFault } from "../../schema/run/spec.ts";
import type { Run } from "./run.ts";

type Progress = NonNullable<RunStatus["workers"][number]["progress"]>;
type Sample = readonly [labels: Readonly<Record<string, string | number>>, value: number];

const seconds = (ms: number | null): number | null => (ms === null ? null : ms / 1000);
const workerMetrics: readonly [name: string, type: string, help: string, of: (progress: Progress) => number | null][] =
  [
    ["offered_total", "counter", "Operations due.", ({ offered }) => offered],
    ["completed_total", "counter", "Operations completed.", ({ completed }) => completed],
    ["failed_total", "counter", "Operations that failed.", ({ failed }) => failed],
    ["in_flight", "gauge", "Operations in flight.", ({ inFlight }) => inFlight],
    ["rate", "gauge", "Operations completed in the last second.", ({ ratePerSecond }) => ratePerSecond],
    ["latency_p99_seconds", "gauge", "p99 latency of the last second.", ({ p99Ms }) => seconds(p99Ms)],
  ];

const unlabeled = (value: number | undefined): Sample[] => (value === undefined ? [] : [[{}, value]]);
const byPod = (height: "head" | "final") => (blocks: BlockProgress) =>
  blocks.pods.flatMap(({ pod, [height]: value }): Sample[] => (value === undefined ? [] : [[{ member: pod }, value]]));
const blockMetrics: readonly [name: string, type: string, help: string, of: (blocks: BlockProgress) => Sample[]][] = [
  ["head_height", "gauge", "Height of a member's latest block.", byPod("head")],
  ["final_height", "gauge", "Height of a member's latest final block.", byPod("final")],
  [
    "transactions_total",
    "counter",
    "Transactions in the blocks of the run.",
    (blocks) => unlabeled(blocks.transactions),
  ],
  [
    "block_interval_seconds",
    "gauge",
    "Time between the last two blocks, or since the last block if that is longer.",
    ({ blockIntervalMs }) => unlabeled(blockIntervalMs && blockIntervalMs / 1000),
  ],
];

/** Returns the faults in progress. A short fault counts for one scrape interval, so that Prometheus sees it. */
const activeFaults = ({ run, faults, nowMs }: RunStatus): Sample[] =>
  faults.flatMap((fault): Sample[] => {
    const fromMs = startOfFault(fault);
    const isOver = fromMs === null || nowMs > Math.max(endOfFault(fault) ?? nowMs, fromMs + scrapeIntervalMs);
    return isOver ? [] : [[{ run, fault: fault.index, kind: fault.kind }, 1]];
  });

/** Returns the conductor's state in the Prometheus text format. Its label values are names that need no escaping. */
export function metricsText(runs: readonly Run[]): string {
  const statuses = runs.map((run) => run.status());
  const states = [...Map.groupBy(statuses, ({ state }) => state)];
  const reports = statuses.flatMap(({ run, workers }) =>
    workers.flatMap(({ index, progress }) => (progress === null ? [] : { labels: { run, worker: index }, progress })),
  );
  const applied = statuses.flatMap(({ run, faults }) =>
    faults.map((fault): Sample => [{ run, fault: fault.index }, Number(fault.applied)]),
  );
  const running = statuses.filter(({ state }) => state !== "complete");
  // The last heights of a driver that no longer reports would look like a halt.
  const watched = running.flatMap(({ run, workers, nowMs }) =>
    workers
      .filter(({ doneAtMs, lastSeenAtMs }) => doneAtMs === null && nowMs - (lastSeenAtMs ?? 0) < scrapeIntervalMs)
      .flatMap(({ progress }) => (progress?.blocks === undefined ? [] : { run, blocks: progress.blocks })),
  );
  return [
    formatMetric(
      "orrery_runs",
      "gauge",
      "Runs by state.",
      states.map(([state, found]): Sample => [{ state }, found.length]),
    ),
    formatMetric("orrery_fault_applied", "gauge", "Whether a fault is verified as applied.", applied),
    formatMetric("orrery_fault_active", "gauge", "1 while a fault is in progress.", running.flatMap(activeFaults)),
    ...blockMetrics.map(([name, type, help, of]) => {
      const samples = watched.flatMap(({ run, blocks }) =>
        of(blocks).map(([labels, value]): Sample => [{ run, ...labels }, value]),
      );
      return formatMetric(`orrery_chain_${name}`, type, help, samples);
    }),
    ...workerMetrics.map(([name, type, help, of]) => {
      const samples = reports.flatMap(({ labels, progress }): Sample[] => {
        const value = of(progress);
        return value === null ? [] : [[labels, value]];
      });
      return formatMetric(`orrery_worker_${name}`, type, help, samples);
    }),
  ].join("");
}

function formatMetric(name: string, type: string, help: string, samples: readonly Sample[]): string {
  const lines = samples.map(([labels, value]) => {
    const written = Object.entries(labels).map(([label, text]) => `${label}="${text}"`);
    return `${name}{${written.join(",")}} ${value}`;
  });
  return [`# HELP ${name} ${help}`, `# TYPE ${name} ${type}`, ...lines, ""].join("\n");
}
