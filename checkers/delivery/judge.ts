import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { readPeerTables } from "./read.ts";
import { peersSection } from "./section.ts";

/** The metrics of this checker are merged from the workers' measurements by their `merge` rules, so only the section is added here. */
export async function judge(run: AnalyzedRun): Promise<BuiltInJudgement | undefined> {
  const tables = await readPeerTables(run.folder);
  if (tables === null) return undefined;
  return { metrics: {}, coverage: "", section: (summary) => peersSection(tables, summary, run) };
}
