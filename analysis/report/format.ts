import { linksOf } from "../../schema/links/link-set.ts";
import type { LinkChoice, LinkEnd } from "../../schema/links/links.ts";
import type { MetricKind, PercentileName } from "../../schema/objectives/metric-names.ts";
import { isPlace, type Ordinals, placeText } from "../../schema/placement/zones.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";

/** By their decimals: making one takes longer than all that is done with it in a page. */
const numberFormats = new Map<number, Intl.NumberFormat>();

function rounded(value: number, digits: number): string {
  const format =
    numberFormats.get(digits) ?? new Intl.NumberFormat("en-GB", { maximumFractionDigits: digits, useGrouping: true });
  numberFormats.set(digits, format);
  return format.format(value);
}

/** Milliseconds with three significant digits and the unit that reads best: `4 µs`, `0.42 ms`, `1.04 s`, `2.5 min`. */
export function formatMs(ms: number): string {
  if (ms !== 0 && Math.abs(ms) < 0.01) {
    return `${rounded(ms * 1000, 2)} µs`;
  }
  const [value, unit] =
    Math.abs(ms) < 1_000 ? [ms, "ms"] : Math.abs(ms) < 120_000 ? [ms / 1_000, "s"] : [ms / 60_000, "min"];
  const magnitude = Math.abs(value);
  return `${rounded(value, magnitude >= 100 ? 0 : magnitude >= 10 ? 1 : 2)} ${unit}`;
}

/** An instant or a time to a tenth of a second. */
export const formatTenths = (ms: number): string => formatMs(Math.round(ms / 100) * 100);

/** Faults are counted from one wherever people read of them. */
export const faultName = ({ index, kind }: { readonly index: number; readonly kind: string }): string =>
  `fault ${index + 1} (${kind})`;

/** `17 to 170 ms`, `0.5 ms to 2 s`; one value where both read the same. */
export function formatRange(low: string, high: string): string {
  const unit = / \D+$/.exec(low)?.[0] ?? "";
  if (low === high) return low;
  return `${unit !== "" && high.endsWith(unit) ? low.slice(0, -unit.length) : low} to ${high}`;
}

/** A text that begins with a capital letter. */
export const sentence = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const lowerFirst = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** A whole number with commas between thousands. */
export const formatCount = (value: number): string => rounded(value, 0);

/** Events per second with three significant digits. */
export const formatRate = (value: number): string => `${rounded(value, value >= 100 ? 0 : value >= 10 ? 1 : 2)}/s`;

/** A share in percent with at most so many decimals; never rounded up to 100 % or down to 0 %. */
export function formatRatio(value: number, digits = 3): string {
  const least = 10 ** -digits;
  const percent = Number((value * 100).toFixed(digits));
  if (value < 1 && percent >= 100) {
    return `above ${rounded(100 - least, digits)} %`;
  }
  if (value > 0 && percent <= 0) {
    return `under ${rounded(least, digits)} %`;
  }
  return `${rounded(percent, digits)} %`;
}

/** Bits per second with three significant digits: `64 kbit/s`, `9.56 Mbit/s`. */
export function formatBits(perSecond: number): string {
  const [value, unit] = perSecond < 1e6 ? [perSecond / 1e3, "kbit/s"] : [perSecond / 1e6, "Mbit/s"];
  return `${rounded(value, value >= 100 ? 0 : value >= 10 ? 1 : 2)} ${unit}`;
}

export function formatBytes(bytes: number): string {
  const [value, unit] = bytes < 1e3 ? [bytes, "B"] : bytes < 1e6 ? [bytes / 1e3, "kB"] : [bytes / 1e6, "MB"];
  return `${rounded(value, value >= 100 || unit === "B" ? 0 : 1)} ${unit}`;
}

/** A metric's value in words, by its kind. */
export function formatMetric(kind: MetricKind, value: number): string {
  switch (kind) {
    case "duration":
      return formatMs(value);
    case "ratio":
      return formatRatio(value);
    case "rate":
      return formatRate(value);
    case "count":
      return Number.isInteger(value) ? formatCount(value) : rounded(value, 1); // an average
    case "value":
      return String(Number(value.toPrecision(4)));
  }
}

/** An objective's bounds in words: `at most 50 ms`. */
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

/** A latency percentile as objectives judge it; "failed" where so many operations did that it falls among them. */
export function latencyText(
  { metrics }: Pick<Summary, "metrics">,
  subject: string,
  percentile: PercentileName,
): string {
  const ms = metrics[`${subject}.latency.${percentile}`];
  return ms === undefined ? "failed" : formatMs(ms);
}

/** `1 worker`, `2 workers`. */
export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${formatCount(count)} ${count === 1 ? one : many}`;

/** Failover of a fault in words. */
export const failoverText = ({ failover, failover_ms }: Summary["faults"][number]): string =>
  recoveryText(failover.state, failover_ms);

/** Writes that clients saw fail or wait, and for how long where that was not the failover: `12 failed, 3 late, until +17.5 s` */
export function disturbedText({ failover, clients }: Summary["faults"][number]): string {
  const { state, failed, delayed } = clients ?? failover;
  if (state === "unknown") return "unknown";
  const counts = `${formatCount(failed)} failed, ${formatCount(delayed)} late`;
  if (clients === undefined || clients.state === "none") return counts;
  return `${counts}, until ${clients.ms === null ? "the end" : `+${formatMs(clients.ms)}`}`;
}

/** Longest time without a successful operation while a fault lasted. */
export const gapText = ({ meanwhile }: Summary["faults"][number]): string =>
  meanwhile?.gap_ms === undefined ? "unknown" : formatMs(meanwhile.gap_ms);

/** Time until writes were served as before. */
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

/** Target of a fault. */
export function meantText({ target, choice }: Pick<FaultEvidence, "target" | "choice">): string {
  if (target !== undefined) {
    return endText(target);
  }
  return choice === undefined ? "" : `on ${choiceText(choice)}`;
}

/** The members that a fault hit, or those at the ends of the links it was on. */
export function hitText(fault: Summary["faults"][number]): string {
  const links = linksOf(fault);
  const pods = links?.pods ?? (fault.answers ?? fault.members).map(({ pod }) => pod);
  const hit = [...new Set(pods)].sort();
  const names =
    hit.length > (links === undefined ? mostNamed : 3) ? plural(hit.length, "member") : hit.join(", ") || "nobody";
  return links === undefined ? names : `${plural(links.size, "link")} of ${names}`;
}

const patternTexts: Readonly<Record<Extract<LinkChoice, string>, string>> = {
  all: "all links",
  halves: "links between two halves",
  bridge: "links between two halves, except one member",
  ring: "all links but a ring",
};

/** Links as a user names them. */
export function choiceText(choice: LinkChoice): string {
  if (typeof choice === "string") return patternTexts[choice];
  if ("isolate" in choice) return `links of ${endText(choice.isolate)}`;
  return "between" in choice
    ? `links between ${choice.between.map(endText).join(" and ")}`
    : `links from ${endText(choice.from)} to ${endText(choice.to)}`;
}

function endText(end: LinkEnd): string {
  if (end === "others") return "all others";
  if (isPlace(end)) return placeText(end);
  if ("role" in end) return end.count === undefined ? `each ${end.role}` : `${end.count} × ${end.role}`;
  return "share" in end ? `${formatRatio(end.share)} of the members` : ordinalsText(end);
}

/** Longer lists of members are replaced by their length. */
const mostNamed = 10;

const ordinalsText = ({ ordinals, place }: Ordinals): string =>
  place ?? (ordinals.length > mostNamed ? plural(ordinals.length, "member") : `ordinal ${ordinals.join(", ")}`);

/** Names the nodes and zones that a fault selected its members by; empty if it selected them otherwise. */
export function placesText({ target, choice }: Pick<FaultEvidence, "target" | "choice">): string {
  const ends = [target, ...(typeof choice === "object" ? Object.values(choice).flat() : [])];
  return ends.flatMap((end) => (typeof end === "object" && "place" in end ? (end.place ?? []) : [])).join(" and ");
}

/** Pages and terminals show each member of a network up to this size. They aggregate a larger one, and name its outliers. */
export const mostListed = 100;
