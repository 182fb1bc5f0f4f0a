import { z } from "zod";
import { isEnabledFor } from "../../schema/checkers/experiment-rules.ts";
import { allCheckers, checkersOf, registeredBuiltInCheckers } from "../../schema/checkers/registry.ts";
import { messageOf } from "../../schema/errors.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import { type CheckerResult, type ObjectiveResult, spanSchema, textTableSchema } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CheckerOutcome, CompleteRun, MeasuredRun } from "../measured-run.ts";
import { LoggedOperation } from "../results/events.ts";
import type { BuiltInJudgement } from "./judgement.ts";
import { discountDisturbedViolations } from "./outside-disturbance.ts";
import { evaluateChecker } from "./properties.ts";
import type { AnalyzedRun, JudgingChecker, RecordedOperation } from "./recorded-run.ts";
import { observationStorages } from "./stored-observations.ts";

/** Runs the built-in checkers of the run's system, and the custom checkers that the run was started with. */
export async function runCheckers(run: MeasuredRun): Promise<CheckerOutcome[]> {
  const system = systemOf(run.experiment.network);
  // Checkers that read tables apply to every system, because any connector can provide the tables.
  const builtIn = observationStorages().filter(
    (one) => one.tables !== undefined || (checkersOf(system).includes(one) && isEnabledFor(one, run.experiment)),
  );
  const results: CheckerOutcome[] = [];
  for (const name of [...builtIn.map((one) => one.name), ...(run.spec.checkers ?? [])]) {
    const checker = [...builtIn, ...allCheckers().filter(({ isOptIn }) => !isOptIn)].find((one) => one.name === name);
    try {
      if (checker === undefined) throw new Error("orrery.config.ts does not list it");
      const judgement = await runChecker(checker as JudgingChecker, run, results);
      if (judgement === undefined) continue;
      const discounted = discountDisturbedViolations(checker, judgement, run);
      results.push(evaluateChecker(checker, discounted, run.experiment));
    } catch (error) {
      const text = `the checker ${name} could not judge the run: ${messageOf(error).replace(/\.$/, "")}.`;
      const fix = "Fix the checker. To judge this run again, delete its summary.json and run `orrery report`.";
      const judgement = { metrics: {}, unknown: [{ text, fix }], coverage: "", section: () => null };
      results.push(evaluateChecker(checker ?? { name, title: name, metrics: {} }, judgement, run.experiment));
    }
  }
  return results;
}

const evidenceGapSchema = z.strictObject({
  text: z.string(),
  fix: z.string(),
  property: z.string().optional(),
  machine: z.literal(true).optional(),
  check: z.string().optional(),
});
const evidenceGapsSchema = z.array(evidenceGapSchema).optional();
const textsByProperty = z.record(z.string(), z.string().min(1)).optional();
/** Unknown keys are rejected, because a misspelled `violations` would otherwise pass the run. */
const judgementSchema = z.strictObject({
  metrics: z.record(z.string(), z.number()),
  held: textsByProperty,
  notChecked: textsByProperty,
  notApplicable: z.array(z.string()).optional(),
  violations: z
    .array(
      z.strictObject({
        kind: z.string(),
        text: z.string(),
        cause: z.string().optional(),
        atMs: z.number().optional(),
        uncertaintyMs: z.number().min(0).optional(),
        advice: z.string().optional(),
        proof: textTableSchema.optional(),
        operations: z.array(spanSchema).optional(),
      }),
    )
    .optional(),
  unknown: evidenceGapsSchema,
  warnings: evidenceGapsSchema,
  coverage: z.string(),
  text: z.string().optional(),
  tables: z.array(textTableSchema).optional(),
  section: z.function().optional(),
});

async function runChecker(
  checker: JudgingChecker,
  run: MeasuredRun,
  earlier: readonly CheckerOutcome[],
): Promise<BuiltInJudgement | undefined> {
  const observations = run.workers.map((worker) => worker.observations[checker.name]);
  const analyzed: AnalyzedRun = {
    ...run,
    faults: run.conductor.faults,
    observations,
    checkerHalts: earlier.flatMap(({ judgement }) => judgement.halts ?? []),
    operations: () => operationsOf(run),
  };
  if (registeredBuiltInCheckers().includes(checker)) return await checker.judge(analyzed);
  const silent = "record" in checker && checker.record !== undefined ? observations.indexOf(undefined) : -1;
  if (silent >= 0) throw new Error(`worker ${silent} delivered no observations for it`);
  const judgement = await checker.judge(analyzed);
  const { error } = judgementSchema.safeParse(judgement);
  if (error !== undefined)
    throw new Error(`judge returned an invalid result: ${z.prettifyError(error).replaceAll(/\s+/g, " ")}`);
  const undeclared = Object.keys(judgement?.metrics ?? {}).find((name) => !Object.hasOwn(checker.metrics, name));
  if (undeclared !== undefined)
    throw new Error(`judge returned the metric ${undeclared}, which is not in its \`metrics\``);
  return judgement;
}

function* operationsOf({ workers }: MeasuredRun): Iterable<RecordedOperation> {
  for (const events of workers.flatMap((worker) => [worker.events, worker.recoveryEvents ?? []].flat())) {
    for (let row = 0; row < events.rows; row += 1) yield new LoggedOperation(events, row);
  }
}

/** Returns true if a metric comes from a checker that reported an evidence gap. */
export function lacksEvidence({ checked, experiment }: CompleteRun, metric: string): boolean {
  const name = parseMetric(metric, systemOf(experiment.network))?.checker?.name;
  return checked.some(({ checker, judgement: { unknown = [] } }) => checker.name === name && unknown.length > 0);
}

/**
 * Adds a missed objective for each violation that is not allowed, unless a user-defined objective already reports it.
 */
export function withViolations(
  written: readonly ObjectiveResult[],
  checked: readonly CheckerOutcome[],
): ObjectiveResult[] {
  let results = [...written];
  for (const { checker, judgement, violations } of checked) {
    for (const violation of violations) {
      const { rule, text, property, isAllowed } = violation;
      const { metric, min, max, strict } = rule;
      const isReported = results.some((one) => one.metric === metric && !one.met && (one.implied || !strict));
      if (metric === undefined || isAllowed || isReported) continue;
      const kind = checker.metrics[metric]?.kind ?? "count";
      const bounds = { ...(min !== undefined && { min }), ...(max !== undefined && { max }) };
      const reason = strict ? text : `${text}; to allow that, add an objective on ${metric}`;
      // The row of a property shows only its first violation.
      const isShown = violations.find((one) => one.property === property && !one.isAllowed) === violation;
      results = results.filter((one) => !strict || one.metric !== metric);
      results.push({
        metric,
        kind,
        ...bounds,
        value: judgement.metrics[metric] ?? null,
        met: false,
        implied: true,
        reason,
        ...(isShown && { property }),
      });
    }
  }
  const causes = checked.flatMap(({ violations }) => violations.filter(({ isAllowed }) => !isAllowed));
  return results.map((result) => {
    const { cause } = causes.find(({ rule }) => rule.metric === result.metric) ?? {};
    return cause === undefined || result.met ? result : { ...result, cause };
  });
}

/** Returns the checker's entry in summary.json. */
export const toCheckerResult = ({
  checker,
  judgement: { text, notes = [], tables = [] },
  violations,
}: CheckerOutcome): CheckerResult => ({
  name: checker.name,
  title: checker.title,
  ...(text !== undefined && { text }),
  ...(notes.length > 0 && { notes: [...notes] }),
  violations: violations.map(({ kind, property, rule, text, cause, atMs = null, isAllowed, proof, operations }) => ({
    kind,
    property,
    description: rule.description,
    text,
    ...(cause !== undefined && { cause }),
    at_ms: atMs,
    allowed: isAllowed,
    ...(proof && { proof }),
    ...(operations && { operations: [...operations] }),
  })),
  tables: [...tables],
});
