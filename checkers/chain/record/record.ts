import type { RunSpec } from "../../../schema/run/spec.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { BlockReader } from "../../../workloads/core/connector.ts";
import type { LedgerConnector } from "../../../workloads/core/ledger-reader.ts";
import type { BuiltInRecorder, DriverWorker, RecoveryMoment, RecoveryState } from "../../../workloads/core/recorder.ts";
import { never } from "../../shared/liveness/limits.ts";
import { faultTimesOf, type LoadTimes, loadTimesOf } from "../../shared/liveness/timeline.ts";
import { finishLimitMs } from "../poll-timing.ts";
import type { WatchSummary } from "../read-observations.ts";
import { type SubjectTables, subjectTables } from "../subjects/context.ts";
import { termsOf } from "../terms.ts";
import { BlockIndex } from "./block-index.ts";
import { compareEarlierHistory } from "./earlier-history.ts";
import { LiveChain } from "./live-chain.ts";
import { rereadEntries } from "./log-reread.ts";
import type { MemberWatch } from "./member-watch.ts";
import { NetworkWatch } from "./network-watch.ts";
import { type ChainLog, newChainLog } from "./observation-log.ts";
import { checkChainRecovery } from "./recovery-check.ts";
import { TransactionWatch } from "./transaction-watch.ts";
import { ValidatorWatch } from "./validator-watch.ts";

/** The total number of final blocks to reread at the end, across all members. */
const rereadBlockCount = 400;
/** The maximum number of positions to read. It limits memory use if a log reports an implausibly large position. */
const maxPositions = 1_000_000;

type Worker = Pick<DriverWorker, "spec" | "index" | "clock" | "stop" | "over" | "startUs"> & {
  readonly connector?: Pick<LedgerConnector, "operatedPods">;
};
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
  readonly #live = new LiveChain();
  readonly #readsEnded = new AbortController();
  #waitFromUs: number | undefined;
  #waitUntilUs = Number.POSITIVE_INFINITY;
  #target = -1;
  readonly #load: LoadTimes;
  #faultsToMs = -never;
  #lastCheck: WatchSummary["lastCheck"];
  #hasRecovered = false;

  constructor(worker: Worker, settings: Settings, reader: BlockReader) {
    const { spec, clock, over } = worker;
    this.#worker = worker;
    this.#settings = settings;
    this.#load = loadTimesOf(spec, (worker.startUs ?? 0) / 1000);
    this.#log = newChainLog(worker.index);
    this.#transactions = new TransactionWatch(this.#log, (2 * spec.timeoutMs + 10_000) * 1000);
    this.#validators = worker.index === 0 ? new ValidatorWatch(this.#log, reader) : undefined;
    this.#index = new BlockIndex((member, height, { hash, transactions, validators }, isNew) => {
      this.#transactions.block({ height, hash }, { member, transactions }, isNew, clock.nowUs());
      const isOfRun = height > (this.#network.startHeight ?? height);
      if (isNew && isOfRun && worker.index === 0) this.#live.block(height, transactions, clock.nowUs());
      if (validators !== undefined) this.#validators?.block({ height, hash }, validators, clock.nowUs());
    });
    const signal = AbortSignal.any([over, this.#readsEnded.signal]);
    const heightTerm = termsOf(settings).height;
    const { depth, isArchive } = settings;
    const context = { reader, clock, depth, isArchive, heightTerm, log: this.#log, index: this.#index, signal };
    this.#network = new NetworkWatch(worker, context, settings.isLog === true, this.#validators);
  }

  completed: NonNullable<BuiltInRecorder["completed"]> = (operation) => {
    if (this.#settings.operations.includes(operation.operation)) this.#transactions.completed(operation);
  };

  progress(): ReturnType<NonNullable<BuiltInRecorder["progress"]>> {
    if (this.#worker.index !== 0) return {};
    return {
      heights: this.#network.watched.map(({ state, head }) => (state === "silent" || head < 0 ? null : head)),
      blocks: this.#live.progress(this.#network.watched, this.#worker.clock.nowUs()),
      ...(this.#index.conflicts.size > 0 && !this.#settings.allowsConflicts && { violation: true }),
    };
  }

  checkRecovery({ nowMs, settledMs, faults, unreadyPods }: RecoveryMoment): RecoveryState {
    const { spec, index } = this.#worker;
    const { startHeight } = this.#network;
    const { identities, sets } = this.#validators ?? {};
    const timeline = { ...this.#load, ...faultTimesOf(faults, unreadyPods), nowMs, continuesLoad: true };
    const rows = Object.fromEntries(subjectTables.map((name) => [name, this.#log[name].length]));
    this.#beginWait();
    this.#faultsToMs = timeline.faultsToMs;
    this.#lastCheck = { atMs: nowMs, settledMs, rows, setHeight: sets?.height };
    if (this.#hasDiverged()) return { pending: [], isOver: !this.#settings.allowsConflicts };
    if (spec.recovery === undefined || startHeight === null || timeline.faultsToMs === never) return { pending: [] };
    const tables = Object.fromEntries(subjectTables.map((name) => [name, this.#log[name].table])) as SubjectTables;
    const observed = { ...tables, startHeight, identities, validatorSets: sets && { height: sets.height } };
    const moment = { spec, chain: this.#settings, settings: spec.recovery, timeline, settledMs, observed };
    const state = checkChainRecovery(moment, index === 0);
    this.#hasRecovered = !state.isViolated && state.pending.length === 0 && !spec.recovery.waived.includes("recovery");
    return state;
  }

  /** Waits without load until the members can be compared, and the measured transactions are final or count as lost. */
  async afterLoad(extraMs = 0): Promise<void> {
    const { clock, stop } = this.#worker;
    const network = this.#network;
    const waitFromUs = this.#beginWait();
    const goal = { head: network.highest("head"), final: network.highest("final"), peak: network.peak };
    // A backlog drains only now, so a chain that has recovered gets the whole time again.
    this.#waitUntilUs = (this.#hasRecovered ? clock.nowUs() : waitFromUs) + (this.#settings.settleMs + extraMs) * 1000;
    do await sleepUntil(clock, clock.nowUs() + network.intervalUs, stop);
    while (!stop.aborted && !this.#isWaitOver() && !this.#hasDiverged() && !this.#isSettled(goal));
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
    const earlier = index === 0 && (await compareEarlierHistory(this.#worker.spec, members, clock));
    const { emptiedBody } = this.#transactions;
    cancel();
    const { empty = [], holes = [], breaks: [unlinked] = [] } = this.#index.classifyGaps();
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
      waitFromMs: (this.#waitFromUs ?? endUs) / 1000,
      endMs: endUs / 1000,
      isInterrupted: stop.aborted,
      ...(unreadEntries > 0 && { unreadEntries }),
      differentBodies: this.#transactions.differentBodies ?? null,
      ...(this.#transactions.conflictingBodies && { conflictingBodies: this.#transactions.conflictingBodies }),
      ...earlier,
      ...(emptiedBody && emptiedBody.atUs >= endUs && { lostContent: emptiedBody.text }),
      exampleTransaction: this.#transactions.example ?? null,
      blockProblems: Object.fromEntries(
        members.flatMap(({ endpoint, blocks }) => (blocks?.problem ? [[endpoint.ordinal, blocks.problem]] : [])),
      ),
      rows: Object.fromEntries(tables.map(([name, rows]) => [name, rows.length])),
      unfinalized: [...new Set(members.flatMap(unfinalizedBlocks))],
      ...(unreadHeight !== undefined && { unreadHeight }),
      ...(this.#index.ambiguousHeight !== undefined && { ambiguousHeight: this.#index.ambiguousHeight }),
      lastCheck: this.#lastCheck,
      holes: holes.map(({ member, from, to, timeUs }) => ({ member, from, to, seenAtMs: timeUs / 1000 })),
      ...(vanished.length > 0 && { vanished }),
      ...(orphans && { orphans }),
      ...(hasPruned.length > 0 && !isLog && !this.#settings.isArchive && { pruningMembers: hasPruned }),
      identityProblem: this.#validators?.identityProblems.values().next().value,
      identities: this.#validators?.identities ?? {},
      ...(this.#validators?.identityChanges.size && {
        identityChanges: [...this.#validators.identityChanges.values()],
      }),
      ...(this.#validators?.problem !== undefined && { validatorProblem: this.#validators.problem }),
      ...(sets && {
        validatorSets: {
          height: sets.height,
          problem: sets.problem,
          operatedPods: this.#worker.connector?.operatedPods ?? [],
        },
      }),
      ...(unlinked && { unlinkedHeight: unlinked.to + 1 }),
    };
    const files = tables.map(([name, rows]) => [`${name}.parquet`, (path: string) => rows.write(path)]);
    return { observations, files: Object.fromEntries(files) };
  }

  /** Notes the end of the measured load at the first call, and returns its time. */
  #beginWait(): number {
    if (this.#waitFromUs !== undefined) return this.#waitFromUs;
    // A replicated log may have been truncated, and must then grow back to its previous length.
    this.#target = Math.max(this.#settings.isLog ? this.#network.peak : -1, this.#network.highest("final"));
    this.#waitFromUs = this.#worker.clock.nowUs();
    return this.#waitFromUs;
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
  #isSettled(goal: Readonly<Record<"head" | "final" | "peak", number>>): boolean {
    const { depth, isLog, needsAllTransactions } = this.#settings;
    const network = this.#network;
    const { members } = network;
    const isFinal = ({ height, hash }: { readonly height: number; readonly hash: string }) =>
      members.some(({ head, blocks }) => height <= head && blocks?.finalAt(height) === hash);
    // A fault may empty a mempool, which decides nothing without an objective.
    const fromMs = isLog || needsAllTransactions ? -never : this.#faultsToMs;
    const head = network.highest("head");
    const final = network.highest("final");
    const hasReached = (member: MemberWatch): boolean =>
      member.state === "ok" &&
      member.head >= Math.max(goal.peak, member.head === member.final ? 0 : Math.min(goal.head, head)) &&
      (depth > 0 || member.final >= Math.max(goal.peak, Math.min(goal.final, final)));
    const isAtPeak = depth > 0 || final >= network.peak;
    return (
      isAtPeak && members.every(hasReached) && this.#transactions.areAllFinal(isFinal, fromMs, this.#load.loadToMs)
    );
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
