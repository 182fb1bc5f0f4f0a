/** The slots of one command on a cluster: their pool, their stacks and their progress. */

import { allFinished } from "../../../analysis/all-finished.ts";
import { lackedCpu } from "../../../analysis/checks/cpu-starvation.ts";
import { isFailingProperty } from "../../../analysis/verdict.ts";
import { messageOf } from "../../../schema/errors.ts";
import { hasInitialData } from "../../../schema/saved/layout.ts";
import type { NetworkLease } from "../../network/lease.ts";
import { acquireNetwork } from "../../network/lease.ts";
import type { StackLocks } from "../../network/locks.ts";
import { withStackLocks } from "../../network/locks.ts";
import { stackName } from "../../network/pulumi/find-stack.ts";
import { configuredStacks, storedSettings } from "../../network/pulumi/stack-file.ts";
import type { RunOutcome } from "../../run/judge/judge.ts";
import type { RunRequest } from "../../run/request.ts";
import { executeRun } from "../../run/run.ts";
import type { Session } from "../../session.ts";
import { slotName } from "./slot-names.ts";
import { SlotPool } from "./slot-pool.ts";
import { SlotProgress } from "./slot-progress.ts";
import { runAndResize, type SlotRequest, type SlotSize } from "./slot-sizing.ts";
import type { Slot } from "./stack-runs.ts";

/** A repetition must not hide a violation, so a run that found one always counts. */
export const isInvalidForLackOfCpu = ({ summary, analysis }: RunOutcome): boolean =>
  summary.verdict === "invalid" && !summary.properties?.some(isFailingProperty) && lackedCpu(summary, analysis.data);

export class ClusterSlots {
  readonly pool: SlotPool;
  readonly progress: SlotProgress;
  readonly #request: SlotRequest;
  readonly #locks: StackLocks;
  readonly #session: Session;
  readonly #slots = new Map<number, Slot>();
  #isSized: boolean;
  #maxCpuRequest: number | undefined;

  constructor(request: SlotRequest, locks: StackLocks, session: Session) {
    const { reporter, signals } = session;
    this.#request = request;
    this.#locks = locks;
    this.#session = session;
    this.#isSized = request.parallel === 1;
    this.progress = new SlotProgress(reporter);
    this.pool = new SlotPool({
      reporter,
      release: (slot) => this.#release(slot),
      followsCpu: request.parallel === "auto",
      mayDependOnName: request.experiments.some(({ experiment }) => hasInitialData(experiment.network)),
      signal: signals.command,
    });
  }

  /**
   * Returns a function that gives each slot its own value, such as the manager of its stack. A slot that the pool has released
   * gets a new one.
   */
  perSlot<Value>(create: (slot: Slot) => Value): (number: number) => Value {
    const values = new WeakMap<Slot, Value>();
    return (number) => {
      const slot = this.slot(number);
      const value = values.get(slot) ?? create(slot);
      values.set(slot, value);
      return value;
    };
  }

  /** The number of runs that are worth submitting at once. The pool has one slot until the first run has started. */
  get expected(): number {
    const { parallel } = this.#request;
    return this.#isSized || parallel === "auto" ? this.pool.limit : parallel;
  }

  slot(number: number): Slot {
    const slot = this.#slots.get(number) ?? {
      number,
      session: { ...this.#session, reporter: this.progress.reporterOf(number) },
      locks: this.#locks,
      networksBeside: () => this.pool.networksBeside(number),
      maxCpuRequest: () => this.#maxCpuRequest,
      execute: (request) => this.#execute(number, request),
    };
    this.#slots.set(number, slot);
    return slot;
  }

  /** Returns the names of the stacks that a slot may deploy. */
  stacksOf(slot: number): string[] {
    const { experiments, options } = this.#request;
    return [...new Set(experiments.map(({ experiment }) => stackName(slotName(experiment.name, slot), options)))];
  }

  async #execute(slot: number, request: RunRequest): Promise<RunOutcome> {
    let hasResized = false;
    const resize = ({ slots, maxCpuRequest }: SlotSize): void => {
      hasResized = true;
      this.#maxCpuRequest = maxCpuRequest;
      this.pool.resize(slots);
    };
    const isFirst = !this.#isSized;
    this.#isSized = true;
    try {
      const { reporter } = this.#session;
      const outcome = await (isFirst
        ? runAndResize(this.#request, { resize, limit: () => this.pool.limit, reporter }, request, executeRun)
        : executeRun(request));
      this.progress.finishRun(slot);
      return outcome;
    } catch (error) {
      // The next run provides the measurement instead.
      if (isFirst && !hasResized && this.#request.parallel === "auto") this.#isSized = false;
      throw error;
    }
  }

  /**
   * Destroys the networks that earlier commands have left behind.
   *
   * @param keptSlots The slots that hold the results of interrupted runs
   */
  async removeLeftovers(keptSlots: readonly number[] = []): Promise<void> {
    const own = this.stacksOf(1);
    const kept = keptSlots.flatMap((slot) => this.stacksOf(slot));
    const left: NetworkLease[] = [];
    for (const name of await configuredStacks("slotOf")) {
      if (kept.includes(name) || !own.includes((await storedSettings(name)).slotOf ?? "")) continue;
      const network = await acquireNetwork(name, this.#locks, this.#session);
      if (await network.isTemporary()) left.push(network);
    }
    if (left.length === 0) return;
    this.#session.reporter.info(
      `destroying what an earlier command left behind: ${left.map(({ stack }) => stack.name).join(", ")}`,
    );
    await allFinished(left.map((network) => network.destroyIfTemporary()));
  }

  /** Destroys the networks of all slots but the first, which its user may want to keep. */
  async releaseCopies(): Promise<void> {
    this.progress.outlook = undefined;
    const copies = [...this.#slots.keys()].filter((slot) => slot > 1);
    await allFinished(copies.map((slot) => this.#release(slot)));
    // Each new stack became the one that plain `pulumi` commands use.
    const [own] = this.stacksOf(1);
    if (copies.length === 0 || own === undefined) return;
    const { stack } = await acquireNetwork(own, this.#locks, this.#session);
    if (await stack.load()) await stack.select();
  }

  async #release(slot: number): Promise<void> {
    const { session } = this.slot(slot);
    this.progress.begin(slot, "destroying its network");
    for (const name of this.stacksOf(slot)) {
      if ((await storedSettings(name)).slotOf === undefined) continue; // The stack is the user's, or was never created.
      await (await acquireNetwork(name, this.#locks, session)).destroyIfTemporary();
    }
    this.#slots.delete(slot);
    this.progress.remove(slot);
  }
}

/**
 * Runs `body` with slots, and then destroys the networks of all but the first. An interrupt leaves them to the next command.
 *
 * @throws InputError if another command is using the slots of one of the experiments
 */
export async function withClusterSlots<Result>(
  request: SlotRequest,
  session: Session,
  body: (slots: ClusterSlots) => Promise<Result>,
): Promise<Result> {
  const { reporter, signals } = session;
  const advice = "the same command or `orrery gc` removes the networks that are left";
  return await withStackLocks(async (locks) => {
    const slots = new ClusterSlots(request, locks, session);
    for (const stack of slots.stacksOf(1)) await locks.take(stack, { isStudy: true });
    try {
      return await body(slots);
    } finally {
      if (signals.command.aborted) reporter.info(advice);
      else await slots.releaseCopies().catch((error: unknown) => reporter.warn(`${messageOf(error)}\n${advice}`));
      slots.progress.stop();
    }
  });
}
