import { hash } from "node:crypto";
import { writeFileSync } from "node:fs";
import type { Histogram } from "hdr-histogram-js";
import {
  eventColumns,
  type OperationResult,
  type WorkerResult,
  workerResultVersion,
} from "../../../schema/results/run-files.ts";
import { emptyHistogram, encodeHistogram, recordUs } from "../../../workloads/core/histogram.ts";
import { type SimulatedOperation, startAtMs } from "./operation-results.ts";
import { parquetOf } from "./parquet.ts";
import { followedWrites, replicationResultOf } from "./replication-results.ts";
import type { Settings } from "./results.ts";

const us = (ms: number): number => Math.round(ms * 1000);

/** Returns a histogram of the values, in the format that drivers use. */
export function histogramOf(valuesUs: readonly number[]): Histogram {
  const histogram = emptyHistogram();
  for (const value of valuesUs) {
    recordUs(histogram, value);
  }
  return histogram;
}

/** Caches the results of a function. Most tests simulate the same operations, and encoding them is the slowest step. */
function cachedByContent<Input, Output>(compute: (input: Input) => Output): (input: Input) => Output {
  const results = new Map<string, Output>();
  return (input) => {
    const key = hash("sha1", JSON.stringify(input));
    const result = results.get(key) ?? compute(input);
    results.set(key, result);
    return result;
  };
}

const encodeOnce = cachedByContent((valuesUs: readonly number[]) => encodeHistogram(histogramOf(valuesUs)));

/** Returns the result document of one worker in a simulated run. */
export function workerOf(
  settings: Settings,
  index: number,
  workerOperations: readonly SimulatedOperation[],
): WorkerResult {
  const { warmupMs, measureMs, cooldownMs, replication } = settings;
  const endMs = warmupMs + measureMs;
  const latenesses = workerOperations.map((operation) => operation.sentMs - operation.intendedMs).sort((a, b) => a - b);
  const at = (share: number): number => latenesses[Math.ceil(latenesses.length * share) - 1] ?? 0;
  return {
    schema: workerResultVersion,
    run: settings.run,
    worker: index,
    pod: `run-${index}`,
    node: "local",
    startAtMs,
    phases: [
      { name: "warmup", startMs: 0, endMs: warmupMs },
      { name: "measure", startMs: warmupMs, endMs },
      { name: "cooldown", startMs: endMs, endMs: endMs + cooldownMs },
    ],
    clock: { offsetMs: 0.08, roundTripMs: 0.6, end: { offsetMs: 0.11, roundTripMs: 0.7 }, wallStepMs: 0.02 },
    operations: Object.fromEntries(
      Object.keys(settings.operations).map((name) => [
        name,
        operationOf(workerOperations.filter((operation) => operation.operation === name)),
      ]),
    ),
    health: {
      eventLoopDelayMs: { p50: 1.1, p99: 3.4, max: 12 },
      latenessMs: { p50: at(0.5), p99: at(0.99), max: at(1) },
      cpu: { usedSeconds: 4.2, throttledSeconds: 0.1, limitCores: 1 },
      maxInFlight: 12,
      inFlightLimit: 1500,
      supply: Array.from({ length: Math.ceil(measureMs / 1000) }, (_, second) => ({
        fromMs: warmupMs + second * 1000,
        toMs: Math.min(endMs, warmupMs + (second + 1) * 1000),
        loopBusy: 0.15,
        waited: 0.03,
        throttled: 0,
        nodeBusy: 0.6,
        nodeStolen: 0,
      })),
      idle: {
        windowMs: 1200,
        eventLoopDelayMs: { p50: 0.4, p99: 1.8, max: 3 },
        roundTripMs: { p50: 0.5, p99: 1.6, max: 4 },
      },
    },
    durability: durabilityOf(followedWrites(workerOperations).length, settings.members),
    ...(replication && { replication: replicationResultOf(replication, workerOperations, settings.members) }),
  };
}

/** Returns a durability result in which each write has a unique key and was read back from every member. */
function durabilityOf(acknowledged: number, members: number): WorkerResult["durability"] {
  return {
    acknowledged,
    acknowledgedDeletes: 0,
    keysChecked: acknowledged,
    keysUnread: 0,
    lost: 0,
    missing: 0,
    sample: { writes: acknowledged, deletes: 0 },
    members: Array.from({ length: members }, (_, ordinal) => ({ ordinal, keys: acknowledged, lacks: 0 })),
    examples: [],
  };
}

function operationOf(workerOperations: readonly SimulatedOperation[]): OperationResult {
  const measured = workerOperations.filter((operation) => operation.phase === "measure");
  const succeeded = measured.filter((operation) => operation.outcome === "ok");
  const errors: Record<string, number> = {};
  for (const { outcome } of measured) {
    if (outcome !== "ok") {
      errors[outcome] = (errors[outcome] ?? 0) + 1;
    }
  }
  const latency = (operation: SimulatedOperation): number => us(operation.completedMs) - us(operation.intendedMs);
  const lastMs = workerOperations.reduce((last, operation) => Math.max(last, operation.completedMs), 0);
  return {
    offered: measured.length,
    sent: measured.length,
    succeeded: succeeded.length,
    errors,
    dropped: 0,
    latency: encodeOnce(measured.map(latency)),
    successLatency: encodeOnce(succeeded.map(latency)),
    serviceTime: encodeOnce(measured.map((operation) => us(operation.completedMs) - us(operation.sentMs))),
    intervals: Array.from(
      { length: workerOperations.length === 0 ? 0 : Math.floor(lastMs / 1000) + 1 },
      (_, second) => {
        const within = (ms: number): boolean => Math.floor(ms / 1000) === second;
        const done = workerOperations.filter((operation) => within(operation.completedMs));
        return {
          atMs: second * 1000,
          offered: workerOperations.filter((operation) => within(operation.intendedMs)).length,
          completed: done.length,
          failed: done.filter((operation) => operation.outcome !== "ok").length,
          latency: encodeOnce(done.map(latency)),
        };
      },
    ),
  };
}

/** Writes `events.parquet` of one worker. */
export function writeEvents(filename: string, operations: readonly SimulatedOperation[]): void {
  writeFileSync(filename, eventsFileOf(operations));
}

const eventsFileOf = cachedByContent((operations: readonly SimulatedOperation[]) => {
  const instant = (ms: number): bigint => BigInt(startAtMs) * 1000n + BigInt(us(ms));
  const rows = operations.map(({ worker, operation, phase, endpoint, outcome, attempts, access, ...times }) => ({
    worker,
    operation,
    phase,
    endpoint,
    intended_us: instant(times.intendedMs),
    sent_us: instant(times.sentMs),
    completed_us: instant(times.completedMs),
    outcome,
    attempts,
    key: access?.key ?? null,
    value: access?.value == null ? null : BigInt(access.value),
    effect: access?.effect ?? null,
  }));
  return parquetOf(eventColumns, rows);
});
