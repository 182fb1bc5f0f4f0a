import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { foreignValuesSchema } from "./foreign-values.ts";

/** Adds the result for reads that may be stale. Linearizability covers all other reads. */
export function withIntegrity(judgement: BuiltInJudgement, run: AnalyzedRun): BuiltInJudgement {
  const results = run.observations.flatMap((one) => (one === undefined ? [] : foreignValuesSchema.parse(one)));
  const reads = results.reduce((sum, one) => sum + one.reads, 0);
  const foreign = results.reduce((sum, one) => sum + one.foreign, 0);
  const [example] = results.flatMap((one) => one.example ?? []);
  if (reads === 0) return { ...judgement, notApplicable: [...(judgement.notApplicable ?? []), "integrity"] };
  if (example === undefined)
    return {
      ...judgement,
      held: { ...judgement.held, integrity: `${plural(reads, "read")} that may be stale returned a value` },
    };
  const pod = run.spec.endpoints.find(({ ordinal }) => ordinal === example.endpoint)?.pod;
  const cause = `${formatCount(foreign)} of ${plural(reads, "read")} returned a value that was never written to their key`;
  const what = example.writtenTo === undefined ? "an altered value" : `the value of ${example.writtenTo}`;
  const text = `${cause}; first, ${pod} returned ${what} for ${example.key}`;
  const violation = { kind: "foreign-values", cause, text, atMs: Math.round(example.atMs - run.measureFromMs) };
  return { ...judgement, violations: [...(judgement.violations ?? []), violation] };
}
