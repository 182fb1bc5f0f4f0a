import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { BuiltInJudgement, Doubt } from "../checker.ts";
import { checkHistories } from "./histories.ts";
import { historySummary, linearizableShare, operationText, proofText, whyUnchecked } from "./proof.ts";
import { historySection } from "./section.ts";

export const fixes = {
  moreKeys:
    "Run again with more keys (workload.parameters.keys) or a lower rate, so that fewer operations overlap on a key.",
  moreWrites: "Give the operations that write more weight (workload.operations), or measure longer.",
} as const;

/** Checks the history of every key. Keys that could not be checked invalidate a run only if an objective asks for linearizability. */
export function judge(run: MeasuredRun): BuiltInJudgement {
  const { writes } = systemOf(run.experiment.network);
  const histories = checkHistories(run.workers, writes);
  const history = historySummary(histories, run);
  const share = linearizableShare(histories);
  const isJudged = run.objectives.some(({ metric }) => metric === "linearizable");
  const whyEmpty = histories.compared === 0 ? "no read was answered for a key that had a value" : undefined;
  const doubts: Doubt[] = [];
  if (histories.unchecked > 0 || histories.reasons.length > 0) {
    doubts.push({
      text: `linearizability could not be fully checked: ${whyUnchecked(histories)}.`,
      fix: fixes.moreKeys,
    });
  }
  if (isJudged && whyEmpty !== undefined && writes.every((name) => (run.totals.get(name)?.offered ?? 0) === 0)) {
    doubts.push({
      check: "nothing-judged",
      text: `the objective on linearizable judged nothing: ${whyEmpty}.`,
      fix: fixes.moreWrites,
    });
  }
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
      histories.violated === 0 ? [] : [{ kind: "old-values", text: "the reads are not linearizable", ...evidence }],
    ...(isJudged ? { unknown: doubts } : { warnings: doubts }),
    coverage: `${plural(histories.accesses, "operation")} on ${formatCount(histories.keys)} keys were checked.`,
    explain: () => (share === undefined ? whyUnchecked(histories) : whyEmpty),
    amend: (summary) => ({ ...summary, history }),
    section: () => historySection(history),
  };
}
