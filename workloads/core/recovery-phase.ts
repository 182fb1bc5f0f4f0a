import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Progress } from "../../schema/run/conductor-api.ts";
import { sleepUntil } from "./clock.ts";
import type { LoadPlan } from "./load.ts";
import type { Machine } from "./machine.ts";
import type { DriverWorker, PendingSubject, RecoveryMoment, RecoveryOperation, RecoveryState } from "./recorder.ts";
import { RecoveryLoad } from "./recovery-load.ts";

/** The outcome is checked less often as the phase gets longer, because each check reads all observations. */
const checkInterval = { minMs: 250, maxMs: 5_000, shareOfPhase: 0.1, timesItsCost: 5 };
/** After a violation, the other subjects get this time to reach their own deadlines. */
const afterViolationMs = 10_000;
/** The phase stops waiting for a conductor or for another worker that has been silent for this long. */
const silenceLimitMs = 20_000;

export interface RecoveryHooks {
  readonly plan: LoadPlan;
  readonly watchSupply: Machine["watchSupply"];
  /** Applies the rule for recovery to the observations of all recorders. */
  check(moment: RecoveryMoment): Promise<RecoveryState>;
  completed(operation: RecoveryOperation): void;
  /** Takes the measurements that further operations would distort. It is called only if the load continues. */
  readonly beforeLoad?: (() => Promise<unknown>) | undefined;
}

type Worker = Pick<DriverWorker, "spec" | "index" | "connector" | "clock" | "stop" | "status">;
type Status = Awaited<ReturnType<Worker["status"]>>;

/**
 * Continues the load after the measure phase until the recorders of all workers know whether the network has recovered.
 * If they already do, it sends nothing.
 */
export class RecoveryPhase {
  /** Undefined until the measured load has ended. */
  progress: Progress["recovery"];
  readonly #worker: Worker;
  readonly #hooks: RecoveryHooks;
  #status: Status | undefined;
  #sender: RecoveryLoad | undefined;
  #fromMs = 0;
  #violatedAtMs: number | undefined;

  constructor(worker: Worker, hooks: RecoveryHooks) {
    this.#worker = worker;
    this.#hooks = hooks;
  }

  get hung(): number {
    return this.#sender?.load.hung ?? 0;
  }

  async run(): Promise<NonNullable<WorkerResult["recovery"]>> {
    const { spec, clock, stop } = this.#worker;
    const ended = new AbortController();
    const supply = this.#hooks.watchSupply(this.#hooks.plan.startUs, ended.signal);
    this.#fromMs = this.#nowMs;
    const limitMs = this.#fromMs + (spec.recovery?.limitMs ?? 0);
    let sending: Promise<void> | undefined;
    await this.#readStatus();
    let last = await this.#check();
    try {
      while (!stop.aborted && !this.#sender?.load.isStopped && this.#nowMs < limitMs) {
        const others = this.#otherWorkers();
        // A read of the measured load must not see a write that its history lacks.
        const isMeasuring = others.includes(undefined);
        const isNeeded = last.pending.length > 0 || others.some((other) => other?.waitsFor !== undefined);
        if (!isNeeded && !isMeasuring) break;
        const defersLoad = this.#hooks.beforeLoad !== undefined && last.isStartup;
        if (sending === undefined && isNeeded && !isMeasuring && !defersLoad) {
          await this.#hooks.beforeLoad?.();
          this.#sender = new RecoveryLoad(this.#hooks.plan, this.#worker.connector, clock, this.#hooks.completed);
        }
        if (this.#sender !== undefined) {
          this.#sender.targets = last.pending.flatMap(({ target }) => target ?? []);
          sending ??= this.#sender.load.run();
          sending.catch(() => ended.abort()); // The error is thrown where the load is awaited.
        }
        await this.#pause(last.tookMs);
        await this.#readStatus();
        if (last.pending.length > 0) last = await this.#check();
      }
    } finally {
      this.#report([]);
      this.#sender?.load.stop();
      ended.abort();
    }
    if (stop.aborted && spec.stopOnViolation) this.#sender?.load.abandon();
    await sending;
    const { nowMs: checkedAtMs, settledMs } = last;
    return { fromMs: this.#fromMs, checkedAtMs, settledMs, hasLoad: sending !== undefined, supply: await supply };
  }

  get #nowMs(): number {
    return this.#worker.clock.nowUs() / 1000;
  }

  async #check() {
    const { spec } = this.#worker;
    const nowMs = this.#nowMs;
    const settledMs = Math.min(nowMs, (this.#sender?.load.oldestDueUs ?? Number.POSITIVE_INFINITY) / 1000);
    const { faults = [], unreadyPods = [] } = this.#status ?? {};
    const state = await this.#hooks.check({ nowMs, settledMs, faults, unreadyPods });
    this.#violatedAtMs = state.isViolated ? (this.#violatedAtMs ?? nowMs) : undefined;
    const isDecided = state.isOver || nowMs - (this.#violatedAtMs ?? nowMs) >= afterViolationMs;
    const untilMs = this.#fromMs + silenceLimitMs;
    const lacksFaults = this.#status === undefined && spec.faults.length > 0 && nowMs < untilMs;
    const pending: readonly PendingSubject[] = lacksFaults
      ? [{ name: "the conductor", untilMs }]
      : state.pending.filter(() => !isDecided);
    this.#report(pending);
    return { nowMs, settledMs, pending, isStartup: state.isStartup, tookMs: this.#nowMs - nowMs };
  }

  #report([first, ...others]: readonly PendingSubject[]): void {
    this.progress = {
      ...(first && { waitsFor: { name: first.name, untilMs: first.untilMs, others: others.length } }),
      ...(this.#violatedAtMs !== undefined && { isViolated: true }),
    };
  }

  /** Returns the progress of each other worker that is still active. */
  #otherWorkers(): Progress["recovery"][] {
    const isHeard = (atMs: number | null) => atMs !== null && this.#nowMs - atMs < silenceLimitMs;
    return (this.#status?.workers ?? [])
      .filter(({ index, doneAtMs, lastSeenAtMs }) => index !== this.#worker.index && !doneAtMs && isHeard(lastSeenAtMs))
      .map(({ progress }) => progress?.recovery);
  }

  async #readStatus(): Promise<void> {
    if (this.#worker.stop.aborted) return;
    try {
      this.#status = await this.#worker.status();
    } catch (error) {
      log("warn", "the state of the faults and the pods could not be read", { error: messageOf(error) });
    }
  }

  #pause(checkMs: number): Promise<void> {
    const { minMs, maxMs, shareOfPhase, timesItsCost } = checkInterval;
    const wantedMs = Math.max(minMs, shareOfPhase * (this.#nowMs - this.#fromMs), timesItsCost * checkMs);
    return sleepUntil(this.#worker.clock, 1000 * (this.#nowMs + Math.min(maxMs, wantedMs)), this.#worker.stop);
  }
}
