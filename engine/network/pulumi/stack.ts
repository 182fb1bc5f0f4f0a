import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import { EnvironmentError, messageOf, RunFailure } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { RecordedStack } from "../../../stacks/replay.ts";
import { coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import { isPreviousDeploymentGone, requireDeletable } from "../../../targets/stack-location.ts";
import type { Reporter } from "../../events.ts";
import { imagesIn } from "../../run/deploy/refused-image.ts";
import type { InterruptSignals } from "../../session.ts";
import { removeRunObjects } from "../cluster/run-objects.ts";
import { restoreCheckpoint } from "./checkpoint.ts";
import { clusterAccessIn, deployedLocationIn, withClusterAccess } from "./deployed-location.ts";
import { expiryAfter } from "./expiry.ts";
import { hasManualUpdate, hasNeverSucceeded, hasUnreadyMembers } from "./first-deployment.ts";
import {
  findNamespace,
  hasUpgradedMembers,
  requireNoActiveRun,
  startNamespaceDeletion,
  withDeletionDiagnostics,
} from "./namespaces.ts";
import { limitEngines } from "./process-limit.ts";
import { type PulumiSettings, runPulumi } from "./pulumi-command.ts";
import { pulumiFailureText } from "./pulumi-errors.ts";
import { hasUnfinishedWork, recordedResourcesIn } from "./recorded-resources.ts";
import { resourceTracker } from "./resource-tracker.ts";
import { RunLock } from "./run-lock.ts";
import { configureStack, requireOwnStackFile, type StackConfig, storedSettings } from "./stack-file.ts";
import { type LockHolder, lockHolders, parseLockHolders, requireStaleLock } from "./stack-locks.ts";
import {
  isEmptyState,
  namespaceIn,
  outputsIn,
  recoverState,
  terminatingObjects,
  withFieldManagers,
} from "./stack-recovery.ts";
import { StackStore } from "./stack-store.ts";

/** Matches the Kubernetes plugin's own timeout for deletions. */
const deletionTimeoutMs = 600_000;

/**
 * Whether a stack's resources exist in a cluster. `nothing`: the stack has deployed nothing. `deployed`: they exist in
 * this cluster. `lost`: the cluster was recreated or the namespace was deleted. `lost elsewhere`: they were deployed to
 * another cluster and no longer exist.
 */
export type StackPresence = "nothing" | "deployed" | "lost" | "lost elsewhere";

/** The Pulumi stack of an experiment. The `pulumi` and `orrery` CLIs can both operate on it. */
export class ExperimentStack {
  readonly name: string;
  readonly #settings: PulumiSettings;
  readonly #reporter: Reporter;
  readonly #store: StackStore;
  /** True if this object has selected the stack. */
  #isSelected = false;

  private constructor(name: string, settings: PulumiSettings, reporter: Reporter) {
    this.name = name;
    this.#settings = settings;
    this.#reporter = reporter;
    this.#store = new StackStore(name, settings);
  }

  /** Returns the names of all stacks, sorted. */
  static async names(settings: PulumiSettings): Promise<string[]> {
    const stacks: { readonly name: string }[] = JSON.parse(await runPulumi(settings, ["stack", "ls", "--json"]));
    return stacks.map(({ name }) => name).sort();
  }

  /** Opens a stack, or returns undefined if no stack has this name. */
  static async open(name: string, settings: PulumiSettings, reporter: Reporter): Promise<ExperimentStack | undefined> {
    await restoreCheckpoint(name, settings.env.PULUMI_BACKEND_URL);
    const stack = new ExperimentStack(name, settings, reporter);
    try {
      await stack.#store.read();
      return stack;
    } catch (error) {
      if (/no stack named.*found/.test(messageOf(error))) return undefined;
      throw error;
    }
  }

  static async create(name: string, settings: PulumiSettings, reporter: Reporter): Promise<ExperimentStack> {
    await requireOwnStackFile(name);
    const stack = new ExperimentStack(name, settings, reporter);
    await stack.#store.pulumi(["stack", "init"]);
    stack.#isSelected = true;
    return stack;
  }

  /**
   * Selects this stack for `pulumi` CLI commands, and generates a root secret if it has none.
   *
   * @param cluster The chosen cluster, if it is running
   * @throws EnvironmentError if the stack is deployed but its settings file is not in this project
   */
  async select(cluster?: TargetConnection): Promise<void> {
    if (!this.#isSelected) await this.#store.pulumi(["stack", "select"]);
    if ((await storedSettings(this.name)).rootSecret !== undefined) return;
    const isLost = cluster !== undefined && (await this.presence(cluster)).startsWith("lost");
    if (!isLost && !(await this.isEmpty())) {
      throw new EnvironmentError(
        `The stack ${this.name} is deployed, but its settings file, which holds the root secret, is not in this project.`,
        `Work in the project folder it was deployed from, or copy stacks/Pulumi.${this.name}.yaml from there to here.`,
      );
    }
    await this.#store.pulumi(["config", "set-all", "--secret", `orrery:rootSecret=${randomBytes(32).toString("hex")}`]);
  }

  async configure(values: StackConfig): Promise<void> {
    await configureStack(this.name, values);
  }

  /** @throws RunFailure if the stack has no root secret */
  async rootSecret(): Promise<string> {
    return await this.#store.rootSecret();
  }

  /** Returns the configuration and the resources, with decrypted secrets. */
  async recorded(): Promise<RecordedStack> {
    const resources = recordedResourcesIn((await this.#store.read()).deployment);
    return { name: this.name, config: await this.#store.config(), resources };
  }

  /** Reloads the state, and returns true if it is deployed and {@link up} would have nothing to recover or refresh. */
  async isSettled(cluster: TargetConnection): Promise<boolean> {
    if (await this.isEmpty()) return false;
    this.#store.invalidate();
    const { deployment } = await this.#store.read();
    if ((await this.#lockHolders()).length > 0 || hasUnfinishedWork(deployment)) return false;
    if ((await this.presence(cluster)) !== "deployed" || (await this.#store.hasFailed())) return false;
    return !(await hasUpgradedMembers(cluster, namespaceIn(deployment)?.name ?? ""));
  }

  async outputs(): Promise<Readonly<Record<string, unknown>>> {
    return outputsIn((await this.#store.read()).deployment);
  }

  /** Returns true if the stack has no resources and no pending operations. */
  async isEmpty(): Promise<boolean> {
    return isEmptyState((await this.#store.read()).deployment);
  }

  /**
   * Returns whether the stack's resources exist in the given cluster.
   *
   * @throws InputError if they still exist in a different cluster
   */
  async presence(cluster: TargetConnection): Promise<StackPresence> {
    const { deployment } = await this.#store.read();
    const namespace = namespaceIn(deployment);
    if (namespace === undefined) return "nothing";
    const place = deployedLocationIn(this.name, deployment);
    if (place !== undefined && (await isPreviousDeploymentGone(place, cluster))) return "lost elsewhere";
    const found = await findNamespace(cluster, namespace.name);
    return found?.uid === namespace.uid && !found.isTerminating ? "deployed" : "lost";
  }

  /**
   * Returns true if the resources are left over from a failed first deployment, which means that the network has never
   * served requests.
   */
  async isLeftOver(): Promise<boolean> {
    return (
      hasUnreadyMembers((await this.#store.read()).deployment) &&
      hasNeverSucceeded(await this.#store.latestUpdates(100))
    );
  }

  async wasDeployedByHand(): Promise<boolean> {
    return hasManualUpdate(await this.#store.latestUpdates(10));
  }

  /** Removes all resources from the state without contacting a cluster. The configuration and root secret are kept. */
  async clearState(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.#store.read();
    await this.#store.write({ ...(deployment as object), resources: [], pending_operations: [] }, signals.command);
  }

  /**
   * Runs `pulumi preview`.
   *
   * @returns pulumi's output, the number of resources that would change, and the engine events
   */
  async preview(cluster: TargetConnection, loaded: LoadedExperiment, signals: InterruptSignals) {
    this.#logPlugin();
    const isLost = (await this.presence(cluster)) === "lost";
    if (!isLost && (await this.#isUpgraded(cluster))) await this.#refresh(signals);
    const refresh = isLost ? ["--refresh"] : [];
    const events: EngineEvent[] = [];
    const { withInlineProgram } = await import("./inline-program.ts"); // Imported lazily, because it loads slowly.
    const text = await withInlineProgram(loaded, (program) =>
      this.#runOperation(["preview", "--diff", ...refresh, ...program], signals, (event) => void events.push(event)),
    );
    const counts = events.find(({ summaryEvent }) => summaryEvent !== undefined)?.summaryEvent?.resourceChanges ?? {};
    const changes = Object.entries(counts).reduce((sum, [kind, count]) => sum + (kind === "same" ? 0 : count), 0);
    return { text: text.trim(), changes, events };
  }

  /**
   * Runs `pulumi up` for the network, and removes the objects of the previous run. It first recovers the state if the
   * previous command or run was killed or failed, or if the deployed resources were lost.
   *
   * @param cluster The cluster that was passed to {@link presence}
   * @param images A set to which the images being deployed are added
   */
  async up(
    cluster: TargetConnection,
    loaded: LoadedExperiment,
    signals: InterruptSignals,
    images?: Set<string>,
  ): Promise<void> {
    this.#logPlugin();
    const { name, ttl } = loaded.experiment;
    const place = { config: kubeConfigOf(cluster), namespace: namespaceOf(name) };
    const runLock = new RunLock(coreApi(place.config), place.namespace);
    const wasDeployed = (await this.presence(cluster)) === "deployed";
    const hasFailedRun = wasDeployed && (await runLock.isAbandoned());
    await this.configure({ expires: ttl === undefined ? undefined : expiryAfter(ttl) });
    const wasKilled = await this.#recoverFromKill(signals, cluster);
    const hasFailed = hasFailedRun || (!(await this.isEmpty()) && (await this.#store.hasFailed()));
    const isLost = (await this.presence(cluster)) === "lost";
    if (isLost)
      this.#reporter.info(`the resources of stack ${this.name} no longer exist in the cluster; deploying from scratch`);
    const isUpgraded = !isLost && (await this.#isUpgraded(cluster));
    if (wasKilled || hasFailed || isLost || isUpgraded) {
      await this.#refresh(signals);
      await this.#waitForDeletions(signals);
    }
    if (wasDeployed) await removeRunObjects(place);
    await runLock.release();
    const { withInlineProgram } = await import("./inline-program.ts"); // Imported lazily, because it loads slowly.
    const recordImages = ({ resourcePreEvent }: EngineEvent) => {
      for (const image of imagesIn(resourcePreEvent?.metadata.new?.inputs)) images?.add(image);
    };
    const transfer = { report: this.#reporter.info, signal: AbortSignal.any([signals.command, signals.children]) };
    await withInlineProgram(loaded, (program) => this.#change("up", signals, recordImages, program), transfer);
  }

  /**
   * Destroys all of the stack's resources, including any that a killed command was still creating.
   *
   * @throws EnvironmentError if the cluster is stopped, is unreachable or denies access. In that case nothing is
   * changed.
   */
  async destroy(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.#store.read();
    const access = clusterAccessIn(deployment);
    const place = deployedLocationIn(this.name, deployment) ?? (access && { stack: this.name, access });
    if (place !== undefined && !(await requireDeletable(place))) {
      this.#reporter.info(`the resources and data of stack ${this.name} no longer exist`);
      await this.clearState(signals);
      return;
    }
    await requireNoActiveRun(deployment);
    if (await this.#recoverFromKill(signals)) await this.#refresh(signals);
    let deletion: Promise<void> | undefined;
    const onEvent = () => {
      deletion ??= startNamespaceDeletion(deployment); // By the first event, pulumi has locked the stack.
    };
    await withDeletionDiagnostics(deployment, this.#reporter.warn, () => this.#change("destroy", signals, onEvent));
    await deletion;
  }

  /** Removes the stack, including its history and configuration. */
  async remove(): Promise<void> {
    await this.#store.pulumi(["stack", "rm", "--yes"]);
  }

  #logPlugin(): void {
    this.#reporter.info(`Kubernetes plugin: ${this.#settings.pluginText}`);
  }

  /** Returns true if a run has changed the members' version, which the stack's state may not reflect. */
  async #isUpgraded(cluster: TargetConnection): Promise<boolean> {
    const namespace = namespaceIn((await this.#store.read()).deployment);
    if (namespace === undefined || !(await hasUpgradedMembers(cluster, namespace.name))) return false;
    this.#reporter.info("a run upgraded the members; the next deployment restores the experiment's version");
    return true;
  }

  /**
   * Recovers the stack from a killed command: removes the stale lock and marks pending operations as completed.
   *
   * @param cluster The stack's cluster. An update passes it, because the connection settings may have changed.
   * @returns true if a command was killed, in which case the state needs a refresh
   * @throws RunFailure if a command is still running on the stack
   */
  async #recoverFromKill(signals: InterruptSignals, cluster?: TargetConnection): Promise<boolean> {
    const holders = await this.#lockHolders();
    if (holders.length > 0) await this.#unlock(holders);
    const { deployment } = await this.#store.read();
    const recovered = recoverState(deployment);
    if (recovered !== undefined) {
      const { interrupted, unknown } = recovered;
      this.#reporter.warn(
        `a command on stack ${this.name} was interrupted at ${interrupted.join(", ")}; refreshing the state from the cluster`,
      );
      for (const urn of unknown) {
        this.#reporter.warn(`${urn} may exist; check the cluster, then run \`pulumi refresh\` to resolve it`);
      }
    }
    const known = recovered?.deployment ?? deployment;
    const current = (cluster && withClusterAccess(known, cluster)) ?? known;
    if (current !== deployment) await this.#store.write(current, signals.command);
    return recovered !== undefined || holders.length > 0;
  }

  /** Refreshes the state from the cluster and corrects the recorded field managers. */
  async #refresh(signals: InterruptSignals): Promise<void> {
    await this.#change("refresh", signals);
    const managed = withFieldManagers((await this.#store.read()).deployment);
    if (managed !== undefined) await this.#store.write(managed, signals.command);
  }

  /**
   * Waits for interrupted deletions to finish in the cluster. Until they do, an update would assume that the objects
   * still exist.
   */
  async #waitForDeletions(signals: InterruptSignals): Promise<void> {
    const deadline = Date.now() + deletionTimeoutMs;
    for (;;) {
      const leaving = terminatingObjects((await this.#store.read()).deployment);
      if (leaving.length === 0) return;
      const names = leaving.map((urn) => urn.split("::").at(-1)).join(", ");
      if (Date.now() > deadline) {
        throw new RunFailure(
          `Kubernetes has been deleting ${names} of stack ${this.name} for ${deletionTimeoutMs / 60_000} minutes. ` +
            `\`orrery pods -e ${this.name}\` shows the pods that remain; run the command again once they are gone.`,
        );
      }
      this.#reporter.live(`waiting until Kubernetes has deleted ${names}`);
      await delay(1_000, undefined, { signal: signals.command });
      const only = leaving.flatMap((urn) => ["--target", urn]);
      await this.#change("refresh", signals, undefined, only);
    }
  }

  /** Runs an operation that changes the stack, and shows which resources are in progress. */
  async #change(
    verb: "up" | "destroy" | "refresh",
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void = () => {},
    options: readonly string[] = [],
  ): Promise<void> {
    const track = resourceTracker(this.#reporter);
    await this.#runOperation([verb, "--yes", "--skip-preview", ...options], signals, (event) => {
      track(event);
      onEvent(event);
    });
  }

  /** Runs a Pulumi engine operation. If the stack has a stale lock, it removes the lock and retries once. */
  async #runOperation(
    args: readonly string[],
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void,
  ): Promise<string> {
    const quiet = ["--suppress-progress", "--color", "never", "--stack", this.name];
    const run = () =>
      limitEngines(async () => {
        // Only interrupts that arrive after this point are forwarded to pulumi.
        for (const signal of [signals.command, signals.children]) signal.throwIfAborted();
        return await runPulumi(this.#settings, [...args, ...quiet], { signal: signals.children, onEvent });
      }).finally(() => this.#store.invalidate());
    try {
      return await run().catch(async (error: unknown) => {
        const holders = parseLockHolders(messageOf(error));
        if (holders.length === 0) throw error;
        await this.#unlock(holders);
        return await run();
      });
    } catch (error) {
      if (error instanceof RunFailure || error === signals.command.reason) throw error;
      const text = `pulumi ${args[0]} of stack ${this.name} failed\n${pulumiFailureText(error)}`;
      if (args[0] === "preview") throw new EnvironmentError(text, "Nothing was changed.", { cause: error });
      throw new RunFailure(text, { cause: error });
    }
  }

  async #lockHolders(): Promise<LockHolder[]> {
    return (await lockHolders(this.#settings.env.PULUMI_BACKEND_URL ?? "", this.name)) ?? [];
  }

  /** Removes the stale lock of a command that has exited. */
  async #unlock(holders: readonly LockHolder[]): Promise<void> {
    requireStaleLock(this.name, holders);
    this.#reporter.warn(`stack ${this.name} was left locked by an interrupted command; removed the stale lock`);
    await this.#store.pulumi(["cancel", "--yes"]);
  }
}
