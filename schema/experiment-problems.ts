import { actionProblems, resizeActions } from "./actions/actions.ts";
import { requestProblems } from "./actions/request-problems.ts";
import { upgradeProblems } from "./actions/upgrade-problems.ts";
import { collectFindings, measureBeyond, orLess, orMore, type ValidationFinding } from "./advice/fixes.ts";
import { toProblem } from "./advice/format-fix.ts";
import { captureProblems } from "./capture/problems.ts";
import { chartProblems } from "./charts/problems.ts";
import { experimentRulesOf } from "./checkers/experiment-rules.ts";
import { nameConflicts } from "./checkers/name-conflicts.ts";
import { waiverProblems } from "./checkers/waivers.ts";
import type { Problem } from "./errors.ts";
import type { Experiment } from "./experiment.ts";
import { blockTriggerProblems, groupFaultsByTrigger } from "./faults/block-trigger-problems.ts";
import { faultContainerProblems } from "./faults/container-problems.ts";
import { crashPointWaitMs } from "./faults/crash-points.ts";
import { faultNeeds, faultTraits, type MemberFaultKind } from "./faults/faults.ts";
import { faultOverlapProblems, hitMemberCount, lateStartProblems } from "./faults/overlaps.ts";
import { rolloutProblems } from "./faults/rollout-problems.ts";
import { runRoleHolders, sequenceProblems } from "./faults/sequence-problems.ts";
import { faultOccurrences } from "./faults/timing.ts";
import { linkProblems, memberSelectionProblems } from "./links/problems.ts";
import { relayWarnings } from "./links/relays.ts";
import { logProblems, logWarnings } from "./logs/problems.ts";
import type { EndpointGroup } from "./network/groups.ts";
import { objectiveProblems, objectiveWarnings } from "./objectives/problems.ts";
import { analyzePromql } from "./observe/promql.ts";
import { placementProblems, withOrdinals } from "./placement/declared-zones.ts";
import {
  type ExperimentWithOrdinals,
  endpointGroups,
  groupPodCount,
  groupSelectorProblems,
  groupsHit,
  withGroupOrdinals,
} from "./placement/endpoint-groups.ts";
import { savedNetworkProblems } from "./saved/problems.ts";
import { type AnySystem, systemOf } from "./systems/index.ts";

/** Returns the problems that involve several fields of an experiment that has passed schema validation. */
export function crossFieldProblems(written: Experiment): Problem[] {
  const ofReleases = chartProblems(written);
  if (ofReleases.length > 0) return ofReleases.map(toProblem);
  const system = systemOf(written.network);
  const misplaced = placementProblems(written, system.members(written.network));
  const experiment =
    misplaced.length > 0 ? withGroupOrdinals(written) : withOrdinals(written, system.members(written.network));
  const pods = { ...membersOf(written, system), groups: endpointGroups(written), groupPods: groupPodCount(written) };
  const { network, workload, faults, actions } = experiment;
  const findings = [
    ...misplaced,
    ...groupSelectorProblems(written),
    ...system.problems(network),
    ...savedNetworkProblems(written),
    ...system.loadProblems(network, workload),
    ...(system.faultProblems?.(
      network,
      faults.map((fault) => ({ ...fault, sparesMembers: sparesMembers(fault, pods.members) })),
    ) ?? []),
    ...faults.flatMap((fault, index) => [
      ...timeProblems(faultOccurrences(fault).at(-1) ?? fault, `faults[${index}]`, workload.phases),
      ...eventProblems(fault, index, system, workload),
      ...targetProblems(experiment, system, pods, index),
    ]),
    ...faultContainerProblems(written.faults, (group) => system.containers?.(network, group)),
    ...actionProblems({ actions, members: system.members(network), resizable: system.resizable }),
    ...upgradeProblems(written, supportsFault(network, "disk")),
    ...actions.flatMap((action, index) => timeProblems(action, `actions[${index}]`, workload.phases)),
    ...sequenceProblems(written, system),
    ...blockTriggerProblems(experiment, system),
    ...requestProblems(experiment, system, pods.groups),
    ...linkResizeProblems(experiment),
    ...stageProblems(workload),
    ...(network.links === undefined ? [] : linkProblems("all", pods, "network.links")),
    ...rolloutProblems(written),
    ...lateStartProblems(faults, system.members(network)),
    ...groupFaultsByTrigger(faults).flatMap((timeline) =>
      faultOverlapProblems(timeline, system.members(network), workload.phases.measure),
    ),
    ...objectiveProblems(experiment, system),
    ...experimentRulesOf(system).flatMap((checker) => checker.problems?.(experiment, system) ?? []),
    ...nameConflicts(experiment, system),
    ...waiverProblems(experiment, system),
    ...observeProblems(experiment),
    ...logProblems(experiment),
    ...captureProblems(written, system),
  ];
  return findings.map(toProblem);
}

type Fault = ExperimentWithOrdinals["faults"][number];

/** Returns a problem if a fault or action starts or ends after the measure phase. */
function timeProblems(
  { at, for: durationMs = 0 }: { readonly at: number; readonly for?: number | undefined },
  path: string,
  phases: Experiment["workload"]["phases"],
): ValidationFinding[] {
  const what = path.startsWith("faults") ? "fault" : "action";
  const longer = measureBeyond(at + durationMs);
  const after = `ms into a measure phase of ${phases.measure} ms, so nothing would be measured after it.`;
  if (at >= phases.measure) {
    const earlier = { [`${path}.at`]: orLess(`${Math.floor(phases.measure / 2)}ms`) };
    return [{ path: `${path}.at`, rule: `the ${what} starts ${at} ${after}`, fix: [earlier, longer] }];
  }
  const fix = ["start it earlier", "shorten its duration", longer];
  return at + durationMs < phases.measure
    ? []
    : [{ path: `${path}.for`, rule: `the fault ends ${at + durationMs} ${after}`, fix }];
}

/** The maximum number of load peaks. The run plan lists every peak and must fit in a ConfigMap. */
const maxPeaks = 1_000;

/** Returns a problem if the stages outlast the measure phase, or if there are too many peaks for the run plan. */
function stageProblems({ arrival, phases }: Experiment["workload"]): ValidationFinding[] {
  if ("peaks" in arrival && arrival.peaks !== undefined && phases.measure / arrival.peaks.every > maxPeaks) {
    const rule = `the measure phase would have more than ${maxPeaks} peaks.`;
    const every = orMore(`${Math.ceil(phases.measure / maxPeaks / 1000)}s`);
    return [{ path: "workload.arrival.peaks.every", rule, fix: { "workload.arrival.peaks.every": every } }];
  }
  const totalMs = "stages" in arrival ? arrival.stages.reduce((sum, { ms }) => sum + ms, 0) : 0;
  if (totalMs <= phases.measure) return [];
  const rule = `its stages last ${totalMs / 1000} s, and the measure phase ${phases.measure / 1000} s.`;
  return [{ path: "workload.arrival.stages", rule, fix: { "workload.phases.measure": orMore(`${totalMs / 1000}s`) } }];
}

/** Returns a problem if a fault waits for an event that cannot occur, or both waits for an event and repeats. */
function eventProblems(
  { when, repeat }: Fault,
  index: number,
  { writes }: AnySystem,
  { operations }: Experiment["workload"],
): ValidationFinding[] {
  const place = `faults[${index}]`;
  return collectFindings(
    when !== undefined &&
      repeat !== undefined && {
        path: `${place}.repeat`,
        rule: "a fault that waits for an event happens once.",
        fix: { [`${place}.repeat`]: null },
      },
    when !== undefined &&
      "writes" in when &&
      !writes.some((name) => name in operations) && {
        path: `${place}.at.writes`,
        rule: "the load has no operation that writes.",
        fix: [...writes.map((name) => ({ [`workload.operations.${name}`]: 1 })), { [`${place}.at`]: "10s" }],
      },
  );
}

/**
 * Returns a problem for each link setting or link fault if actions change the membership, because links are measured at
 * all members for the entire run.
 */
function linkResizeProblems({ network, faults, actions }: Experiment): ValidationFinding[] {
  const measured = [
    ...(network.links === undefined ? [] : ["network.links"]),
    ...faults.flatMap((fault, index) => ("links" in fault ? `faults[${index}]` : [])),
  ];
  return resizeActions(actions).length === 0
    ? []
    : measured.map((path) => ({
        path,
        rule: "it is measured at all members for the whole run, and actions change the set of members.",
        fix: { [path]: null },
      }));
}

const membersOf = (experiment: Experiment, system: AnySystem) => ({
  members: system.members(experiment.network),
  holders: { ...system.holders(experiment.network), ...runRoleHolders(experiment, system) },
});

/** Returns true if the members of a network can be given a kind of fault. */
export function supportsFault(network: Experiment["network"], kind: MemberFaultKind): boolean {
  const { faults, faultProblems } = systemOf(network);
  return faults.includes(kind) && !faultProblems?.(network, [{ kind }]).length;
}

/** Returns a problem if a fault would target no member or have no effect. */
function targetProblems(
  experiment: ExperimentWithOrdinals,
  system: AnySystem,
  network: Parameters<typeof linkProblems>[1] & { readonly groups: readonly EndpointGroup[] },
  index: number,
): ValidationFinding[] {
  const fault = experiment.faults[index] as Fault;
  const place = `faults[${index}]`;
  if ("links" in fault && typeof fault.links === "object" && "alternate" in fault.links && fault.repeat === undefined) {
    const fix = { [`${place}.repeat`]: { every: `${fault.for}ms`, times: 2 } };
    return [{ path: `${place}.links`, rule: "the copies alternate only if the fault repeats.", fix }];
  }
  if ("links" in fault) return linkProblems(fault.links, network, `${place}.links`);
  const groups = groupsHit(fault.target, network.groups);
  const cpuLimit = Math.min(
    sparesMembers(fault, network.members) && groups.length > 0
      ? Number.POSITIVE_INFINITY
      : system.cpuLimit(experiment.network),
    ...groups.map((group) => group.cpuLimit),
  );
  return [
    ...memberSelectionProblems(fault.target, network, `${place}.target`),
    ...(faultTraits[fault.kind].problems?.(fault, place, { cpuLimit }) ?? []),
    ...collectFindings(
      crashPointWaitMs(fault) > 0 &&
        !sparesMembers(fault, network.members) &&
        !supportsFault(experiment.network, "disk") && {
          path: place,
          rule: "the members have no volume, so they cannot crash at a disk operation.",
          fix: { [place]: null },
        },
    ),
    ...groups
      .filter(({ hasVolume }) => faultNeeds(fault, "volumes") && !hasVolume)
      .map(({ name }) => ({
        path: place,
        rule: `the group ${name} has no volume.`,
        fix: { [`network.groups.${name}.volume`]: { path: "/data" } },
      })),
  ];
}

/** Returns true if a fault targets only the pods of groups. */
const sparesMembers = (fault: Fault, members: number): boolean =>
  "target" in fault && hitMemberCount(fault.target, members) === 0;

const observeProblems = ({ observe }: Experiment): ValidationFinding[] =>
  collectFindings(
    ...(["goose", "grafana"] as const).map(
      (name) =>
        observe[name] &&
        !observe.prometheus && {
          path: `observe.${name}`,
          rule: "it shows Prometheus data, but observe.prometheus is off.",
          fix: { "observe.prometheus": true },
        },
    ),
  );

/** Only a warning, because the Prometheus of a newer distribution may run the expression. */
function newerSyntaxWarnings({ objectives, faults, observe }: Experiment): ValidationFinding[] {
  const expressions = [
    ...objectives.map(({ promql }, index) => [`objectives[${index}].promql`, promql]),
    ...faults.map(({ when }, index) => [
      `faults[${index}].at.promql`,
      when && "promql" in when ? when.promql : undefined,
    ]),
    ...Object.values(observe.charts ?? {}).map((promql) => ["observe.charts", promql]),
  ];
  return expressions.flatMap(([path = "", promql]) =>
    (promql === undefined ? [] : analyzePromql(promql).newerSyntax).map((syntax) => ({
      path,
      rule: `Prometheus 2.42, which most clusters run for Orrery, does not support ${syntax}.`,
      fix: "Write the expression without it.",
    })),
  );
}

/** Returns warnings about settings that are valid but probably unintended. */
export function experimentWarnings(experiment: Experiment): readonly Problem[] {
  const { network, workload } = experiment;
  const system = systemOf(network);
  return [
    ...system.warnings(network, workload),
    ...objectiveWarnings(experiment, system),
    ...logWarnings(experiment),
    ...relayWarnings(experiment),
    ...newerSyntaxWarnings(experiment),
  ].map(toProblem);
}
