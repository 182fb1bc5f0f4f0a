import { comparedPods } from "../../schema/network/groups.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { BlockReader } from "../../workloads/core/connector.ts";
import type { LedgerConnector, LedgerReader } from "../../workloads/core/ledger-reader.ts";
import type { BuiltInRecorder, DriverWorker } from "../../workloads/core/recorder.ts";
import { AccountCheck } from "./account-check.ts";
import { AnswerCheck } from "./answer-check.ts";
import { HistoryCheck, type StateProbe } from "./history-check.ts";
import { LedgerFollower } from "./ledger-follower.ts";
import type { MemberCheck } from "./member-check.ts";
import { MemberVisits } from "./member-visits.ts";
import { newObservations } from "./observations.ts";
import { finishLimitMs, isLedgerProperty, lastCheckLimitMs } from "./properties.ts";
import { ReceiptCheck } from "./receipt-check.ts";

/** Each member is polled twice a second, and less often in a large network. */
const pollIntervalMs = (members: number): number => Math.max(500, 40 * members);
const pollsPerRound = 4;
/** Rounds are less frequent in a long run, which limits the size of the observations. */
const maxRounds = 300;

type Worker = Pick<DriverWorker, "spec" | "clock" | "startUs" | "stop" | "over"> & {
  readonly connector: Pick<LedgerConnector, "ledger">;
};
type Settings = NonNullable<RunSpec["state"]>;

/** Checks the members in rounds during the load, and once more after it. Only the first worker does this. */
export const record = (worker: Worker, settings: Settings, reader: BlockReader): BuiltInRecorder =>
  new StateRecorder(worker, settings, reader);

const balanceProbe =
  (ledger: LedgerReader): StateProbe =>
  (member, height) =>
    ledger.value(member, { field: "balance", account: ledger.accounts[0] ?? "" }, height);

class StateRecorder implements BuiltInRecorder {
  readonly #worker: Worker;
  readonly #settings: Settings;
  readonly #observed = newObservations();
  readonly #checks: MemberCheck[] = [];
  readonly #answers: AnswerCheck | undefined;
  readonly #members: readonly MemberVisits[];
  readonly #pollMs: number;
  readonly #ended = new AbortController();
  readonly #loops: Promise<void>[] = [];
  #peakFinal = 0;
  #round = 0;
  #nextRoundAtMs = 0;

  constructor(worker: Worker, settings: Settings, reader: BlockReader) {
    const pods = comparedPods(worker.spec.endpoints);
    const setup = { reader, depth: worker.spec.chain?.depth ?? 0, checks: this.#checks, observed: this.#observed };
    this.#worker = worker;
    this.#settings = settings;
    this.#pollMs = pollIntervalMs(pods.length);
    this.#members = pods.map((pod) => new MemberVisits(pod, setup));
    const { state } = reader;
    this.#answers = state && new AnswerCheck({ block: reader.block, state }, pods, this.#observed);
    if (this.#answers) this.#checks.push(this.#answers);
    // Reading blocks and receipts costs the members CPU, so waiving all their properties turns it off.
    const needsLedger = settings.properties.some((name) => isLedgerProperty(name) && !settings.waived.includes(name));
    const { ledger } = worker.connector;
    if (ledger && needsLedger) this.#followLedger(ledger);
    const probe = state ?? (ledger && balanceProbe(ledger));
    if (probe && settings.properties.includes("history")) this.#checks.push(new HistoryCheck(probe, this.#observed));
    this.#repeat(() => this.#startRoundIfDue());
    for (const member of this.#members) {
      this.#repeat(() => this.#poll(member), 0);
      this.#repeat(() => member.visit(this.#round, this.#nowMs));
    }
  }

  progress(): ReturnType<NonNullable<BuiltInRecorder["progress"]>> {
    const violated: string[] = this.#observed.differences.map(({ property }) => property);
    if (this.#answers?.hasConflict) violated.push(this.#answers.property);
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
    do await this.#sleep(this.#pollMs, stop);
    while (!stop.aborted && this.#nowMs < limitMs && !isFinished());
  }

  async finish() {
    this.#ended.abort();
    const idle = new AbortController();
    await Promise.race([Promise.all(this.#loops), this.#sleep(finishLimitMs, idle.signal)]);
    idle.abort();
    return { observations: structuredClone(this.#observed) };
  }

  #followLedger(reader: LedgerReader): void {
    const access = { reader, observed: this.#observed, ledger: () => follower.ledger };
    const receipts = new ReceiptCheck(access);
    const accounts = (["balances", "tokens"] as const)
      .filter((property) => this.#settings.properties.includes(property))
      .map((property) => new AccountCheck(property, access));
    const follower: LedgerFollower = new LedgerFollower({
      ...access,
      keys: accounts.flatMap(({ keys }) => keys),
      memberCount: this.#members.length,
      membersAt: (height) => this.#members.filter(({ final }) => final >= height).map(({ member }) => member),
      applied: (block, versions) => receipts.add(block, versions, this.#nowMs),
    });
    this.#checks.push(...accounts, receipts);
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
