import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { checkHistories, type HistoryCheckResult } from "./histories.ts";
import { historySummary, linearizableShare, operationText, proofText, whyUnchecked } from "./proof.ts";
import { historySection } from "./report-section.ts";

export const fixes = {
  moreKeys:
    "Run again with more keys (workload.parameters.keys) or a lower rate, so that fewer operations overlap on a key.",
  moreWrites: "Give the operations that write more weight (workload.operations), or measure longer.",
} as const;

const property = "linearizability";
const noReadText = "no read was answered for a key that had a value";

/** Checks the history of every key. */
export function judge(run: MeasuredRun): BuiltInJudgement {
  const { writes, judged } = systemOf(run.experiment.network);
  const histories = checkHistories(run.workers, { writes, reads: judged?.linearizable ?? [] });
  const history = historySummary(histories, run);
  const share = linearizableShare(histories);
  const whyEmpty = histories.compared === 0 ? noReadText : undefined;
  const cause = `reads of ${formatCount(histories.violated)} of ${plural(histories.keys, "key")} were not linearizable`;
  const { proof } = history;
  const evidence = proof && {
    text: proofText(proof),
    operations: proof.operations.map((one) => ({
      name: `${operationText(one)}, member ${one.endpoint}`,
      reads: one.reads,
      fromMs: one.from_ms,
      toMs: one.to_ms,
    })),
    atMs: Math.round(Math.max(...proof.operations.map(({ from_ms }) => from_ms))),
  };
  return {
    metrics: share === undefined ? {} : { linearizable: share },
    violations:
      histories.violated === 0
        ? []
        : [{ kind: "old-values", text: "the reads are not linearizable", cause, ...evidence }],
    ...assessHistories(run, histories),
    coverage: `${checkedText(histories)}.`,
    explain: () => (share === undefined ? whyUnchecked(histories) : whyEmpty),
    amend: (summary) => ({ ...summary, history }),
    section: () => historySection(history),
  };
}

const checkedText = ({ accesses, keys }: HistoryCheckResult): string =>
  `${plural(accesses, "operation")} on ${plural(keys, "key")} ${accesses === 1 ? "was" : "were"} checked`;

/**
 * Evaluates the result of the check. The property holds only if every key was checked and at least one read could have
 * been stale.
 */
function assessHistories(
  run: MeasuredRun,
  histories: HistoryCheckResult,
): Pick<BuiltInJudgement, "held" | "notChecked" | "notApplicable" | "unknown"> {
  const { writes, judged } = systemOf(run.experiment.network);
  const isRequired = run.objectives.some(({ metric }) => metric === "linearizable");
  const sendsReads = judged?.linearizable?.some((name) => name in run.spec.operations) ?? true;
  if (!sendsReads && !isRequired && histories.keys === 0) return { notApplicable: [property] };
  if (histories.reasons.length > 0) {
    const whyNot = isRequired ? undefined : whyNeverCheckable(run);
    if (whyNot !== undefined) return { notChecked: { [property]: whyNot } };
    const text = `linearizability could not be fully checked: ${whyUnchecked(histories)}.`;
    return { unknown: [{ property, text, fix: fixes.moreKeys }] };
  }
  if (histories.compared > 0) return { held: { [property]: checkedText(histories) } };
  if (isRequired && writes.every((name) => (run.totals.get(name)?.offered ?? 0) === 0)) {
    const text = `the objective on linearizable judged nothing: ${noReadText}.`;
    return { unknown: [{ property, check: "nothing-judged", text, fix: fixes.moreWrites }] };
  }
  return { notChecked: { [property]: noReadText } };
}

/**
 * Returns a reason if the histories can never be complete, because of the experiment or the version that recorded the
 * run.
 */
function whyNeverCheckable({ experiment, spec, workers }: MeasuredRun): string | undefined {
  if (workers.every(({ events }) => events.accesses === null)) return "the event logs of this version have no keys";
  const { writes, judged } = systemOf(experiment.network);
  const keyless = judged?.lost_transactions?.find(
    (name) => name in spec.operations && writes.includes(name) && !judged.lost_writes?.includes(name),
  );
  return keyless && `the operation ${keyless} changes the state without naming a key`;
}
