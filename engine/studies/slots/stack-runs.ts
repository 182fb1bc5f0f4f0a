import { resolve } from "node:path";
import {
  changesLinks,
  changesNodes,
  faultsNeed,
  hasAgentMemberFaults,
  holdsContainers,
  holdsMembers,
} from "../../../components/workload/run-spec.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import { fileInputError } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { openStack, stackName, withStoredOptions } from "../../network/pulumi/find-stack.ts";
import { configureStack, storedSettings } from "../../network/pulumi/stack-file.ts";
import { destroyAfterRuns } from "../../run/clean-up/clean-up.ts";
import type { RunOutcome } from "../../run/judge/judge.ts";
import { programConfig } from "../../run/prepare/stack.ts";
import { targetName } from "../../run/prepare/target.ts";
import type { ReadyStack, RunRequest } from "../../run/request.ts";
import { setUp } from "../../run/run.ts";
import type { RunOptions, Session } from "../../session.ts";
import { inSlot, slotName } from "./slot-names.ts";

/** Returns a key for the deployed part of an experiment. Experiments with equal keys can share a deployment. */
export const deploymentKeyOf = ({ experiment }: Pick<LoadedExperiment, "experiment">): string =>
  JSON.stringify([
    versionsOf(experiment),
    experiment.placement,
    experiment.observe,
    changesLinks(experiment),
    holdsMembers(experiment),
    holdsContainers(experiment),
    hasAgentMemberFaults(experiment),
    changesNodes(experiment),
    faultsNeed(experiment, "own-file-system"),
  ]);

/** A place for one network of a command. */
export interface Slot {
  /** Slots are numbered from 1. */
  readonly number: number;
  /** The command's session, with a reporter that writes to the slot's progress line. */
  readonly session: Session;
  readonly networksBeside: () => number;
  execute(request: RunRequest): Promise<RunOutcome>;
}

export interface StackOptions extends RunOptions {
  /** True if the command destroys a network that it deploys in the first slot. It always does so in the others. */
  readonly destroy?: boolean;
}

/** Manages the stack of a slot that executes many runs. The network is redeployed only if a run needs a different one. */
export class StackRuns {
  protected readonly options: StackOptions;
  protected readonly slot: Slot;
  readonly #base: LoadedExperiment;
  #opened: ReadyStack | undefined;
  #deployment: string | undefined;

  /** @param base The experiment as written in its file */
  constructor(base: LoadedExperiment, options: StackOptions, slot: Slot) {
    this.#base = base;
    this.options = options;
    this.slot = slot;
  }

  /** True if a network that was not temporary existed before the first run. Undefined until that run is prepared. */
  get wasDeployed(): boolean | undefined {
    return this.#opened?.wasDeployed;
  }

  /** Returns true if the experiment can reuse the network of the previous run. */
  isDeployed(loaded: LoadedExperiment): boolean {
    return this.#deployment === deploymentKeyOf(loaded);
  }

  /** True if the network's data may be destroyed when a run needs a network that is incompatible with it. */
  protected get ownsData(): boolean {
    return this.wasDeployed === false;
  }

  /** Destroys the network and its data, so that the next run deploys a new network. */
  protected async destroyNetwork(loaded: LoadedExperiment): Promise<void> {
    const { signals } = this.slot.session;
    signals.command.throwIfAborted();
    const { stack } = this.#opened ?? (await this.#setUp(loaded));
    await stack.destroy(signals);
    this.#deployment = undefined;
  }

  /** Prepares the stack for a run of an experiment and returns the run's inputs. */
  async prepareRun(written: LoadedExperiment, run: string): Promise<RunRequest> {
    const { session, number, networksBeside } = this.slot;
    session.signals.command.throwIfAborted();
    const loaded = inSlot(written, number);
    const reused = this.isDeployed(written) ? this.#opened : undefined;
    await reused?.stack.configure(await programConfig(loaded));
    const { stack, target } = reused ?? (await this.#setUp(written));
    return { loaded, stack, target, run, results: resolve(this.options.results), networksBeside, ...session };
  }

  /** @throws InputError if the user has a network under the name of a further slot */
  async #setUp(written: LoadedExperiment): Promise<ReadyStack> {
    const { session, number } = this.slot;
    const loaded = inSlot(written, number);
    const options = await withStoredOptions(written.experiment.name, this.options);
    const name = stackName(loaded.experiment.name, options);
    const { slotOf, target } = await storedSettings(name);
    if (number > 1 && slotOf === undefined && target !== undefined) await requireEmptyStack(name, session);
    // Only the first slot reports which target it has chosen.
    const chosen = number > 1 && { target: targetName(options) };
    const ready = await setUp(loaded, { ...options, ...chosen, slotOf, discardData: this.ownsData }, session);
    this.#opened = { ...ready, wasDeployed: this.wasDeployed ?? (ready.wasDeployed && slotOf === undefined) };
    this.#deployment = deploymentKeyOf(written);
    const isTemporary = this.ownsData && (number > 1 || options.destroy === true);
    await ready.stack.configure({ slotOf: isTemporary ? stackName(written.experiment.name, options) : undefined });
    return this.#opened;
  }

  /** Leaves the network to the user, so that no command destroys it. Returns the name of its stack. */
  async keep(): Promise<string> {
    const name = stackName(slotName(this.#base.experiment.name, this.slot.number), this.options);
    await configureStack(name, { slotOf: undefined });
    return name;
  }

  /**
   * Restores the stack's configuration to the base experiment. If `destroy` is true, it also destroys the stack, unless
   * the stack was already deployed.
   */
  async close(destroy: boolean, wasDeployed = this.wasDeployed === true): Promise<void> {
    if (this.#opened === undefined) return;
    const { stack } = this.#opened;
    await stack.configure({ run: undefined, ...(await programConfig(inSlot(this.#base, this.slot.number))) });
    if (!destroy) return;
    await destroyAfterRuns({ stack, wasDeployed }, this.slot.session);
    // The stack of a further slot keeps its mark until it is removed.
    if (this.slot.number === 1) await stack.configure({ slotOf: undefined });
  }
}

async function requireEmptyStack(name: string, session: Session): Promise<void> {
  const stack = await openStack(name, session);
  if (stack === undefined || (await stack.isEmpty())) return;
  const fix = `Run \`orrery destroy ${name}\` if it is no longer needed.`;
  throw fileInputError("--parallel", `the stack ${name} is deployed, so a slot cannot use its name.`, fix);
}
