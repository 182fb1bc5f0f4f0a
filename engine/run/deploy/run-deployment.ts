/** Starts the drivers of a run, after `pulumi up` if the network needs it. See docs/decisions/0045-runs-without-pulumi.md. */

import { isDeepStrictEqual } from "node:util";
import { ApiException } from "@kubernetes/client-node";
import { namespaceOf } from "../../../components/names.ts";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import { type RecordedStack, type Replay, replayProgram } from "../../../stacks/replay.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import { apiErrorText, coreApi, ifFound, kubeConfigOf } from "../../../targets/kube-client.ts";
import { isTransientClusterError, retryClusterRequest } from "../../network/cluster/retry.ts";
import {
  createRunObjects,
  type RunPlace,
  removeRunObjects,
  waitForEarlierDrivers,
  waitForJob,
} from "../../network/cluster/run-objects.ts";
import { describeDrift, requireAllowedDrift } from "../../network/drift/find-drift.ts";
import type { LeasedStack } from "../../network/lease.ts";
import { expiryAfter, renewExpiry } from "../../network/pulumi/expiry.ts";
import { RunLock } from "../../network/pulumi/run-lock.ts";
import type { DriftPolicy, InterruptSignals } from "../../session.ts";
import type { RunDescription } from "../journal/description.ts";
import { storeDescription } from "../journal/description.ts";
import { type Deployment, withStartupWatch } from "./deploy.ts";
import { imagesIn } from "./refused-image.ts";

interface RunInputs extends Deployment {
  readonly stack: Pick<LeasedStack, "configure" | "drift" | "up" | "isSettled" | "recorded">;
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
    const { run, reporter } = this.#inputs;
    await withStartupWatch(this.#inputs, loadStarted, async (signals, images) => {
      const signal = AbortSignal.any([signals.command, signals.children, this.#closed.signal]);
      try {
        const reused = await this.#reuseNetwork();
        const replay = reused ?? (await this.#updateNetwork(signals, images));
        // A network is reused only after a run that succeeded, whose drivers send nothing more.
        if (reused === undefined) await waitForEarlierDrivers(this.#place, signal);
        for (const image of imagesIn([replay.network, replay.run])) images.add(image);
        const job = await this.#startDrivers(replay, signal);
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

  /** Returns undefined unless it is certain that an update would change nothing but the expiry time. */
  async #reuseNetwork(): Promise<Replay | undefined> {
    const { stack, connection, loaded, reporter } = this.#inputs;
    const { ttl } = loaded.experiment;
    if (!(await stack.isSettled(connection)) || (await this.#lock.isAbandoned())) return undefined;
    const recorded = await stack.recorded();
    if ((ttl === undefined) !== (recorded.config["orrery:expires"] === undefined)) return undefined;
    for (const resource of recorded.resources) {
      if (resource.isExternal && !(await this.#isUnchangedSecret(resource))) return undefined;
    }
    // A changed program may need outputs that the state lacks. If the error has another cause, the update reports it.
    const replay = await this.#replay(recorded).catch(() => undefined);
    if (replay === undefined) return undefined;
    if (replay.difference !== undefined) {
      reporter.info(`updating the network, because its resource ${replay.difference} has changed`);
      return undefined;
    }
    if (ttl !== undefined) {
      const expires = expiryAfter(ttl);
      await stack.configure({ expires }); // Plain `pulumi up` would otherwise restore the earlier time.
      await renewExpiry(coreApi(this.#place.config), recorded.resources, expires);
    }
    return replay;
  }

  /** Returns true if a resource that the program reads is a Secret that still has the recorded data. */
  async #isUnchangedSecret({ type, outputs }: RecordedResource): Promise<boolean> {
    if (type !== "kubernetes:core/v1:Secret") return false;
    const { namespace, name } = Object(outputs.metadata);
    const secret = await ifFound(coreApi(this.#place.config).readNamespacedSecret({ namespace, name }));
    return secret !== undefined && isDeepStrictEqual(secret.data, outputs.data);
  }

  async #updateNetwork(signals: InterruptSignals, images: Set<string>): Promise<Replay> {
    const { stack, connection, loaded, run } = this.#inputs;
    await stack.up(connection, loaded, signals, images);
    return await this.#replay(await stack.recorded()).catch((error: unknown) => {
      throw new RunFailure(`run ${run} cannot be planned: ${messageOf(error)}`, { cause: error });
    });
  }

  async #replay(recorded: RecordedStack): Promise<Replay> {
    const { loaded, run } = this.#inputs;
    return await replayProgram(loaded, { ...recorded, config: { ...recorded.config, "orrery:run": run } });
  }

  async #startDrivers(replay: Replay, signal: AbortSignal): Promise<string> {
    const { stack, connection, loaded, run, drift, reporter } = this.#inputs;
    this.#differences = describeDrift(
      await retryClusterRequest(() => stack.drift(connection), { signal, warn: reporter.warn }),
    );
    requireAllowedDrift(loaded.experiment.name, this.#differences, drift);
    await this.#lock.acquire(run, 1000 * this.description.deadlineSeconds);
    await Promise.all([removeRunObjects(this.#place), storeDescription(this.#place, run, this.description)]);
    signal.throwIfAborted();
    const objects = replay.run.map(({ inputs }) => inputs);
    return await createRunObjects(this.#place, objects);
  }
}
