import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { RecordedStack } from "../../../stacks/replay.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { isPreviousDeploymentGone, requireDeletable } from "../../../targets/stack-location.ts";
import type { Reporter } from "../../events.ts";
import type { InterruptSignals } from "../../session.ts";
import type { DriftedObject } from "../drift/find-drift.ts";
import { findDrift } from "../drift/find-drift.ts";
import { restoreCheckpoint } from "./checkpoint.ts";
import { deployedLocationIn } from "./deployed-location.ts";
import { hasManualUpdate, hasNeverSucceeded, hasUnreadyMembers } from "./first-deployment.ts";
import { findNamespace, hasReadyMembers, hasUpgradedMembers } from "./namespaces.ts";
import { type PulumiSettings, runPulumi } from "./pulumi-command.ts";
import { hasUnfinishedWork, recordedResourcesIn } from "./recorded-resources.ts";
import type { StackConfig } from "./stack-file.ts";
import { withChangedStackFile } from "./stack-file.ts";
import { requireStaleLock } from "./stack-locks.ts";
import { StackOperations } from "./stack-operations.ts";
import { isEmptyState, namespaceIn, outputsIn } from "./stack-recovery.ts";
import { StackStore } from "./stack-store.ts";

/**
 * Whether a stack's resources exist in a cluster. `nothing`: the stack has deployed nothing. `deployed`: they exist in
 * this cluster. `lost`: the cluster was recreated or the namespace was deleted. `lost elsewhere`: they were deployed to
 * another cluster and no longer exist.
 */
export type StackPresence = "nothing" | "deployed" | "lost" | "lost elsewhere";

/** Reads the Pulumi stack of an experiment. Changes need a lease: see engine/network/lease.ts. */
export class ExperimentStack {
  readonly name: string;
  protected readonly reporter: Reporter;
  protected readonly store: StackStore;
  protected readonly operations: StackOperations;
  readonly #backend: string | undefined;

  constructor(name: string, settings: PulumiSettings, reporter: Reporter) {
    this.name = name;
    this.reporter = reporter;
    this.store = new StackStore(name, settings);
    this.operations = new StackOperations(name, settings, this.store, reporter);
    this.#backend = settings.env.PULUMI_BACKEND_URL;
  }

  /** Returns the names of all stacks, sorted. */
  static async names(settings: PulumiSettings): Promise<string[]> {
    const stacks: { readonly name: string }[] = JSON.parse(await runPulumi(settings, ["stack", "ls", "--json"]));
    return stacks.map(({ name }) => name).sort();
  }

  /** Opens a stack, or returns undefined if no stack has this name. */
  static async open(name: string, settings: PulumiSettings, reporter: Reporter): Promise<ExperimentStack | undefined> {
    const stack = new ExperimentStack(name, settings, reporter);
    return (await stack.load()) ? stack : undefined;
  }

  /** Reads the state again, and returns false if no stack has this name. */
  async load(): Promise<boolean> {
    await restoreCheckpoint(this.name, this.#backend);
    this.store.invalidate();
    return await this.store.exists();
  }

  /** @throws RunFailure if the stack has no root secret */
  async rootSecret(): Promise<string> {
    return await this.store.rootSecret();
  }

  async resources(): Promise<RecordedResource[]> {
    return recordedResourcesIn((await this.store.read()).deployment);
  }

  /** Returns the configuration and the resources, with decrypted secrets. */
  async recorded(): Promise<RecordedStack> {
    return { name: this.name, config: await this.store.config(), resources: await this.resources() };
  }

  /** Reloads the state, and returns true if it is deployed and an update would have nothing to recover or refresh. */
  async isSettled(cluster: TargetConnection): Promise<boolean> {
    if (await this.isEmpty()) return false;
    this.store.invalidate();
    const namespace = namespaceIn((await this.store.read()).deployment)?.name ?? "";
    return (await this.#isComplete(cluster)) && !(await hasUpgradedMembers(cluster, namespace));
  }

  /** Returns the objects that were changed by hand. After an unfinished update, the state cannot tell, and there are none. */
  async drift(cluster: TargetConnection): Promise<DriftedObject[]> {
    return (await this.#isComplete(cluster)) ? await findDrift(kubeConfigOf(cluster), await this.resources()) : [];
  }

  async #isComplete(cluster: TargetConnection): Promise<boolean> {
    const { deployment } = await this.store.read();
    if ((await this.operations.lockHolders()).length > 0 || hasUnfinishedWork(deployment)) return false;
    return (await this.presence(cluster)) === "deployed" && !(await this.store.hasFailed());
  }

  async outputs(): Promise<Readonly<Record<string, unknown>>> {
    return outputsIn((await this.store.read()).deployment);
  }

  /** Returns true if the stack has no resources and no pending operations. */
  async isEmpty(): Promise<boolean> {
    return isEmptyState((await this.store.read()).deployment);
  }

  /**
   * Returns whether the stack's resources exist in the given cluster.
   *
   * @throws InputError if they still exist in a different cluster
   */
  async presence(cluster: TargetConnection): Promise<StackPresence> {
    const { deployment } = await this.store.read();
    const namespace = namespaceIn(deployment);
    if (namespace === undefined) return "nothing";
    const place = deployedLocationIn(this.name, deployment);
    if (place !== undefined && (await isPreviousDeploymentGone(place, cluster))) return "lost elsewhere";
    const found = await findNamespace(cluster, namespace.name);
    return found?.uid === namespace.uid && !found.isTerminating ? "deployed" : "lost";
  }

  /** Returns false if the cluster has no namespace of the stack, or only a failed first deployment without a ready member. */
  async mayHoldData(cluster: TargetConnection): Promise<boolean> {
    const { deployment } = await this.store.read();
    const namespace = namespaceIn(deployment);
    if (namespace === undefined) return false;
    const found = await findNamespace(cluster, namespace.name);
    if (found === undefined || found.isTerminating) return false;
    if (found.uid !== namespace.uid || !hasUnreadyMembers(deployment)) return true;
    if (!hasNeverSucceeded(await this.store.latestUpdates(100))) return true;
    // The members may have become ready after the update had given up on them.
    return await hasReadyMembers(cluster, namespace.name);
  }

  /**
   * Returns true if a user has deployed or used the network, whatever this project's settings say about its owner.
   *
   * @param cluster By default, the cluster that the state names
   */
  async isTakenOver(cluster?: TargetConnection): Promise<boolean> {
    const place = deployedLocationIn(this.name, (await this.store.read()).deployment);
    if (place === undefined || (cluster === undefined && !(await requireDeletable(place)))) return false;
    const found = await findNamespace(cluster ?? { name: "", ...place.access }, place.namespace.name);
    if (found === undefined || found.isTerminating) return false;
    return found.isKept || found.uid !== place.namespace.uid || hasManualUpdate(await this.store.latestUpdates(10));
  }

  /** @throws RunFailure if plain Pulumi or a command on another machine is working on the stack */
  async requireUnlocked(): Promise<void> {
    requireStaleLock(this.name, await this.operations.lockHolders());
  }

  /**
   * Runs `pulumi preview` as if the stack had these settings.
   *
   * @returns pulumi's output, the number of resources that would change, and the engine events
   */
  async preview(cluster: TargetConnection, loaded: LoadedExperiment, config: StackConfig, signals: InterruptSignals) {
    this.operations.logPlugin();
    const isLost = (await this.presence(cluster)) === "lost";
    if (!isLost && (await this.operations.isUpgraded(cluster))) await this.operations.refresh(signals);
    const refresh = isLost ? ["--refresh"] : [];
    const events: EngineEvent[] = [];
    const { withInlineProgram } = await import("./inline-program.ts"); // Imported lazily, because it loads slowly.
    const record = (event: EngineEvent) => void events.push(event);
    const text = await withChangedStackFile(this.name, config, (file) =>
      withInlineProgram(loaded, (program) =>
        this.operations.run(["preview", "--diff", "--config-file", file, ...refresh, ...program], signals, record),
      ),
    );
    const counts = events.find(({ summaryEvent }) => summaryEvent !== undefined)?.summaryEvent?.resourceChanges ?? {};
    const changes = Object.entries(counts).reduce((sum, [kind, count]) => sum + (kind === "same" ? 0 : count), 0);
    return { text: text.trim(), changes, events };
  }
}
