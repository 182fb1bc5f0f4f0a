import type { RunStatus } from "../../schema/run/conductor-api.ts";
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

/**
 * Returns the conductor's state in the Prometheus text format. Run IDs, the only external label values, need no
 * escaping.
 */
export function metricsText(runs: readonly Run[]): string {
  const statuses = runs.map((run) => run.status());
  const states = [...Map.groupBy(statuses, ({ state }) => state)];
  const reports = statuses.flatMap(({ run, workers }) =>
    workers.flatMap(({ index, progress }) => (progress === null ? [] : { labels: { run, worker: index }, progress })),
  );
  const applied = statuses.flatMap(({ run, faults }) =>
    faults.map((fault): Sample => [{ run, fault: fault.index }, Number(fault.applied)]),
  );
  return [
    formatMetric(
      "orrery_runs",
      "gauge",
      "Runs by state.",
      states.map(([state, found]): Sample => [{ state }, found.length]),
    ),
    formatMetric("orrery_fault_applied", "gauge", "Whether a fault is verified as applied.", applied),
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
