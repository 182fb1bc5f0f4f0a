import {
  changesLinks,
  changesNodes,
  faultsNeed,
  hasAgentMemberFaults,
  holdsContainers,
  holdsMembers,
} from "../../components/workload/run-spec.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { destroyAfterRuns } from "../stages/clean-up/clean-up.ts";
import { programConfig } from "../stages/prepare/stack.ts";
import type { ReadyStack, RunRequest } from "../stages/request.ts";
import { setUp } from "../stages/run.ts";
import type { CommonOptions, Session } from "../terminal/session.ts";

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

/**
 * Manages the stack of a command that executes many runs. The network is redeployed only if a run needs a different
 * one.
 */
export class StackRuns {
  protected readonly options: CommonOptions;
  protected readonly results: string;
  protected readonly session: Session;
  readonly #base: LoadedExperiment;
  #opened: ReadyStack | undefined;
  #deployment: string | undefined;

  /** @param base The experiment as written in its file */
  constructor(base: LoadedExperiment, options: CommonOptions, results: string, session: Session) {
    this.#base = base;
    this.options = options;
    this.results = results;
    this.session = session;
  }

  /** True if the network existed before the first run. Undefined until that run is prepared. */
  get wasDeployed(): boolean | undefined {
    return this.#opened?.wasDeployed;
  }

  /** The name of the stack. Undefined until the first run is prepared. */
  get stackName(): string | undefined {
    return this.#opened?.stack.name;
  }

  /** Returns true if the experiment can reuse the network of the previous run. */
  isDeployed(loaded: LoadedExperiment): boolean {
    return this.#deployment === deploymentKeyOf(loaded);
  }

  /** Whether the network's data may be destroyed if a run needs a network that is incompatible with it. */
  protected get ownsData(): boolean {
    return false;
  }

  /** Destroys the network and its data, so that the next run deploys a new network. */
  protected async destroyNetwork(loaded: LoadedExperiment): Promise<void> {
    this.session.signals.command.throwIfAborted();
    const { stack } = this.#opened ?? (await setUp(loaded, this.options, this.session));
    await stack.destroy(this.session.signals);
    this.#deployment = undefined;
  }

  /** Prepares the stack for a run of an experiment and returns the run's inputs. */
  async prepareRun(loaded: LoadedExperiment, run: string): Promise<RunRequest> {
    this.session.signals.command.throwIfAborted();
    if (this.#opened === undefined || !this.isDeployed(loaded)) {
      const opened = await setUp(loaded, { ...this.options, discardData: this.ownsData }, this.session);
      this.#opened = { ...opened, wasDeployed: this.wasDeployed ?? opened.wasDeployed };
      this.#deployment = deploymentKeyOf(loaded);
    } else {
      await this.#opened.stack.configure(await programConfig(loaded));
    }
    const { stack, target } = this.#opened;
    return { loaded, stack, target, run, results: this.results, ...this.session };
  }

  /**
   * Restores the stack's configuration to the base experiment. If `destroy` is true, it also destroys the stack, unless
   * the stack was already deployed.
   */
  async close(destroy: boolean, wasDeployed = this.wasDeployed === true): Promise<void> {
    if (this.#opened === undefined) return;
    await this.#opened.stack.configure({ run: undefined, ...(await programConfig(this.#base)) });
    if (destroy) await destroyAfterRuns({ ...this.#opened, wasDeployed }, this.session);
  }
}
