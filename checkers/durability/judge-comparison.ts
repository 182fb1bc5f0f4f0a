import type { EvidenceGap, Violation } from "../../analysis/checkers/judgement.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { type DurabilitySummary, formatPercentRoundedUp, membersText, truncateValue } from "./text.ts";
import { minDetectableLoss } from "./totals.ts";

const uncertainWrite = "a failed or concurrent write";

/** Returns the evidence that members differ although each of them has an allowed value, if there is any. */
export function differenceOf({ comparison, members }: DurabilitySummary): Omit<Violation, "kind"> | undefined {
  if (comparison === undefined || comparison.differing === 0) return undefined;
  const { differing, examples } = comparison;
  const outliers = comparison.outliers.toSorted((one, other) => one - other);
  const who =
    outliers.length === 0
      ? "the members differ"
      : `${membersText(outliers, members)} ${outliers.length === 1 ? "differs" : "differ"} from the others`;
  const cause = `${who} on ${plural(differing, "key")} with ${uncertainWrite}`;
  const rows = examples.flatMap(({ key, values }) =>
    values.map((group) => [key, truncateValue(group.value ?? "nothing"), membersText(group.members, members)]),
  );
  return {
    text: cause,
    cause,
    proof: { caption: "Keys on which the members differ", heads: ["key", "found", "at"], rows },
  };
}

/** Returns a gap if the verdict depends on differences that may not be permanent. */
export function unsettledGaps(
  { objectives }: MeasuredRun,
  { missing = 0, comparison }: DurabilitySummary,
): EvidenceGap[] {
  const { differing = 0, unsettled = 0 } = comparison ?? {};
  const allowed = objectives.find(({ metric }) => metric === "missing_writes")?.max ?? 0;
  if (missing + differing > allowed || missing + differing + unsettled <= allowed) return [];
  const text = `the members still differed on ${plural(unsettled, "key")} with ${uncertainWrite} when the read-back ended, but may have been converging.`;
  const fix = "Lengthen workload.phases.cooldown, so that the members have more time to converge; then run again.";
  return [{ text, fix }];
}

/** Completes the evidence for convergence, as in `, including all 23 with a failed or concurrent write`. */
export function comparedText({ comparison }: DurabilitySummary): string {
  const samples = comparison?.samples.map(({ keys, compared }) => ({ acknowledged: keys, readBack: compared })) ?? [];
  const keys = samples.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  const compared = samples.reduce((sum, { readBack }) => sum + readBack, 0);
  if (keys === 0) return "";
  if (compared === keys)
    return `, including ${keys === 1 ? "the one" : `all ${formatCount(keys)}`} with ${uncertainWrite}`;
  const share = minDetectableLoss(samples);
  const limit =
    share === 1
      ? "too few to be sure of detecting a difference"
      : `enough to detect a difference in ${formatPercentRoundedUp(share)} of them`;
  return `, including ${formatCount(compared)} of the ${formatCount(keys)} with ${uncertainWrite}, ${limit}`;
}
