import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { readPeerTables } from "./read.ts";
import { peersSection } from "./report-section.ts";

/**
 * Adds the report section. The metrics are not computed here, because they are merged from the workers' measurements by
 * their `merge` rules.
 */
export async function judge(run: AnalyzedRun): Promise<BuiltInJudgement | undefined> {
  const tables = await readPeerTables(run.folder);
  if (tables === null) return undefined;
  return { metrics: {}, coverage: "", section: (summary) => peersSection(tables, summary, run) };
}
