import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { executedUpgrades } from "../../schema/results/upgrades.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { endOfFaults, faultPeriods } from "../shared/fault-periods.ts";
import type { Finding } from "./damage.ts";
import { judgeFreshness } from "./judge-freshness.ts";
import { judgeLeadership } from "./judge-leadership.ts";
import { judgeReadiness } from "./judge-readiness.ts";
import { judgeService } from "./judge-service.ts";
import { judgeUpgrades, upgradeBlindSpots } from "./judge-upgrades.ts";
import { recoveryLimitsOf } from "./limits.ts";
import { observationsSchema } from "./observations.ts";

/** Checks that the operations and the containers work at the end of the run, with or without faults. */
export function judge(run: AnalyzedRun): BuiltInJudgement {
  const { spec, experiment, conductor } = run;
  const { outageMs, unreadyMs } = spec.recovery ?? recoveryLimitsOf(experiment, systemOf(experiment.network));
  const periods = faultPeriods(conductor.faults, conductor.members?.pods ?? []);
  const findings: [string, Finding][] = [
    ["service", judgeService(run, periods, outageMs)],
    ["readiness", judgeReadiness(run, endOfFaults(periods), unreadyMs)],
  ];
  const { leaders } = observationsSchema.parse(run.observations[0]);
  if (leaders !== undefined) findings.push(["leadership", judgeLeadership(run, leaders, outageMs)]);
  const staleness = run.observations.flatMap((one) => observationsSchema.parse(one).staleness ?? []);
  if (staleness.length > 0)
    findings.push(["freshness", judgeFreshness(run, staleness, endOfFaults(periods), outageMs)]);
  const upgrades = executedUpgrades(spec, conductor);
  if (upgrades.length > 0) findings.push(["upgrade", judgeUpgrades(run, upgrades)]);
  const missesLeader = leaders === undefined && spec.recovery?.hasLeader === true;
  const textsOf = (state: "held" | "notChecked") =>
    Object.fromEntries(findings.flatMap(([name, { [state]: text }]) => (text === undefined ? [] : [[name, text]])));
  return {
    metrics: {},
    held: textsOf("held"),
    notChecked: textsOf("notChecked"),
    violations: findings.flatMap(([, { violation }]) => violation ?? []),
    unknown: findings.flatMap(([property, { unknown }]) => (unknown === undefined ? [] : { ...unknown, property })),
    notApplicable: ["leadership", "freshness", "upgrade"].filter((property) =>
      findings.every(([name]) => name !== property),
    ),
    blindSpots: [
      ...(spec.faults.length > 0 ? [] : ["recovery from faults: the experiment has none"]),
      ...upgradeBlindSpots(run, upgrades),
      ...(missesLeader ? ["whether members agree on a leader: they did not at the start"] : []),
    ],
    coverage: "The end of the run was compared with its start.",
    section: () => null,
  };
}
