import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import { undisturbedFix } from "../../analysis/checkers/outside-disturbance.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { plural } from "../../analysis/report/format.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { executedUpgrades } from "../../schema/results/upgrades.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { reportChanges } from "../shared/liveness/changes/caveats.ts";
import { type PropertyFinding, reportOutcomes } from "../shared/liveness/findings.ts";
import { never } from "../shared/liveness/limits.ts";
import { recoverySettingsOf } from "../shared/liveness/settings.ts";
import type { Judged } from "../shared/liveness/subject.ts";
import { faultTimesOf, type LoadTimes, loadTimesOf } from "../shared/liveness/timeline.ts";
import { judgeExposure } from "./judge-exposure.ts";
import { judgeMissingPods } from "./judge-missing-pods.ts";
import { judgeService } from "./judge-service.ts";
import { judgeUpgrades, upgradeBlindSpots } from "./judge-upgrades.ts";
import { observationsSchema } from "./observations.ts";
import { OperationLog } from "./operation-log.ts";
import { findingsOfProbes } from "./probe-results.ts";
import type { ServiceContext } from "./subjects/context.ts";
import { freshnessOutcomes } from "./subjects/freshness.ts";
import { leaderIn, leadershipOutcomes } from "./subjects/leadership.ts";
import { operationOutcomes } from "./subjects/operations.ts";
import { judgedPods, readinessOutcomes } from "./subjects/readiness.ts";

/** Checks that the operations and the containers work at the end of the run, with or without faults. */
export function judge(run: AnalyzedRun): BuiltInJudgement {
  const { spec, conductor } = run;
  const upgrades = executedUpgrades(spec, conductor);
  const { bySubjects, changes, blindSpots } = judgeSubjects(run);
  const byProperty = { ...bySubjects, ...(upgrades.length > 0 && { upgrade: judgeUpgrades(run, upgrades) }) };
  const findings = Object.entries<PropertyFinding>(byProperty);
  const missesLeader = !("leadership" in byProperty) && spec.recovery?.hasLeader === true;
  const textsOf = (state: "held" | "notChecked") =>
    Object.fromEntries(findings.flatMap(([name, { [state]: text }]) => (text === undefined ? [] : [[name, text]])));
  return {
    metrics: {},
    ...changes,
    held: textsOf("held"),
    notChecked: textsOf("notChecked"),
    violations: findings.flatMap(([, { violation }]) => violation ?? []),
    unknown: findings.flatMap(([property, { unknown }]) => (unknown === undefined ? [] : { ...unknown, property })),
    notApplicable: ["leadership", "freshness", "exposure", "upgrade"].filter((property) => !(property in byProperty)),
    blindSpots: [
      ...(spec.faults.length > 0 ? [] : ["recovery from faults: the experiment has none"]),
      ...upgradeBlindSpots(run, upgrades),
      ...blindSpots,
      ...(missesLeader ? ["whether members agree on a leader: they did not at the start"] : []),
    ],
    coverage: "The end of the run was compared with its start.",
    section: () => null,
  };
}

/** Applies the rule to the observations of each worker, at the time of that worker's last check. */
function judgeSubjects(run: AnalyzedRun) {
  const { spec, experiment, conductor, faults } = run;
  const settings = { ...recoverySettingsOf(experiment, systemOf(experiment.network)), ...spec.recovery };
  const times = loadTimesOf(spec, run.startAtMs);
  const doneAtMs = Math.max(...conductor.workers.map((worker) => worker.doneAtMs ?? 0));
  const continuesLoad = run.workers.every(({ result }) => result.recovery !== undefined);
  const checkedAtMs = Math.max(...run.workers.map(({ result }) => result.recovery?.checkedAtMs ?? doneAtMs));
  const faultTimes = faultTimesOf(faults, conductor.members?.pods, checkedAtMs);
  const at = (nowMs = doneAtMs) => ({
    spec,
    settings,
    faults,
    timeline: { ...times, ...faultTimes, nowMs, continuesLoad },
  });
  const workers = run.workers.map((worker, index) => {
    const observed = observationsSchema.parse(run.observations[index]);
    return { ...observed, series: observed.series ?? seriesOfEvents(worker, times), phase: worker.result.recovery };
  });
  const context = at(checkedAtMs);
  const { timeline } = context;
  const operations = workers.flatMap((worker) => operationOutcomes(worker, at(worker.phase?.settledMs)));
  const { readiness, pods: readyPods = [] } = judgeReadiness(run, context);
  const findings: Record<string, PropertyFinding> = {
    service: judgeService(run, timeline, operations),
    readiness,
  };
  const { leaderPolls = [], exposed = [], phase } = workers[0] ?? {};
  const lastPoll = leaderPolls.at(-1);
  if (lastPoll !== undefined) {
    const outcomes = leadershipOutcomes(leaderPolls, at(phase?.checkedAtMs));
    const held = `${plural(outcomes.length, "member")} named ${leaderIn(lastPoll)}`;
    findings.leadership = reportOutcomes(run, timeline, outcomes, { kind: "no-leader" }) ?? { held };
  }
  const freshness = workers.flatMap((worker) => freshnessOutcomes(worker.reads ?? [], at(worker.phase?.checkedAtMs)));
  if (freshness.length > 0) {
    const pods = new Set(freshness.map(({ subject }) => subject.name)).size;
    const held = `reads that may be stale were compared with the writes at ${plural(pods, "pod")}`;
    findings.freshness = reportOutcomes(run, timeline, freshness, { kind: "growing-staleness" }) ?? { held };
  }
  const { finding, blindSpots } = judgeExposure(run, exposed, at(phase?.checkedAtMs));
  if (finding !== undefined) findings.exposure = finding;
  const violated = Object.entries(findings).filter(([, { violation }]) => violation !== undefined);
  return {
    bySubjects: { ...findings, ...findingsOfProbes(run, workers, context), ...Object.fromEntries(violated) },
    changes: reportChanges(run, timeline, [...operations, ...readyPods, ...freshness]),
    blindSpots,
  };
}

/** Earlier versions stored no series, but their event log has the same operations. */
function seriesOfEvents(worker: WorkerData, load: LoadTimes) {
  const log = new OperationLog(load);
  forEachOperation([worker], (operation) => log.add(operation));
  return log.until(never);
}

function judgeReadiness(run: AnalyzedRun, context: ServiceContext): { readiness: PropertyFinding; pods?: Judged[] } {
  if (run.conductor.members === undefined) return { readiness: { notChecked: "the pods were not watched" } };
  const { pods, problem } = run.conductor.members;
  if (problem !== undefined)
    return { readiness: { unknown: { text: "the state of the pods at the end is unknown.", fix: undisturbedFix } } };
  const present = judgedPods(run.spec, pods);
  const containers = present.reduce((sum, record) => sum + record.containers.length, 0);
  // A second start replaces a pod after the recovery phase, which must not hide what that phase found.
  const { nowMs } = context.timeline;
  const replaced = pods
    .filter(({ goneAtMs }) => goneAtMs !== null && goneAtMs > nowMs)
    .map((record) => ({ ...record, goneAtMs: null, containers: [] }));
  const outcomes = readinessOutcomes([...present, ...replaced], context);
  const held = `${plural(containers, "container")} in ${plural(present.length, "pod")}`;
  const readiness = judgeMissingPods(run, context.timeline) ??
    reportOutcomes(run, context.timeline, outcomes, { kind: "unready-container" }) ?? { held };
  return { readiness, pods: outcomes };
}
