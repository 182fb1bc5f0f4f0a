import { existsSync } from "node:fs";
import { mkdir, readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { encodeIntoCompressedBase64, type Histogram } from "hdr-histogram-js";
import { fileInputError, messageOf } from "../../schema/errors.ts";
import { type Baseline, baselineSchema, baselineVersion } from "../../schema/results/comparison.ts";
import { type CurvePoint, decodeHistogram, emptyHistogram, percentileCurve } from "../metrics/histogram.ts";
import { mergeTimeline, type TimePoint } from "../metrics/merge-workers.ts";
import { writeAtomically } from "../write-atomically.ts";
import { upgradeConditions } from "./conditions.ts";
import type { LoadedRun } from "./runs.ts";

/** Baseline names start with a letter, unlike run IDs, and are valid file names on every platform. */
const namePattern = /^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/;

export const isBaselineName = (name: string): boolean => namePattern.test(name);

/** The merged runs of a baseline, which a report draws in the background of its charts. */
export interface BaselineOverlay {
  /** Percentile curves by operation. */
  readonly curves: ReadonlyMap<string, readonly CurvePoint[]>;
  /** The rates averaged over the runs, and the latency merged from all runs. */
  readonly timeline: readonly TimePoint[];
}

/**
 * Creates a baseline from valid, comparable runs. It contains their records and their merged latencies.
 *
 * @throws InputError if the name is invalid
 */
export function createBaseline(name: string, runs: readonly LoadedRun[], now: Date): Baseline {
  requireName(name);
  const merged = mergedLatency(runs);
  return {
    schema: baselineVersion,
    name,
    set: now.toISOString(),
    runs: runs.map(({ record }) => record),
    latency: Object.fromEntries([...merged].map(([operation, one]) => [operation, encodeIntoCompressedBase64(one)])),
    timeline: meanTimeline(runs),
  };
}

/** Returns the chart overlay of a stored baseline. */
export function overlayOfBaseline(baseline: Baseline): BaselineOverlay {
  const curves = Object.entries(baseline.latency).map(
    ([operation, encoded]) => [operation, percentileCurve(decodeHistogram(encoded))] as const,
  );
  return { curves: new Map(curves), timeline: baseline.timeline };
}

function mergedLatency(runs: readonly LoadedRun[]): Map<string, Histogram> {
  const merged = new Map<string, Histogram>();
  for (const [operation, latency] of runs.flatMap((run) => [...run.latency])) {
    merged.set(operation, merged.get(operation) ?? emptyHistogram());
    merged.get(operation)?.add(latency);
  }
  return merged;
}

function meanTimeline(runs: readonly LoadedRun[]): TimePoint[] {
  const workers = runs.flatMap((run) => run.workers.map((result) => ({ result })));
  const warmup = workers[0]?.result.phases.find(({ name }) => name === "warmup");
  return mergeTimeline(workers, warmup === undefined ? 0 : warmup.endMs - warmup.startMs).map((point) => ({
    ...point,
    offeredRate: point.offeredRate / runs.length,
    achievedRate: point.achievedRate / runs.length,
    failedRate: point.failedRate / runs.length,
  }));
}

const baselinePath = (folder: string, name: string): string => join(folder, `${name}.json`);

/** Writes `<folder>/<name>.json`, atomically replacing an existing file. */
export async function writeBaseline(folder: string, baseline: Baseline): Promise<string> {
  await mkdir(folder, { recursive: true });
  const file = baselinePath(folder, baseline.name);
  await writeAtomically(file, `${JSON.stringify(baseline, null, 2)}\n`);
  return file;
}

/**
 * Reads a stored baseline. Returns undefined if there is none with that name.
 *
 * @throws InputError if the file is damaged or has another format version
 */
export async function readBaseline(folder: string, name: string): Promise<Baseline | undefined> {
  requireName(name);
  const file = baselinePath(folder, name);
  return existsSync(file) ? parseBaseline(await readFile(file, "utf8"), file, name) : undefined;
}

/** @throws InputError naming `file` if the text is damaged or has another format version */
export function parseBaseline(text: string, file: string, name: string): Baseline {
  try {
    const baseline = baselineSchema.parse(JSON.parse(text));
    const runs = baseline.runs.map((run) => ({ ...run, conditions: upgradeConditions(run.conditions) }));
    return { ...baseline, runs };
  } catch (error) {
    const rule = `this is not a baseline of version ${baselineVersion}: ${messageOf(error)}.`;
    throw fileInputError(file, rule, `Set it again: npx orrery baseline set ${name} <run...>`);
  }
}

/** Returns the sorted names of the stored baselines. */
export async function baselineNames(folder: string): Promise<string[]> {
  const files = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  return files
    .filter((file) => file.endsWith(".json"))
    .map((file) => file.slice(0, -".json".length))
    .filter(isBaselineName)
    .sort();
}

function requireName(name: string): void {
  if (!isBaselineName(name)) {
    const fix = "A name is 1 to 40 lower-case letters, digits and dashes, starting with a letter.";
    throw fileInputError(name, "this is not a valid baseline name.", fix);
  }
}
