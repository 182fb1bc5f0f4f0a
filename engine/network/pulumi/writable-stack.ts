import { randomBytes } from "node:crypto";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import { requireDeletable } from "../../../targets/stack-location.ts";
import { imagesIn } from "../../run/deploy/refused-image.ts";
import type { InterruptSignals } from "../../session.ts";
import { removeRunObjects } from "../cluster/run-objects.ts";
import { clusterAccessIn, deployedLocationIn } from "./deployed-location.ts";
import { expiryAfter } from "./expiry.ts";
import { markAsKept, requireNoRunIn, startNamespaceDeletion, withDeletionDiagnostics } from "./namespaces.ts";
import { RunLock } from "./run-lock.ts";
import { ExperimentStack } from "./stack.ts";
import { configureStack, requireOwnStackFile, type StackConfig, storedSettings } from "./stack-file.ts";
import { namespaceIn } from "./stack-recovery.ts";

/** Changes a stack. Only a lease constructs it, and the stack need not exist yet. */
export class WritableStack extends ExperimentStack {
  /**
   * Creates the stack if necessary, selects it for `pulumi` CLI commands, and generates a root secret if it has none.
   *
   * @param cluster The chosen cluster, if it is running
   * @throws EnvironmentError if the stack is deployed but its settings file is not in this project
   */
  async select(cluster?: TargetConnection): Promise<void> {
    const hasSecret = (await storedSettings(this.name)).rootSecret !== undefined;
    if (!hasSecret && !(await this.isEmpty()) && !(cluster && (await this.presence(cluster)).startsWith("lost"))) {
      throw new EnvironmentError(
        `The stack ${this.name} is deployed, but its settings file, which holds the root secret, is not in this project.`,
        `Work in the project folder it was deployed from, or copy stacks/Pulumi.${this.name}.yaml from there to here.`,
      );
    }
    if (await this.store.exists()) await this.store.pulumi(["stack", "select"]);
    else {
      await requireOwnStackFile(this.name);
      await this.store.pulumi(["stack", "init"]);
      this.store.invalidate();
    }
    if (hasSecret) return;
    await this.store.pulumi(["config", "set-all", "--secret", `orrery:rootSecret=${randomBytes(32).toString("hex")}`]);
  }

  async configure(values: StackConfig): Promise<void> {
    await configureStack(this.name, values);
  }

  /** Removes all resources from the state without contacting a cluster. The configuration and root secret are kept. */
  async clearState(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.store.read();
    await this.store.write({ ...(deployment as object), resources: [], pending_operations: [] }, signals.command);
  }

  /**
   * Runs `pulumi up` for the network, and removes the objects of the previous run. It first recovers the state if the
   * previous command or run was killed or failed, or if the deployed resources were lost.
   *
   * @param cluster The cluster that was passed to {@link presence}
   * @param images A set to which the images being deployed are added
   * @param overwrites Takes back the fields that someone else has set, instead of failing with a conflict
   */
  async up(
    cluster: TargetConnection,
    loaded: LoadedExperiment,
    signals: InterruptSignals,
    images?: Set<string>,
    { overwrites = false } = {},
  ): Promise<void> {
    this.operations.logPlugin();
    const { name, ttl } = loaded.experiment;
    const place = { config: kubeConfigOf(cluster), namespace: namespaceOf(name) };
    const runLock = new RunLock(coreApi(place.config), place.namespace);
    const wasDeployed = (await this.presence(cluster)) === "deployed";
    const hasFailedRun = wasDeployed && (await runLock.isAbandoned());
    await this.configure({ expires: ttl === undefined ? undefined : expiryAfter(ttl) });
    const wasKilled = await this.operations.recoverFromKill(signals, cluster);
    const hasFailed = hasFailedRun || (!(await this.isEmpty()) && (await this.store.hasFailed()));
    const isLost = (await this.presence(cluster)) === "lost";
    if (isLost)
      this.reporter.info(`the resources of stack ${this.name} no longer exist in the cluster; deploying from scratch`);
    const isUpgraded = !isLost && (await this.operations.isUpgraded(cluster));
    if (wasKilled || hasFailed || isLost || isUpgraded || overwrites) {
      await this.operations.refresh(signals);
      await this.operations.waitForDeletions(signals);
    }
    if (wasDeployed) await removeRunObjects(place);
    await runLock.release();
    const { withInlineProgram } = await import("./inline-program.ts"); // Imported lazily, because it loads slowly.
    const recordImages = ({ resourcePreEvent }: EngineEvent) => {
      for (const image of imagesIn(resourcePreEvent?.metadata.new?.inputs)) images?.add(image);
    };
    const env = overwrites ? { PULUMI_K8S_ENABLE_PATCH_FORCE: "true" } : undefined;
    const transfer = { report: this.reporter.info, signal: AbortSignal.any([signals.command, signals.children]) };
    await withInlineProgram(
      loaded,
      (program) => this.operations.change("up", signals, recordImages, program, env),
      transfer,
    );
    if ((await storedSettings(this.name)).createdBy === undefined) await markAsKept(cluster, place.namespace);
  }

  /**
   * Destroys all of the stack's resources, including any that a killed command was still creating.
   *
   * @throws EnvironmentError if the cluster is stopped, is unreachable or denies access. In that case nothing is
   * changed.
   */
  async destroy(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.store.read();
    const access = clusterAccessIn(deployment);
    const place = deployedLocationIn(this.name, deployment) ?? (access && { stack: this.name, access });
    if (place !== undefined && !(await requireDeletable(place))) {
      this.reporter.info(`the resources and data of stack ${this.name} no longer exist`);
      await this.clearState(signals);
      return;
    }
    const namespace = namespaceIn(deployment);
    if (access !== undefined && namespace !== undefined) await requireNoRunIn(namespace.name, access);
    if (await this.operations.recoverFromKill(signals)) await this.operations.refresh(signals);
    let deletion: Promise<void> | undefined;
    const onEvent = () => {
      deletion ??= startNamespaceDeletion(deployment); // By the first event, pulumi has locked the stack.
    };
    await withDeletionDiagnostics(deployment, this.reporter.warn, () =>
      this.operations.change("destroy", signals, onEvent),
    );
    await deletion;
  }

  /** Removes the stack, including its history and configuration. */
  async remove(): Promise<void> {
    await this.store.pulumi(["stack", "rm", "--yes"]);
  }
}
