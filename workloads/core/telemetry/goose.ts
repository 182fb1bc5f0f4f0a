import type { Attributes, Meter } from "@opentelemetry/api";
import type { Histogram } from "hdr-histogram-js";
import { emptyHistogram, recordUs } from "../histogram.ts";
import type { Completed, LoadObserver } from "../load.ts";
import { usersOf } from "../send-times.ts";
import type { TelemetryTask } from "./task.ts";

const percentiles = [0.5, 0.75, 0.9, 0.95, 0.99, 0.999];

class OperationCounters {
  success = 0;
  fail = 0;
  readonly codes = new Map<string, number>();
  readonly latency = emptyHistogram();
  readonly serviceTime = emptyHistogram();
}

/**
 * Exports the Goose load test metrics with the names and labels that Keramik's simulations use, so that Keramik's
 * dashboards and notebook keep working. Only the measure phase counts. See docs/guides/migrate.md for the mapping.
 */
export class GooseMetrics implements LoadObserver {
  readonly #task: TelemetryTask;
  readonly #labels: Attributes;
  readonly #operations: ReadonlyMap<string, OperationCounters>;
  readonly #all = emptyHistogram();
  readonly #peers: Map<number, number>;
  #lastUs: number;
  #inFlight = 0;
  #peakInFlight = 0;

  constructor(meter: Meter, task: TelemetryTask) {
    const { spec, worker, measureUs } = task;
    this.#task = task;
    this.#lastUs = measureUs;
    this.#labels = {
      simulation: spec.experiment,
      scenario: spec.system,
      nonce: String(spec.seed),
      ...(spec.workers === 1 ? { mode: "manager" } : { mode: "worker", worker_id: String(worker) }),
    };
    this.#operations = new Map(Object.keys(spec.operations).map((name) => [name, new OperationCounters()]));
    this.#peers = new Map(spec.endpoints.map(({ ordinal }) => [ordinal, 0]));
    for (const [name, samplesOf] of Object.entries(this.#metrics())) {
      // No unit is set, because a collector would append it to the metric name.
      meter.createObservableGauge(name).addCallback((result) => {
        for (const [value, labels] of samplesOf()) result.observe(value, { ...this.#labels, ...labels });
      });
    }
  }

  offered(_: string, intendedUs: number): void {
    this.#lastUs = Math.max(this.#lastUs, intendedUs);
  }

  sent(): void {
    this.#inFlight += 1;
    this.#peakInFlight = Math.max(this.#peakInFlight, this.#inFlight);
  }

  dropped(): void {}

  completed({ operation, intendedUs, sentUs, completedUs, outcome }: Completed): void {
    this.#inFlight -= 1;
    const record = this.#operations.get(operation);
    if (record === undefined || intendedUs < this.#task.measureUs) {
      return;
    }
    const code = outcome.ok ? "ok" : (outcome.code ?? "error");
    this.#lastUs = Math.max(this.#lastUs, completedUs);
    record[outcome.ok ? "success" : "fail"] += 1;
    record.codes.set(code, (record.codes.get(code) ?? 0) + 1);
    recordUs(record.latency, completedUs - intendedUs);
    recordUs(record.serviceTime, completedUs - sentUs);
    recordUs(this.#all, completedUs - intendedUs);
    if (outcome.ok) {
      this.#peers.set(outcome.endpoint, (this.#peers.get(outcome.endpoint) ?? 0) + 1);
    }
  }

  /** Returns a function for each metric name that produces the metric's current samples. */
  #metrics(): Readonly<Record<string, () => readonly Sample[]>> {
    const { spec, requests } = this.#task;
    const name = spec.system;
    const transaction = (operation: string) => ({ scenario_name: name, tx_name: operation });
    const request = (operation: string) => requests[operation] ?? { method: "CALL", path: operation };
    const ofEach =
      (labelsOf: (operation: string) => Attributes, samplesOf: (operation: OperationCounters) => Sample[]) => () =>
        [...this.#operations].flatMap(([operation, record]) => labelled(samplesOf(record), labelsOf(operation)));
    const results = ({ success, fail }: OperationCounters): Sample[] => [
      [success, { result: "success" }],
      [fail, { result: "fail" }],
    ];
    const peers = (): Sample[] => {
      const seconds = this.#seconds();
      const rateOf = (ordinal: number) => (seconds === 0 ? 0 : (this.#peers.get(ordinal) ?? 0) / seconds);
      return spec.endpoints.map(({ ordinal, pod }) => [rateOf(ordinal), { peer: pod }]);
    };
    return {
      goose_duration: () => [[this.#seconds()]],
      goose_maximum_users: () => [[this.#users()]],
      goose_total_users: () => [[this.#users()]],
      goose_scenarios_total: () => [[this.#all.totalCount, { name }]],
      goose_scenarios_duration_percentiles: () => labelled(percentilesOf(this.#all), { name }),
      goose_txs_total: ofEach(transaction, results),
      goose_txs_duration_percentiles: ofEach(transaction, ({ latency }) => percentilesOf(latency)),
      goose_requests_total: ofEach(request, results),
      goose_requests_status_codes_total: ofEach(request, ({ codes }) =>
        [...codes].map(([code, count]) => [count, { code }]),
      ),
      goose_requests_duration_percentiles: ofEach(request, ({ serviceTime }) => percentilesOf(serviceTime)),
      simulation_peer_requests_per_second: peers,
      simulation_min_peer_requests_per_second: () => [[Math.min(...peers().map(([rate]) => rate))]],
    };
  }

  #seconds(): number {
    return (this.#lastUs - this.#task.measureUs) / 1e6;
  }

  #users(): number {
    const { arrival, workers } = this.#task.spec;
    return arrival.kind === "closed" ? usersOf(arrival.users, this.#task.worker, workers) : this.#peakInFlight;
  }
}

type Sample = readonly [value: number, labels?: Attributes];

const labelled = (samples: readonly Sample[], labels: Attributes): Sample[] =>
  samples.map(([value, own]) => [value, { ...labels, ...own }]);

/** Returns the percentiles in ms, or no samples if the histogram is empty. */
const percentilesOf = (histogram: Histogram): Sample[] =>
  histogram.totalCount === 0
    ? []
    : percentiles.map((share) => [histogram.getValueAtPercentile(share * 100) / 1000, { percentile: String(share) }]);
