import { formatCount, formatMembersAndOthers, formatNames, formatRatio, plural } from "../../analysis/report/format.ts";
import type { LostWrite } from "../../schema/results/read-back.ts";
import type { Summary } from "../../schema/results/summary.ts";

export type DurabilitySummary = NonNullable<Summary["durability"]>;

/**
 * Formats a fraction as a percentage, such as `2 %` or `0.3 %`. It rounds up so that sensitivity is never overstated.
 */
export function formatPercentRoundedUp(share: number): string {
  const percent = share * 100;
  return formatRatio((percent >= 1 ? Math.ceil(percent) : Math.ceil(percent * 10) / 10) / 100);
}

/** Describes the sample size, as in `of 637 acknowledged writes, 327 were read back`. */
function readBackText(totals: DurabilitySummary): string {
  const { acknowledged, keys_checked: keys, writes_checked: read = keys, earlier } = totals;
  const count = `${read === 0 ? "none" : formatCount(read)}${earlier ? ` (and ${earlierText(earlier.keys)})` : ""}`;
  return `of ${plural(acknowledged, "acknowledged write")}, ${count} ${read > 1 ? "were" : "was"} read back${keysText(totals)}`;
}

/** Names the number of keys if it differs from the number of writes, because each key holds all of its writes. */
const keysText = ({ keys_checked: keys, writes_checked: writes }: DurabilitySummary): string =>
  writes === undefined ? "" : ` from ${plural(keys, "key")}`;

const earlierText = (keys: number): string => `${plural(keys, "write")} of earlier runs`;

/**
 * Describes the smallest detectable loss, as in `of 141 acknowledged writes, 60 were read back; enough to detect a loss
 * of 12 % or more`.
 */
export function detectableLossText(totals: DurabilitySummary): string {
  const { acknowledged, shown_loss: shown } = totals;
  const what =
    shown === 1
      ? "too few to be sure of detecting any loss"
      : `enough to detect a loss of ${formatPercentRoundedUp(shown ?? 1)} or more`;
  return `${readBackText(totals)}${shown === undefined || acknowledged === 0 ? "" : `; ${what}`}${sampleText(totals)}`;
}

/** Returns a caveat if keys were read from only a sample of the members, and otherwise an empty string. */
const sampleText = ({ members_per_key: perKey, members = [] }: DurabilitySummary): string =>
  perKey === undefined
    ? ""
    : `; each key was read from ${perKey} of ${formatCount(members.length)} members in rotation, so a write that is missing at only a few members can go undetected`;

/**
 * Summarizes the read-back, as in `of 637 acknowledged writes, 327 were read back and none was lost; enough to detect a
 * loss of 2 % or more` or `of 637 acknowledged writes, 327 were read back: 3 were lost, 12 are missing at member 1`.
 */
export function readBackSummaryText(totals: DurabilitySummary): string {
  const isIntact = totals.lost + (totals.missing ?? 0) === 0;
  if (!isIntact) return `${readBackText(totals)}: ${lossText(totals)}`;
  return totals.keys_checked === 0
    ? readBackText(totals)
    : detectableLossText(totals).replace(readBackText(totals), "$& and none was lost");
}

/**
 * Describes the evidence for durability, as in `327 of 637 acknowledged writes were read back, enough to detect a loss
 * of 2 % or more`.
 */
export function durabilityEvidenceText(totals: DurabilitySummary): string {
  const { acknowledged, keys_checked: keys, writes_checked: read = keys, shown_loss: shown, earlier } = totals;
  // Older results can count more keys than acknowledged writes.
  if (read > acknowledged) return `${plural(read, "key")} were read back`;
  const own = `${formatCount(read)} of ${plural(acknowledged, "acknowledged write")}`;
  const sample = earlier
    ? `${earlierText(earlier.keys)} and ${own} were read back${keysText(totals)}`
    : `${own} ${read === 1 ? "was" : "were"} read back${keysText(totals)}`;
  if (shown === undefined || read >= acknowledged) return sample;
  return shown === 1
    ? `${sample}, too few to be sure of detecting a loss`
    : `${sample}, enough to detect a loss of ${formatPercentRoundedUp(shown)} or more`;
}

/**
 * Describes the evidence for convergence, as in `327 keys were compared at 3 members` or `327 keys were each compared
 * at 20 of 200 members`.
 */
export function convergenceEvidenceText({
  keys_checked: checked,
  members_per_key: perKey,
  members = [],
  comparison,
}: DurabilitySummary): string {
  const read = checked + (comparison?.unacknowledged ?? 0);
  const keys = `${plural(read, "key")} ${read === 1 ? "was" : "were"}`;
  const answering = members.filter((member) => member.keys > 0);
  const others = answering.filter(({ pod }) => pod !== undefined).length;
  const all = formatMembersAndOthers(answering.length - others, others);
  return perKey === undefined ? `${keys} compared at ${all}` : `${keys} each compared at ${perKey} of ${all}`;
}

/** Returns the clauses that complete "the run failed because". */
export function causeTexts({ acknowledged, lost, missing = 0, members = [], earlier }: DurabilitySummary) {
  const lacking = members.filter(({ lacks }) => lacks > 0).map(({ ordinal }) => ordinal);
  const writesText = (count: number, older = 0): string =>
    formatNames([
      ...(older > 0 ? [`${formatCount(older)} of ${earlierText(earlier?.keys ?? older)}`] : []),
      ...(older === 0 || count > older
        ? [`${formatCount(count - older)} of ${plural(acknowledged, "acknowledged write")}`]
        : []),
    ]);
  return {
    lost: `the network lost ${writesText(lost, earlier?.lost)}`,
    missing: `${writesText(missing, earlier?.missing)} ${missing === 1 ? "is" : "are"} missing at ${membersText(lacking, members)}`,
  };
}

/** Describes the lost and missing writes, as in `none was lost` or `3 were lost, 12 are missing at member 1`. */
export function lossText({ lost, missing = 0, members = [] }: DurabilitySummary): string {
  const lacking = members.filter(({ lacks }) => lacks > 0).map(({ ordinal }) => ordinal);
  const parts = [
    ...(lost > 0 || missing === 0
      ? [`${lost === 0 ? "none" : formatCount(lost)} ${lost > 1 ? "were" : "was"} lost`]
      : []),
    ...(missing > 0
      ? [`${formatCount(missing)} ${missing > 1 ? "are" : "is"} missing at ${membersText(lacking, members)}`]
      : []),
  ];
  return parts.join(", ");
}

/** Formats ordinals, as in `member 1`, `members 0, 2` or `member 0 and member-replica-1`. */
export function membersText(all: readonly number[], known: DurabilitySummary["members"] = []): string {
  const maxListed = 5;
  const pods = known.filter(({ ordinal, pod }) => pod !== undefined && all.includes(ordinal));
  const ordinals = all.filter((ordinal) => pods.every((one) => one.ordinal !== ordinal));
  const more = ordinals.length > maxListed ? ` and ${ordinals.length - maxListed} more` : "";
  const members = `${ordinals.length === 1 ? "member" : "members"} ${ordinals.slice(0, maxListed).join(", ")}${more}`;
  return formatNames([...(ordinals.length > 0 ? [members] : []), ...pods.flatMap(({ pod }) => pod ?? [])]);
}

/** Truncates a value for display. Its prefix is enough to identify the write. */
export const truncateValue = (value: string): string => (value.length > 32 ? `${value.slice(0, 31)}…` : value);

/** Returns the table cells for a lost or missing write, in the order of {@link lostWriteHeads}. */
export const lostWriteCells = (
  { key, expected, found: totals, earlierRun, members = [], lost = true }: LostWrite,
  known?: DurabilitySummary["members"],
): string[] => [
  key,
  expected.map(truncateValue).join(" or "),
  `${totals === null ? "nothing" : truncateValue(totals)}${earlierRun ? ", left by an earlier run" : ""}`,
  lost ? (members.length === 0 ? "the network" : "every member that answered") : membersText(members, known),
];
export const lostWriteHeads = ["key", "expected", "found", "missing at"];
