/** Compares the headline of a failed run with the member that was really damaged. */
import type { JudgedCase } from "./cases.ts";
import type { DefectKind } from "./defects.ts";
import type { Scenario, Subject } from "./scenarios.ts";
import { type Member, timelineOf } from "./timeline.ts";
import { isOpinion, truthOf } from "./truth.ts";

const memberSubjects: readonly Subject[] = ["member", "endpoint", "validator", "votes", "proposals", "container"];
const networkDefects: readonly DefectKind[] = ["lost transactions", "repeated transactions"];
/** These defects concern one member or all, depending on their `scope`. Each of the others concerns one member. */
const scopedDefects: readonly DefectKind[] = [
  "lost inserts",
  "lost updates",
  "lost deletes",
  "replaced final blocks",
  "lost saved data",
];

interface Culprit {
  readonly member: Member;
  /** The subject of the damage, or the kind of the defect. */
  readonly kind: string;
}

/** Returns the damaged member, unless the scenario damages none or the whole network. */
export function culpritOf(scenario: Scenario): Culprit | undefined {
  const { damage, defect } = timelineOf(scenario);
  if (defect !== null) {
    const { kind, scope, member } = defect;
    const isOfAll = networkDefects.includes(kind) || (scopedDefects.includes(kind) && scope === "all");
    return isOfAll ? undefined : { member, kind };
  }
  if (damage === null || !memberSubjects.includes(damage.subject)) return undefined;
  const { subject, member, hasNewKey, missedTurnMs } = damage;
  const kind = hasNewKey ? "lost key" : subject;
  return { member, kind: missedTurnMs > 0 ? `${kind}, with halts` : kind };
}

/**
 * Returns the ordinals of the members that a text names, as `member-1`, `member 1` or `members 1 and 2`. Without
 * `chain.validator`, a validator is known only by its name in the blocks, such as `validator-1`.
 */
function ordinalsIn(text: string): Set<number> {
  const names = text.match(/\b(member|validator)-\d\b|\bmember \d\b|\bmembers \d((, | and )\d\b(?! other))+/g) ?? [];
  return new Set(names.join().match(/\d/g)?.map(Number));
}

export const namings = ["that member alone", "that member and others", "only another", "none"] as const;
type Naming = (typeof namings)[number];

/** Returns whom the headline names, if the run failed and exactly one member was damaged. */
export function namingOf({ scenario, verdict, headline }: JudgedCase): Naming | undefined {
  const culprit = culpritOf(scenario);
  if (culprit === undefined || verdict !== "fail") return undefined;
  const named = ordinalsIn(headline);
  if (named.has(culprit.member.ordinal)) return named.size === 1 ? "that member alone" : "that member and others";
  return named.size === 0 ? "none" : "only another";
}

/** Returns true if the damage or the defect is beyond dispute, and the network would be sound without it. */
export const hasSoleCause = ({ scenario, truth }: JudgedCase): boolean =>
  !isOpinion(truth) &&
  truthOf(timelineOf({ ...scenario, damage: null, defect: null, clusterOutage: null })) === "sound";

/** Returns true for a failed run whose damage concerns the whole network. */
export const failsAsAWhole = (judged: JudgedCase): boolean =>
  judged.verdict === "fail" && culpritOf(judged.scenario) === undefined && hasSoleCause(judged);

export const namesOneMember = ({ headline }: JudgedCase): boolean => ordinalsIn(headline).size === 1;

export function hasWrongHeadline(judged: JudgedCase): boolean {
  if (failsAsAWhole(judged)) return namesOneMember(judged);
  const naming = namingOf(judged);
  return (naming === "only another" || naming === "none") && hasSoleCause(judged);
}
