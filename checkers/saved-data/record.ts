import { comparedPods } from "../../schema/network/groups.ts";
import { type Endpoint, readBackPods } from "../../schema/run/spec.ts";
import { readBackLimitMs } from "../../schema/run/time-limits.ts";
import type { SavedItem, SavedPlan } from "../../schema/saved/sample.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { differenceOf, readSubject, type SubjectReaders } from "../../workloads/core/saved-subjects.ts";
import { findingsOf, hasResponded, type Reading } from "./findings.ts";

export type Worker = Pick<DriverWorker, "spec" | "clock" | "stop"> & {
  readonly system: Pick<DriverWorker["system"], "blocks">;
  readonly connector: Pick<DriverWorker["connector"], "readBackAt">;
};

const pauseUs = 2_000_000;
/** This read tells a pod that serves no reads, such as a follower, from one that fails only on old data. */
const unwrittenKey = { kind: "write", key: "w0-unwritten" } as const;

/** Reads the sample after the load. Missing data is read again for a while, because a member may still be building an index. */
export function record({ spec, system, connector, clock, stop }: Worker, plan: SavedPlan) {
  const readers = { ...connector, blocks: system.blocks?.(spec.parameters) };
  const pods = [...new Set([...comparedPods(spec.endpoints), ...readBackPods(spec)])].filter(({ removed }) => !removed);
  const { items } = plan.sample;
  const readings = items.flatMap((saved, item) =>
    pods
      .filter(({ pod }) => saved.pods.includes(pod))
      .map(({ pod }): Reading => ({ item, pod, status: "unread", text: "the run ended before it was read" })),
  );

  const readRound = async (endUs: number): Promise<void> => {
    const heads = await readHeads(readers, pods);
    const readPod = async (pod: Endpoint): Promise<void> => {
      const probe = await readSubject(readers, pod, unwrittenKey);
      for (const reading of readings.filter(
        (one) => one.pod === pod.pod && one.status !== "same" && one.status !== "different",
      )) {
        if (stop.aborted || clock.nowUs() > endUs) return;
        const item = items[reading.item] as SavedItem;
        const isSilent = item.subject.kind === "write" && probe.status === "unread";
        const result = isSilent ? { ...probe, status: "silent" as const } : await compare(readers, pod, item, heads);
        // A pod that lacked the data and no longer responds has not been shown to have it.
        if (hasResponded(result) || !hasResponded(reading)) Object.assign(reading, result);
      }
    };
    await Promise.all(pods.map(readPod));
  };

  return {
    async afterLoad() {
      const retryUntilUs = clock.nowUs() + 1_000 * readBackLimitMs;
      while (!stop.aborted && clock.nowUs() < retryUntilUs) {
        await readRound(retryUntilUs + 1_000 * readBackLimitMs);
        if (!findingsOf(plan, readings).some(({ outcome }) => outcome === "lost" || outcome === "unknown")) return;
        await sleepUntil(clock, clock.nowUs() + pauseUs, stop);
      }
    },
    finish: () => ({ observations: readings }),
  } satisfies BuiltInRecorder;
}

/** Returns the height of each pod's chain, or undefined for a pod that does not report it. */
async function readHeads(
  { blocks }: SubjectReaders,
  pods: readonly Endpoint[],
): Promise<Map<string, number | undefined>> {
  const heads = await Promise.all(pods.map((pod) => blocks?.head(pod).catch(() => undefined)));
  return new Map(pods.map(({ pod }, index) => [pod, heads[index]]));
}

async function compare(
  readers: SubjectReaders,
  pod: Endpoint,
  { subject, value }: SavedItem,
  heads: ReadonlyMap<string, number | undefined>,
): Promise<Pick<Reading, "status" | "text" | "head">> {
  const head = heads.get(pod.pod);
  if (subject.kind !== "write") {
    if (head === undefined) return { status: "silent", text: "it did not report its height" };
    const isUnreached = [...heads.values()].every((one) => one !== undefined && one < subject.height);
    if (head < subject.height)
      return { status: isUnreached ? "unreached" : "unread", text: `its chain ends at height ${head}` };
  }
  const { status, text } = await readSubject(readers, pod, subject);
  if (status !== "served") return { status, text, head };
  const difference = differenceOf(subject, value, text, readers);
  return { status: difference === undefined ? "same" : "different", text: difference };
}
