import { basename, dirname, join, resolve } from "node:path";
import type { z } from "zod";
import { chartChangesOf } from "../schema/charts/additions.ts";
import type { Objective } from "../schema/objectives/objectives.ts";
import { failoverOperations } from "../schema/objectives/sample-requirements.ts";
import {
  type ObjectiveResult,
  type Reason,
  type Summary,
  summarySchema,
  summaryVersion,
} from "../schema/results/summary.ts";
import { systemOf } from "../schema/systems/index.ts";
import { findCaveats } from "./caveats.ts";
import { lacksEvidence, runCheckers, toCheckerResult, withViolations } from "./checkers/run-checkers.ts";
import { clockDriftMs } from "./checks/clock.ts";
import { connectorExceptionWarnings } from "./checks/connector-exceptions.ts";
import { connectorFailures } from "./checks/connector-program.ts";
import { paceDoubtOf } from "./checks/pace.ts";
import { reportValidity, runValidityChecks } from "./checks/validity.ts";
import { certainCrashesOf } from "./damage/certain-crashes.ts";
import { readCrashes } from "./damage/crashes.ts";
import { damageOf, withoutAdviceOnConsequences } from "./damage/damage.ts";
import type { CompleteRun } from "./measured-run.ts";
import { collectWrites, measureFailovers, unknownFailover } from "./metrics/failover.ts";
import { faultEffects } from "./metrics/fault-effects.ts";
import { percentilesMs } from "./metrics/histogram.ts";
import { describeMemoryGrowth } from "./metrics/leaks.ts";
import { linksSummary } from "./metrics/link-outcomes.ts";
import { haltsOfWrites, longestHalt } from "./metrics/longest-halt.ts";
import { operationTotals } from "./metrics/merge-workers.ts";
import { noiseFloors } from "./metrics/noise.ts";
import { shownSlowdownOf } from "./metrics/pace.ts";
import { minorityPartitionsOf } from "./metrics/partitioned-writes.ts";
import { explainedPodChanges, imagesDuringRun, impliedRestartObjectives } from "./metrics/pod-changes.ts";
import { rowsScheduledFrom } from "./metrics/rows.ts";
import { computeMetrics, type Metrics } from "./metrics/run-metrics.ts";
import { failingOperations, impliedSuccessObjectives } from "./metrics/success.ts";
import { referenceOf } from "./metrics/system-metrics.ts";
import { judgeObjectives, mayNeedFault } from "./objectives.ts";
import { type RunData, readRun, type WorkerData } from "./results/read-run.ts";
import { haveSameOutcome, isStoredVerdictValid, readSummary, summaryOfOriginals } from "./stored-summary.ts";
import { decideVerdict, isFailingProperty } from "./verdict.ts";
import { writeAtomically } from "./write-atomically.ts";

/** The contents of a run folder, and the results computed from them. */
export interface Analysis {
  readonly data: RunData;
  /** The measured run. Null if the results are damaged, in which case the summary has reasons but no metrics. */
  readonly completeRun: CompleteRun | null;
  /** The authoritative verdict and metrics of the run. */
  readonly summary: Summary;
  /**
   * The freshly computed summary. It differs from `summary` only if a stored verdict takes precedence over a different
   * new one.
   */
  readonly recomputed: Summary;
  /** True if the run has no stored verdict that is still valid. */
  readonly isFirst: boolean;
}

/**
 * Reads and analyzes a run folder. `summary.json` is written only if the run has no stored verdict that is still valid,
 * so reading a run again changes nothing.
 *
 * @throws InputError if the folder does not exist. Damaged results do not throw, but make the run invalid.
 */
export async function analyse(runFolder: string): Promise<Analysis> {
  const analysis = await analyseRun(runFolder);
  if (analysis.isFirst) {
    await writeAtomically(join(runFolder, "summary.json"), `${JSON.stringify(analysis.summary, null, 2)}\n`);
  }
  return analysis;
}

/** Reads and analyzes a run folder without writing anything. */
export async function analyseRun(runFolder: string): Promise<Analysis> {
  const data = await readRun(runFolder);
  const whole = await measureRun(data);
  const amended = (whole?.checked ?? []).reduce(
    (sum, { judgement }) => judgement.amend?.(sum) ?? sum,
    summarySchema.parse(summaryOf(data, whole)),
  );
  const recomputed = await summaryOfOriginals(runFolder, summarySchema.parse(amended));
  const found = await readSummary(runFolder);
  const earlier = found !== undefined && isStoredVerdictValid(found, recomputed) ? found : undefined;
  const summary =
    earlier === undefined || haveSameOutcome(earlier, recomputed)
      ? recomputed
      : { ...(recomputed.checkers && { checkers: recomputed.checkers }), ...substitutesOf(data), ...earlier };
  return { data, completeRun: whole, summary, recomputed, isFirst: earlier === undefined };
}

async function measureRun(data: RunData): Promise<CompleteRun | null> {
  const { spec, experiment, conductor, workers } = data;
  if (data.damage.length > 0 || spec === null || experiment === null || conductor === null) {
    return null;
  }
  const { startAtMs } = conductor;
  if (startAtMs === null || conductor.endedInWarmUp !== undefined || workers.length !== spec.workers) {
    return null;
  }
  if (connectorFailures(data).length > 0) return null;
  const measureFromMs = startAtMs + spec.phases.warmupMs;
  const crashes = await readCrashes(data.folder, spec, conductor);
  const measured = {
    folder: data.folder,
    spec,
    experiment,
    conductor,
    workers,
    observed: data.observed,
    logged: data.logged,
    crashReports: data.crashReports,
    crashes,
    certainCrashes: certainCrashesOf({ crashes, conductor, workers, startAtMs, objectives: experiment.objectives }),
    nodeIncidents: data.environment?.nodeIncidents ?? [],
    startAtMs,
    measureFromMs,
    objectives: experiment.objectives,
    totals: operationTotals(workers),
    ...measureDisturbances({ spec, conductor, workers, measureFromMs }, systemOf(experiment.network).writes),
  };
  const checked = await runCheckers(measured);
  const whole = {
    ...measured,
    checked,
    ...computeMetrics(measured, checked),
    noise: noiseFloors(measured),
  };
  return withoutAdviceOnConsequences(whole, damageOf(whole, evaluateAllObjectives(experiment.objectives, whole)));
}

/** Computes the failovers, fault effects and halt, which all need the writes in chronological order. */
function measureDisturbances(
  run: Pick<CompleteRun, "spec" | "conductor" | "workers" | "measureFromMs">,
  writes: readonly string[],
): Pick<CompleteRun, "failovers" | "effects" | "halt" | "writeHalts"> {
  const { spec, workers, measureFromMs } = run;
  const { faults } = run.conductor;
  const judged = collectWrites(workers, failoverOperations(Object.keys(spec.operations), writes));
  const writeHalts = haltsOfWrites(rowsScheduledFrom(judged, measureFromMs));
  const halt = longestHalt(writeHalts);
  const found = measureFailovers(judged, faults, measureFromMs, minorityPartitionsOf(faults, spec), halt);
  return {
    failovers: found,
    effects: faultEffects(faults, judged, workers, found),
    halt,
    writeHalts,
  };
}

function summaryOf(data: RunData, whole: CompleteRun | null): z.input<typeof summarySchema> {
  const { spec, experiment, conductor, environment } = data;
  const folder = resolve(data.folder);
  const metrics: Metrics = whole?.metrics ?? {};
  const objectives = evaluateAllObjectives(experiment?.objectives ?? [], whole);
  const properties = whole?.checked.flatMap((outcome) => outcome.properties);
  const outcomes = runValidityChecks(data, whole, objectives);
  const failures = outcomes.flatMap((outcome) => outcome.failures);
  const missesEvent = failures.some((failure) => failure.missesEvent);
  const decision = decideVerdict({
    failures,
    properties: properties ?? [],
    hasCertainCrash: whole !== null && whole.certainCrashes.length > 0,
    objectives: objectives.map((objective) => ({
      met: objective.met,
      lacksEvidence:
        whole === null ||
        lacksEvidence(whole, objective.metric) ||
        paceDoubtOf(objective, whole) !== undefined ||
        (missesEvent && mayNeedFault(objective, whole)),
    })),
  });
  const { reasons, warnings, checks } = reportValidity(data, outcomes, decision);
  const links = whole === null ? null : linksSummary(whole);
  const memoryTrend = whole && describeMemoryGrowth(whole);
  const caveats = whole === null ? [] : findCaveats(whole);
  const reference = whole === null ? undefined : referenceOf(whole);
  return {
    schema: summaryVersion,
    run: spec?.run ?? conductor?.run ?? basename(folder),
    experiment: spec?.experiment ?? experiment?.name ?? basename(dirname(folder)),
    system: spec?.system ?? experiment?.network.system ?? "unknown",
    target: environment?.target ?? "unknown",
    started: typeof conductor?.startAtMs === "number" ? new Date(conductor.startAtMs).toISOString() : null,
    verdict: decision.verdict,
    valid: reasons.length === 0,
    ...(decision.verdict !== "pass" && { damage: whole === null ? [] : damageOf(whole, objectives) }),
    ...(whole && haltsOf(whole)),
    reasons,
    warnings: [...connectorExceptionWarnings(data), ...warnings, ...generalWarnings(data)],
    checks,
    ...(properties && { properties }),
    ...(whole && { blind_spots: whole.checked.flatMap(({ judgement }) => judgement.blindSpots ?? []) }),
    ...(whole && { shown_slowdown: shownSlowdownOf(whole) }),
    ...substitutesOf(data),
    ...releaseChangesOf(data),
    ...(caveats.length > 0 && { caveats }),
    ...(memoryTrend && { memory_trend: memoryTrend }),
    objectives,
    metrics: { ...metrics },
    operations: whole === null ? {} : operationsOf(whole),
    ...(whole && { checkers: whole.checked.map(toCheckerResult) }),
    ...(spec &&
      conductor?.members && {
        members: { pods: conductor.members.pods, changes: explainedPodChanges(whole ?? { spec, conductor }) },
      }),
    faults: (conductor?.faults ?? []).map((fault, position) => ({
      ...fault,
      ...disturbanceOf(whole, position),
      ...(links?.faults[position] === undefined ? {} : { measured: links.faults[position] }),
    })),
    ...(links === null ? {} : { links: links.links }),
    ...(reference && { reference }),
    noise: { ...whole?.noise },
    clocks: (whole?.workers ?? []).map(clockOf),
    phases: spec && {
      warmup_ms: spec.phases.warmupMs,
      measure_ms: spec.phases.measureMs,
      cooldown_ms: spec.phases.cooldownMs,
    },
    workers: spec?.workers ?? null,
    arrival: spec?.arrival.kind ?? null,
    environment:
      environment && conductor ? { ...environment, images: imagesDuringRun(environment, conductor) } : environment,
  };
}

function releaseChangesOf({ experiment }: RunData): Pick<Summary, "release_changes"> {
  const changes = experiment === null ? [] : chartChangesOf(experiment);
  return changes.length === 0 ? {} : { release_changes: changes };
}

/** Derives the substitutes from the images that the pods ran, which every entry point and every version records. */
function substitutesOf({ experiment, environment }: RunData): Pick<Summary, "substitutes"> {
  if (experiment === null || environment === null) return {};
  const names = environment.images.map(({ image }) => image.replace(/^.*\//, "").replace(/[:@].*$/, ""));
  const substitutes = systemOf(experiment.network).substitutes?.(experiment.network, (name) => names.includes(name));
  return substitutes?.length ? { substitutes: [...substitutes] } : {};
}

/** Returns the summary field with the halts that checkers saw, and the longest halt of the writes. */
function haltsOf({ checked, halt, measureFromMs }: CompleteRun): Pick<Summary, "halts"> {
  const halts = checked.flatMap(({ judgement }) => judgement.halts ?? []);
  if (halt !== undefined) {
    const fromMs = Math.round(halt.fromMs - measureFromMs);
    halts.push({ from_ms: fromMs, to_ms: fromMs + Math.round(halt.forMs), text: "no measured write succeeded" });
  }
  return halts.length === 0 ? {} : { halts };
}

/** Returns the summary fields that describe a fault's effect on operations. */
function disturbanceOf(whole: CompleteRun | null, position: number) {
  const { failoverMs, thresholdMs, clients, ...counts } = whole?.failovers[position] ?? unknownFailover;
  return {
    failover_ms: failoverMs,
    failover: { ...counts, threshold_ms: thresholdMs },
    ...(clients && {
      clients: { state: clients.state, ms: clients.failoverMs, failed: clients.failed, delayed: clients.delayed },
    }),
    during_fault: whole?.effects[position] ?? null,
    meanwhile: whole?.effects[position] ?? null,
  };
}

/**
 * Evaluates the user-defined objectives and the implied ones: no checker finds a violation, no member crashes, and, if
 * all others are met, most requests of each operation succeed.
 */
function evaluateAllObjectives(objectives: readonly Objective[], whole: CompleteRun | null): ObjectiveResult[] {
  const metrics = whole?.metrics ?? {};
  const written = judgeObjectives(objectives, metrics, whole);
  const results =
    whole === null ? written : withViolations([...written, ...impliedRestartObjectives(whole)], whole.checked);
  const isViolated = whole?.checked.some(({ properties }) => properties.some(isFailingProperty));
  return results.every(({ met }) => met) && !isViolated
    ? [
        ...results,
        ...impliedSuccessObjectives(failingOperations(whole?.totals.keys() ?? [], objectives, metrics), metrics),
      ]
    : results;
}

function clockOf({ index, result }: WorkerData): NonNullable<Summary["clocks"]>[number] {
  const { clock, node } = result;
  return {
    worker: index,
    node,
    offset_ms: clock.offsetMs,
    uncertainty_ms: clock.roundTripMs / 2,
    drift_ms: clockDriftMs(result),
    wall_step_ms: clock.wallStepMs ?? null,
  };
}

/** Returns warnings that help to interpret a run, but do not affect its validity. */
function generalWarnings({ experiment, spec }: RunData): Reason[] {
  const remarks: Reason[] = [];
  const add = (check: string, text: string, fix: string): void => void remarks.push({ check, text, fix });
  if (experiment?.objectives.length === 0) {
    const text =
      "The experiment has no objectives, so the verdict covers only its properties, and that most operations succeeded.";
    add("no-objectives", text, "List the requirements for the network under objectives.");
  }
  if (spec?.arrival.kind === "closed") {
    const text =
      "The load is a closed loop: users wait for responses, so a slow network receives less load and its latencies look better than at a fixed rate.";
    const fix =
      "Compare this run only with other closed-loop runs; set a rate in arrival to measure under a fixed load.";
    add("closed-arrival", text, fix);
  }
  return remarks;
}

const maxFailureGroups = 5;

function operationsOf({ spec, totals, metrics }: CompleteRun): Summary["operations"] {
  const seconds = spec.phases.measureMs / 1000;
  return Object.fromEntries(
    [...totals].map(([name, operation]) => [
      name,
      {
        offered: operation.offered,
        dropped: operation.dropped,
        count: operation.succeeded + operation.failed,
        errors: operation.failed,
        errors_by_code: { ...operation.errorsByCode },
        ...(operation.failures.length > 0 && { failures: operation.failures.slice(0, maxFailureGroups) }),
        offered_rate: operation.offered / seconds,
        achieved_rate: metrics[`${name}.rate`] ?? 0,
        latency_ms: percentilesMs(operation.latency),
        service_ms: percentilesMs(operation.serviceTime),
      },
    ]),
  );
}
