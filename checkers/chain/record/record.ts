import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { BlockReader } from "../../../workloads/core/connector.ts";
import type { BuiltInRecorder, DriverWorker } from "../../../workloads/core/recorder.ts";
import { endOfFaults, faultPeriods } from "../../shared/fault-periods.ts";
import { endOfStart } from "../../shared/operation-history.ts";
import { findTrailingFinality } from "../finality-lag.ts";
import { finishLimitMs } from "../poll-timing.ts";
import type { WatchSummary } from "../read-observations.ts";
import { recurringHalts } from "../recurring-halts.ts";
import { termsOf } from "../terms.ts";
import { BlockIndex } from "./block-index.ts";
import { rereadEntries } from "./log-reread.ts";
import type { MemberWatch } from "./member-watch.ts";
import { NetworkWatch } from "./network-watch.ts";
import { type ChainLog, newChainLog } from "./observation-log.ts";
import { TransactionWatch } from "./transaction-watch.ts";
import { ValidatorWatch } from "./validator-watch.ts";

/** The total number of final blocks to reread at the end, across all members. */
const rereadBlockCount = 400;
/** The maximum number of positions to read. It limits memory use if a log reports an implausibly large position. */
const maxPositions = 1_000_000;

type Worker = Pick<DriverWorker, "spec" | "index" | "clock" | "stop" | "over" | "startUs" | "status">;
type Settings = NonNullable<RunSpec["chain"]>;

/** Watches the members from before the load until they have caught up and the worker's transactions are final. */
export const record = (worker: Worker, settings: Settings, reader: BlockReader): BuiltInRecorder =>
  new ChainRecorder(worker, settings, reader);

class ChainRecorder implements BuiltInRecorder {
  readonly #worker: Worker;
  readonly #settings: Settings;
  readonly #log: ChainLog;
  readonly #transactions: TransactionWatch;
  readonly #index: BlockIndex;
  readonly #network: NetworkWatch;
  /** Only the first worker watches the validators. */
  readonly #validators: ValidatorWatch | undefined;
  readonly #readsEnded = new AbortController();
  /** The scheduled times of the last operation and of the last failed transaction. */
  #lastDueUs = 0;
  #lastFailedUs = 0;
  #waitFromUs = 0;
  #waitUntilUs = Number.POSITIVE_INFINITY;
  #target = -1;
  readonly #startMs: number;
  readonly #loadEndMs: number;
  #faultsEndMs = Number.NEGATIVE_INFINITY;
  /** The heights that every member must reach before the settle period can end early. */
  #goal: { readonly head: number; readonly final: number; readonly peak: number } | undefined;

  constructor(worker: Worker, settings: Settings, reader: BlockReader) {
    const { spec, clock, over } = worker;
    this.#worker = worker;
    this.#settings = settings;
    this.#startMs = (worker.startUs ?? 0) / 1000;
    this.#loadEndMs = this.#startMs + spec.phases.warmupMs + spec.phases.measureMs;
    this.#log = newChainLog(worker.index);
    this.#transactions = new TransactionWatch(this.#log, (2 * spec.timeoutMs + 10_000) * 1000);
    this.#validators = worker.index === 0 ? new ValidatorWatch(this.#log, reader) : undefined;
    this.#index = new BlockIndex((member, height, { hash, transactions, validators }, isNew) => {
      this.#transactions.block({ height, hash }, { member, transactions }, isNew, clock.nowUs());
      if (validators !== undefined) this.#validators?.block({ height, hash }, validators, clock.nowUs());
    });
    const signal = AbortSignal.any([over, this.#readsEnded.signal]);
    const heightTerm = termsOf(settings).height;
    const { depth, isArchive } = settings;
    const context = { reader, clock, depth, isArchive, heightTerm, log: this.#log, index: this.#index, signal };
    this.#network = new NetworkWatch(worker, context, settings.isLog === true, this.#validators);
  }

  completed: NonNullable<BuiltInRecorder["completed"]> = (operation) => {
    this.#lastDueUs = Math.max(this.#lastDueUs, operation.intendedUs);
    if (!this.#settings.operations.includes(operation.operation)) return;
    this.#transactions.completed(operation);
    if (!operation.outcome.ok) this.#lastFailedUs = Math.max(this.#lastFailedUs, operation.intendedUs);
  };

  progress(): ReturnType<NonNullable<BuiltInRecorder["progress"]>> {
    if (this.#worker.index !== 0) return {};
    return {
      heights: this.#network.watched.map(({ state, head }) => (state === "silent" || head < 0 ? null : head)),
      ...(this.#index.conflicts.size > 0 && !this.#settings.allowsConflicts && { violation: true }),
    };
  }

  async afterLoad(extraMs = 0): Promise<void> {
    const { clock, stop } = this.#worker;
    const network = this.#network;
    if (this.#worker.index === 0) {
      if (this.#worker.spec.faults.length > 0) await this.#readEndOfFaults();
      network.lags.steadyFromMs = Math.max(this.#faultsEndMs, endOfStart(this.#startMs, this.#loadEndMs));
    }
    this.#waitFromUs = clock.nowUs();
    this.#waitUntilUs = this.#waitFromUs + (this.#settings.settleMs + extraMs) * 1000;
    // A replicated log may have been truncated, and must then grow back to its previous length.
    this.#target = this.#settings.isLog ? Math.max(network.peak, network.highest("final")) : network.highest("final");
    do await sleepUntil(clock, clock.nowUs() + network.intervalUs, stop);
    while (!stop.aborted && !this.#isWaitOver() && !this.#isSettled());
  }

  async finish() {
    const { clock, stop, index } = this.#worker;
    const { isLog } = this.#settings;
    const { members } = this.#network;
    const endUs = clock.nowUs();
    const cancel = clock.schedule(endUs + (stop.aborted ? 0 : finishLimitMs * 1000), () => this.#readsEnded.abort());
    await this.#network.end();
    await Promise.all(
      members.map((member) => member.finish(isLog ? 1 : Math.max(5, rereadBlockCount / members.length))),
    );
    const unreadEntries = isLog && index === 0 ? await this.#rereadLog() : 0;
    cancel();
    const { empty = [], holes: [hole] = [], breaks: [unlinked] = [] } = this.#index.classifyGaps();
    for (const { member, timeUs, from, to } of empty)
      this.#log.chain_gaps.add({ member, time_us: timeUs, from_height: from, to_height: to });
    const vanished = members.flatMap(({ endpoint, vanished }) =>
      vanished && !isLog ? { member: endpoint.ordinal, ...vanished } : [],
    );
    const tables = Object.entries(this.#log);
    const orphans = this.#index.firstOrphan();
    const hasPruned = members.filter((member) => member.hasPruned).map(({ endpoint }) => endpoint.ordinal);
    const unreadHeight = this.#network.highestUnread();
    const sets = this.#validators?.sets;
    const observations: WatchSummary = {
      startHeight: this.#network.startHeight,
      target: this.#target,
      waitFromMs: this.#waitFromUs / 1000,
      endMs: endUs / 1000,
      isInterrupted: stop.aborted,
      ...(unreadEntries > 0 && { unreadEntries }),
      differentBodies: this.#transactions.differentBodies ?? null,
      ...(this.#transactions.conflictingBodies && { conflictingBodies: this.#transactions.conflictingBodies }),
      exampleTransaction: this.#transactions.example ?? null,
      blockProblems: Object.fromEntries(
        members.flatMap(({ endpoint, blocks }) => (blocks?.problem ? [[endpoint.ordinal, blocks.problem]] : [])),
      ),
      rows: Object.fromEntries(tables.map(([name, rows]) => [name, rows.length])),
      lastDueMs: this.#lastDueUs / 1000,
      unfinalized: [...new Set(members.flatMap(unfinalizedBlocks))],
      ...(unreadHeight !== undefined && { unreadHeight }),
      ...(this.#index.ambiguousHeight !== undefined && { ambiguousHeight: this.#index.ambiguousHeight }),
      ...(hole && { hole: { member: hole.member, from: hole.from, to: hole.to } }),
      lags: this.#network.lags.summary(endUs / 1000),
      ...(vanished.length > 0 && { vanished }),
      ...(orphans && { orphans }),
      ...(hasPruned.length > 0 && !isLog && !this.#settings.isArchive && { pruningMembers: hasPruned }),
      identities: this.#validators?.identities ?? {},
      ...(this.#validators?.problem !== undefined && { validatorProblem: this.#validators.problem }),
      ...(sets && { validatorSets: { height: sets.height, problem: sets.problem } }),
      ...(unlinked && { unlinkedHeight: unlinked.to + 1 }),
    };
    const files = tables.map(([name, rows]) => [`${name}.parquet`, (path: string) => rows.write(path)]);
    return { observations, files: Object.fromEntries(files) };
  }

  async #readEndOfFaults(): Promise<void> {
    try {
      const { faults, unreadyPods = [] } = await this.#worker.status();
      this.#faultsEndMs = endOfFaults(faultPeriods(faults, unreadyPods));
    } catch (error) {
      log("warn", "the end of the faults is unknown, so the end of the load is assumed", { error: messageOf(error) });
      this.#faultsEndMs = this.#loadEndMs;
    }
  }

  #isWaitOver(): boolean {
    return this.#worker.clock.nowUs() >= this.#waitUntilUs;
  }

  /**
   * Returns true if the members have diverged. In a log, a replaced entry is permanent, whereas a chain can include a
   * transaction again after a fork has healed.
   */
  #hasDiverged(): boolean {
    return this.#worker.index === 0 && (this.#settings.isLog ? this.#index.conflicts.size > 0 : this.#network.isForked);
  }

  /** Returns true if waiting longer would add no evidence. */
  #isSettled(): boolean {
    if (this.#hasDiverged()) return true;
    const network = this.#network;
    const { members } = network;
    const isFinal = ({ height, hash }: { readonly height: number; readonly hash: string }) =>
      members.some(({ head, blocks }) => height <= head && blocks?.finalAt(height) === hash);
    if (!this.#transactions.areAllFinal(isFinal) || network.progressAtUs < this.#progressNeededAfterUs()) return false;
    if (this.#transactions.mayBeShutOut) return false;
    const head = network.highest("head");
    const final = network.highest("final");
    this.#goal ??= { head, final, peak: network.peak };
    const goal = this.#goal;
    const hasReached = (member: MemberWatch): boolean =>
      member.state === "ok" &&
      member.head >= Math.max(goal.peak, Math.min(goal.head, head)) &&
      (this.#settings.depth > 0 || member.final >= Math.max(goal.peak, Math.min(goal.final, final)));
    const nowMs = this.#worker.clock.nowUs() / 1000;
    if (!members.every(hasReached) || !network.lags.areAllKeepingUp(this.#waitFromUs / 1000, nowMs)) return false;
    const isFinalityBehind = (): boolean =>
      final < network.peak || findTrailingFinality(network.steps.head, network.steps.final) !== undefined;
    if (this.#settings.depth === 0 && isFinalityBehind()) return false;
    const timesMs = network.steps.final.map(({ atMs }) => atMs);
    const halts = recurringHalts(timesMs, this.#settings.depth, network.lags.steadyFromMs, nowMs);
    return halts.length === 0 && !this.#awaitsValidator(isFinal);
  }

  #awaitsValidator(isFinal: (block: { readonly height: number; readonly hash: string }) => boolean): boolean {
    const { spec, clock } = this.#worker;
    if (this.#validators === undefined || this.#settings.allowsSilence) return false;
    return this.#validators.awaitsValidator(
      (block) => block.height > (this.#network.startHeight ?? 0) && isFinal(block),
      { faultsEndMs: this.#faultsEndMs, loadEndMs: this.#loadEndMs, nowMs: clock.nowUs() / 1000 },
      spec,
    );
  }

  /**
   * Returns the time after which the chain must have finalized a block before the settle period can end. A transaction
   * that failed after the last final block suggests a halt, so the recorder waits to see whether the chain resumes.
   * Without transactions, a chain that has produced blocks must produce another one after the last operation.
   */
  #progressNeededAfterUs(): number {
    if (this.#log.chain_transactions.length > 0) return this.#lastFailedUs;
    const mayBeIdle = this.#network.progressAtUs === 0 && this.#settings.operations.length > 0;
    return mayBeIdle ? 0 : this.#lastDueUs;
  }

  /**
   * Rereads a replicated log from the responsive members and returns the number of failed reads. Entries beyond a
   * member's own end of the log are skipped, unless the log has shrunk on all members and the settle period is over.
   */
  async #rereadLog(): Promise<number> {
    const { members, peak, startHeight } = this.#network;
    const responsive = members.filter(({ state }) => state === "ok");
    const isOver = responsive.length === members.length && (this.#hasDiverged() || this.#isWaitOver());
    const end = this.#network.highest("final");
    const base = members[0]?.blocks?.base ?? 1;
    const length = Math.min(Math.max(end, isOver ? peak : 0) - base + 1, maxPositions);
    const positions = Array.from({ length }, (_, offset) => base + offset).filter(
      (position) => position > (startHeight ?? 0) || this.#index.hasFinal(position),
    );
    // A member that never had an entry cannot have lost it, and must not appear to differ from the members that had it.
    const shouldReread = (position: number, { final, blocks }: MemberWatch): boolean =>
      position <= final || (position > end && (blocks?.hasEverHadBlock(position) || !this.#index.hasFinal(position)));
    const rereads = responsive.map((member) => ({ member, own: positions.filter((one) => shouldReread(one, member)) }));
    const unread = await Promise.all(rereads.map(({ member, own }) => rereadEntries(member, own)));
    return unread.reduce((sum, count) => sum + count, 0);
  }
}

/** Returns the hashes of a member's blocks above its final height. */
function unfinalizedBlocks({ head, final, blocks }: MemberWatch): string[] {
  const length = Math.min(head - final, maxPositions);
  return Array.from({ length }, (_, offset) => blocks?.hashAt(head - offset) || []).flat();
}
