import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { isReadyPod, type PodRecord } from "../../schema/network/member-pods.ts";
import { connectorLogFile } from "../../schema/results/connector-program.ts";
import type { Progress, RunStatus } from "../../schema/run/conductor-api.ts";
import { type RunSpec, runSpecSchema } from "../../schema/run/spec.ts";
import { barrierLimitMs } from "../../schema/run/time-limits.ts";
import { conductorCaller, startConnector, stopConnector } from "../core/program/connector-host.ts";
import type { ProgramSession } from "../core/program/program-session.ts";
import { recordUserExceptions } from "../core/uncaught-exceptions.ts";
import { conductorResultOf, type FinalObservations } from "./conductor-result.ts";
import { RunDiagnostics } from "./diagnostics.ts";
import { EventWatch } from "./event-watch.ts";
import { releaseUnstarted } from "./faults/start.ts";
import { readEmptiedPods } from "./faults/wipe.ts";
import { findExternalChange, podNoticesOf } from "./interference.ts";
import { watchMemory } from "./memory-watch.ts";
import { awaitAgents } from "./network/await-agents.ts";
import { OutageWatch } from "./outage-watch.ts";
import { pause } from "./pause.ts";
import { PodWatch } from "./pod-watch.ts";
import { checkPrometheus } from "./prometheus.ts";
import { RequestError } from "./request-error.ts";
import { initialRunState, type RunState, type RunStore } from "./result-store.ts";
import { runDeadlineMs, runDurationMs, startLeadMs } from "./run-times.ts";
import { RunWorkers } from "./run-workers.ts";
import { prepareFaults, type RunDependencies, ScheduledFaults } from "./scheduled-faults.ts";
import { RunVersions } from "./upgrades/run-versions.ts";
import { SecondStartBarrier } from "./upgrades/second-start-barrier.ts";

/** How long unfinished faults may continue after all workers are done. */
const faultGraceMs = 5_000;

const abortedReason = "it was aborted";

/**
 * The lifecycle of one run, from the first worker joining to the conductor's results. Data that must survive a restart
 * is in `state`.
 */
export class Run {
  readonly spec: RunSpec;
  readonly store: RunStore;
  readonly diagnostics: RunDiagnostics;
  readonly #state: RunState;
  readonly #dependencies: RunDependencies;
  readonly #workers: RunWorkers;
  readonly #started = Promise.withResolvers<number | undefined>();
  readonly #allDone = Promise.withResolvers<void>();
  readonly #over = new AbortController();
  /** Cancels the faults of a run that is already invalid. */
  readonly #noFaults = new AbortController();
  /** Cancels the work after the load. */
  readonly #stopped = new AbortController();
  readonly #versions: RunVersions;
  readonly #outages: OutageWatch | undefined;
  readonly #userExceptions: ReturnType<typeof recordUserExceptions>;
  /** Undefined until the run starts. */
  #faults: ScheduledFaults | undefined;
  #secondStart: SecondStartBarrier | undefined;
  readonly #program: ProgramSession | undefined;
  #problem: string | undefined;
  /** Why the load is ending early. In contrast to `stop`, the workers still upload their results. */
  #endsEarly: string | undefined;
  /** A description of what is delaying the start, shown in the status. */
  #waitsFor: string | undefined;

  constructor(specText: string, state: RunState | undefined, store: RunStore, dependencies: RunDependencies) {
    this.spec = runSpecSchema.parse(JSON.parse(specText));
    this.store = store;
    this.#dependencies = dependencies;
    this.#state = state ?? initialRunState(this.spec);
    this.#workers = new RunWorkers(this.spec.run, this.#state.workers, dependencies.now);
    this.diagnostics = new RunDiagnostics(this.spec, this.#state, store, dependencies);
    this.#userExceptions = this.complete ? () => [] : recordUserExceptions();
    this.#program = this.complete ? undefined : startConnector(conductorCaller(this.spec.workers));
    this.#versions = new RunVersions(this.spec, this.#state, { ...dependencies, save: () => this.#save() });
    const probes = this.complete ? undefined : dependencies.probesOf?.(this.spec);
    this.#outages =
      probes && new OutageWatch(this.#state.outages, { ...dependencies, probes, save: () => this.#save() });
    this.#started.promise.catch(() => undefined);
    this.#resume();
  }

  get complete(): boolean {
    return this.#state.complete;
  }

  /**
   * Registers a worker and waits up to `limitMs` for the other workers.
   *
   * @returns the shared start time, or undefined if it is not known yet
   */
  async join(index: number, who: { readonly pod: string; readonly node: string }, limitMs: number) {
    const worker = this.#workers.require(index);
    if (worker.pod !== null && worker.pod !== who.pod) {
      throw new RequestError(409, `worker ${index} is already ${worker.pod}; ${who.pod} cannot replace it`);
    }
    this.#assertActive();
    let started = this.#started.promise;
    if (worker.joinedAtMs === null) {
      const nowMs = this.#dependencies.now();
      Object.assign(worker, { ...who, joinedAtMs: nowMs });
      if (this.#state.firstJoinAtMs === null) {
        this.#state.firstJoinAtMs = nowMs;
        void this.#abandonAtBarrier(nowMs + barrierLimitMs);
      }
      const isLast = this.#workers.missing.length === 0;
      await this.#save();
      if (isLast) started = this.#start().then(() => this.#started.promise);
    }
    this.#workers.markSeen(index);
    const startAtMs = await Promise.race([started, sleep(limitMs)]);
    if (startAtMs === undefined && this.complete) {
      throw new RequestError(410, `run ${this.spec.run} was abandoned: ${this.#problem ?? "not every worker joined"}`);
    }
    return startAtMs;
  }

  /**
   * Records a worker's progress report.
   *
   * @throws RequestError if the run has ended or is ending early, which makes the worker stop its load
   */
  progress(index: number, progress: Progress): void {
    this.#workers.require(index);
    this.#assertActive();
    this.#workers.markSeen(index, progress);
    this.diagnostics.observe(progress);
    if (this.spec.stopOnViolation === true && progress.violation === true) this.#endsEarly ??= "a violation";
    if (progress.connectorFailed || this.#program?.failed.aborted) {
      this.#endsEarly ??= "a failed connector";
      this.#noFaults.abort();
    }
    const change = index === 0 && this.#isWarmingUp() ? findExternalChange(this.spec, this.#state) : undefined;
    if (change !== undefined) this.endInWarmUp(change);
    if (this.#endsEarly) throw new RequestError(410, `run ${this.spec.run} ends early because of ${this.#endsEarly}`);
  }

  /**
   * Ends the load of a run that is already invalid. After the warm-up the run continues, because it may still find a
   * violation.
   */
  endInWarmUp(reason: string): void {
    if (!this.#isWarmingUp() || this.#endsEarly !== undefined) return;
    this.#state.endedInWarmUp = reason;
    this.#endsEarly = reason;
    this.#noFaults.abort();
  }

  #isWarmingUp(): boolean {
    const { startAtMs } = this.#state;
    return startAtMs !== null && this.#dependencies.now() < startAtMs + this.spec.phases.warmupMs;
  }

  /** @throws RequestError if the run is complete and the file is not already stored */
  assertOpenFor(path: string, kept: boolean): void {
    if (this.complete && !kept) {
      throw new RequestError(409, `run ${this.spec.run} was completed without ${path}; the file arrived too late`);
    }
  }

  /** Records that a worker is ready for its final checks, and returns true once it may start them. */
  reachSecondStart(index: number): boolean {
    this.#workers.require(index);
    this.#assertActive();
    if (this.#secondStart === undefined) throw new RequestError(409, `run ${this.spec.run} has not started`);
    if (this.#endsEarly || this.#problem) return true;
    return this.#secondStart.arrive([index, ...this.#workers.finished]);
  }

  async done(index: number): Promise<void> {
    const worker = this.#workers.require(index);
    this.#workers.markSeen(index);
    if (worker.doneAtMs !== null) {
      return;
    }
    if (this.complete) {
      throw new RequestError(409, `run ${this.spec.run} was completed without worker ${index}`);
    }
    if ((await this.store.locate(`workers/${index}/worker.json`)) === undefined) {
      throw new RequestError(409, `worker ${index} has not delivered worker.json`);
    }
    worker.doneAtMs = this.#dependencies.now();
    await this.#save();
    if (this.#workers.areAllDone) {
      this.#allDone.resolve();
    }
  }

  /** Records why the run has failed. Only the first reason is kept. */
  fail(problem: string): void {
    this.#problem ??= problem;
  }

  /**
   * Aborts the run and all its faults. The links are restored when this returns, and the run completes shortly
   * afterwards with the files uploaded so far. Workers learn of the abort with their next progress report.
   */
  async stop(): Promise<void> {
    if (this.complete) return;
    this.fail(abortedReason);
    this.#state.stopped = true;
    this.#stopped.abort();
    this.#over.abort();
    await this.#save().catch((error: unknown) =>
      log("error", "the conductor will resume this run after it restarts", {
        run: this.spec.run,
        error: messageOf(error),
      }),
    );
    if (this.#faults === undefined) await this.#abandon();
    else await this.#faults.endLinks();
  }

  status(): RunStatus {
    const nowMs = this.#dependencies.now();
    const { startAtMs } = this.#state;
    const notices = [...(this.#waitsFor === undefined ? [] : [this.#waitsFor]), ...podNoticesOf(this.#state)];
    const running = startAtMs !== null && nowMs < startAtMs + runDurationMs(this.spec);
    return {
      run: this.spec.run,
      state: this.complete ? "complete" : startAtMs === null ? "waiting" : running ? "running" : "collecting",
      startAtMs,
      nowMs,
      workers: this.#workers.status(),
      faults: this.#state.faults,
      ...(this.#problem === undefined ? {} : { problem: this.#problem }),
      ...(this.#versions.activity !== undefined && { activity: this.#versions.activity }),
      ...(notices.length > 0 && { notices }),
    };
  }

  /** Returns the records of the network's pods that exist and are not ready, or at some time were not. */
  unreadyPods(): PodRecord[] {
    return this.#state.pods.filter(
      (record) => record.goneAtMs === null && (!isReadyPod(record) || record.unreadyPeriods !== undefined),
    );
  }

  /** Resumes the run from its persisted state after a conductor restart. */
  #resume(): void {
    if (this.complete) {
      this.#started.resolve(this.#state.startAtMs ?? undefined);
      return;
    }
    this.#endsEarly = this.#state.endedInWarmUp;
    if (this.#endsEarly !== undefined) this.#noFaults.abort();
    if (this.#state.stopped) {
      this.fail(abortedReason);
      this.#over.abort();
    }
    if (this.#workers.areAllDone) {
      this.#allDone.resolve();
    }
    if (this.#state.startAtMs !== null) {
      this.#launch(this.#state.startAtMs);
    } else if (this.#state.stopped) {
      void this.#abandon();
    } else if (this.#workers.missing.length === 0) {
      void this.#start();
    } else if (this.#state.firstJoinAtMs !== null) {
      void this.#abandonAtBarrier(this.#state.firstJoinAtMs + barrierLimitMs);
    }
  }

  /** Runs the preflight checks and prepares the faults, then sets the start time and launches the run. */
  async #start(): Promise<void> {
    const hooks = { over: this.#over.signal, save: () => this.#save() };
    const notice = (text: string) => {
      this.#waitsFor = text;
    };
    await this.#program?.started;
    await this.#versions.beforeLoad(hooks.over);
    const refusal =
      (await checkPrometheus(this.spec, hooks.over)) ??
      (await awaitAgents(this.spec, this.#dependencies, { over: hooks.over, notice })) ??
      (await prepareFaults(this.spec, this.#state, this.#dependencies, hooks));
    this.#waitsFor = undefined;
    if (refusal !== undefined) {
      this.fail(refusal);
      return await this.stop();
    }
    // On a busy machine, the watch can list the pods only after the start. They would then count as absent.
    await PodWatch.recordOnce(this.spec.pods, this.#state.pods, { ...this.#dependencies, save: hooks.save });
    const startAtMs = Math.ceil(this.#dependencies.now() + startLeadMs(this.spec));
    this.#state.startAtMs = startAtMs;
    await this.#save();
    if (this.#over.signal.aborted) return;
    log("info", "all workers have joined", { run: this.spec.run, startAtMs });
    this.#launch(startAtMs);
  }

  #launch(startAtMs: number): void {
    this.#started.resolve(startAtMs);
    const over = AbortSignal.any([this.#over.signal, this.#noFaults.signal]);
    setMaxListeners(0, over); // Each member of a fault may add a listener.
    const events = new EventWatch({
      now: this.#dependencies.now,
      progress: () => this.#workers.latestProgress,
      prometheusUrl: this.spec.prometheusUrl,
    });
    this.#faults = new ScheduledFaults(this.spec, this.#state, startAtMs, this.#dependencies, {
      over,
      events,
      versions: this.#versions.pods,
      save: () => this.#save(),
      fail: (problem) => this.fail(problem),
    });
    this.#secondStart = new SecondStartBarrier({
      workers: this.spec.workers,
      faultsDone: this.#faults.done,
      over,
      restart: () => this.#versions.startAgain(over),
    });
    this.diagnostics.start(startAtMs, events.notice);
    void this.#end(startAtMs, this.#faults);
  }

  /** Completes the run when all workers are done, the run is stopped, or its deadline passes. */
  async #end(startAtMs: number, faults: ScheduledFaults): Promise<void> {
    const timer = new AbortController();
    const signal = AbortSignal.any([timer.signal, this.#over.signal]);
    const limitMs = runDeadlineMs(this.spec, startAtMs) - this.#dependencies.now();
    const late = pause(limitMs, signal);
    const sampling = watchMemory(this.spec, this.#state.pods, startAtMs, { ...this.#dependencies, over: signal });
    await Promise.race([this.#allDone.promise, late]);
    timer.abort();
    if (!this.#endsEarly) await Promise.race([faults.done, sleep(faultGraceMs)]);
    this.#over.abort();
    await this.#secondStart?.ended;
    const storeLogs = await this.diagnostics.endLogs();
    const memory = await sampling;
    const observed = { ...(await faults.end()), ...(memory.length > 0 && { memory }) };
    const logs = await storeLogs();
    const { signal: stopped } = this.#stopped;
    if (!this.#state.stopped) await this.#versions.examineStartFailure(stopped);
    const replays = this.#endsEarly || this.#problem ? undefined : await this.#versions.afterLoad(stopped);
    await this.#complete({ ...observed, ...(logs && { logs }), ...(replays && { replays }) });
  }

  async #abandonAtBarrier(atMs: number): Promise<void> {
    await Promise.race([
      this.#started.promise,
      sleep(Math.max(0, atMs - this.#dependencies.now()), undefined, { ref: false }),
    ]);
    if (this.#faults === undefined && !this.complete) {
      const { missing } = this.#workers;
      log("error", "workers are missing at the barrier; the run is abandoned", { run: this.spec.run, missing });
      await this.#abandon();
    }
  }

  /** Completes a run that never started. */
  async #abandon(): Promise<void> {
    this.#state.startAtMs = null;
    void releaseUnstarted({ ...this.#dependencies, spec: this.spec, over: this.#over.signal }, this.#state.faults);
    for (const fault of this.#state.faults) {
      fault.reason = "the run never started";
    }
    await this.#complete();
    this.#started.resolve(undefined);
  }

  async #complete(seen: FinalObservations = {}): Promise<void> {
    const outages = await this.#outages?.end();
    await this.#versions.restore();
    try {
      const emptiedPods = await readEmptiedPods(this.#dependencies.kubernetes, this.spec);
      const connector = this.#program?.report((this.#state.startAtMs ?? 0) + this.spec.phases.warmupMs);
      if (this.#program?.log) await this.store.saveText(connectorLogFile, this.#program.log);
      const observed = { ...seen, emptiedPods, connector, outages };
      const result = conductorResultOf(this.spec, this.#state, observed, this.#userExceptions());
      await this.store.saveText("conductor.json", `${JSON.stringify(result, null, 2)}\n`);
      this.#state.complete = true;
      await this.#save();
      log("info", "the run is complete", { run: this.spec.run });
    } catch (error) {
      this.fail(`the run's results could not be stored: ${messageOf(error)}`);
      log("error", "the run's results could not be stored", { run: this.spec.run, error: messageOf(error) });
    }
    if (this.#program !== undefined) stopConnector(this.#program);
  }

  /** @throws RequestError if the run has ended or was aborted */
  #assertActive(): void {
    if (this.complete || this.#over.signal.aborted) {
      throw new RequestError(410, `run ${this.spec.run} is over`);
    }
  }

  async #save(): Promise<void> {
    await this.store.saveState(this.#state);
  }
}
