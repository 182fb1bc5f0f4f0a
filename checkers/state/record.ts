import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { comparedPods } from "../../schema/network/groups.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { LedgerConnector, LedgerReader } from "../../workloads/core/ledger-reader.ts";
import { seededRandom, shuffled } from "../../workloads/core/random.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import type { PresetBlockReader } from "../../workloads/core/whole-answers.ts";
import { limits } from "../shared/liveness/limits.ts";
import { AccountCheck, keysOf } from "./account-check.ts";
import { AnswerCheck } from "./answer-check.ts";
import { DivergenceWatch } from "./divergence-watch.ts";
import { HistoryCheck } from "./history-check.ts";
import { requireState } from "./ledger-check.ts";
import { LedgerFollower } from "./ledger-follower.ts";
import type { MemberCheck } from "./member-check.ts";
import { MemberVisits } from "./member-visits.ts";
import { newObservations } from "./observations.ts";
import { finishLimitMs, isLedgerProperty, lastCheckLimitMs } from "./properties.ts";
import { ReceiptCheck, receiptFieldsIn } from "./receipt-check.ts";
import { readerOfRules } from "./rules-reader.ts";
import { TagCheck } from "./tag-check.ts";
import { WholeAnswerCheck } from "./whole-answer-check.ts";

/** Each member is polled twice a second, and less often in a large network. */
const pollIntervalMs = (members: number): number => Math.max(500, 40 * members);
const pollsPerRound = 4;
/** The interval for testing whether the last checks are finished, which sends no request. */
const finishPollMs = 100;
/** Rounds are less frequent in a long run, which limits the size of the observations. */
const maxRounds = 300;

type Worker = Pick<DriverWorker, "spec" | "clock" | "startUs" | "stop" | "over" | "status"> & {
  readonly connector: Pick<LedgerConnector, "ledger" | "stateRules" | "chainTraits" | "costIncreases">;
};
type Settings = NonNullable<RunSpec["state"]>;

/** Checks the members in rounds during the load, and once more after it. Only the first worker does this. */
export const record = (worker: Worker, settings: Settings, reader: PresetBlockReader): BuiltInRecorder =>
  new StateRecorder(worker, settings, reader);

class StateRecorder implements BuiltInRecorder {
  readonly #worker: Worker;
  readonly #settings: Settings;
  readonly #observed = newObservations();
  readonly #checks: MemberCheck[] = [];
  readonly #answers: AnswerCheck | undefined;
  #wholeAnswers: WholeAnswerCheck | undefined;
  #divergence: DivergenceWatch | undefined;
  readonly #members: readonly MemberVisits[];
  readonly #pollMs: number;
  readonly #ended = new AbortController();
  readonly #loops: Promise<void>[] = [];
  #isSplit = false;
  #peakFinal = 0;
  #round = 0;
  #nextRoundAtMs = 0;

  constructor(worker: Worker, settings: Settings, reader: PresetBlockReader) {
    const pods = comparedPods(worker.spec.endpoints);
    const setup = { reader, depth: worker.spec.chain?.depth ?? 0, checks: this.#checks, observed: this.#observed };
    this.#worker = worker;
    this.#settings = settings;
    this.#pollMs = pollIntervalMs(pods.length);
    this.#members = pods.map((pod) => new MemberVisits(pod, setup));
    const { state } = reader;
    this.#answers = state && new AnswerCheck({ block: reader.block, state }, pods, this.#observed);
    if (this.#answers) this.#checks.push(this.#answers);
    // The other checks cost the members CPU, so waiving their properties turns them off.
    const needed = settings.properties.filter((name) => !settings.waived.includes(name));
    const { stateRules, chainTraits, ledger = stateRules && readerOfRules(stateRules, reader) } = worker.connector;
    Object.assign(this.#observed, JSON.parse(JSON.stringify(chainTraits ?? {})));
    if (needed.includes("answers")) this.#compareWholeAnswers(reader);
    if (ledger && needed.some(isLedgerProperty)) this.#followLedger(ledger, reader.wholeAnswers?.mayDiffer ?? []);
    if (ledger && needed.includes("tags")) {
      const tokens = settings.properties.includes("tokens") ? keysOf.tokens(ledger) : [];
      this.#checks.push(
        new TagCheck(ledger, shuffled([...keysOf.balances(ledger), ...tokens], seededRandom(0)), this.#observed),
      );
    }
    const probe = state ?? (ledger && ((member: Endpoint, height: number) => requireState(ledger, member, height)));
    if (probe && needed.includes("history")) this.#checks.push(new HistoryCheck(probe, this.#observed));
    this.#repeat(() => this.#startRoundIfDue());
    for (const member of this.#members) {
      this.#repeat(() => this.#poll(member), 0);
      this.#repeat(() => member.visit(this.#round, this.#nowMs));
    }
  }

  progress(): ReturnType<NonNullable<BuiltInRecorder["progress"]>> {
    const isExpected = (property: string) => property === "balances" && this.#observed.feeMismatch !== undefined;
    const violated: string[] = this.#observed.differences
      .map(({ property }) => property)
      .filter((one) => !isExpected(one));
    if (this.#answers?.hasConflict) violated.push(this.#answers.property);
    if (this.#isSplit) violated.push("answers");
    return violated.some((property) => !this.#settings.waived.includes(property)) ? { violation: true } : {};
  }

  async afterLoad(): Promise<void> {
    const { stop } = this.#worker;
    if (stop.aborted) return;
    const limitMs = this.#nowMs + lastCheckLimitMs;
    await Promise.all(this.#members.map((member) => this.#poll(member)));
    this.#observed.end = { atMs: this.#nowMs, height: this.#peakFinal };
    const required = this.#checks.filter(({ property }) => !this.#settings.waived.includes(property));
    const isFinished = () => required.every((check) => this.#members.every(({ member }) => check.isFinished(member)));
    this.#startRoundIfDue();
    await this.#sleep(this.#pollMs, stop);
    while (!stop.aborted && this.#nowMs < limitMs && !isFinished()) await this.#sleep(finishPollMs, stop);
  }

  async finish() {
    this.#ended.abort();
    const idle = new AbortController();
    await Promise.race([Promise.all(this.#loops), this.#sleep(finishLimitMs, idle.signal)]);
    idle.abort();
    const differences = [...(this.#divergence?.differences ?? []), ...this.#observed.differences];
    const costIncreases = this.#worker.connector.costIncreases?.();
    return {
      observations: structuredClone({ ...this.#observed, differences, ...(costIncreases && { costIncreases }) }),
    };
  }

  #compareWholeAnswers(blocks: PresetBlockReader): void {
    const reader = blocks.wholeAnswers;
    if (reader === undefined) return;
    const pods = this.#members.map(({ member }) => member);
    const isArchive = this.#worker.spec.chain?.isArchive === true;
    this.#wholeAnswers = new WholeAnswerCheck({ blocks, reader, isArchive }, pods, this.#observed);
    this.#checks.push(this.#wholeAnswers);
    if (reader.execution === undefined) return;
    const divergence = new DivergenceWatch(blocks, reader.execution, this.#members);
    this.#divergence = divergence;
    this.#repeat(async () => {
      await divergence.update(this.#nowMs);
      this.#isSplit = await this.#hasPermanentSplit(divergence);
      await this.#sleep((pollsPerRound - 1) * this.#pollMs, this.#ended.signal);
    });
  }

  async #hasPermanentSplit(divergence: DivergenceWatch): Promise<boolean> {
    if (divergence.differences.length === 0) return false;
    const { spec } = this.#worker;
    try {
      const faults = spec.faults.length === 0 ? [] : (await this.#worker.status()).faults;
      return divergence.isPermanent(this.#nowMs, faults, spec.chain?.settleMs ?? limits.settleMs);
    } catch (error) {
      log("warn", "the state of the faults could not be read", { error: messageOf(error) });
      return false;
    }
  }

  #followLedger(reader: LedgerReader, fieldNames: readonly string[]): void {
    const mayDiffer = receiptFieldsIn(fieldNames);
    const access = { reader, observed: this.#observed, ledger: () => follower.ledger };
    const receipts = new ReceiptCheck(access, mayDiffer);
    const accounts = (["balances", "tokens"] as const)
      .filter((property) => this.#settings.properties.includes(property))
      .map((property) => new AccountCheck(property, access));
    const follower: LedgerFollower = new LedgerFollower({
      ...access,
      keys: accounts.flatMap(({ keys }) => keys),
      memberCount: this.#members.length,
      mayDiffer,
      membersAt: (height) => this.#members.filter(({ final }) => final >= height).map(({ member }) => member),
      applied: (block, versions) => receipts.add(block, versions, this.#nowMs),
    });
    this.#checks.push(...accounts, ...(this.#settings.properties.includes("receipts") ? [receipts] : []));
    this.#repeat(() => follower.advanceTo(Math.max(0, this.#sharedFinal), this.#ended.signal));
  }

  async #poll(member: MemberVisits): Promise<void> {
    await member.poll();
    const { heads } = this.#observed;
    if (member.head > (heads.at(-1)?.height ?? -1)) heads.push({ height: member.head, atMs: this.#nowMs });
    this.#peakFinal = Math.max(this.#peakFinal, this.#sharedFinal);
  }

  #startRoundIfDue(): void {
    if (this.#sharedFinal < 0 || (this.#nowMs < this.#nextRoundAtMs && this.#observed.end === undefined)) return;
    const { warmupMs, measureMs } = this.#worker.spec.phases;
    this.#nextRoundAtMs = this.#nowMs + Math.max(pollsPerRound * this.#pollMs, (warmupMs + measureMs) / maxRounds);
    this.#answers?.sample(this.#sharedFinal);
    this.#wholeAnswers?.samples.advanceTo(this.#sharedFinal, this.#nowMs, this.#observed.end !== undefined);
    this.#round += 1;
  }

  /** The highest height that is final at two members, or at the only member. */
  get #sharedFinal(): number {
    const [highest = -1, second = highest] = this.#members.map(({ final }) => final).sort((one, other) => other - one);
    return second;
  }

  get #nowMs(): number {
    return this.#worker.clock.nowUs() / 1000;
  }

  #sleep(ms: number, signal: AbortSignal): Promise<void> {
    return sleepUntil(this.#worker.clock, (this.#nowMs + ms) * 1000, signal);
  }

  /** Repeats a task, by default from the start of the load. Each task has its own loop, so that a silent member delays no other. */
  #repeat(task: () => void | Promise<void>, fromUs = this.#worker.startUs ?? 0): void {
    const signal = AbortSignal.any([this.#ended.signal, this.#worker.over]);
    const loop = async (): Promise<void> => {
      await sleepUntil(this.#worker.clock, fromUs, signal);
      for (; !signal.aborted; await this.#sleep(this.#pollMs, signal)) await task();
    };
    this.#loops.push(loop());
  }
}
