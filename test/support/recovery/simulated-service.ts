import { evaluateChecker } from "../../../analysis/checkers/properties.ts";
import type { AnalyzedRun } from "../../../analysis/checkers/recorded-run.ts";
import { decideVerdict } from "../../../analysis/verdict.ts";
import { serviceRecovery } from "../../../checkers/service-recovery/checker.ts";
import { judge } from "../../../checkers/service-recovery/judge.ts";
import { record } from "../../../checkers/service-recovery/record.ts";
import { recoverySettingsOf } from "../../../checkers/shared/liveness/settings.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { isReadyPod, type PodRecord } from "../../../schema/network/member-pods.ts";
import type { PageAnswer } from "../../../schema/run/exposed-port.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../../schema/run/spec.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { Connector, OperationContext, Outcome } from "../../../workloads/core/connector.ts";
import type { requestPage } from "../../../workloads/core/page-request.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { RecoveryPhase } from "../../../workloads/core/recovery-phase.ts";
import { VirtualClock } from "../virtual-clock.ts";

export const loadMs = 30_000;
/** The default fault: a partition that has no effect unless a test gives it one. */
export const faultMs = { from: 10_000, to: 12_000 };

export interface ServiceRequest {
  readonly pod: number;
  readonly account: string | undefined;
  readonly ms: number;
  /** A number from 0 to 1 that depends only on the seed and the request. */
  readonly draw: number;
}

/** A network whose responses and containers are functions of time. The load starts at time 0. */
export interface SimulatedService {
  readonly members?: number;
  readonly perSecond?: number;
  readonly accounts?: number;
  readonly seed?: number;
  readonly fault?: { readonly from: number; readonly to: number } | null;
  readonly conductorDownUntilMs?: number;
  readonly waive?: string[];
  readonly recoverMs?: number;
  /** False for a connector that ignores `context.endpoint`. */
  readonly targetsEndpoints?: boolean;
  /** Returns an error code, `declined` if the client tries the next pod, or undefined for a success. */
  respond?(request: ServiceRequest): string | undefined;
  /** Returns the ordinal that a member names as the leader, null if it knows none, or undefined if it does not answer. */
  leaderOf?(member: number, ms: number): number | null | undefined;
  /** Returns the answer of a member's exposed port, `timeout` if it hangs, or undefined if its name does not resolve. */
  pageOf?(member: number, ms: number): PageAnswer["status"] | undefined;
  /** The ordinal of a member that a request takes out of service. */
  readonly removed?: number;
  /** The period in which a second container of member 1 is not ready. */
  readonly unready?: { readonly from: number; readonly to: number };
  /** The times at which member 1 becomes unready for 5 s. The pod watch reports each period once it has ended. */
  readonly flapsAtMs?: readonly number[];
}

function connectorOf(service: SimulatedService, clock: VirtualClock): Connector {
  const { members = 3, accounts = 0, targetsEndpoints = true, respond } = service;
  let turn = 0;
  const put = async ({ endpoint, random, sequence, ...context }: OperationContext): Promise<Outcome> => {
    const only = targetsEndpoints ? endpoint : undefined;
    const account = accounts === 0 ? undefined : (context.account ?? `account-${sequence % accounts}`);
    const draw = random.below(1_000_000) / 1_000_000;
    const failure = { failedAt: turn % members };
    for (let attempts = 1; ; attempts += 1) {
      const pod = only ?? turn++ % members;
      const code = respond?.({ pod, account, draw, ms: clock.nowUs() / 1000 });
      if (code === "declined" && only === undefined && attempts < members) continue;
      return {
        ok: code === undefined,
        ...(code && { code }),
        endpoint: pod,
        attempts,
        ...(attempts > 1 && failure),
        ...(account && { account }),
      };
    }
  };
  return { operations: { put }, ...(targetsEndpoints && { targetsEndpoints }), close: async () => undefined };
}

function podsAt({ members = 3, unready, flapsAtMs = [] }: SimulatedService, ms: number): PodRecord[] {
  const unreadyPeriods = flapsAtMs.map((fromMs) => ({ fromMs, toMs: fromMs + 5_000 })).filter(({ toMs }) => toMs <= ms);
  return Array.from({ length: members }, (_, ordinal) => {
    const isUnready = ordinal === 1 && unready !== undefined && ms >= unready.from && ms < unready.to;
    const container = { image: "node:1", digest: null, endedBefore: 0 };
    const containers = [
      { name: "node", ...container },
      { name: "validator", ...container, ...(isUnready && { unreadySinceMs: unready.from }) },
    ];
    const times = { seenAtMs: -1_000, readyAtMs: -1_000, goneAtMs: null, goneBecause: null };
    return {
      pod: `member-${ordinal}`,
      uid: `uid-${ordinal}`,
      node: "local",
      revision: "1",
      containers,
      ...times,
      ...(ordinal === 1 && unreadyPeriods.length > 0 && { unreadyPeriods }),
      ends: [],
    };
  });
}

const backendsOf = (members: number) =>
  Object.fromEntries(
    Array.from({ length: members }, (_, ordinal) => [`member-${ordinal}`, `http://member-${ordinal}`]),
  );

/** Runs the real recorder and judge of the return to normal on a virtual clock. */
export async function judgeService(service: SimulatedService) {
  const { members = 3, perSecond = 10, seed = 1, fault = faultMs, waive = [] } = service;
  const clock = new VirtualClock();
  const workload = { phases: { measure: loadMs } };
  const written = {
    network: { system: "kv", replicas: members },
    workload,
    observe: {},
    faults: [],
    actions: [],
    objectives: [],
    waive,
    recover: service.recoverMs,
  };
  const experiment = written as unknown as Experiment;
  const recovery = recoverySettingsOf(experiment, systemOf(experiment.network));
  const links = [{ from: "member-0", to: "member-1" }];
  const faults = (fault === null
    ? []
    : [
        { kind: "partition", links, actedAtMs: fault.from, healedAtMs: fault.to, members: [] },
      ]) as unknown as FaultEvidence[];
  const spec = {
    seed,
    workers: 1,
    arrival: { kind: "open", ratePerSecond: perSecond, process: "uniform" },
    timeoutMs: 2_000,
    operations: { put: 1 },
    phases: { warmupMs: 0, measureMs: loadMs, cooldownMs: 0 },
    endpoints: Array.from({ length: members }, (_, ordinal) => ({
      group: "member",
      ordinal,
      pod: `member-${ordinal}`,
      ...(ordinal === service.removed && { removed: true }),
    })),
    faults,
    recovery,
    ...(service.pageOf && { exposed: [{ name: "members-http", backends: backendsOf(members) }] }),
  } as unknown as RunSpec;
  const connector = connectorOf(service, clock);
  const unreadyPods = () =>
    podsAt(service, clock.nowUs() / 1000).filter((pod) => !isReadyPod(pod) || pod.unreadyPeriods);
  const status = async () => {
    if (clock.nowUs() < 1000 * (service.conductorDownUntilMs ?? 0)) throw new Error("connection refused");
    return { faults, unreadyPods: unreadyPods() };
  };
  const role = async ({ pod, ordinal }: Endpoint) => {
    const leader = service.leaderOf?.(ordinal, clock.nowUs() / 1000);
    return leader === undefined
      ? undefined
      : { pod, ordinal, role: "member", leader: leader === null ? null : `member-${leader}` };
  };
  const stop = new AbortController().signal;
  const worker = { spec, index: 0, connector, clock, startUs: 0, stop, over: stop, status };
  const request: typeof requestPage = async ({ url, limitMs }) => {
    const status = service.pageOf?.(Number(url.split("-")[1]), clock.nowUs() / 1000);
    if (status === "timeout") await sleepUntil(clock, clock.nowUs() + 1000 * limitMs);
    return status === undefined ? undefined : { path: "/", status };
  };
  const recorder = record(worker, recovery, service.leaderOf && role, request);
  const phase = new RecoveryPhase(worker, {
    plan: { spec, worker: 0, startUs: 0, endUs: 1000 * loadMs },
    watchSupply: async () => [],
    check: async (moment) => (await recorder.checkRecovery?.(moment)) ?? { pending: [] },
    completed: (done) => recorder.completed?.(done, false),
  });

  const work = async () => {
    for (let sequence = 0; sequence < (perSecond * loadMs) / 1000; sequence += 1) {
      const atUs = (1e6 * sequence) / perSecond;
      await sleepUntil(clock, atUs);
      const context = { sequence, random: seededRandom(seed, sequence), headers: {}, remainingMs: () => 2_000 };
      const outcome = (await connector.operations.put?.(context)) as Outcome;
      recorder.completed?.({ operation: "put", intendedUs: atUs, sentUs: atUs, completedUs: atUs, outcome }, true);
    }
    await sleepUntil(clock, 1000 * loadMs);
    return { recovery: await phase.run(), ...(await recorder.finish()) };
  };
  const recording = work();
  await clock.runUntil(recording);

  const endMs = clock.nowUs() / 1000;
  const events = { rows: 0, operations: [] };
  const judgement = judge({
    spec,
    experiment,
    faults,
    conductor: { faults, startAtMs: 0, members: { pods: podsAt(service, endMs) }, workers: [{ doneAtMs: endMs }] },
    workers: [{ events, result: { health: {}, recovery: (await recording).recovery } }],
    observations: [JSON.parse(JSON.stringify(await recording)).observations],
    totals: new Map([["put", {}]]),
    startAtMs: 0,
    measureFromMs: 0,
  } as unknown as AnalyzedRun);
  const { properties } = evaluateChecker(serviceRecovery, judgement, experiment);
  return {
    properties,
    blindSpots: judgement.blindSpots,
    verdict: decideVerdict({ failures: [], objectives: [], properties }).verdict,
    states: Object.fromEntries(properties.map(({ name, state }) => [name, state])),
    texts: Object.fromEntries(properties.map(({ name, text }) => [name, text])),
    /** The time that the run took after the load. */
    waitedMs: endMs - loadMs,
  };
}
