import type { StudyRunner, StudyStep } from "../../../engine/studies/recorded-runs.ts";
import { newStudyRecord, runStudy } from "../../../engine/studies/study.ts";
import { loadStudy } from "../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../schema/study/record.ts";
import { logNormal, uniformRandom } from "../random.ts";
import { runRecord } from "./run-records.ts";

/** A simulated network that serves `capacity` operations per second. Its latencies grow with load and member count. */
export interface SimulatedNetwork {
  readonly capacity: number;
  /** The relative variation of the capacity between runs. */
  readonly noise: number;
  /** Returns true if the run with this zero-based index is invalid. */
  readonly invalid?: (run: number) => boolean;
  /** The factor by which latencies are multiplied. @default 1 */
  readonly latencyFactor?: number;
}

/** Executes runs on a simulated network instantly, and records their steps. */
export class SimulatedRuns implements StudyRunner {
  readonly steps: StudyStep[] = [];
  readonly #network: SimulatedNetwork;
  readonly #random: () => number;

  constructor(network: SimulatedNetwork, seed = 1) {
    this.#network = network;
    this.#random = uniformRandom(seed);
  }

  async execute(step: StudyStep): Promise<StudyRun> {
    const { capacity, noise, invalid, latencyFactor = 1 } = this.#network;
    const { network, workload } = step.loaded.experiment;
    const rate = "rate" in workload.arrival ? workload.arrival.rate : 0;
    const members = "replicas" in network ? Number(network.replicas) : 3;
    const limit = logNormal(this.#random, capacity, noise);
    const load = Math.min(0.99, rate / limit);
    const p50 = logNormal(this.#random, (latencyFactor * (1 + members / 5)) / (1 - load), 0.05);
    const isInvalid = invalid?.(this.steps.length) === true;
    const met = rate <= limit;
    this.steps.push(step);
    const max = 40;
    const values = {
      success_ratio: met ? 1 : 0.97,
      "get.latency.p50": p50,
      "get.latency.p99": met ? Math.min(max, p50 * 4) : p50 * 9 + max,
      "get.rate": Math.min(rate, limit) * 0.9,
      failover: logNormal(this.#random, 300 + members * 40, 0.1),
    };
    const objective = { metric: "get.latency.p99", kind: "duration" as const, max, value: values["get.latency.p99"] };
    return {
      run: step.run,
      settings: step.settings,
      verdict: isInvalid ? "invalid" : met ? "pass" : "fail",
      against: isInvalid ? ["driver-saturated"] : [],
      objectives: [met ? { ...objective, met } : { ...objective, met, reason: "too slow" }],
      tookMs: 45_000,
      deployed: false,
      record: runRecord(step.run, values),
    };
  }

  async recover(): Promise<StudyRun | undefined> {
    return undefined;
  }
}

/** Returns a clock that advances by one second on each call, so that every run gets a unique ID. */
export function clock(fromMs = Date.UTC(2026, 0, 15, 12)): () => Date {
  let seconds = 0;
  return () => new Date(fromMs + 1_000 * seconds++);
}

/** Runs a study from examples/ on a simulated network. */
export async function simulatedStudy(file: string, network: SimulatedNetwork, seed = 1): Promise<StudyRecord> {
  const study = await loadStudy(`examples/${file}`);
  const now = clock(Date.UTC(2026, 0, seed));
  const reporter = { info: () => undefined, warn: () => undefined };
  const runner = new SimulatedRuns(network, seed);
  return await runStudy(study, newStudyRecord(study, now()), { runner, save: async () => undefined, reporter, now });
}
