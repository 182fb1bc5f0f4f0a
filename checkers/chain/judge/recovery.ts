import { formatTenths } from "../../../analysis/report/format.ts";
import { reportOutcomes } from "../../shared/liveness/findings.ts";
import { never } from "../../shared/liveness/limits.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import { heightTable } from "../report/height-table.ts";
import { inclusionSubjects, transactionsOf } from "../subjects/inclusion.ts";
import { progressSubjects } from "../subjects/progress.ts";
import { addFinding, type ChainFindings, type ChainRun, fixes, formatRunTime } from "./run.ts";

/**
 * Checks that the chain finalizes blocks and includes transactions at the end as it did at the start.
 *
 * @returns the end of a gap between final blocks that is still open: infinity for a permanent halt
 */
export function judgeChainRecovery(run: ChainRun, findings: ChainFindings): number | undefined {
  const { terms, finals, lastChecks, surroundings } = run;
  const [{ timeline }] = lastChecks;
  const progress = judgeRecovery(progressSubjects(lastChecks[0]), timeline);
  const inclusion = lastChecks.flatMap((check) =>
    judgeRecovery(inclusionSubjects(transactionsOf(check), check), check.timeline),
  );
  findings.outcomes.push(...progress, ...inclusion);
  const gaps = progress.filter((one) => one.state !== "held" && one.finding.kind === "gap");
  const isHalted = gaps.some(({ state }) => state === "violated");
  const members = run.timelines.map((heights, index) => ({
    pod: run.spec.endpoints[index]?.pod ?? "",
    timeline: heights,
    measure: "final" as const,
  }));
  const finding = reportOutcomes(surroundings, timeline, isHalted ? gaps : [...progress, ...inclusion], {
    kind: "stalled-chain",
    ...(isHalted && {
      cause: `the ${terms.chain} halted at ${terms.height} ${finals.at(timeline.nowMs)}`,
      proof: heightTable(run, "The members during the halt", members, timeline.nowMs),
    }),
  });
  if (gaps.length > 0 && !isProgressObservable(run)) {
    const text = `${terms.noProgress} at the end, but the members that were ahead did not answer.`;
    addFinding(findings, "recovery", { unknown: { text, fix: fixes.logs } });
    return timeline.nowMs;
  }
  const evidence = progress.length === 0 ? { notChecked: `the load sent no ${terms.transactions}` } : evidenceOf(run);
  addFinding(findings, "recovery", finding ?? evidence);
  if (gaps.length === 0) return undefined;
  const isOpen = gaps.some(({ subject }) => subject.events.at(-1)?.doneMs === never);
  return isHalted && isOpen && finding?.violation ? never : timeline.nowMs;
}

function evidenceOf(run: ChainRun) {
  const { terms, finals } = run;
  const { faultsToMs } = run.lastChecks[0].timeline;
  const resumed = faultsToMs === -never ? undefined : finals.steps.find(({ atMs }) => atMs > faultsToMs);
  const first = resumed ? `${terms.progress} ${formatTenths(resumed.atMs - faultsToMs)} after the last fault; ` : "";
  const { height = 0, atMs = 0 } = finals.steps.at(-1) ?? {};
  return { held: `${first}the ${terms.chain} reached ${terms.finalHeight} ${height} at ${formatRunTime(run, atMs)}` };
}

/** Returns true if the members that responded at the end would have revealed a new final block, had there been one. */
function isProgressObservable({ timelines, finals }: ChainRun): boolean {
  const responsive = timelines.map((timeline) => timeline.at()).filter(({ state }) => state === "ok");
  return responsive.length === timelines.length || responsive.some(({ final }) => final >= finals.at(never));
}
