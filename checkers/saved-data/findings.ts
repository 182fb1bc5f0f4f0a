/** The one rule that decides what became of a saved sample. The recorder uses it to know when it can stop reading. */
import { z } from "zod";
import { type SavedPlan, type SavedSample, type SavedSubject, seriesOf } from "../../schema/saved/sample.ts";

/** The latest response of one pod for one item of the sample. */
const readingSchema = z.object({
  item: z.int().min(0),
  pod: z.string(),
  /** `unreached` means that no pod has a chain of that height, and `silent` that the pod does not respond for new data either. */
  status: z.enum(["same", "different", "absent", "unsupported", "unreached", "unread", "silent"]),
  text: z.string().optional(),
  /** The height of the pod's chain at that time. */
  head: z.int().optional(),
});
export type Reading = z.output<typeof readingSchema>;
export const readingsSchema = z.array(readingSchema);

export interface Finding extends Reading {
  readonly subject: SavedSubject;
  /** An item is `skipped` at a pod that is down or lacks the request. Other checkers judge such a pod. */
  readonly outcome: "kept" | "changed" | "lost" | "pruned" | "skipped" | "unknown";
}

type Located = Omit<Finding, "outcome">;

const heightOf = ({ subject }: Pick<Located, "subject">): number => ("height" in subject ? subject.height : 0);
const isServed = ({ status }: Reading): boolean => status === "same" || status === "different";
export const hasResponded = ({ status }: Pick<Reading, "status">): boolean =>
  status !== "unread" && status !== "silent";

export interface SavedRun extends SavedPlan {
  /** The pods whose volume a fault has emptied since the network was restored. */
  readonly wipedPods?: readonly string[];
}

export function findingsOf(plan: SavedRun, readings: readonly Reading[]): Finding[] {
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
  plan: SavedRun,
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
      return outcomeOfAbsence(plan, reading, series, responses);
  }
}

function outcomeOfAbsence(
  { isArchive, sample, wipesPods = false, wipedPods = [] }: SavedRun,
  reading: Located,
  series: readonly Located[],
  responses: readonly Located[],
): Finding["outcome"] {
  const { subject } = reading;
  if (subject.kind === "write" || isArchive === true) return "lost";
  // Most nodes keep only the latest states and a few older snapshots.
  if (subject.kind === "state") return "pruned";
  // Pruning leaves no gaps, except after the first block.
  const lowest = Math.min(...series.map(heightOf));
  const served = series.filter((one) => isServed(one) && heightOf(one) > lowest);
  if (served.some((one) => heightOf(one) < heightOf(reading))) return "lost";
  // A pod that was wiped may have synced from a snapshot.
  const isWiped = wipedPods.includes(reading.pod);
  if ((isWiped || wipesPods) && 2 * responses.filter(({ status }) => status === "absent").length <= responses.length)
    return "pruned";
  const prunedBefore = sample.pruned.some(
    (one) => one.pod === reading.pod && ["block", seriesOf(subject)].includes(one.series),
  );
  if (isArchive !== false && !prunedBefore) return "lost";
  return served.length > 0 || isWiped || isOutgrown(sample, reading) ? "pruned" : "unknown";
}

/**
 * Returns true if the chain has grown by as many blocks as the pod kept when it was saved. Before that, a pod that keeps
 * a fixed number of blocks still has the newest item of the series. The first block is ignored, because many nodes keep it.
 */
function isOutgrown({ items, pruned }: SavedSample, { pod, subject, head = 0 }: Located): boolean {
  const heightsIn = (series: string): number[] => {
    const own = items.filter((item) => item.pods.includes(pod) && seriesOf(item.subject) === series);
    return [...new Set(own.map(heightOf))].sort((one, other) => one - other);
  };
  const series = seriesOf(subject);
  const hasOwnRetention = pruned.some((one) => one.pod === pod && one.series === series);
  const kept = heightsIn(hasOwnRetention ? series : "block").slice(1);
  return head - Math.max(...heightsIn(series)) >= (kept.at(-1) ?? 0) - (kept[0] ?? 0);
}
