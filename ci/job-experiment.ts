import { allFinished } from "../analysis/all-finished.ts";
import { type CompareOptions, compareRuns } from "../analysis/compare/compare.ts";
import { comparisonHeadline, renderComparisonMarkdown } from "../analysis/compare/render-comparison.ts";
import { caveatsOf, conclusion } from "../analysis/report/conclusion.ts";
import { plural, upperFirst } from "../analysis/report/format.ts";
import { renderMarkdown } from "../analysis/report/markdown.ts";
import { isFailingProperty } from "../analysis/verdict.ts";
import { InputError, messageOf, RunFailure } from "../schema/errors.ts";
import type { Baseline, RunRecord } from "../schema/results/comparison.ts";
import type { Summary } from "../schema/results/summary.ts";
import { type FileResult, noResult, worstVerdict } from "./job-result.ts";

export interface JudgedRun {
  readonly summary: Summary;
  readonly record: RunRecord;
  /** Present if the network of the run could not be destroyed. */
  readonly destroyError?: unknown;
}

/** Runs one experiment on a cluster. */
export interface ExperimentRunner {
  /** Deploys a new network, runs the experiment on it and destroys it. See {@link runAndDestroy}. */
  run(): Promise<JudgedRun>;
  /** Returns the number of runs that can execute side by side. */
  slots(): number;
}

export interface ExperimentJob {
  readonly file: string;
  /** The baselines of this experiment. */
  readonly baselines: readonly Baseline[];
  /** Defaults to the size of the largest baseline, because a single run cannot show a regression. */
  readonly runs?: number | undefined;
  readonly comparison: CompareOptions;
}

type PartialVerdict = Pick<FileResult, "verdict" | "reason" | "details">;

/**
 * Runs an experiment until it has enough passing runs or one does not pass, and compares it with its baselines.
 * An invalid run is repeated once. Errors are returned as a result.
 */
export async function checkExperiment(job: ExperimentJob, runner: ExperimentRunner): Promise<FileResult> {
  const wanted = job.runs ?? Math.max(1, ...job.baselines.map(({ runs }) => runs.length));
  const passed: RunRecord[] = [];
  const repeated: Summary[] = [];
  const judged: Summary[] = [];
  /** Returns the run that the result shows. No later or concurrent run hides one that did not pass, or has caveats. */
  const decisive = (): Summary | undefined =>
    judged.find(({ verdict }) => verdict === "fail") ??
    judged.find(({ verdict }) => verdict === "invalid") ??
    judged.findLast((summary) => caveatsOf(summary).length > 0) ??
    judged.at(-1) ??
    repeated.at(-1);

  const attempt = async (mayRepeat: boolean): Promise<void> => {
    const { summary, record, destroyError } = await runner.run();
    if (mayRepeat && destroyError === undefined && isRepeatable(summary)) {
      repeated.push(summary);
      return await attempt(false);
    }
    judged.push(summary);
    if (summary.verdict === "pass") passed.push(record);
    if (destroyError !== undefined) throw destroyError;
  };
  const resultOf = (findings: readonly PartialVerdict[]): FileResult => ({
    file: job.file,
    verdict: worstVerdict(findings),
    reason: findings.map(({ reason }) => reason).join(" "),
    repeated,
    run: decisive(),
    details: findings.flatMap(({ details }) => details),
  });

  try {
    while (true) {
      const length = Math.min(wanted - passed.length, runner.slots());
      await allFinished(Array.from({ length }, () => attempt(true)));
      const finding = verdictOfRun(decisive() as Summary);
      if (finding.verdict !== "pass") return resultOf([finding]);
      const comparisons = job.baselines.map((baseline) => compareWith(baseline, passed, job.comparison));
      if (passed.length < wanted && comparisons.every(({ isComparable }) => isComparable)) continue;
      const count = `${plural(passed.length, "run")} passed${comparisons.length === 0 ? "; there is no baseline" : ""}.`;
      return resultOf([{ ...finding, reason: `${finding.reason} ${count}` }, ...comparisons]);
    }
  } catch (error) {
    const last = decisive();
    const findings = last === undefined || last.verdict === "pass" ? [] : [verdictOfRun(last)];
    return { ...resultOf([noResult(job.file, messageOf(error)), ...findings]), error };
  }
}

/** Destroys the network after a run, also if the run threw. A failure to destroy it hides neither a verdict nor an error. */
export async function runAndDestroy<Run extends object>(
  run: () => Promise<Run>,
  destroy: () => Promise<void>,
): Promise<Run & Pick<JudgedRun, "destroyError">> {
  const result = await run().catch(async (error: unknown) => {
    await destroy().catch((second: unknown) => {
      throw new RunFailure(`${messageOf(error)}\nThe network could not be destroyed either: ${messageOf(second)}`);
    });
    throw error;
  });
  return await destroy().then(
    () => result,
    (destroyError: unknown) => ({ ...result, destroyError }),
  );
}

/** Returns true for an invalid run that found no violation. A passing second attempt must not hide a violation. */
const isRepeatable = (summary: Summary): boolean => summary.verdict === "invalid" && !hasViolation(summary);

const hasViolation = ({ properties = [] }: Summary): boolean => properties.some(isFailingProperty);

function verdictOfRun(summary: Summary): PartialVerdict {
  const isKept = summary.verdict === "invalid" && hasViolation(summary);
  return {
    verdict: summary.verdict,
    reason: `${upperFirst(conclusion(summary))}${isKept ? " It was not repeated, because it found a violation." : ""}`,
    details: [renderMarkdown(summary)],
  };
}

function compareWith(
  baseline: Baseline,
  runs: readonly RunRecord[],
  options: CompareOptions,
): PartialVerdict & { readonly isComparable: boolean } {
  try {
    const comparison = compareRuns(baseline, { runs }, options);
    return {
      verdict: comparison.outcome === "regression" ? "fail" : comparison.outcome,
      reason: `Baseline ${baseline.name}: ${comparisonHeadline(comparison)}.`,
      details: [renderComparisonMarkdown(comparison)],
      isComparable: true,
    };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const reason = `Baseline ${baseline.name} is not comparable: ${error.message}`;
    return { verdict: "inconclusive", reason, details: [], isComparable: false };
  }
}
