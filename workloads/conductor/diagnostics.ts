import { writeFile } from "node:fs/promises";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { type LogLine, logFile } from "../../schema/logs/log-format.ts";
import {
  type CaptureRecord,
  type Diagnostics,
  diagnosticsFile,
  diagnosticsSchema,
  diagnosticsVersion,
} from "../../schema/results/diagnostics.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { ConductorResult } from "../../schema/results/run-files.ts";
import type { DiagnosticsRequest, Progress } from "../../schema/run/conductor-api.ts";
import { exemptPods, type RunSpec } from "../../schema/run/spec.ts";
import type { Kubernetes } from "./kubernetes.ts";
import { startLogs } from "./logs/start-logs.ts";
import type { RunState, RunStore } from "./result-store.ts";

interface DiagnosticsDependencies {
  readonly kubernetes: Pick<Kubernetes, "logLines" | "pod" | "exec">;
  readonly now: () => number;
}

/** Saves what explains a failed run: the members' logs, and the items of `capture`. */
export class RunDiagnostics {
  readonly #spec: RunSpec;
  readonly #state: RunState;
  readonly #store: RunStore;
  readonly #dependencies: DiagnosticsDependencies;
  #logs: ReturnType<typeof startLogs> | undefined;
  #atViolation: Promise<void> | undefined;
  #afterVerdict: Promise<void> | undefined;
  #knownExits = 0;

  constructor(spec: RunSpec, state: RunState, store: RunStore, dependencies: DiagnosticsDependencies) {
    this.#spec = spec;
    this.#state = state;
    this.#store = store;
    this.#dependencies = dependencies;
  }

  /** @param notice Called with each line that members write from now on */
  start(startAtMs: number, notice: (line: LogLine) => void): void {
    if (this.#spec.logs === undefined) return;
    const nowMs = this.#dependencies.now();
    this.#logs = startLogs(this.#spec, this.#spec.logs, {
      pods: this.#state.pods,
      store: this.#store,
      kubernetes: this.#dependencies.kubernetes,
      fromMs: Math.min(nowMs, startAtMs),
      notice: (line) => line.atMs >= nowMs && notice(line),
    });
    this.#logs.catch(() => undefined); // `endLogs` reports the error.
  }

  /** Starts the capture when a worker first reports a violation, or when a member has crashed. */
  observe({ violation, recovery }: Progress): void {
    if (this.#atViolation !== undefined || !(violation || recovery?.isViolated || this.#hasNewCrash())) return;
    const atMs = this.#dependencies.now();
    void this.#logs?.then(({ spool }) => spool.momentsMs.push(atMs)).catch(() => undefined);
    this.#atViolation = this.#capture("violation", false).catch((error: unknown) =>
      log("error", "the capture at the first violation failed", { run: this.#spec.run, error: messageOf(error) }),
    );
  }

  /** Reads the last log lines. Returns a function that stores them, which can take long and needs no member. */
  async endLogs(): Promise<() => Promise<ConductorResult["logs"]>> {
    const ending = this.#logs?.then(({ reader }) => reader.end());
    await Promise.allSettled([ending]);
    return async () => {
      await this.#atViolation;
      try {
        const logs = await this.#logs;
        if (logs === undefined) return undefined;
        await this.#storeLogs([]);
        const problem = logs.spool.problem ?? (await ending);
        return { fromMs: logs.fromMs, ...(problem !== undefined && { problem }) };
      } catch (error) {
        this.#logs = undefined;
        return { problem: `they could not be stored: ${messageOf(error)}` };
      }
    };
  }

  /** Takes the last capture, and selects the log lines again with the times of the violations. It does so only once. */
  afterVerdict({ momentsMs, isDestroyed }: DiagnosticsRequest): Promise<void> {
    const { capture, logs } = this.#spec;
    this.#afterVerdict ??= this.#capture("end", capture?.goroutines ?? (isDestroyed && logs !== undefined))
      .then(() => this.#storeLogs(momentsMs))
      .finally(() => this.release());
    return this.#afterVerdict;
  }

  /** Deletes the lines that were not selected. */
  async release(): Promise<void> {
    this.#logs = undefined;
    await this.#store.removeSpool();
  }

  #hasNewCrash(): boolean {
    const { pods, ...state } = this.#state;
    const exits = pods.reduce((sum, { ends }) => sum + ends.length, 0);
    if (exits === this.#knownExits) return false;
    this.#knownExits = exits;
    const exempt = exemptPods(this.#spec);
    const changes = podChanges({ spec: this.#spec, conductor: { ...state, members: { pods } } });
    const crashes = changes.filter(({ by, pod }) => by === "itself" && !exempt.includes(pod));
    return crashes.length > (this.#spec.recovery?.normal?.restarts ?? 0);
  }

  async #storeLogs(momentsMs: readonly number[]): Promise<void> {
    if (this.#logs === undefined) return;
    const { reader, spool } = await this.#logs;
    spool.momentsMs.push(...momentsMs);
    const omitted = await spool.writeTo(await this.#store.partialPath(logFile));
    await this.#store.finish(logFile);
    await this.#writeIndex({ omittedLines: [...reader.unread, ...omitted] });
    if (omitted.length === 0) this.#logs = undefined; // No later selection can add a line.
  }

  async #capture(occasion: CaptureRecord["occasion"], withGoroutines: boolean): Promise<void> {
    const plan = this.#spec.capture;
    if (plan === undefined || (plan.items.length === 0 && !withGoroutines)) return;
    const { captures } = await this.#readIndex();
    if (captures.some((earlier) => earlier.occasion === occasion)) return; // The conductor has restarted since.
    // Imported lazily, because requests load the expression library and most runs pass.
    const { captureMembers } = await import("./capture/capture-members.ts");
    const context = { ...this.#dependencies, spec: this.#spec, plan, store: this.#store, occasion };
    const added = await captureMembers(this.#state.pods, withGoroutines, context);
    await this.#writeIndex({ captures: [...captures, ...added] });
  }

  async #readIndex(): Promise<Diagnostics> {
    const text = await this.#store.readFile(diagnosticsFile);
    return text === undefined
      ? { schema: diagnosticsVersion, omittedLines: [], captures: [] }
      : diagnosticsSchema.parse(JSON.parse(text.toString()));
  }

  async #writeIndex(changes: Partial<Diagnostics>): Promise<void> {
    const text = `${JSON.stringify({ ...(await this.#readIndex()), ...changes }, null, 2)}\n`;
    await writeFile(await this.#store.partialPath(diagnosticsFile), text, { flush: true });
    await this.#store.finish(diagnosticsFile);
  }
}
