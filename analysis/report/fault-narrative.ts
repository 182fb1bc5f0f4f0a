import { crashPointsText } from "../../schema/faults/crash-points.ts";
import { containerDowntimeMs } from "../../schema/faults/evidence.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { linksOf } from "../../schema/links/link-set.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { faultText, hasNewLeader, heightText, measurementDoubtOf, relayText } from "./fault-text.ts";
import { formatCount, formatMs, formatRange, placesText, plural } from "./format.ts";

type Fault = Summary["faults"][number];

/** The maximum number of faults to describe in sentences. With more, the fault table is easier to read. */
const maxDescribedFaults = 10;

/** Returns one sentence for each fault: what was done to the network, and how its blocks and writes were affected. */
export function describeFaults(summary: Summary): string[] {
  if (summary.faults.length > maxDescribedFaults) return [];
  return summary.faults.map((fault, position) => `Fault ${position + 1}: ${describeFault(fault, summary)}.`);
}

function describeFault(fault: Fault, summary: Summary): string {
  if (fault.members.some(({ crashed, secondCrash }) => crashed && secondCrash === null))
    return `${describeAction(fault)}${startText(fault, summary)}, but the second crash did not happen`;
  if (!fault.applied && faultTraits[fault.kind].isGradual && fault.actedAtMs !== null) {
    const stopped = fault.members.filter(({ goneAtMs }) => goneAtMs !== null).length;
    return `the ${faultText(fault)} began${startText(fault, summary)}, and stopped only ${stopped} of ${plural(fault.members.length, "member")}`;
  }
  if (!fault.applied) {
    const evidence = fault.cutShort
      ? "it took effect, but the run ended before it was verified"
      : "there is no evidence that it took effect";
    return `${evidence} (${faultText(fault).replace(/:$/, "")})`;
  }
  return [
    `${describeAction(fault)}${heightText(fault)}${startText(fault, summary)}${sampleText(fault)}${crashFilesText(fault)}`,
    ...(fault.relayGroups === undefined ? [] : [relayText(fault.relayGroups)]),
    ...(hasNewLeader(fault) ? [`${fault.leaderAfter} became the leader`] : []),
    ...(fault.finality?.halt ? [fault.finality.halt.text] : []),
    ...describeEffect(fault),
  ].join("; ");
}

/** Describes what a fault did, such as `the leader was killed` or `8 links were cut`. */
function describeAction(fault: Fault): string {
  const { members, target, kind, replicas, image, answers, forMs, leaderBefore, container } = fault;
  const isOfGroup = placesText({ target }).startsWith("group ");
  const role = target !== undefined && "role" in target ? target.role : isOfGroup ? "pod" : "member";
  if (image !== undefined)
    return `${countWithVerb(members.length, "member")} switched to ${fault.versionName ?? image}`;
  if (replicas !== undefined) return `the network was scaled to ${plural(replicas, "member")}`;
  if (answers !== undefined) return `a request was sent to ${plural(answers.length, role)}`;
  const place = placesText(fault) && ` of ${placesText(fault)}`;
  const done = `${faultTraits[kind].done}${faultTraits[kind].isReplaced && forMs !== undefined ? ` for ${formatMs(forMs)}` : ""}`;
  const links = linksOf(fault)?.size;
  if (links !== undefined) return `${countWithVerb(links, "link", place)} ${done}`;
  const [first, second] = members;
  const isSingle = first !== undefined && second === undefined;
  if (!isSingle && container === undefined) return `${countWithVerb(members.length, role, place)} ${done}`;
  // The name of a single pod already contains its group.
  const who = isSingle
    ? memberText(first, leaderBefore) + (isOfGroup ? "" : place)
    : plural(members.length, role) + place;
  if (container === undefined) return `${who} was ${done}`;
  return `container ${container} of ${who} was ${done}${restartText(fault)}`;
}

/** Reports the measured downtime of a killed container, which includes the time that Kubernetes took to restart it. */
function restartText(fault: Fault): string {
  const downtimes = fault.members.flatMap((member) => containerDowntimeMs(fault, member) ?? []);
  if (downtimes.length === 0) return "";
  return ` (down for ${formatRange(formatMs(Math.min(...downtimes)), formatMs(Math.max(...downtimes)))})`;
}

const countWithVerb = (count: number, noun: string, place = ""): string =>
  `${plural(count, noun)}${place} ${count === 1 ? "was" : "were"}`;

/** Names a member with its role, unless the role is generic or unknown. */
function memberText({ role, pod }: Fault["members"][number], leader: string | null): string {
  if (role === "leader" || pod === leader) return "the leader";
  return role === "member" || role === "unknown" ? pod : `${role} ${pod}`;
}

function startText({ actedAtMs }: Fault, { started, phases }: Summary): string {
  if (actedAtMs === null || started === null || phases === null) return "";
  const seconds = Math.round((actedAtMs - Date.parse(started) - phases.warmup_ms) / 1000);
  return ` after ${formatMs(seconds * 1000)}`;
}

/** Describes the crash points with the files at which they were reached. */
function crashFilesText({ crashPoint, crashAgain, members }: Fault): string {
  const text = crashPointsText({
    crashPoint: crashPoint && { ...crashPoint, file: members.find(({ crashPath }) => crashPath)?.crashPath ?? "*" },
    crashAgain: crashAgain && { ...crashAgain, file: members[0]?.secondCrash?.path ?? "*" },
  });
  return text && `,${text}`;
}

/** States what the probes of a link fault showed, in the words of the fault table, unless they verified every link. */
function sampleText(fault: Fault): string {
  const probed = Math.max(0, ...(fault.measured ?? []).map(({ links }) => links));
  const sample = probed > 0 && probed < (linksOf(fault)?.size ?? 0) ? ` on a sample of ${probed}` : "";
  const doubt = measurementDoubtOf(fault);
  return doubt === undefined && sample === "" ? "" : ` (${doubt ?? "verified"}${sample})`;
}

/**
 * Describes the effect on writes. It mentions only acknowledgements, because a network can acknowledge writes without
 * making progress.
 */
function describeEffect(fault: Fault): string[] {
  const { failover, failover_ms: failoverMs, meanwhile } = fault;
  if (failover.state === "none") return [describeNoFailover(fault)];
  if (failover.state === "not-recovered") return ["writes were still failing or late when the measure phase ended"];
  if (failoverMs === null) return [];
  const figures = [
    ...(failover.failed > 0 ? [`${formatCount(failover.failed)} failed`] : []),
    ...(failover.delayed > 0 ? [`${formatCount(failover.delayed)} late`] : []),
    ...(meanwhile?.gap_ms === undefined ? [] : [`longest gap ${formatMs(meanwhile.gap_ms)}`]),
  ].join(", ");
  const what = failover.failed > 0 ? "back to normal after" : "slow for";
  return [`writes were ${what} ${formatMs(failoverMs)}${figures && ` (${figures})`}${describeIsolatedMembers(fault)}`];
}

/**
 * Describes a fault that caused no failover. Failover covers only the start of a fault, so operations may still have
 * failed later.
 */
function describeNoFailover({ clients, meanwhile }: Fault): string {
  const text = "writes were still acknowledged";
  if (clients !== undefined && clients.state !== "none") return `${text}, except at members that were cut off`;
  if (meanwhile?.operations === 0) return "no operation was due during the fault";
  if (!meanwhile?.failed) return text;
  return `${text} at first, but ${formatCount(meanwhile.failed)} of ${plural(meanwhile.operations, "operation")} failed during the fault`;
}

function describeIsolatedMembers({ clients, failover_ms: failoverMs }: Fault): string {
  if (clients?.state === "not-recovered")
    return "; members that were cut off had not recovered when the measure phase ended";
  if (clients?.ms == null || clients.ms === failoverMs) return "";
  return `; members that were cut off acknowledged writes again after ${formatMs(clients.ms)}`;
}
