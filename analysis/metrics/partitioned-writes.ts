import { linksOf } from "../../schema/links/link-set.ts";
import { isGroupPod, withoutGroupPods } from "../../schema/network/groups.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import { FloatList } from "./numbers.ts";
import { pickRows, type Rows } from "./rows.ts";

/** A write with the members that it was sent to. */
export interface SentWrite {
  readonly intendedMs: number;
  readonly completedMs: number;
  readonly ok: boolean;
  /** The ordinal of the member that received the last attempt. */
  readonly endpoint: number;
  /** The number of members that the write was sent to. */
  readonly attempts: number;
}

/** A period in which some members were partitioned from the majority. */
export interface MinorityPartition {
  readonly fromMs: number;
  readonly toMs: number;
  /** The ordinals of the partitioned members and pods of groups. */
  readonly members: ReadonlySet<number>;
}

/** Returns the partitions that left a majority of the members connected and separated the others from it. */
export function minorityPartitionsOf(
  faults: readonly FaultEvidence[],
  { endpoints, members = endpoints.length }: Pick<RunSpec, "endpoints" | "members">,
): MinorityPartition[] {
  const all = withoutGroupPods(endpoints).filter(({ ordinal }) => ordinal < members);
  return faults.flatMap(({ actedAtMs, healedAtMs, shape, ...fault }) => {
    const links = linksOf(fault);
    if (actedAtMs === null || links === undefined || shape?.cut !== true || fault.relayGroups !== undefined) return [];
    const left = new Set(all);
    const groups = all.map((first) => {
      const group = left.delete(first) ? [first] : [];
      for (const { pod: from } of group) {
        for (const other of left)
          if (!links.has(from, other.pod) && !links.has(other.pod, from) && left.delete(other)) group.push(other);
      }
      return group;
    });
    const majority = groups.find((group) => group.length > all.length / 2);
    if (majority === undefined) return [];
    const isCutOff = ({ pod }: Endpoint) => majority.every((one) => links.has(pod, one.pod) || links.has(one.pod, pod));
    const apart = [
      ...all.filter((member) => !majority.includes(member)),
      ...endpoints.filter(isGroupPod).filter(isCutOff),
    ];
    if (apart.length === 0) return [];
    const ordinals = new Set(apart.map(({ ordinal }) => ordinal));
    return [{ fromMs: actedAtMs, toMs: healedAtMs ?? Number.POSITIVE_INFINITY, members: ordinals }];
  });
}

/** With open arrivals, the next write usually follows within this multiple of the mean interval. */
const maxIntervalFactor = 10;

/**
 * Returns the writes that show how the majority served during partitions. A write to a partitioned member waits or
 * fails, however healthy the majority is.
 *
 * A write that may have reached a partitioned member is omitted if another write went only to the majority soon
 * afterward, because that write shows the state of the network. Otherwise the state is unknown, and the write is kept
 * if it was disturbed.
 *
 * @param writes Every write of the run, ordered by scheduled time.
 */
export function writesOfMajority(
  writes: Rows<SentWrite>,
  cuts: readonly MinorityPartition[],
  thresholdMs: number,
): Rows<SentWrite> {
  const firstCutMs = Math.min(...cuts.map(({ fromMs }) => fromMs));
  const soonMs = Math.max(thresholdMs, maxIntervalFactor * meanIntervalMs(writes, firstCutMs));
  const kept = new FloatList();
  let nextMs = Number.POSITIVE_INFINITY;
  for (let place = writes.length - 1; place >= 0; place -= 1) {
    const { intendedMs, completedMs, endpoint, attempts, ok } = writes.at(place) as SentWrite;
    const isUnclear = cuts.some(
      ({ fromMs, toMs, members }) =>
        completedMs > fromMs && intendedMs < toMs && (attempts !== 1 || members.has(endpoint)),
    );
    const isDisturbed = !ok || completedMs - intendedMs > thresholdMs;
    if (!isUnclear) nextMs = intendedMs;
    if (!isUnclear || (isDisturbed && nextMs - intendedMs > soonMs)) kept.push(place);
  }
  return pickRows(writes, kept.all.reverse());
}

/** Returns the mean interval between the writes that completed before `beforeMs`. */
function meanIntervalMs(writes: Iterable<SentWrite>, beforeMs: number): number {
  const due = new FloatList();
  for (const { intendedMs, completedMs } of writes) {
    if (intendedMs >= beforeMs) break;
    if (completedMs < beforeMs) due.push(intendedMs);
  }
  return ((due.all.at(-1) ?? 0) - (due.all[0] ?? 0)) / Math.max(1, due.all.length);
}
