import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { evaluateChecker } from "../../../analysis/checkers/properties.ts";
import type { WorkerFiles } from "../../../analysis/checkers/stored-observations.ts";
import { decideVerdict } from "../../../analysis/verdict.ts";
import { chain as chainChecker } from "../../../checkers/chain/checker.ts";
import { judge } from "../../../checkers/chain/judge/judge.ts";
import { type ChainObservations, readChainObservations } from "../../../checkers/chain/read-observations.ts";
import { record } from "../../../checkers/chain/record/record.ts";
import { chainSettingsOf } from "../../../checkers/chain/settings.ts";
import { recoverySettingsOf } from "../../../checkers/shared/liveness/settings.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { isTwinCopy, validatorFields } from "../../../schema/network/validators.ts";
import type { Objective } from "../../../schema/objectives/objectives.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../../schema/run/spec.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import {
  type BlockReader,
  type BlockValidators,
  NoBlockError,
  UnreadableResponseError,
} from "../../../workloads/core/connector.ts";
import type { BuiltInRecording } from "../../../workloads/core/recorder.ts";
import type { ValidatorSet } from "../../../workloads/core/validator-set.ts";
import type { PresetBlockReader } from "../../../workloads/core/whole-answers.ts";
import { uniformRandom } from "../random.ts";
import { VirtualClock } from "../virtual-clock.ts";

export const loadFromMs = 1_000;
export const loadToMs = 13_000;
export const settleMs = 30_000;
/** The latest end of the recovery phase. */
export const recoveryToMs = 100_000;

/** One member's view of the chain at one instant. From height `branch.from` on, its blocks belong to `branch`. */
export interface View {
  readonly head: number;
  /** Overrides the final height that the member reports. Applies only if the chain sets `reportsFinal`. */
  readonly final?: number;
  readonly branch?: { readonly name: string; readonly from: number };
  /** The number of recent blocks that the member keeps. */
  readonly keeps?: number;
  /** If true, the member returns blocks without their transactions. */
  readonly hasOnlyHeaders?: boolean;
  /** The member's log has no entry at position `missingEntry`, and has an altered entry at position `changes`. */
  readonly missingEntry?: number;
  readonly changes?: number;
}

/** A chain whose state is a function of time. Tests replace parts of it to introduce a defect. */
export interface SimulatedChain {
  /** The planned measure phase of a run that ended early. */
  readonly plannedMeasureMs?: number;
  members: number;
  /** The ordinals of the validators that have a twin: an extra member, numbered last, that uses the same identity. */
  twins?: readonly number[];
  /** Additional pod groups, each with one pod. These pods are numbered after the members. */
  groupPods?: readonly Pick<Endpoint, "group" | "followsChain">[];
  workers: number;
  blockMs: number;
  depth: number;
  /** If true, the members report a final height, which trails the head by `depth`. */
  reportsFinal: boolean;
  finalAtMost?: number;
  isLog?: true;
  isArchive?: boolean;
  heightAt(ms: number): number;
  /** Returns undefined while the member does not respond. */
  view(member: number, ms: number): View | undefined;
  hashOf(height: number, branch: string): string;
  parentOf?(height: number, member: number): string;
  /** Returns the validators that a block names. Member `n` is the validator `v<n>`, unless `hidesIdentities` is set. */
  validatorsIn?(height: number, member: number): BlockValidators;
  validatorSetAt?(height: number): ValidatorSet;
  operatedPods?: readonly string[];
  hidesIdentities?: true;
  /** Overrides the validator that a member reports. The request fails if this returns undefined. */
  identityOf?(member: number, ms: number): string | undefined;
  idOf?(sentMs: number): string;
  /** Returns the heights of the blocks that contain a transaction. */
  inclusionHeights(id: string, sentMs: number): number[];
  /** Overrides the transactions that `inclusionHeights` assigned to a block, so that branches can differ. */
  contentsOf?(height: number, branch: string, planned: (height: number) => string[]): string[];
  /** Returns a member's response latency. */
  latencyMs(member: number): number;
  /** The fraction of block requests that fail at random. */
  errors: number;
  faults: Partial<FaultEvidence>[];
  objectives: Partial<Objective>[];
  recover?: number;
  quorum?: string;
  waive?: string[];
  /** The operations that count as transactions. @default the one operation of the load */
  operations?: string[];
  isAcknowledged?(sentMs: number): boolean;
}

export function randomOf(seed: number) {
  const random = uniformRandom(seed * 7_919 + 1);
  for (let skipped = 0; skipped < 5; skipped += 1) random();
  const between = (min: number, max: number): number => min + Math.floor(random() * (max - min + 1));
  const oneOf = <Value>(...values: Value[]): Value => values[between(0, values.length - 1)] as Value;
  return { random, between, oneOf };
}

/** Returns a fault-free chain in which all members receive every block immediately. */
export function plainChain(changes: Partial<SimulatedChain> = {}, start = 5): SimulatedChain {
  const chain: SimulatedChain = {
    members: 4,
    workers: 1,
    blockMs: 1_000,
    depth: 0,
    reportsFinal: false,
    errors: 0,
    faults: [],
    objectives: [],
    heightAt: (ms) => start + Math.floor(Math.max(0, ms) / chain.blockMs),
    view: (_, ms) => ({ head: chain.heightAt(ms) }),
    hashOf: (height, branch) => `${branch}-${height}`,
    inclusionHeights: (_, sentMs) => [chain.heightAt(sentMs) + 1],
    latencyMs: () => 0,
    ...changes,
  };
  return chain;
}

/** Returns a correct chain with slow members, shallow reorgs, pruning, restarts, wipes, late starts and errors. */
export function healthyChain(seed: number): SimulatedChain {
  const { random, between, oneOf } = randomOf(seed);
  const depth = oneOf(0, 0, 2, 6);
  const chain = plainChain(
    {
      members: between(2, 6),
      workers: oneOf(1, 1, 1, 3),
      blockMs: oneOf(100, 300, 700, 1_000),
      depth,
      reportsFinal: depth > 0 && random() < 0.5,
      errors: oneOf(0, 0.03),
    },
    oneOf(0, 9, 5_000),
  );
  const traits = Array.from({ length: chain.members }, (_, member) => {
    const downMs = member > 0 && random() < 0.5 ? oneOf(-1, between(1_000, 7_000)) : Number.POSITIVE_INFINITY;
    // A lag of over 2 s is healthy only in a member that had it during the whole first third of the load.
    const maxDelayMs = downMs > loadFromMs + (loadToMs - loadFromMs) / 3 ? 3_000 : 1_000;
    return {
      delayMs: oneOf(0, 100, member === 0 ? 0 : maxDelayMs),
      latencyMs: oneOf(0, 0, 20, member === 0 ? 0 : 90),
      downMs,
      upMs: downMs + between(300, 5_000),
      isWiped: downMs < 0 || random() < 0.5,
      reorgEvery: depth + between(2, 6),
      reorgDepth: between(0, depth),
      ...(member > 1 && random() < 0.4 && { keeps: depth + Math.ceil(2_000 / chain.blockMs) }),
    };
  });
  chain.latencyMs = (member) => random() * (traits[member]?.latencyMs ?? 0);
  chain.inclusionHeights = (_, sentMs) => [chain.heightAt(sentMs) + between(1, 3)];
  chain.view = (member, ms) => {
    const { delayMs, downMs, upMs, isWiped, reorgEvery, reorgDepth, keeps } = traits[member] as (typeof traits)[0];
    if (ms >= downMs && ms < upMs) return undefined;
    const current = chain.heightAt(ms - delayMs);
    const restartedAt = isWiped || ms < upMs ? 0 : Math.max(0, chain.heightAt(downMs - delayMs) - 2);
    const synced = ms < upMs ? 1 : Math.min(1, (ms - upMs) / 2_000);
    const head = Math.floor(restartedAt + synced * (current - restartedAt));
    const from = head - (head % reorgEvery);
    const isOnSide = synced === 1 && head - from < reorgDepth;
    return { head, ...(keeps && { keeps }), ...(isOnSide && { branch: { name: `side${member}.${from}`, from } }) };
  };
  return chain;
}

/** Records a simulated chain under load with the real recorder, saves and reloads the recording, and evaluates it. */
export async function judgeSimulated(chain: SimulatedChain, seed = 1) {
  const clock = new VirtualClock();
  const { random } = randomOf(seed + 1_000);
  const contents = new Map<number, string[]>();
  const viewFor = async (member: number): Promise<View> => {
    const latencyMs = chain.latencyMs(member);
    if (latencyMs > 0) await sleepUntil(clock, clock.nowUs() + latencyMs * 1000);
    const view = chain.view(member, clock.nowUs() / 1000);
    if (view === undefined) throw new Error("connection refused");
    return view;
  };
  const { validatorsIn, validatorSetAt, identityOf } = chain;
  const reader: PresetBlockReader = {
    ...(validatorSetAt && { validatorSet: async (_, height) => validatorSetAt(height) }),
    head: async ({ ordinal }) => (await viewFor(ordinal)).head,
    ...(chain.reportsFinal && {
      final: async ({ ordinal }) => {
        const { head, final = head - chain.depth } = await viewFor(ordinal);
        if (final < 0) throw new UnreadableResponseError("finalized block not found");
        return Math.min(final, chain.finalAtMost ?? final);
      },
    }),
    block: async ({ ordinal }, height) => {
      const {
        head,
        branch,
        hasOnlyHeaders,
        missingEntry,
        changes,
        keeps = Number.POSITIVE_INFINITY,
      } = await viewFor(ordinal);
      if (chain.isLog && (height > head || height === missingEntry)) throw new NoBlockError("there is no entry");
      if (height === changes) return { hash: `changed-${height}`, transactions: [] };
      if (height > head || height <= head - keeps || random() < chain.errors)
        throw new UnreadableResponseError("no such block");
      const name = branch !== undefined && height >= branch.from ? branch.name : "main";
      const planned = (blockHeight: number) => contents.get(blockHeight) ?? [];
      const transactions = chain.contentsOf?.(height, name, planned) ?? planned(height);
      const parent = chain.parentOf?.(height, ordinal);
      return {
        hash: chain.hashOf(height, name),
        ...(parent && { parent }),
        transactions: hasOnlyHeaders ? [] : transactions,
        ...(validatorsIn && { validators: () => validatorsIn(height, ordinal) }),
      };
    },
    ...(!chain.hidesIdentities && { validator: async ({ ordinal, twin = ordinal }) => `v${Math.min(ordinal, twin)}` }),
    ...(identityOf && {
      validator: async ({ ordinal }) =>
        identityOf(ordinal, clock.nowUs() / 1000) ?? Promise.reject(new Error("no key")),
    }),
  };
  const spec = specOf(chain.members, chain.reportsFinal ? 0 : chain.depth, chain.twins);
  for (const pod of chain.groupPods ?? [])
    spec.endpoints.push({
      ...pod,
      pod: `member-${pod.group}-0`,
      ordinal: spec.endpoints.length,
      groupOrdinal: 0,
      url: "",
    });
  spec.faults = chain.faults as RunSpec["faults"];
  if (chain.isLog) spec.chain.isLog = true;
  if (chain.isArchive) spec.chain.isArchive = true;
  const send = (sentMs: number) => {
    const transaction = chain.idOf?.(sentMs) ?? `tx-${sentMs}`;
    for (const height of chain.inclusionHeights(transaction, sentMs))
      contents.set(height, [...(contents.get(height) ?? []), transaction]);
    return { transaction, ok: chain.isAcknowledged?.(sentMs) ?? true };
  };
  if (chain.operations) spec.chain.operations = chain.operations;
  const recordings = await recordLoad(spec, clock, reader, chain.workers, send, chain);
  const phases = { ...spec.phases, measureMs: chain.plannedMeasureMs ?? spec.phases.measureMs };
  return { ...(await judgeRecordings({ ...spec, phases }, recordings, chain)), endedAtMs: clock.nowUs() / 1000 };
}

/** Returns the times at which a worker sends a transaction, if the recovery phase lasts to its limit. */
export const sendTimes = (worker: number): number[] =>
  Array.from({ length: (recoveryToMs - loadFromMs) / 250 }, (_, index) => loadFromMs + worker + 250 * index);

/** Runs the real recorder of each worker on a virtual clock. */
export async function recordLoad(
  spec: ReturnType<typeof specOf>,
  clock: VirtualClock,
  reader: BlockReader,
  workers: number,
  send: (sentMs: number) => { readonly transaction: string; readonly ok: boolean; readonly sender?: string },
  conditions: Conditions & Pick<SimulatedChain, "operatedPods">,
): Promise<BuiltInRecording[]> {
  const { signal } = new AbortController();
  const experiment = experimentOf(spec, conditions);
  const system = systemOf(experiment.network);
  const faults = conditions.faults.map((fault) => ({ members: [], ...fault })) as FaultEvidence[];
  const { weights, needsAllTransactions } = chainSettingsOf(experiment, system);
  Object.assign(spec.chain, { weights, needsAllTransactions });
  spec.recovery = recoverySettingsOf(experiment, system);
  const work = Array.from({ length: workers }, async (_, index) => {
    const worker = { spec, index, clock, startUs: loadFromMs * 1000, stop: signal, over: signal };
    const recorder = record({ ...worker, connector: conditions }, spec.chain, reader);
    let violatedChecks = 0;
    for (const sentMs of sendTimes(index)) {
      await sleepUntil(clock, sentMs * 1000);
      if (sentMs >= loadToMs && (sentMs - index) % 1_000 === 0) {
        const state = await recorder.checkRecovery?.({ nowMs: sentMs, settledMs: sentMs, faults, unreadyPods: [] });
        violatedChecks += Number(state?.isViolated === true);
        if (violatedChecks > 2 || state?.pending.length === 0) break;
      }
      const { ok, ...transaction } = send(sentMs);
      const times = { intendedUs: sentMs * 1000, sentUs: sentMs * 1000, completedUs: sentMs * 1000 };
      const sent = { endpoint: 0, attempts: 1, ...transaction };
      const outcome = ok ? { ok, ...sent } : { ok, code: "timeout", ...sent };
      recorder.completed?.({ operation: "send", ...times, outcome }, sentMs < loadToMs);
    }
    await recorder.afterLoad?.();
    return await recorder.finish();
  });
  await clock.runUntil(Promise.all(work));
  return await Promise.all(work);
}

export const specOf = (members: number, depth: number, twins: readonly number[] = []) =>
  ({
    timeoutMs: 5_000,
    arrival: { kind: "open" },
    faults: [] as RunSpec["faults"],
    phases: { warmupMs: 0, measureMs: loadToMs - loadFromMs, cooldownMs: 0 },
    endpoints: Array.from({ length: members }, (_, ordinal) => ({
      ordinal,
      pod: `member-${ordinal}`,
      ...validatorFields(ordinal, { weights: Array(members - twins.length).fill(1), twins }),
    })),
    chain: { depth, settleMs, operations: ["send"] },
  }) as RunSpec & { readonly chain: NonNullable<RunSpec["chain"]> };

/** Writes the files of each worker, and reads them as the analysis does. */
export async function readRecordings(spec: RunSpec, recordings: BuiltInRecording[]): Promise<ChainObservations[]> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-chain-"));
  try {
    const observations = [];
    for (const [worker, { files = {}, observations: workerObservations }] of recordings.entries()) {
      for (const [name, write] of Object.entries(files)) await write(join(folder, name));
      const result = {
        worker,
        observations: { chain: JSON.parse(JSON.stringify(workerObservations)) },
      } as unknown as WorkerFiles["result"];
      observations.push(await readChainObservations({ spec, result, read: (name, read) => read(join(folder, name)) }));
    }
    return observations.filter((observation) => observation !== null);
  } finally {
    await rm(folder, { recursive: true });
  }
}

type Conditions = Pick<SimulatedChain, "faults" | "objectives" | "recover" | "waive" | "validatorsIn" | "quorum">;

/** The fields of `chain.block` that make the properties of validators apply. */
const namingBlock = { signers: "json.signers", evidence: "json.evidence" };

function experimentOf({ endpoints, phases, timeoutMs }: RunSpec, conditions: Conditions): Experiment {
  const { objectives, recover, waive, validatorsIn, quorum } = conditions;
  const replicas = endpoints.filter((pod) => !isTwinCopy(pod) && pod.groupOrdinal === undefined).length;
  return {
    network: { system: "custom", replicas, chain: { block: validatorsIn ? namingBlock : {}, quorum } },
    workload: { timeout: timeoutMs, phases: { measure: phases.measureMs } },
    faults: [],
    actions: [],
    objectives,
    recover,
    waive,
  } as unknown as Experiment;
}

/** Evaluates observations with the chain checker, and adds the verdict and the state of each property. */
export function judgeObserved(
  spec: ReturnType<typeof specOf>,
  observations: ChainObservations[],
  conditions: Conditions,
) {
  const objectives = conditions.objectives as Objective[];
  const experiment = experimentOf(spec, conditions);
  const faults = conditions.faults.map((fault) => ({ members: [], ...fault })) as FaultEvidence[];
  const run = {
    spec,
    experiment,
    faults,
    objectives,
    observations,
    measureFromMs: loadFromMs,
    startAtMs: loadFromMs,
    workers: [],
  };
  const judgement = judge(run, spec.chain);
  const { properties } = evaluateChecker(chainChecker, judgement, experiment);
  return {
    ...judgement,
    properties,
    verdict: decideVerdict({ failures: [], objectives: [], properties }).verdict,
    states: Object.fromEntries(properties.map(({ name, state }) => [name, state])),
    texts: Object.fromEntries(properties.map(({ name, text }) => [name, text])),
  };
}

export const judgeRecordings = async (
  spec: ReturnType<typeof specOf>,
  recordings: BuiltInRecording[],
  conditions: Conditions,
) => judgeObserved(spec, await readRecordings(spec, recordings), conditions);
