import { linksOf } from "../../schema/links/link-set.ts";
import type { LinkChoice, LinkEnd } from "../../schema/links/links.ts";
import { type MetricKind, type PercentileName, percentileNames } from "../../schema/objectives/metric-names.ts";
import { formatTopologySelector, isTopologySelector, type Ordinals } from "../../schema/placement/zones.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { plural } from "../../schema/units.ts";

export { plural };

/** Caches number formats by decimal count, because creating one is much slower than using it. */
const numberFormats = new Map<number, Intl.NumberFormat>();

function formatDecimal(value: number, digits: number): string {
  const format =
    numberFormats.get(digits) ?? new Intl.NumberFormat("en-GB", { maximumFractionDigits: digits, useGrouping: true });
  numberFormats.set(digits, format);
  return format.format(value);
}

/** Formats a duration with three significant digits and a suitable unit: `4 µs`, `0.42 ms`, `1.04 s`, `2.5 min`. */
export function formatMs(ms: number): string {
  if (ms !== 0 && Math.abs(ms) < 0.01) {
    return `${formatDecimal(ms * 1000, 2)} µs`;
  }
  const [value, unit] =
    Math.abs(ms) < 1_000 ? [ms, "ms"] : Math.abs(ms) < 120_000 ? [ms / 1_000, "s"] : [ms / 60_000, "min"];
  const magnitude = Math.abs(value);
  return `${formatDecimal(value, magnitude >= 100 ? 0 : magnitude >= 10 ? 1 : 2)} ${unit}`;
}

/** Formats a time, rounded to a tenth of a second. */
export const formatTenths = (ms: number): string => formatMs(Math.round(ms / 100) * 100);

/** Returns the display name of a fault. Fault numbers start at 1 in all user-facing text. */
export const faultName = ({ index, kind }: { readonly index: number; readonly kind: string }): string =>
  `fault ${index + 1} (${kind})`;

/** Formats a range such as `17 to 170 ms` or `0.5 ms to 2 s`. Returns a single value if both ends are the same. */
export function formatRange(low: string, high: string): string {
  const unit = / \D+$/.exec(low)?.[0] ?? "";
  if (low === high) return low;
  return `${unit !== "" && high.endsWith(unit) ? low.slice(0, -unit.length) : low} to ${high}`;
}

/** Capitalizes the first letter of a text. */
export const upperFirst = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** Formats an integer with thousands separators. */
export const formatCount = (value: number): string => formatDecimal(value, 0);

/** Formats a rate per second with three significant digits. */
export const formatRate = (value: number): string =>
  `${formatDecimal(value, value >= 100 ? 0 : value >= 10 ? 1 : 2)}/s`;

/** Formats a ratio as a percentage with at most `digits` decimals. It is never rounded up to 100 % or down to 0 %. */
export function formatRatio(value: number, digits = 3): string {
  const least = 10 ** -digits;
  const percent = Number((value * 100).toFixed(digits));
  if (value < 1 && percent >= 100) {
    return `above ${formatDecimal(100 - least, digits)} %`;
  }
  if (value > 0 && percent <= 0) {
    return `under ${formatDecimal(least, digits)} %`;
  }
  return `${formatDecimal(percent, digits)} %`;
}

/** Formats a bandwidth with three significant digits: `64 kbit/s`, `9.56 Mbit/s`. */
export function formatBits(perSecond: number): string {
  const [value, unit] = perSecond < 1e6 ? [perSecond / 1e3, "kbit/s"] : [perSecond / 1e6, "Mbit/s"];
  return `${formatDecimal(value, value >= 100 ? 0 : value >= 10 ? 1 : 2)} ${unit}`;
}

export function formatBytes(bytes: number): string {
  const [value, unit] = bytes < 1e3 ? [bytes, "B"] : bytes < 1e6 ? [bytes / 1e3, "kB"] : [bytes / 1e6, "MB"];
  return `${formatDecimal(value, value >= 100 || unit === "B" ? 0 : 1)} ${unit}`;
}

/** Formats a metric value according to its kind. */
export function formatMetric(kind: MetricKind, value: number): string {
  switch (kind) {
    case "duration":
      return formatMs(value);
    case "ratio":
      return formatRatio(value);
    case "rate":
      return formatRate(value);
    case "count":
      return Number.isInteger(value) ? formatCount(value) : formatDecimal(value, 1); // A fractional count is an average.
    case "value":
      return String(Number(value.toPrecision(4)));
  }
}

/** Formats the bounds of an objective, such as `at most 50 ms`. */
export function formatBounds(objective: {
  readonly kind: MetricKind;
  readonly min?: number | undefined;
  readonly max?: number | undefined;
}): string {
  const { kind, min, max } = objective;
  return [
    min === undefined ? [] : `at least ${formatMetric(kind, min)}`,
    max === undefined ? [] : `at most ${formatMetric(kind, max)}`,
  ]
    .flat()
    .join(" and ");
}

export const percentileLabel = (name: PercentileName): string => (name === "p999" ? "p99.9" : name);

/** The column headers of a table that has one column for each of `percentileNames`. */
export const percentileHeads = percentileNames.map((name) => `${percentileLabel(name)}:`);

/** Formats a latency percentile. Returns "failed" if the percentile falls among failed operations. */
export function latencyText(
  { metrics }: Pick<Summary, "metrics">,
  subject: string,
  percentile: PercentileName,
): string {
  const ms = metrics[`${subject}.latency.${percentile}`];
  return ms === undefined ? "failed" : formatMs(ms);
}

/** Returns true if the time until an operation's transactions were final was measured. Older summaries have only the metrics. */
export const hasFinality = ({ metrics, operations }: Pick<Summary, "metrics" | "operations">, name: string): boolean =>
  operations[name]?.has_finality ?? `${name}.finality.p50` in metrics;

/** Formats a percentile of the time until finality. It has no value if it falls among failed or unfinalized transactions. */
export function finalityText({ metrics }: Pick<Summary, "metrics">, name: string, percentile: PercentileName): string {
  const ms = metrics[`${name}.finality.${percentile}`];
  if (ms !== undefined) return formatMs(ms);
  return `${name}.latency.${percentile}` in metrics ? "not final" : "failed";
}

/** Formats the failover of a fault. */
export const failoverText = ({ failover, failover_ms }: Summary["faults"][number]): string =>
  recoveryText(failover.state, failover_ms);

/**
 * Describes the writes that clients saw fail or wait, such as `12 failed, 3 late, until +17.5 s`. The end time is
 * included only for runs with a partition.
 */
export function disturbedWritesText({ failover, clients }: Summary["faults"][number]): string {
  const { state, failed, delayed } = clients ?? failover;
  if (state === "unknown") return "unknown";
  const counts = `${formatCount(failed)} failed, ${formatCount(delayed)} late`;
  if (clients === undefined || clients.state === "none") return counts;
  return `${counts}, until ${clients.ms === null ? "the end" : `+${formatMs(clients.ms)}`}`;
}

/** Formats the longest time without a successful operation during a fault. */
export const gapText = ({ meanwhile }: Summary["faults"][number]): string =>
  meanwhile?.gap_ms === undefined ? "unknown" : formatMs(meanwhile.gap_ms);

/** Formats the time until writes were served normally again. */
export function recoveryText(state: Summary["faults"][number]["failover"]["state"], ms: number | null): string {
  switch (state) {
    case "none":
      return "undisturbed";
    case "recovered":
      return ms === null ? "unknown" : formatMs(ms);
    case "not-recovered":
      return "not recovered";
    case "unknown":
      return "unknown";
  }
}

/** Describes the target of a fault. */
export function faultTargetText({ target, choice }: Pick<FaultEvidence, "target" | "choice">): string {
  if (target !== undefined) {
    return selectorText(target);
  }
  return choice === undefined ? "" : `on ${linkChoiceText(choice)}`;
}

/** Names the members that a fault affected, or the members at the ends of the affected links. */
export function affectedMembersText(fault: Summary["faults"][number]): string {
  const links = linksOf(fault);
  const pods = links?.pods ?? (fault.answers ?? fault.members).map(({ pod }) => pod);
  const hit = [...new Set(pods)].sort();
  const names =
    hit.length > (links === undefined ? maxNamedMembers : 3)
      ? plural(hit.length, "member")
      : hit.join(", ") || "nobody";
  return links === undefined ? names : `${plural(links.size, "link")} of ${names}`;
}

const patternTexts: Readonly<Record<Extract<LinkChoice, string>, string>> = {
  all: "all links",
  halves: "links between two halves",
  bridge: "links between two halves, except one member",
  ring: "all links but a ring",
};

/** Describes a selection of links. */
export function linkChoiceText(choice: LinkChoice): string {
  if (typeof choice === "string") return patternTexts[choice];
  if ("isolate" in choice) return `links of ${selectorText(choice.isolate)}`;
  return "between" in choice
    ? `links between ${choice.between.map(selectorText).join(" and ")}`
    : `links from ${selectorText(choice.from)} to ${selectorText(choice.to)}`;
}

function selectorText(end: LinkEnd): string {
  if (end === "others") return "all others";
  if (isTopologySelector(end)) return formatTopologySelector(end);
  if ("role" in end) return end.count === undefined ? `each ${end.role}` : `${end.count} × ${end.role}`;
  return "share" in end ? `${formatRatio(end.share)} of the members` : ordinalsText(end);
}

/** Longer lists of members are replaced by their length. */
const maxNamedMembers = 10;

const ordinalsText = ({ ordinals, place }: Ordinals): string =>
  place ?? (ordinals.length > maxNamedMembers ? plural(ordinals.length, "member") : `ordinal ${ordinals.join(", ")}`);

/** Names the nodes and zones by which a fault selected its members. Empty if it used another selector. */
export function placesText({ target, choice }: Pick<FaultEvidence, "target" | "choice">): string {
  const ends = [target, ...(typeof choice === "object" ? Object.values(choice).flat() : [])];
  return ends.flatMap((end) => (typeof end === "object" && "place" in end ? (end.place ?? []) : [])).join(" and ");
}

/**
 * The largest network for which reports list every member. For a larger one, they show aggregates and name the
 * outliers.
 */
export const maxListedMembers = 100;

/**
 * Formats names as a list, such as `a, b and c`. A long list is truncated and ends with the number of omitted names.
 */
export function formatNames(names: readonly string[]): string {
  const shown = names.length > 5 ? [...names.slice(0, 4), `${formatCount(names.length - 4)} others`] : names;
  return new Intl.ListFormat("en-GB").format(shown);
}

/** Formats a number of pods, such as `4 members` or `4 members and 3 other pods`. The pods of groups are not members. */
export function formatMembersAndOthers(members: number, others: number): string {
  if (others === 0) return plural(members, "member");
  return members === 0 ? plural(others, "pod") : `${plural(members, "member")} and ${plural(others, "other pod")}`;
}

/** Formats a duration, e.g. `85` as `1 min 25 s`. */
export function formatSeconds(seconds: number): string {
  const rounded = Math.ceil(seconds);
  return rounded < 60 ? `${rounded} s` : `${Math.floor(rounded / 60)} min ${rounded % 60} s`;
}
