import {
  changesLinks,
  changesNodes,
  faultsNeed,
  hitsByAgent,
  holdsMembers,
} from "../../components/workload/run-spec.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { destroyAfterRuns } from "../stages/clean-up/clean-up.ts";
import { programFiles } from "../stages/prepare/stack.ts";
import type { ReadyStack, RunRequest } from "../stages/request.ts";
import { setUp } from "../stages/run.ts";
import type { CommonOptions, Session } from "../terminal/session.ts";

/** The part of an experiment that is deployed, as a text; the same for those that differ in load and faults alone. */
export const deploymentOf = ({ experiment }: Pick<LoadedExperiment, "experiment">): string =>
  JSON.stringify([
    versionsOf(experiment),
    experiment.observe,
    changesLinks(experiment),
    holdsMembers(experiment),
    hitsByAgent(experiment),
    changesNodes(experiment),
    faultsNeed(experiment, "own-file-system"),
  ]);

/** The stack of a command that makes many runs; its network is deployed anew only where a run needs another one. */
export class StackRuns {
  protected readonly options: CommonOptions;
  protected readonly results: string;
  protected readonly session: Session;
  readonly #base: LoadedExperiment;
  #opened: ReadyStack | undefined;
  #deployment: string | undefined;

  /** @param base The experiment as its file has it */
  constructor(base: LoadedExperiment, options: CommonOptions, results: string, session: Session) {
    this.#base = base;
    this.options = options;
    this.results = results;
    this.session = session;
  }

  /** The network was there before the first run; undefined until then. */
  get wasDeployed(): boolean | undefined {
    return this.#opened?.wasDeployed;
  }

  /** The network that a run of the experiment needs is the one that the last run had. */
  isDeployed(loaded: LoadedExperiment): boolean {
    return this.#deployment === deploymentOf(loaded);
  }

  /** Whether the network's data may be destroyed when a run needs a network that cannot use it. */
  protected get ownsData(): boolean {
    return false;
  }

  /** Destroys the network with its data, so that the next run has a new one. */
  protected async renew(loaded: LoadedExperiment): Promise<void> {
    this.session.signals.command.throwIfAborted();
    const { stack } = this.#opened ?? (await setUp(loaded, this.options, this.session));
    await stack.destroy(this.session.signals);
    this.#deployment = undefined;
  }

  /** Readies the stack for a run of an experiment. */
  async request(loaded: LoadedExperiment, run: string): Promise<RunRequest> {
    this.session.signals.command.throwIfAborted();
    if (this.#opened === undefined || !this.isDeployed(loaded)) {
      const opened = await setUp(loaded, { ...this.options, discardData: this.ownsData }, this.session);
      this.#opened = { ...opened, wasDeployed: this.wasDeployed ?? opened.wasDeployed };
      this.#deployment = deploymentOf(loaded);
    } else {
      await this.#opened.stack.configure(await programFiles(loaded));
    }
    const { stack, target } = this.#opened;
    return { loaded, stack, target, run, results: this.results, ...this.session };
  }

  /** Points the stack at the experiment's file again and, if asked, destroys it, unless it was deployed before. */
  async close(destroy: boolean, wasDeployed = this.wasDeployed === true): Promise<void> {
    if (this.#opened === undefined) return;
    await this.#opened.stack.configure({ run: undefined, ...(await programFiles(this.#base)) });
    if (destroy) await destroyAfterRuns({ ...this.#opened, wasDeployed }, this.session);
  }
}
