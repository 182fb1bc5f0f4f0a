/** Starts the drivers of a run, and holds the run's lock. */

import { ApiException } from "@kubernetes/client-node";
import { namespaceOf } from "../../../components/names.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { apiErrorText, coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import { isTransientClusterError, retryClusterRequest } from "../../network/cluster/retry.ts";
import {
  createRunObjects,
  type RunPlace,
  removeRunObjects,
  waitForEarlierDrivers,
  waitForJob,
} from "../../network/cluster/run-objects.ts";
import { requireAllowedDrift } from "../../network/drift/find-drift.ts";
import { RunLock } from "../../network/pulumi/run-lock.ts";
import type { DriftPolicy, InterruptSignals } from "../../session.ts";
import type { RunDescription } from "../journal/description.ts";
import { storeDescription } from "../journal/description.ts";
import type { WatchedNetwork } from "./deploy.ts";
import { withStartupWatch } from "./deploy.ts";
import { imagesIn } from "./refused-image.ts";

/** The program that has deployed the network of a run: a stack of Orrery, or a component in the user's program. */
export interface RunHost {
  rootSecret(): Promise<string>;
  /** Describes the changes that were made by hand. */
  drift(): Promise<string[]>;
  /**
   * Brings the network up to date, and returns the objects of the run.
   *
   * @returns also whether the previous run is known to have succeeded, so that its drivers send nothing more
   */
  prepare(
    hasFailedRun: boolean,
    signals: InterruptSignals,
    images: Set<string>,
  ): Promise<{ readonly objects: readonly object[]; readonly followsSuccess: boolean }>;
}

interface RunInputs extends WatchedNetwork {
  readonly host: RunHost;
  readonly run: string;
  readonly description: RunDescription;
  readonly drift?: DriftPolicy | undefined;
}

export class RunDeployment {
  readonly #inputs: RunInputs;
  readonly #place: RunPlace;
  readonly #lock: RunLock;
  readonly #closed = new AbortController();
  #differences: string[] = [];

  constructor(inputs: RunInputs) {
    this.#inputs = inputs;
    this.#place = { config: kubeConfigOf(inputs.connection), namespace: namespaceOf(inputs.loaded.experiment.name) };
    this.#lock = new RunLock(coreApi(this.#place.config), this.#place.namespace);
  }

  /** The description of the run. It is complete once the drivers exist. */
  get description(): RunDescription {
    const { description } = this.#inputs;
    if (this.#differences.length === 0) return description;
    return { ...description, environment: { ...description.environment, drift: this.#differences } };
  }

  /**
   * Deploys the run, and waits until its drivers have exited or {@link close} is called.
   *
   * @param loadStarted Ends the monitoring of pod startup, because faults may stop pods from then on
   * @param onCreated Called once the Job exists
   * @throws RunFailure if the network does not start or a driver fails
   */
  async execute(loadStarted: AbortSignal, onCreated?: () => void): Promise<void> {
    const { host, run, reporter } = this.#inputs;
    await withStartupWatch(this.#inputs, loadStarted, async (signals, images) => {
      const signal = AbortSignal.any([signals.command, signals.children, this.#closed.signal]);
      try {
        const { objects, followsSuccess } = await host.prepare(await this.#lock.isAbandoned(), signals, images);
        await this.#lock.release();
        if (!followsSuccess) await waitForEarlierDrivers(this.#place, signal);
        for (const image of imagesIn(objects)) images.add(image);
        const job = await this.#startDrivers(objects, signal);
        onCreated?.();
        await waitForJob(this.#place, job, { signal, warn: reporter.warn });
      } catch (error) {
        if (this.#closed.signal.aborted) return;
        signals.command.throwIfAborted();
        if (!(error instanceof ApiException || isTransientClusterError(error))) throw error;
        throw new RunFailure(`a cluster request for run ${run} failed: ${apiErrorText(error)}`, { cause: error });
      }
    });
  }

  /** Unlocks the network. The run's objects remain until the next run or update, so that their logs can be read. */
  async close(hasSucceeded: boolean): Promise<void> {
    this.#closed.abort();
    await (hasSucceeded ? this.#lock.release() : this.#lock.abandon()).catch((error: unknown) => {
      this.#inputs.reporter.warn(`cannot unlock the network, so the next run refreshes it: ${apiErrorText(error)}`);
    });
  }

  async #startDrivers(objects: readonly object[], signal: AbortSignal): Promise<string> {
    const { host, loaded, run, drift, reporter } = this.#inputs;
    this.#differences = await retryClusterRequest(() => host.drift(), { signal, warn: reporter.warn });
    requireAllowedDrift(loaded.experiment.name, this.#differences, drift);
    await this.#lock.acquire(run, 1000 * this.description.deadlineSeconds);
    await Promise.all([removeRunObjects(this.#place), storeDescription(this.#place, run, this.description)]);
    signal.throwIfAborted();
    return await createRunObjects(this.#place, objects);
  }
}
