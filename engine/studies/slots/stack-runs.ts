import { resolve } from "node:path";
import {
  changesLinks,
  changesNodes,
  faultsNeed,
  hasAgentMemberFaults,
  holdsContainers,
} from "../../../components/workload/run-spec.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import { chartChangesOf } from "../../../schema/charts/additions.ts";
import type { InputError } from "../../../schema/errors.ts";
import { fileInputError } from "../../../schema/errors.ts";
import { holdsMembers } from "../../../schema/faults/faults.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { Claim } from "../../network/lease.ts";
import type { StackLocks } from "../../network/locks.ts";
import { stackName, withStoredOptions } from "../../network/pulumi/find-stack.ts";
import { destroyAfterRuns } from "../../run/clean-up/clean-up.ts";
import type { RunOutcome } from "../../run/judge/judge.ts";
import { programConfig } from "../../run/prepare/stack.ts";
import { targetName } from "../../run/prepare/target.ts";
import type { ReadyStack, RunRequest } from "../../run/request.ts";
import type { SetUpOptions } from "../../run/set-up.ts";
import { setUp } from "../../run/set-up.ts";
import type { RunOptions, Session } from "../../session.ts";
import { inSlot, slotName } from "./slot-names.ts";

/** Returns a key for the deployed part of an experiment. Experiments with equal keys can share a deployment. */
export const deploymentKeyOf = ({ experiment }: Pick<LoadedExperiment, "experiment">): string =>
  JSON.stringify([
    versionsOf(experiment),
    experiment.placement,
    experiment.maxCpuRequest,
    experiment.observe,
    changesLinks(experiment),
    holdsMembers(experiment),
    holdsContainers(experiment),
    hasAgentMemberFaults(experiment),
    changesNodes(experiment),
    faultsNeed(experiment, "own-file-system"),
    faultsNeed(experiment, "rollout"),
    faultsNeed(experiment, "eviction"),
    faultsNeed(experiment, "chart"),
    chartChangesOf(experiment),
  ]);

/** A place for one network of a command. */
export interface Slot {
  /** Slots are numbered from 1. */
  readonly number: number;
  /** The command's session, with a reporter that writes to the slot's progress line. */
  readonly session: Session;
  readonly locks: StackLocks;
  readonly networksBeside: () => number;
  /** Returns the highest CPU request in a new copy of the network, if it is to be lowered. */
  readonly maxCpuRequest?: () => number | undefined;
  execute(request: RunRequest): Promise<RunOutcome>;
}

export interface StackOptions extends RunOptions, Pick<SetUpOptions, "refusal" | "later"> {
  readonly claim: Claim;
  /** True if the command destroys a network that it deploys in the first slot. It always does so in the others. */
  readonly destroy: boolean;
}

/** Manages the stack of a slot that executes many runs. The network is redeployed only if a run needs a different one. */
export class StackRuns {
  protected readonly options: StackOptions;
  protected readonly slot: Slot;
  readonly #base: LoadedExperiment;
  #opened: ReadyStack | undefined;
  #deployment: string | undefined;
  /** The value for the slot's current network. A change would restart its members. */
  protected maxCpuRequest: number | undefined;

  /** @param base The experiment as written in its file */
  constructor(base: LoadedExperiment, options: StackOptions, slot: Slot) {
    this.#base = base;
    this.options = options;
    this.slot = slot;
    this.maxCpuRequest = slot.maxCpuRequest?.();
  }

  /** True if a run has been prepared, and its network is not the user's. */
  get isOwned(): boolean {
    return this.#opened?.network.isOwned === true;
  }

  /** Returns true if the experiment can reuse the network of the previous run. */
  isDeployed(loaded: LoadedExperiment): boolean {
    return this.#deployment === deploymentKeyOf(loaded);
  }

  /**
   * Destroys the slot's network and its data, so that the next run deploys a new one.
   *
   * @param refusal The error to throw if the network is the user's. Without it, the result is false in that case.
   */
  async discardNetwork(loaded: LoadedExperiment, refusal = this.options.refusal): Promise<boolean> {
    this.slot.session.signals.command.throwIfAborted();
    const { network, stack } = this.#opened ?? (await this.#setUp(loaded, refusal));
    if (await stack.isEmpty()) return true;
    const isDestroyed = await network.destroyIfOwned();
    if (isDestroyed) {
      this.#deployment = undefined;
      this.maxCpuRequest = this.slot.maxCpuRequest?.();
    } else if (refusal !== undefined) throw refusal;
    return isDestroyed;
  }

  /** Prepares the stack for a run of an experiment and returns the run's inputs. */
  async prepareRun(written: LoadedExperiment, run: string): Promise<RunRequest> {
    const { session, number, networksBeside } = this.slot;
    session.signals.command.throwIfAborted();
    const loaded = inSlot(written, number, this.maxCpuRequest);
    const reused = this.isDeployed(written) ? this.#opened : undefined;
    await reused?.stack.configure(await programConfig(loaded));
    const { stack, target } = reused ?? (await this.#setUp(written, this.options.refusal));
    const { results, drift } = this.options;
    return { loaded, stack, target, run, results: resolve(results), drift, networksBeside, ...session };
  }

  async #setUp(written: LoadedExperiment, refusal: Error | undefined): Promise<ReadyStack> {
    const { session, number, locks } = this.slot;
    const loaded = inSlot(written, number, this.maxCpuRequest);
    const { claim, destroy, later = [], ...options } = await withStoredOptions(written.experiment.name, this.options);
    const slotOf = number > 1 || destroy ? stackName(written.experiment.name, options) : undefined;
    // A further slot names its target, so that only the first one reports the choice.
    const bySlot =
      number === 1
        ? { refusal, later: this.#opened === undefined ? later : [] }
        : { refusal: slotTakenError(stackName(loaded.experiment.name, options)), target: targetName(options) };
    this.#opened = await setUp(loaded, { ...options, ...bySlot, claim: { ...claim, slotOf } }, locks, session);
    this.#deployment = deploymentKeyOf(written);
    return this.#opened;
  }

  /** Leaves the network to the user, so that no command destroys it. Returns the name of its stack. */
  async keep(): Promise<string> {
    await this.#opened?.network.leaveToUser(this.#opened.target.connection);
    return stackName(slotName(this.#base.experiment.name, this.slot.number), this.options);
  }

  /** Restores the stack's configuration to the base experiment. With `destroy`, it destroys a network that it owns. */
  async close(destroy: boolean): Promise<void> {
    if (this.#opened === undefined) return;
    const { number, session } = this.slot;
    await this.#opened.stack.configure(await programConfig(inSlot(this.#base, number)));
    if (!destroy) return;
    // The stack of a further slot stays temporary until it is removed.
    await (number === 1 ? destroyAfterRuns(this.#opened, session.reporter) : this.#opened.network.destroyIfOwned());
  }
}

function slotTakenError(stack: string): InputError {
  const fix = `Run \`orrery destroy ${stack}\` if it is no longer needed.`;
  return fileInputError("--parallel", `the stack ${stack} is deployed, so a slot cannot use its name.`, fix);
}
