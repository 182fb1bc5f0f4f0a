import { linksOf } from "../../schema/links/link-set.ts";
import type { LinkAspect, NetworkEvidence } from "../../schema/links/links.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import type { RunExecution } from "../measured-run.ts";
import { compareLinks, type LinkComparison, linkAspectRules, linkTolerances } from "../metrics/link-aspects.ts";
import { type LinkChange, linkChangeFromProfile, linkOutcomesOf } from "../metrics/link-outcomes.ts";
import { type LinkPeriod, type LinkReading, linkKey, linkPeriods, podsReplaced } from "../metrics/links.ts";
import { aspectFormats, formatAspect, relayText } from "../report/fault-text.ts";
import { faultName, formatCount, formatMs, formatTenths, plural } from "../report/format.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

const fixes = reasons.links;
/**
 * The maximum time that a replacement pod may serve before a link fault applies to it. The conductor polls for new pods
 * every 500 ms, and most pods take longer to become ready.
 */
const maxUnshapedMs = 1_000;

/** Checks that every shaped link behaved as configured, and that all other links were unaffected. */
export const linksCheck: ValidityCheck<RunExecution> = ({ spec, conductor }, found) => {
  const { network, faults, startAtMs } = conductor;
  const { profile } = spec.linkAgents ?? {};
  if (profile === undefined && !spec.faults.some((fault) => "links" in fault)) {
    return null;
  }
  if (network === undefined) {
    found.failure("the experiment changes links between members, but the links were not measured.", fixes.agents);
    return "";
  }
  const periods = linkPeriods(network, faults);
  const comparisons = periods.flatMap(compareLinks);
  const measureFromMs = (startAtMs ?? 0) + spec.phases.warmupMs;
  for (const period of periods) checkProbeCounts(period, measureFromMs, found);
  const changes: NamedLinkChange[] = faults.flatMap(({ applied, shape, ...fault }) =>
    applied && shape !== undefined
      ? { name: faultName(fault), fault: fault.index, shapes: [shape], links: linksOf(fault) }
      : [],
  );
  if (profile !== undefined) {
    changes.push({ name: `the profile ${profile.name}`, ...linkChangeFromProfile(profile) });
  }
  checkTolerances(comparisons, measureFromMs, found);
  if (periods.every(({ miscounted }) => miscounted.pods.length === 0)) {
    for (const change of changes) checkEnoughProbes(change, comparisons, found);
  }
  for (const change of changes) checkReplacements(change, network, conductor, found);
  checkUnshapedLinks(periods, measureFromMs, found);
  if (profile !== undefined) checkProfile(network, profile.name, measureFromMs, found);
  checkAgents(network, faults, found);
  checkRelays(faults, found);
  return `${network.changedBy === undefined ? "" : `${network.changedBy} changed the links. `}${describeProbes(periods, comparisons, spec.endpoints.length)}`;
};

function describeProbes(
  periods: readonly LinkPeriod[],
  comparisons: readonly LinkComparison[],
  members: number,
): string {
  const readings = periods.flatMap((period) => period.readings);
  const probes = readings.reduce((sum, { link }) => sum + link.sent, 0);
  const links = new Set(readings.map(({ link }) => linkKey(link))).size;
  const farthest = comparisons
    .filter(({ aspect }) => aspect === "delay")
    .flatMap(({ asked, readings: judged }) => judged.map(({ addedMs }) => Math.abs((addedMs ?? asked) - asked)));
  const receivers = new Set(readings.map(({ link }) => link.to)).size;
  const all = members * (members - 1);
  const sample = links < all ? ` (a sample of ${formatCount(all)}, ending at ${receivers} of ${members} members)` : "";
  return `${formatCount(probes)} probes over ${plural(links, "link")}${sample} matched the configuration, with delays within ${formatMs(Math.max(0, ...farthest))} at the median.`;
}

/**
 * Reports pods whose probe counts are incomplete. Their links are not evaluated, so a fault on these links is
 * unverified.
 */
function checkProbeCounts(period: LinkPeriod, measureFromMs: number, found: CheckFindings): void {
  const { miscounted } = period;
  if (miscounted.pods.length === 0) return;
  const text = `${describePeriodStart(period, measureFromMs)}, the fault agent did not report all probes of ${miscounted.pods.join(", ")}, so the state of ${plural(miscounted.links, "link")} is unknown.`;
  found.failure(text, fixes.quieter, "machine");
}

/** Reports links outside the tolerance. A deviation that recurs in several periods of the run is reported once. */
function checkTolerances(comparisons: readonly LinkComparison[], measureFromMs: number, found: CheckFindings): void {
  const wrong = comparisons.filter(({ off, isOffTogether }) => off.length > 0 || isOffTogether);
  for (const alike of Map.groupBy(wrong, ({ aspect, asked }) => `${aspect} ${asked}`).values()) {
    const [comparison] = alike.sort((a, b) => b.off.length - a.off.length);
    if (comparison === undefined) continue;
    const { aspect, asked, period, readings, off } = comparison;
    const [worst] = off;
    const others = off.length > 1 ? `; ${off.length - 1} more of ${plural(readings.length, "link")} were off too` : "";
    const what =
      worst === undefined
        ? `${plural(readings.length, "link")} together had ${describeCombinedDeviation(comparison)}`
        : `the link from ${worst.link.from} to ${worst.link.to} ${describeDeviation(aspect, asked, worst)}${others}`;
    const text = `${describePeriodStart(period, measureFromMs)}, ${what}.`;
    if (isCausedByMachine(comparison)) found.failure(text, fixes.quieter, "machine");
    else found.failure(text, fixes.agents);
  }
}

/**
 * Returns true if the machine caused the deviation: unshaped links also had delayed packets at about the same time,
 * which explains it.
 */
function isCausedByMachine({ aspect, asked, period, off }: LinkComparison): boolean {
  if (period.wanderMs > linkTolerances.delayMs) return ["delay", "jitter", "bandwidth"].includes(aspect);
  const hadStalls = period.readings.some(({ usualSpreadMs }) => (usualSpreadMs ?? 0) > linkTolerances.latePacketsMs);
  const isOnlyHeldUp = ({ link: { delayMs }, addedMs }: LinkReading): boolean => {
    if (delayMs === null || addedMs === null) return false;
    const fastestMs = addedMs - (delayMs.p50 - delayMs.p5);
    return addedMs > asked && fastestMs <= asked + linkTolerances.delayMs;
  };
  return hadStalls && (aspect === "bandwidth" || (aspect === "delay" && off.every(isOnlyHeldUp)));
}

/** Describes a deviation, such as `had a delay of 0.1 ms, 49.9 ms off the 50 ms asked for`. */
function describeDeviation(aspect: LinkAspect, asked: number, reading: LinkReading): string {
  const { link } = reading;
  const found = linkAspectRules[aspect].measured(reading);
  if (aspect === "cut") {
    return `should have been cut, but ${formatCount(link.received)} of ${plural(link.sent, "probe")} came through`;
  }
  const { noun } = aspectFormats[aspect];
  if (found === null) {
    return `should have had ${noun} of ${formatAspect(aspect, asked)}, but nothing was measured`;
  }
  const measured = `had ${noun} of ${formatAspect(aspect, found)}`;
  if (asked > 0) {
    return `${measured}, ${formatAspect(aspect, Math.abs(found - asked))} off the ${formatAspect(aspect, asked)} asked for`;
  }
  return `${measured}, and ${link.shape === undefined ? "should have been unchanged" : "none was asked for"}`;
}

/** Describes a deviation in a packet ratio that is significant only across all links combined. */
function describeCombinedDeviation({ aspect, asked, readings }: LinkComparison): string {
  const shares = readings.map((reading) => linkAspectRules[aspect].measured(reading) ?? 0);
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  return `${aspectFormats[aspect].noun} of ${formatAspect(aspect, mean)}, ${formatAspect(aspect, Math.abs(mean - asked))} off the ${formatAspect(aspect, asked)} asked for`;
}

function describePeriodStart({ fromAtMs }: LinkPeriod, measureFromMs: number): string {
  const afterMs = fromAtMs - measureFromMs;
  return afterMs < 0 ? "before the measure phase" : `from ${formatTenths(afterMs)} on`;
}

interface NamedLinkChange extends LinkChange {
  readonly name: string;
}

/** Reports link changes for which too few probes were sent to verify the effect. */
function checkEnoughProbes(
  { name, ...change }: NamedLinkChange,
  comparisons: readonly LinkComparison[],
  found: CheckFindings,
): void {
  const outcomes = linkOutcomesOf(change, comparisons);
  if (outcomes.length > 0 && outcomes.every(({ probes }) => probes === 0)) {
    found.failure(`${name}: the affected links were not measured.`, fixes.agents);
    return;
  }
  for (const { aspect, asked, probes, state } of outcomes) {
    const text = `${name}: ${plural(probes, "probe")} cannot distinguish ${aspectFormats[aspect].noun} of ${formatAspect(aspect, asked.most)} from none.`;
    if (state === "unproven") found.warning(text, fixes.longer);
  }
}

/** Reports replacement pods that served for too long before the change was applied to their links. */
function checkReplacements(
  { name, fault, links }: NamedLinkChange,
  { periods }: NetworkEvidence,
  { faults, members: watched }: RunExecution["conductor"],
  found: CheckFindings,
): void {
  const concerned = periods.filter((period) => fault === undefined || period.faults.includes(fault));
  const fromAtMs = concerned[0]?.fromAtMs ?? 0;
  const toAtMs = concerned.at(-1)?.toAtMs ?? 0;
  if (concerned.some(({ pods }) => pods === undefined)) return; // Older results do not record which pod was measured.
  for (const { pod, replacementUid, readyAtMs } of faults.flatMap(({ members }) => members)) {
    const isConcerned = links === undefined || links.countFrom(pod) + links.countTo(pod) > 0;
    if (!isConcerned || replacementUid === null || readyAtMs === null) continue;
    const changedAtMs = concerned.find(({ pods }) => pods?.[pod] === replacementUid)?.fromAtMs ?? toAtMs;
    const goneAtMs = watched?.pods.find(({ uid }) => uid === replacementUid)?.goneAtMs ?? toAtMs;
    const lateMs = Math.min(changedAtMs, goneAtMs) - Math.max(fromAtMs, readyAtMs);
    if (lateMs > maxUnshapedMs) {
      const text = `${name}: the pod that replaced ${pod} served for ${formatTenths(lateMs)} without it.`;
      found.failure(text, fixes.agents);
    }
  }
}

/** Warns if unshaped links also had delayed packets, which indicates a busy machine. */
function checkUnshapedLinks(periods: readonly LinkPeriod[], measureFromMs: number, found: CheckFindings): void {
  const [worst] = periods.toSorted((a, b) => b.wanderMs - a.wanderMs);
  if (worst !== undefined && worst.wanderMs > linkTolerances.delayMs) {
    const text = `${describePeriodStart(worst, measureFromMs)}, unchanged links delivered packets ${formatMs(worst.wanderMs)} later than usual at the median, which limits the accuracy of measured delays.`;
    found.warning(text, fixes.quieter, "machine");
  }
}

/**
 * Checks that the profile was measured on the links before the measure phase started. A conductor that exits restores
 * all links, and its replacement only has measurements since its own start.
 */
function checkProfile({ periods }: NetworkEvidence, name: string, measureFromMs: number, found: CheckFindings): void {
  const first = periods.find(hasShapedLinks);
  if (first === undefined || first.fromAtMs > measureFromMs) {
    found.failure(
      `the profile ${name} was not confirmed on the links when the measure phase started.`,
      fixes.restarted,
    );
  }
}

const hasShapedLinks = ({ links }: NetworkEvidence["periods"][number]): boolean =>
  links.some(({ shape }) => shape !== undefined);

/** Warns about partitions that other pods may have bridged. Probes verify only the direct links. */
function checkRelays(faults: readonly FaultEvidence[], found: CheckFindings): void {
  for (const fault of faults) {
    if (fault.relayGroups === undefined) continue;
    const text = `${faultName(fault)} may not have separated its sides: ${relayText(fault.relayGroups)}.`;
    found.warning(text, fixes.relays);
  }
}

/** Reports the problems that the fault agents and the conductor recorded. */
function checkAgents(
  { periods, agents, problems, undisturbed }: NetworkEvidence,
  faults: readonly FaultEvidence[],
  found: CheckFindings,
): void {
  for (const { node, overrun } of agents) {
    const text = `${plural(overrun, "packet")} to pods on ${node} were lost because the fault agent could not keep up.`;
    if (overrun > 0) found.failure(text, fixes.quieter, "machine");
  }
  const changed = periods.filter(hasShapedLinks);
  const during = problems.filter(({ atMs, what }) => {
    const replaced = [...podsReplaced(faults, { fromAtMs: atMs, toAtMs: atMs })];
    const isDuring = changed.some(({ fromAtMs, toAtMs }) => fromAtMs <= atMs && atMs <= toAtMs);
    // A pod that is being replaced has no links to change.
    return isDuring && !replaced.some((pod) => what.split(/[^\w.-]+/).includes(pod));
  });
  for (const what of new Set(during.map((problem) => problem.what))) {
    found.failure(`links may not have been as configured: ${what}.`, fixes.agents);
  }
  if (!undisturbed) found.warning("not all links were confirmed to be restored when the run ended.", fixes.restore);
}
