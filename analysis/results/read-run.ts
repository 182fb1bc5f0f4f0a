import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { fileInputError, InputError, messageOf } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { parseExperiment } from "../../schema/load.ts";
import { type LogLine, logFile } from "../../schema/logs/log-format.ts";
import { crashReport } from "../../schema/logs/restart-loops.ts";
import { type Environment, environmentSchema } from "../../schema/results/environment.ts";
import {
  type ConductorResult,
  conductorResultSchema,
  conductorResultVersion,
  type OperationResult,
  recoveryEventsFile,
  type WorkerResult,
  workerResultSchema,
  workerResultVersion,
} from "../../schema/results/run-files.ts";
import type { Reason } from "../../schema/results/summary.ts";
import { type MetricsFile, metricsFileSchema, metricsVersion } from "../../schema/results/telemetry-files.ts";
import { exemptPods, type RunSpec, runSpecSchema, runSpecVersion } from "../../schema/run/spec.ts";
import { observationStorages } from "../checkers/stored-observations.ts";
import { reasons } from "../checks/check-texts.ts";
import { addEncodedHistogram, emptyHistogram } from "../metrics/histogram.ts";
import { requireUnchanged } from "./checksums.ts";
import { type EventTable, readEvents } from "./events.ts";
import { countMatchingLines, type MatchingLines } from "./log-lines.ts";
import { upgradeRunSpec, upgradeWorkerResult } from "./older-formats.ts";

/** The validated results of one worker. */
export interface WorkerData {
  readonly index: number;
  readonly result: WorkerResult;
  readonly events: EventTable;
  /** The operations of the recovery phase. They are read only for custom checkers. */
  readonly recoveryEvents?: EventTable;
  /** The observations of checkers, by checker name. */
  readonly observations: Readonly<Record<string, unknown>>;
}

/** The readable contents of a run folder. If a required part is absent, `damage` has the reason. */
export interface RunData {
  readonly folder: string;
  readonly spec: RunSpec | null;
  readonly experiment: Experiment | null;
  /** The source text of the experiment file. */
  readonly experimentSource: string | null;
  readonly conductor: ConductorResult | null;
  readonly environment: Environment | null;
  /** The Prometheus series. Null if Prometheus was not queried or did not respond. */
  readonly observed: MetricsFile | null;
  /** The member log lines that match the log objectives. Empty if no logs were collected. */
  readonly logged: readonly MatchingLines[];
  /** The first log lines in which a shell or a supervisor reports a crash. */
  readonly crashReports: readonly LogLine[];
  /** The workers whose files are intact, ordered by index. */
  readonly workers: readonly WorkerData[];
  /** The reasons why the results cannot be trusted. Empty if every file is present and intact. */
  readonly damage: readonly Reason[];
  /** Warnings about missing parts that do not affect any metric. */
  readonly warnings: readonly Reason[];
}

const { collect, separate } = reasons.results;

/** The error for a part of a run folder that is missing or cannot be trusted. */
class DamagedResultsError extends Error {
  readonly reason: Reason;
  constructor(check: string, text: string, fix: string = collect) {
    super(text);
    this.reason = { check, text, fix };
  }
}

const mismatchError = (text: string): DamagedResultsError =>
  new DamagedResultsError("results-mismatch", text, separate);
const damagedFileError = (file: string, why: string): DamagedResultsError =>
  new DamagedResultsError("results-damaged", `${file} cannot be read: ${why}.`);

function codeOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}

/** Returns the first line of an error message without its final period, for use inside another sentence. */
const firstLine = (error: unknown): string => (messageOf(error).split("\n")[0] ?? "").replace(/\.$/, "");

/** Reads a file of a run folder, and reports any failure as damage. */
async function readPart<T>(folder: string, file: string, read: (path: string) => Promise<T>): Promise<T> {
  try {
    await requireUnchanged(folder, file);
    return await read(join(folder, file));
  } catch (error) {
    throw codeOf(error) === "ENOENT"
      ? new DamagedResultsError("results-missing", `${file} is missing.`)
      : damagedFileError(file, firstLine(error));
  }
}

const readText = (folder: string, file: string): Promise<string> =>
  readPart(folder, file, (path) => readFile(path, "utf8"));

async function readDocument<T>(folder: string, file: string, schema: z.ZodType<T>, version?: string): Promise<T> {
  const text = await readText(folder, file);
  let document: unknown;
  try {
    document = JSON.parse(text);
  } catch (error) {
    throw damagedFileError(file, `it is not valid JSON (${firstLine(error)})`);
  }
  const found: unknown =
    typeof document === "object" && document !== null && "schema" in document ? document.schema : undefined;
  if (version !== undefined && found !== version) {
    const rule = `${file} has version ${JSON.stringify(found) ?? "none"}; this program reads "${version}".`;
    throw new DamagedResultsError(
      "results-version",
      rule,
      "Analyse the run with the version of orrery that created it.",
    );
  }
  const parsed = schema.safeParse(document);
  if (!parsed.success) {
    const [issue, ...others] = parsed.error.issues;
    const more = others.length > 0 ? `, and ${others.length} more` : "";
    const why = (issue?.message ?? "not as specified").replace(/\.$/, "");
    throw damagedFileError(file, `${issue?.path.join(".") ?? ""}: ${why}${more}`);
  }
  return parsed.data;
}

const readSpec = (folder: string): Promise<RunSpec> =>
  readDocument(folder, "spec.json", z.preprocess(upgradeRunSpec, runSpecSchema), runSpecVersion);

const readConductor = (folder: string): Promise<ConductorResult> =>
  readDocument(folder, "conductor.json", conductorResultSchema, conductorResultVersion);

/** Returns the start of a run's measure phase in epoch milliseconds, without reading its event logs. */
export async function measureStartMs(folder: string): Promise<number> {
  const [{ phases }, { startAtMs }] = await Promise.all([readSpec(folder), readConductor(folder)]);
  return (startAtMs ?? 0) + phases.warmupMs;
}

/**
 * Reads and validates a run folder (see schema/results/run-files.ts for the layout). Files that are damaged, missing or
 * from another run are reported as reasons, never as exceptions or partial data. A worker is in `workers` only if its
 * result file, all of its histograms and its event log are intact.
 *
 * @throws InputError if `folder` is not a directory.
 */
export async function readRun(folder: string): Promise<RunData> {
  const isFolder = await stat(folder).then(
    (entry) => entry.isDirectory(),
    () => false,
  );
  if (!isFolder) {
    throw fileInputError(folder, "there is no such run folder.", "Give results/<experiment>/<run-id>.");
  }
  const damage: Reason[] = [];
  const warnings: Reason[] = [];
  /** @param listFor Returns the list to add the reason to, depending on whether the part is missing or damaged */
  const tryRead = async <T>(part: Promise<T>, listFor = (_isMissing: boolean) => damage): Promise<T | null> => {
    try {
      return await part;
    } catch (error) {
      if (!(error instanceof DamagedResultsError)) throw error;
      listFor(error.reason.check === "results-missing").push(error.reason);
      return null;
    }
  };
  const deployedSpec = await tryRead(readSpec(folder));
  const source = await tryRead(readText(folder, "experiment.yaml"));
  const experiment = source === null ? null : await tryRead(readExperiment(source));
  const conductor = await tryRead(readConductor(folder));
  const environment = await tryRead(readDocument(folder, "environment.json", environmentSchema), (isMissing) =>
    isMissing ? warnings : damage,
  );
  const isCopy = deployedSpec !== null && experiment !== null && deployedSpec.experiment === environment?.deployedAs;
  const spec = isCopy ? { ...deployedSpec, experiment: experiment.name } : deployedSpec;
  const observed = await tryRead(
    readDocument(folder, "metrics.json", metricsFileSchema, metricsVersion),
    (isMissing) => (isMissing ? [] : warnings), // The file is optional, because the run may not use Prometheus.
  );

  const patterns = experiment?.objectives.flatMap(({ log }) => log ?? []) ?? [];
  const exempt = spec === null ? [] : exemptPods(spec);
  const isJudged = ({ pod, atMs }: LogLine) => !exempt.includes(pod) && atMs >= (conductor?.logs?.fromMs ?? atMs);
  const readLogs = () =>
    readPart(folder, logFile, () => countMatchingLines(folder, [crashReport, ...patterns], undefined, isJudged));
  const [crashes, ...logged] =
    conductor?.logs === undefined
      ? []
      : ((await tryRead(readLogs(), () => (patterns.length > 0 ? damage : warnings))) ?? []);

  const run = spec?.run ?? conductor?.run;
  if (spec !== null && conductor !== null && conductor.run !== spec.run) {
    damage.push(mismatchError(`conductor.json is from run ${conductor.run}, spec.json from run ${spec.run}.`).reason);
  }
  if (spec !== null && experiment !== null && experiment.name !== spec.experiment) {
    damage.push(
      mismatchError(`experiment.yaml is "${experiment.name}", spec.json is for "${spec.experiment}".`).reason,
    );
  }
  const workers: WorkerData[] = [];
  for (const index of await workerIndices(folder, spec?.workers ?? conductor?.workers.length, damage)) {
    const worker = await tryRead(readWorker(folder, index, run, spec));
    if (worker !== null) {
      workers.push(worker);
    }
  }
  const documents = { spec, experiment, experimentSource: source, conductor, environment, observed, logged };
  return { folder, ...documents, crashReports: crashes?.first ?? [], workers, damage, warnings };
}

async function readExperiment(source: string): Promise<Experiment> {
  try {
    return parseExperiment(source, "experiment.yaml", { recorded: true }).experiment;
  } catch (error) {
    throw error instanceof InputError ? damagedFileError("experiment.yaml", firstLine(error)) : error;
  }
}

/**
 * Returns the worker indexes to read, and reports unexpected folders as a mismatch. If `expected` is unknown, returns
 * the indexes that exist.
 */
async function workerIndices(folder: string, expected: number | undefined, damage: Reason[]): Promise<number[]> {
  const names = await readdir(join(folder, "workers")).catch((error: unknown) => {
    if (codeOf(error) === "ENOENT" || codeOf(error) === "ENOTDIR") {
      return [];
    }
    throw error;
  });
  const isIndex = (name: string): boolean => /^(0|[1-9]\d*)$/.test(name);
  if (expected === undefined) {
    return names
      .filter(isIndex)
      .map(Number)
      .sort((a, b) => a - b);
  }
  const unexpected = names.filter((name) => !isIndex(name) || Number(name) >= expected);
  if (unexpected.length > 0) {
    damage.push(mismatchError(`workers/ holds ${unexpected.join(", ")}, which no worker of this run created.`).reason);
  }
  return Array.from({ length: expected }, (_, index) => index);
}

async function readWorker(
  folder: string,
  index: number,
  run: string | undefined,
  spec: RunSpec | null,
): Promise<WorkerData> {
  const file = `workers/${index}/worker.json`;
  const schema = z.preprocess(upgradeWorkerResult, workerResultSchema);
  const result = await readDocument(folder, file, schema, workerResultVersion);
  if (result.worker !== index) throw mismatchError(`${file} is from worker ${result.worker}.`);
  if (run !== undefined && result.run !== run) throw mismatchError(`${file} is from run ${result.run}, not ${run}.`);
  for (const [operation, results] of Object.entries(result.operations)) {
    const broken = findBrokenHistogram(results);
    if (broken !== undefined) throw damagedFileError(file, `operations.${operation}.${broken}`);
  }
  const events = await readPart(folder, `workers/${index}/events.parquet`, (path) => readEvents(path, index));
  const observations: Record<string, unknown> = { ...result.observations };
  const read = <T>(name: string, parse: (path: string) => Promise<T>) =>
    readPart(folder, `workers/${index}/${name}`, parse);
  for (const checker of observationStorages()) {
    if (spec !== null && checker.read !== undefined)
      observations[checker.name] = await checker.read({ spec, result, read });
  }
  if (!result.recovery?.hasLoad || !spec?.checkers?.length) return { index, result, events, observations };
  const recoveryEvents = await read(recoveryEventsFile, (path) => readEvents(path, index, ["recovery"]));
  return { index, result, events, recoveryEvents, observations };
}

/**
 * Returns the name and error of the first histogram of an operation that cannot be decoded, or undefined if all are
 * valid.
 */
function findBrokenHistogram(operation: OperationResult): string | undefined {
  const { latency, successLatency, serviceTime, times, intervals } = operation;
  const seconds = intervals.map((interval, index) => [`intervals.${index}.latency`, interval.latency]);
  const named: Readonly<Record<string, string>> = {
    latency,
    successLatency,
    serviceTime,
    ...times,
    ...Object.fromEntries(seconds),
  };
  const all = emptyHistogram();
  for (const [name, encoded] of Object.entries(named)) {
    try {
      addEncodedHistogram(all, encoded);
    } catch (error) {
      return `${name}: ${firstLine(error)}`;
    }
  }
  return undefined;
}
