import type { StudyRecord } from "../../schema/study/record.ts";
import { plural } from "../report/format.ts";

/** Returns a sentence on the networks that ran beside the runs of a study, if any did. */
export function sharedClusterNotes({ runs }: Pick<StudyRecord, "runs">): string[] {
  const counts = runs.flatMap(({ networksBeside }) => networksBeside ?? []);
  if (counts.length === 0) return [];
  const others = plural(Math.max(...counts), "other network");
  return [
    `${counts.length} of ${plural(runs.length, "run")} shared the cluster with up to ${others}, which can affect times and rates.`,
  ];
}
