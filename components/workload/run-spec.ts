import { createHash } from "node:crypto";
import { peakMemberCount, removedMembers, resizeActions, sortActionsByTime } from "../../schema/actions/actions.ts";
import type { Resizable } from "../../schema/actions/membership-api.ts";
import { planCapture } from "../../schema/capture/section.ts";
import { experimentRulesOf } from "../../schema/checkers/experiment-rules.ts";
import { addedCheckersOf } from "../../schema/checkers/registry.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { FaultNeed } from "../../schema/faults/definition.ts";
import { faultKindsOf, faultTraits, kindNeeds, replacesPods, shareMemberCount } from "../../schema/faults/faults.ts";
import { linkFaults, shapeOf } from "../../schema/faults/link-faults.ts";
import { type FaultEvent, isFaultEvent } from "../../schema/faults/sequences.ts";
import { type AwaitedEvent, faultOccurrences } from "../../schema/faults/timing.ts";
import { planProfile } from "../../schema/links/profiles.ts";
import { relayGroupsOf } from "../../schema/links/relays.ts";
import { planLogs } from "../../schema/logs/log-format.ts";
import { promqlExpressionsOf } from "../../schema/observe/observe.ts";
import { withOrdinals } from "../../schema/placement/declared-zones.ts";
import { clientParameters, type ExperimentWithOrdinals } from "../../schema/placement/endpoint-groups.ts";
import { type Endpoint, type PlannedFault, type RunSpec, runSpecVersion } from "../../schema/run/spec.ts";
import { overheadLimitMs } from "../../schema/run/time-limits.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { levelsOf } from "../../schema/workload/rate-over-time.ts";
import { prometheusUrl } from "../observability/names.ts";
import { planUpgrades, type UpgradeDeployment } from "./upgrade-plan.ts";

/** The addresses and members of the deployment that a run executes in. */
export interface RunDeployment extends UpgradeDeployment {
  readonly namespace: string;
  readonly podSelector: Readonly<Record<string, string>>;
  readonly conductorUrl: string;
  readonly exposed?: RunSpec["exposed"];
  /**
   * The address of the agents for link faults, if any, and the external tool that injects the faults if the agents only
   * measure.
   */
  readonly linkAgents?: Omit<NonNullable<RunSpec["linkAgents"]>, "profile"> | undefined;
  /** The address of the agents that inject member faults, if any. */
  readonly memberAgents?: RunSpec["memberAgents"];
  /** The collector that receives the drivers' OpenTelemetry data, if any. */
  readonly telemetry?: Pick<NonNullable<RunSpec["telemetry"]>, "endpoint" | "sampleRatio"> | undefined;
}

/** Builds the specification of one run, which the drivers and the conductor read. */
export function planRun(written: Experiment, run: string, place: RunDeployment): RunSpec {
  const experiment = withOrdinals(written, systemOf(written.network).members(written.network));
  const { workload, actions } = experiment;
  const faults = experiment.faults.flatMap((fault) => faultOccurrences(fault).map(resolveAlternatingLinks));
  const checkers = addedCheckersOf(systemOf(experiment.network)).map(({ name }) => name);
  const expressions = requiredExpressions(experiment);
  const cutsLinks = faults.some((fault) => "links" in fault && shapeOf(fault).cut);
  const relayGroups = cutsLinks ? relayGroupsOf(written) : [];
  const logs = planLogs(experiment);
  const removed = removedMembers(actions);
  const readBackFrom = systemOf(written.network).readBackFrom?.(written.network);
  const upgrades = planUpgrades(written, place);
  const plannedFaults = [
    ...faults.map((fault, index) => planFault(fault, index, experiment)),
    ...planActions(experiment, upgrades, faults.length),
  ];
  const upgradesBeforeLoad = [...upgrades]
    .filter(([action]) => actions[action]?.precedesLoad)
    .map(([, upgrade], position) => ({ ...upgrade, index: plannedFaults.length + position, atMs: 0 }));
  return {
    schema: runSpecVersion,
    run,
    experiment: experiment.name,
    system: experiment.network.system,
    seed: experiment.seed,
    workers: workload.workers,
    operations: workload.operations,
    arrival: planArrival(workload),
    phases: {
      warmupMs: workload.phases.warmup,
      measureMs: workload.phases.measure,
      cooldownMs: workload.phases.cooldown,
    },
    timeoutMs: workload.timeout,
    afterLoadMs: afterLoadMs(experiment),
    parameters: { ...workload.parameters, ...clientParameters(written) },
    endpoints: place.endpoints.map((endpoint) =>
      removed.includes(endpoint.ordinal) ? { ...endpoint, removed: true } : endpoint,
    ),
    pods: { namespace: place.namespace, selector: { ...place.podSelector } },
    faults: plannedFaults,
    ...(upgradesBeforeLoad.length > 0 && { upgradesBeforeLoad }),
    ...(resizeActions(actions).length === 0
      ? {}
      : { members: systemOf(experiment.network).members(experiment.network) }),
    ...(readBackFrom && { readBackFrom: [...readBackFrom] }),
    ...checkerPlans(experiment).reduce((all, { spec }) => Object.assign(all, spec), {}),
    ...((place.exposed ?? []).length > 0 && { exposed: place.exposed }),
    ...(checkers.length > 0 && { checkers }),
    ...(experiment.stopOnViolation && { stopOnViolation: true }),
    ...(place.linkAgents === undefined ? {} : { linkAgents: { ...place.linkAgents, ...profileOf(experiment, place) } }),
    ...(relayGroups.length > 0 && { relayGroups }),
    ...(place.memberAgents && { memberAgents: place.memberAgents }),
    ...(logs && { logs }),
    capture: planCapture(written.capture, systemOf(written.network).captures?.(written.network)),
    conductorUrl: place.conductorUrl,
    ...(expressions.length > 0 && { prometheusUrl: prometheusUrl(place.namespace), expressions }),
    ...(place.telemetry === undefined
      ? {}
      : { telemetry: { ...place.telemetry, gooseMetrics: experiment.observe.goose } }),
  };
}

/** Converts the actions during the load to the form that the conductor executes, in execution order. */
function planActions(
  experiment: ExperimentWithOrdinals,
  upgrades: ReturnType<typeof planUpgrades>,
  firstIndex: number,
): PlannedFault[] {
  const actions = sortActionsByTime(experiment.actions).filter(({ precedesLoad }) => !precedesLoad);
  return actions.map(({ index, at: atMs, when, reconfigure, request }, place) => {
    const start = { index: firstIndex + place, atMs, ...(when && { when }) };
    if (request !== undefined) {
      const { target, timeout: timeoutMs, ...sent } = request;
      return {
        kind: "request",
        ...start,
        target: planTarget(target, start.index, experiment),
        request: sent,
        timeoutMs,
      };
    }
    const upgrade = upgrades.get(index);
    return upgrade ? { ...start, ...upgrade } : { kind: "reconfigure", ...start, replicas: reconfigure?.replicas ?? 0 };
  });
}

function planArrival({ arrival, phases }: Experiment["workload"]): RunSpec["arrival"] {
  const levels = levelsOf(arrival, phases);
  const changing = typeof levels === "number" ? {} : { levels: [...levels] };
  return "rate" in arrival
    ? { kind: "open", ratePerSecond: arrival.rate, process: arrival.process, ...changing }
    : { kind: "closed", users: arrival.users, thinkTimeMs: arrival.thinkTime, ...changing };
}

/** Returns every endpoint that is a member at any time during the run, including those added by scaling. */
export function allMembersDuringRun(
  { network, actions }: Experiment,
  { endpoints, resizable }: Members,
): readonly Endpoint[] {
  const maxMemberCount = peakMemberCount(systemOf(network).members(network), actions);
  return maxMemberCount > endpoints.length && resizable !== undefined
    ? resizable.endpoints.slice(0, maxMemberCount)
    : endpoints;
}

interface Members {
  readonly endpoints: readonly Endpoint[];
  readonly resizable: Resizable | undefined;
}

/** Returns true if the experiment changes links between members, which requires agents on the nodes. */
export const changesLinks = (experiment: Experiment): boolean =>
  experiment.network.links !== undefined || faultKindsOf(experiment).some((kind) => kind in linkFaults);

/** Returns true if any fault of the experiment has this requirement. */
export const faultsNeed = (experiment: Experiment, need: FaultNeed): boolean =>
  faultKindsOf(experiment).some((kind) => kindNeeds(kind, need));

/** Returns true if a fault keeps a single container down, which requires the permission to patch pods. */
export const holdsContainers = ({ faults }: Experiment): boolean =>
  faults.some(
    (fault) => faultTraits[fault.kind].isReplaced && !replacesPods(fault) && "for" in fault && fault.for !== undefined,
  );

/** Returns true if the experiment has member faults that the node-level agents inject. */
export const hasAgentMemberFaults = (experiment: Experiment): boolean => faultsNeed(experiment, "agents");

/** Returns true if the experiment upgrades members to another version during a run. */
export const upgradesMembers = ({ actions }: Experiment): boolean =>
  actions.some(({ upgrade }) => upgrade !== undefined);

/** Returns true if the agents must be privileged in order to change the nodes. */
export const changesNodes = (experiment: Experiment): boolean => faultsNeed(experiment, "privileged-agents");

/** Returns the PromQL expressions of objectives and faults, which the conductor evaluates with Prometheus. */
export const requiredExpressions = (experiment: Experiment): string[] =>
  promqlExpressionsOf({ ...experiment, observe: {} });

function profileOf({ network: { links } }: Experiment, { endpoints }: RunDeployment) {
  return links === undefined
    ? {}
    : {
        profile: planProfile(
          links.profile,
          endpoints.map(({ pod }) => pod),
        ),
      };
}

/**
 * Converts a `writes` trigger to a count of successful write operations, because drivers count successes per operation
 * type.
 */
function planEvent(event: AwaitedEvent, experiment: ExperimentWithOrdinals): NonNullable<PlannedFault["when"]> {
  if (isFaultEvent(event)) return planFaultEvent(event, experiment);
  return "writes" in event ? { operations: [...systemOf(experiment.network).writes], succeeded: event.writes } : event;
}

/** Replaces the name of a fault with its index among all occurrences. */
const planFaultEvent = ({ after, event, delay }: FaultEvent, { faults }: ExperimentWithOrdinals) => ({
  after: faults.flatMap((fault) => faultOccurrences(fault)).findIndex(({ name }) => name === after),
  event,
  delayMs: delay,
});

type Fault = ExperimentWithOrdinals["faults"][number];

/** Resolves which of its two member groups an alternating link fault isolates in the given repetition. */
function resolveAlternatingLinks(fault: Fault, turn: number): Fault {
  if (!("links" in fault) || typeof fault.links !== "object" || !("alternate" in fault.links)) return fault;
  return { ...fault, links: { isolate: turn % 2 === 0 ? fault.links.isolate : fault.links.alternate } };
}

function planFault(fault: Fault, index: number, experiment: ExperimentWithOrdinals): PlannedFault {
  const start = {
    atMs: fault.at,
    ...(fault.when && { when: planEvent(fault.when, experiment) }),
    ...("until" in fault && fault.until && { until: planFaultEvent(fault.until, experiment) }),
  };
  if ("links" in fault) {
    const { kind, links } = fault;
    return { index, kind, ...start, forMs: fault.for, links, shape: shapeOf(fault) };
  }
  const { container, name: _name, until: _until, ...written } = { until: undefined, ...fault };
  const { kind, target, at: _at, when: _when, repeat: _repeat, for: forMs, ...fields } = { for: undefined, ...written };
  const parameters = { ...(forMs !== undefined && { forMs }), ...(faultTraits[kind].plan?.(fields) ?? fields) };
  const selected = { target: planTarget(target, index, experiment), ...(container !== undefined && { container }) };
  return { index, kind, ...start, ...parameters, ...selected };
}

type MemberFault = Extract<Fault, { readonly target: unknown }>;

/**
 * Resolves a `share` target to ordinals, chosen by the seed. Members that another fault targets explicitly are chosen
 * last.
 */
function planTarget(target: MemberFault["target"], index: number, { network, seed, faults }: ExperimentWithOrdinals) {
  if (!("share" in target)) return { ...target };
  const members = systemOf(network).members(network);
  const named = new Set(
    faults.flatMap((fault) => ("target" in fault && "ordinals" in fault.target ? fault.target.ordinals : [])),
  );
  const order = (ordinal: number): string =>
    `${named.has(ordinal) ? 1 : 0} ${createHash("sha256").update(`${seed} ${index} ${ordinal}`).digest("hex")}`;
  const keys = Array.from({ length: members }, (_, ordinal) => order(ordinal));
  const shuffled = [...keys.keys()].sort((one, other) => ((keys[one] ?? "") < (keys[other] ?? "") ? -1 : 1));
  return { ordinals: shuffled.slice(0, shareMemberCount(target.share, members)).sort((one, other) => one - other) };
}

/**
 * Returns the maximum duration of a run, in seconds. It covers the drivers' preparation, the load phases, the last
 * operation's timeout, the drivers' work after the load, and a fixed overhead.
 */
export function runDeadlineSeconds(experiment: Experiment): number {
  const { phases, timeout } = experiment.workload;
  const load = phases.warmup + phases.measure + phases.cooldown + timeout;
  return Math.ceil((timeAroundLoad(experiment).beforeMs + load + afterLoadMs(experiment) + overheadLimitMs) / 1000);
}

const timeAroundLoad = ({ network, workload }: Experiment) =>
  systemOf(network).timeAroundLoad?.(workload.parameters) ?? { beforeMs: 0, afterMs: 0 };

const checkerPlans = (experiment: Experiment) =>
  experimentRulesOf(systemOf(experiment.network)).flatMap(
    (checker) => checker.plan?.(experiment, systemOf(experiment.network)) ?? [],
  );

/** Returns the time that drivers may need after the load, for checkers and system-specific measurements. */
const afterLoadMs = (experiment: Experiment): number =>
  checkerPlans(experiment).reduce((sum, plan) => sum + plan.afterLoadMs, timeAroundLoad(experiment).afterMs);
