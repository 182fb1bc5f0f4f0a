import type { BuiltInJudgement, Violation } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { wasShortOfCpu } from "../../analysis/checks/cpu-starvation.ts";
import { faultName, formatNames, formatTenths, plural } from "../../analysis/report/format.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { TextTable } from "../../schema/results/summary.ts";
import { endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import { longerFix, type PropertyFinding, reportDamage } from "../shared/liveness/findings.ts";
import { never } from "../shared/liveness/limits.ts";
import { describeHalt, haltsDuring, hasOtherCause, judgeUnfinished } from "./rollouts.ts";
import { describeForcedStops, exitText, type Shutdown, shutdownsOf } from "./shutdowns.ts";

/** The result for one property, with the metrics that it has evidence for. */
interface Finding extends PropertyFinding {
  readonly tolerated?: string;
  readonly metrics?: Readonly<Record<string, number>>;
}

/** A table with more members lists only the slowest. */
const maxTableRows = 20;

export function judge(run: AnalyzedRun): BuiltInJudgement {
  const planned = run.faults.filter(({ kind }) => faultTraits[kind].isGraceful);
  const rollouts = planned.filter(({ kind }) => faultTraits[kind].isGradual);
  const repeated = planned.filter(({ chart }) => chart?.regenerated !== undefined);
  const shutdowns = shutdownsOf(run, planned);
  const findings = Object.entries<Finding>({
    ...(repeated.length > 0 && { "stable-secrets": judgeSecrets(run, repeated) }),
    shutdown: judgeShutdowns(run, shutdowns),
    ...(rollouts.length > 0 && { rollout: judgeEnds(run, rollouts), "rollout-progress": judgeProgress(run, rollouts) }),
  });
  const textsOf = (state: "held" | "notChecked" | "tolerated") =>
    Object.fromEntries(findings.flatMap(([name, { [state]: text }]) => (text === undefined ? [] : [[name, text]])));
  return {
    metrics: Object.assign({}, ...findings.map(([, { metrics }]) => metrics)),
    held: textsOf("held"),
    notChecked: textsOf("notChecked"),
    tolerated: textsOf("tolerated"),
    violations: findings.flatMap(([, { violation }]) => violation ?? []),
    unknown: findings.flatMap(([property, { unknown }]) => (unknown === undefined ? [] : { ...unknown, property })),
    notApplicable: ["rollout", "rollout-progress", "stable-secrets"].filter((one) =>
      findings.every(([name]) => name !== one),
    ),
    coverage: `${plural(shutdowns.length, "shutdown")} of a member observed.`,
    tables: shutdowns.length === 0 ? [] : [shutdownTable(run, shutdowns)],
  };
}

/** Damage is a caveat, unless it misses an objective on its metric. */
function reportIfForbidden(
  run: AnalyzedRun,
  violation: Pick<Violation, "kind" | "text">,
  [metric, value]: readonly [name: string, value: number],
  [fromMs, toMs]: readonly [fromMs: number, toMs: number],
): Finding {
  const { text } = violation;
  const isForbidden = run.objectives.some((one) => one.metric === metric && value > (one.max ?? never));
  if (isForbidden) return reportDamage(run, { ...violation, cause: text }, fromMs, toMs);
  return { tolerated: `${text}${wasShortOfCpu(run, fromMs, toMs) ? ", while the machine was short of CPU" : ""}` };
}

function judgeShutdowns(run: AnalyzedRun, shutdowns: readonly Shutdown[]): Finding {
  const forced = shutdowns.filter((one) => one.forced !== undefined);
  const unobserved = shutdowns.filter(({ tookMs }) => tookMs === undefined).map(({ member }) => member.pod);
  const timesMs = shutdowns.flatMap(({ tookMs }) => tookMs ?? []);
  const metrics = timesMs.length === 0 ? {} : { stop_time: Math.max(...timesMs), forced_stops: forced.length };
  const text = describeForcedStops(shutdowns);
  if (text !== undefined && forced[0] !== undefined) {
    const { fromMs, tookMs = 0 } = forced[0];
    const violation = { kind: "forced-stop", text };
    return {
      metrics,
      ...reportIfForbidden(run, violation, ["forced_stops", forced.length], [fromMs, fromMs + tookMs]),
    };
  }
  if (shutdowns.length === 0 || unobserved.length > 0) {
    const what =
      shutdowns.length === 0 ? "no member was stopped" : `the exit of ${formatNames(unobserved)} was not observed`;
    return { unknown: { text: `${what}.`, fix: longerFix } };
  }
  const unlisted = shutdowns.filter(
    ({ member, exitCodes }) => !member.programs && exitCodes.some((code) => code !== 0),
  );
  if (unlisted.length > 0) {
    const pods = formatNames(unlisted.map(({ member }) => member.pod));
    const text = `the processes of ${pods} could not be listed, so it is unknown whether they handled SIGTERM.`;
    return { unknown: { text, fix: "Run again. The fault's observations in conductor.json have the reason." } };
  }
  const held = `${plural(shutdowns.length, "shutdown")}, the slowest in ${formatTenths(Math.max(...timesMs))}; none was forced`;
  return { metrics, held };
}

/** @param upgrades The chart upgrades that changed neither the chart nor a value */
function judgeSecrets({ measureFromMs }: AnalyzedRun, upgrades: readonly FaultEvidence[]): Finding {
  const fault = upgrades.find(({ chart }) => chart?.regenerated?.length);
  if (fault === undefined) return { held: "every Secret kept its data" };
  const keys = (fault.chart?.regenerated ?? []).map((one) => one.replace(/^(.*)\/(.*)$/, "$2 in Secret $1"));
  const cause = `an upgrade with unchanged values regenerated ${formatNames(keys)}`;
  const text = `${cause}; keep the value with Helm's \`lookup\`, or waive \`stable-secrets\` if it may change`;
  return {
    violation: { kind: "regenerated-secret", cause, text, atMs: Math.round((fault.actedAtMs ?? 0) - measureFromMs) },
  };
}

/** The hooks of a chart upgrade can outlast its rollout. */
const isUnfinished = (fault: FaultEvidence): boolean =>
  endOfFault(fault) === null || fault.chart?.doneSteps !== fault.chart?.steps;

const durationOf = (fault: FaultEvidence): number => (endOfFault(fault) ?? never) - (fault.actedAtMs ?? 0);

function judgeEnds(run: AnalyzedRun, rollouts: readonly FaultEvidence[]): Finding {
  const unfinished = rollouts.filter(isUnfinished).map((fault) => judgeUnfinished(run, fault));
  const [first] = unfinished;
  if (first !== undefined) return unfinished.find(({ violation }) => violation !== undefined) ?? first;
  const times = rollouts.map(
    (fault) =>
      `${faultName(fault)} restarted ${plural(fault.members.length, "member")} in ${formatTenths(durationOf(fault))}`,
  );
  return { metrics: { rollout_time: Math.max(...rollouts.map(durationOf)) }, held: times.join("; ") };
}

function judgeProgress(run: AnalyzedRun, rollouts: readonly FaultEvidence[]): Finding {
  const halts = rollouts.flatMap((fault) => haltsDuring(run, fault));
  const [longest] = halts.filter((halt) => !hasOtherCause(run, halt)).sort((one, other) => other.forMs - one.forMs);
  const doubt = whyProgressIsUnknown(run, rollouts, halts.length > 0 && longest === undefined);
  const hasObjective = run.objectives.some(({ metric }) => metric === "rollout_halt");
  const undecided = hasObjective ? { unknown: { text: `${doubt}.`, fix: longerFix } } : { notChecked: `${doubt}` };
  if (longest === undefined) {
    const held = "neither the blocks nor the writes halted";
    const text = run.spec.chain === undefined ? "the writes did not halt" : held;
    return doubt === undefined ? { metrics: { rollout_halt: 0 }, held: text } : undecided;
  }
  const { fromMs, forMs } = longest;
  const violation = { kind: "rollout-halt", text: describeHalt(longest) };
  const finding = reportIfForbidden(run, violation, ["rollout_halt", forMs], [fromMs, fromMs + forMs]);
  // A longer halt may have gone unseen.
  const isUndecided = doubt !== undefined && hasObjective && finding.violation === undefined;
  return { metrics: { rollout_halt: forMs }, ...(isUndecided ? undecided : finding) };
}

/** Halts are measured only in the measure phase. */
function whyProgressIsUnknown(run: AnalyzedRun, rollouts: readonly FaultEvidence[], hasSharedHalt: boolean) {
  const late = rollouts.find((fault) => (endOfFault(fault) ?? never) > run.measureFromMs + run.spec.phases.measureMs);
  if (late !== undefined) return `${faultName(late)} did not end within \`workload.phases.measure\``;
  if (hasSharedHalt) return "the network halted, but another fault may have caused that";
  const idle = rollouts.find((fault) => {
    const { operations = 0, failed = 0 } = run.effects[run.faults.indexOf(fault)] ?? {};
    return operations === failed && run.spec.chain === undefined;
  });
  return idle && `no operation that was due during ${faultName(idle)} succeeded`;
}

function shutdownTable({ measureFromMs }: AnalyzedRun, shutdowns: readonly Shutdown[]): TextTable {
  const slowest = shutdowns.toSorted((one, other) => (other.tookMs ?? never) - (one.tookMs ?? never));
  const shown = slowest.slice(0, maxTableRows).sort((one, other) => one.fromMs - other.fromMs);
  return {
    caption: shown.length < shutdowns.length ? `The ${shown.length} slowest planned shutdowns` : "Planned shutdowns",
    heads: ["fault", "member", "stopped at", "time to stop", "end", "ready after"],
    rows: shown.map((shutdown) => {
      const { fault, member, fromMs, tookMs } = shutdown;
      return [
        String(fault.index + 1),
        member.pod,
        formatTenths(fromMs - measureFromMs),
        tookMs === undefined ? "–" : formatTenths(tookMs),
        exitText(shutdown),
        member.readyAtMs === null ? "never" : formatTenths(member.readyAtMs - fromMs),
      ];
    }),
  };
}
