/** The one rule that decides what became of a saved sample. The recorder uses it to know when it can stop reading. */
import { z } from "zod";
import { type SavedPlan, type SavedSubject, seriesOf } from "../../schema/saved/sample.ts";

/** The latest response of one pod for one item of the sample. */
const readingSchema = z.object({
  item: z.int().min(0),
  pod: z.string(),
  /** `unreached` means that no pod has a chain of that height, and `silent` that the pod does not respond for new data either. */
  status: z.enum(["same", "different", "absent", "unsupported", "unreached", "unread", "silent"]),
  text: z.string().optional(),
});
export type Reading = z.output<typeof readingSchema>;
export const readingsSchema = z.array(readingSchema);

export interface Finding extends Reading {
  readonly subject: SavedSubject;
  /** An item is `skipped` at a pod that is down or lacks the request. Other checkers judge such a pod. */
  readonly outcome: "kept" | "changed" | "lost" | "pruned" | "skipped" | "unknown";
}

type Located = Omit<Finding, "outcome">;

const heightOf = ({ subject }: Located): number => ("height" in subject ? subject.height : 0);
const isServed = ({ status }: Reading): boolean => status === "same" || status === "different";
export const hasResponded = ({ status }: Pick<Reading, "status">): boolean =>
  status !== "unread" && status !== "silent";

export function findingsOf(plan: SavedPlan, readings: readonly Reading[]): Finding[] {
  const located = readings.flatMap((reading) => {
    const subject = plan.sample.items[reading.item]?.subject;
    return subject === undefined ? [] : { ...reading, subject };
  });
  const seriesKey = ({ pod, subject }: Located) => `${pod} ${seriesOf(subject)}`;
  const bySeries = Map.groupBy(located, seriesKey);
  const byItem = Map.groupBy(located.filter(hasResponded), ({ item }) => item);
  return located.map((one) => ({
    ...one,
    outcome: outcomeOf(plan, one, bySeries.get(seriesKey(one)) ?? [], byItem.get(one.item) ?? []),
  }));
}

/**
 * @param series The readings of the same pod in the same series
 * @param responses The responses of all pods for the same item
 */
function outcomeOf(
  plan: SavedPlan,
  reading: Located,
  series: readonly Located[],
  responses: readonly Located[],
): Finding["outcome"] {
  switch (reading.status) {
    case "same":
      return "kept";
    case "different":
      return "changed";
    case "unread":
      return "unknown";
    case "silent":
      return responses.length > 0 ? "skipped" : "unknown";
    case "unsupported":
      return "skipped";
    case "unreached":
      return "lost";
    case "absent":
      return mayBePruned(plan, reading, series, responses) ? "pruned" : "lost";
  }
}

function mayBePruned(
  { isArchive, sample, wipesPods = false }: SavedPlan,
  reading: Located,
  series: readonly Located[],
  responses: readonly Located[],
): boolean {
  const { subject } = reading;
  if (subject.kind === "write" || isArchive === true) return false;
  // Most nodes keep only the latest states and a few older snapshots.
  if (subject.kind === "state") return true;
  // Pruning leaves no gaps, except after the first block.
  const lowest = Math.min(...series.map(heightOf));
  if (series.some((one) => isServed(one) && heightOf(one) > lowest && heightOf(one) < heightOf(reading))) return false;
  const prunedBefore = sample.pruned.some(
    (one) => one.pod === reading.pod && ["block", seriesOf(subject)].includes(one.series),
  );
  if (isArchive === false || prunedBefore) return true;
  // A pod that was wiped may have synced from a snapshot.
  return wipesPods && 2 * responses.filter(({ status }) => status === "absent").length <= responses.length;
}
