import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { plural } from "../../analysis/report/format.ts";
import { eachOperation } from "../../analysis/results/events.ts";
import type { Doubt } from "../checker.ts";
import { countRevealingKeys } from "./revealing-keys.ts";
import { lossToShow } from "./sample-size.ts";
import { membersText, shownLossText } from "./text.ts";
import type { durabilityOf } from "./totals.ts";

export const fixes = {
  serve:
    "Check that the network serves requests at the end of the run, or lengthen workload.phases.cooldown; then run again.",
  faster: "Check the members' logs for why they did not return these keys at the end of the run.",
  more: "Write more: measure longer (workload.phases.measure), raise the rate, or give writes more weight (workload.operations). A custom client can write a larger share of its keys only once.",
  moreKeys:
    "Start the fault later or raise the write rate, so that more is written before it; or add reads that must return the latest value.",
} as const;

/** With fewer keys that keep the value written before a fault, a loss may go undetected. */
const fewestRevealingKeys = 10;

type Totals = ReturnType<typeof durabilityOf>;

/** Checks that enough writes were read back to detect a loss. Most gaps invalidate a run only if an objective counts lost writes. */
export function doubtsOf(run: MeasuredRun, totals: Totals): { unknown: Doubt[]; warnings: Doubt[] } {
  const { workers, objectives } = run;
  const hasObjective = (name: string): boolean => objectives.some(({ metric }) => metric === name);
  const isJudged = hasObjective("lost_writes") || hasObjective("missing_writes");
  const [unknown, warnings]: [Doubt[], Doubt[]] = [[], []];
  const gaps = isJudged ? unknown : warnings;
  const without = workers.filter(({ result }) => result.durability === null).length;
  if (without > 0)
    gaps.push({ text: `${plural(without, "worker")} did not read back the acknowledged writes.`, fix: fixes.serve });
  const { acknowledged = 0, keys_checked: checked = 0, keys_unread: unread = 0, members = [] } = totals ?? {};
  if (unread > 0) {
    const text = `${plural(unread, "key")} could not be read back; the affected writes may be lost.`;
    gaps.push({ text, fix: checked > 0 ? fixes.faster : fixes.serve });
  } else if (acknowledged > 0 && checked === 0) {
    gaps.push({ text: "writes were acknowledged, but no key was read back.", fix: fixes.serve });
  }
  if (isJudged && gaps.length === 0 && totals !== null && acknowledged > 0 && hidesLosses(totals)) {
    unknown.push({ text: `${shownLossText(totals)}.`, fix: fixes.more });
  }

  const asked = (checked * (totals?.members_per_key ?? members.length)) / members.length;
  const silent = members.filter(({ keys }) => keys < asked / 2).map(({ ordinal }) => ordinal);
  if (silent.length > 0 && hasObjective("missing_writes")) {
    const text = `${membersText(silent)} answered for few or no keys, so missing writes cannot be detected there.`;
    unknown.push({ text, fix: fixes.serve });
  } else if (silent.length > 0 && !hasLeader(run)) {
    const served = new Set<number>();
    eachOperation(workers, ({ ok, endpoint }) => {
      if (ok) served.add(endpoint);
    });
    const gone = silent.filter((ordinal) => served.has(ordinal));
    const text = `${membersText(gone)} answered during the load but not after it, and may have stopped serving.`;
    if (gone.length > 0) warnings.push({ text, fix: fixes.serve });
  }

  const revealing = hasObjective("lost_writes") ? countRevealingKeys(run, fewestRevealingKeys) : undefined;
  if (revealing !== undefined && revealing < fewestRevealingKeys) {
    const which = revealing === 0 ? "every key" : `all but ${plural(revealing, "key")}`;
    const text = `${which} written before the fault had been overwritten before being read, so lost writes could go undetected.`;
    (revealing === 0 ? unknown : warnings).push({ check: "nothing-judged", text, fix: fixes.moreKeys });
  }

  const overruled = workers.reduce((sum, { result }) => sum + (result.durability?.overruled ?? 0), 0);
  if (overruled > 0) {
    const text = `${overruled} acknowledged writes were discarded by the system's conflict resolution; they do not count as lost.`;
    warnings.push({ check: "overruled-writes", text, fix: "See workloads/<system>/README.md for when that happens." });
  }
  return { unknown, warnings };
}

/** True if a tenth of the acknowledged writes, rounded up, could be lost undetected. */
const hidesLosses = ({ acknowledged, shown_loss: shown = 0 }: NonNullable<Totals>): boolean =>
  Math.round(shown * acknowledged) > Math.ceil(acknowledged * lossToShow.share);

/** True if the experiment describes a leader. Other members may then decline requests. */
const hasLeader = ({ experiment: { network } }: MeasuredRun): boolean =>
  "role" in network && network.role !== undefined;
