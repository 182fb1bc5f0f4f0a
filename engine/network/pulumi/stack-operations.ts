import { setTimeout as delay } from "node:timers/promises";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { EnvironmentError, messageOf, RunFailure } from "../../../schema/errors.ts";
import type { Reporter } from "../../events.ts";
import type { InterruptSignals } from "../../session.ts";
import { withClusterAccess } from "./deployed-location.ts";
import { hasUpgradedMembers } from "./namespaces.ts";
import { limitEngines } from "./process-limit.ts";
import { type PulumiSettings, runPulumi } from "./pulumi-command.ts";
import { pulumiFailureText } from "./pulumi-errors.ts";
import { resourceTracker } from "./resource-tracker.ts";
import { type LockHolder, lockHolders, parseLockHolders, requireStaleLock } from "./stack-locks.ts";
import { namespaceIn, recoverState, terminatingObjects, withFieldManagers } from "./stack-recovery.ts";
import type { StackStore } from "./stack-store.ts";

/** Matches the Kubernetes plugin's own timeout for deletions. */
const deletionTimeoutMs = 600_000;

/** Runs the Pulumi engine on a stack, and recovers the stack from interrupted operations. */
export class StackOperations {
  readonly #name: string;
  readonly #settings: PulumiSettings;
  readonly #store: StackStore;
  readonly #reporter: Reporter;

  constructor(name: string, settings: PulumiSettings, store: StackStore, reporter: Reporter) {
    this.#name = name;
    this.#settings = settings;
    this.#store = store;
    this.#reporter = reporter;
  }

  logPlugin(): void {
    this.#reporter.info(`Kubernetes plugin: ${this.#settings.pluginText}`);
  }

  /** Returns true if a run has changed the members' version, which the stack's state may not reflect. */
  async isUpgraded(cluster: TargetConnection): Promise<boolean> {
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
  async recoverFromKill(signals: InterruptSignals, cluster?: TargetConnection): Promise<boolean> {
    const holders = await this.lockHolders();
    if (holders.length > 0) await this.#unlock(holders);
    const { deployment } = await this.#store.read();
    const recovered = recoverState(deployment);
    if (recovered !== undefined) {
      const { interrupted, unknown } = recovered;
      this.#reporter.warn(
        `a command on stack ${this.#name} was interrupted at ${interrupted.join(", ")}; refreshing the state from the cluster`,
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
  async refresh(signals: InterruptSignals): Promise<void> {
    await this.change("refresh", signals);
    const managed = withFieldManagers((await this.#store.read()).deployment);
    if (managed !== undefined) await this.#store.write(managed, signals.command);
  }

  /**
   * Waits for interrupted deletions to finish in the cluster. Until they do, an update would assume that the objects
   * still exist.
   */
  async waitForDeletions(signals: InterruptSignals): Promise<void> {
    const deadline = Date.now() + deletionTimeoutMs;
    for (;;) {
      const leaving = terminatingObjects((await this.#store.read()).deployment);
      if (leaving.length === 0) return;
      const names = leaving.map((urn) => urn.split("::").at(-1)).join(", ");
      if (Date.now() > deadline) {
        throw new RunFailure(
          `Kubernetes has been deleting ${names} of stack ${this.#name} for ${deletionTimeoutMs / 60_000} minutes. ` +
            `\`orrery pods -e ${this.#name}\` shows the pods that remain; run the command again once they are gone.`,
        );
      }
      this.#reporter.live(`waiting until Kubernetes has deleted ${names}`);
      await delay(1_000, undefined, { signal: signals.command });
      const only = leaving.flatMap((urn) => ["--target", urn]);
      await this.change("refresh", signals, undefined, only);
    }
  }

  /** Runs an operation that changes the stack, and shows which resources are in progress. */
  async change(
    verb: "up" | "destroy" | "refresh",
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void = () => {},
    options: readonly string[] = [],
    env?: PulumiSettings["env"],
  ): Promise<void> {
    const track = resourceTracker(this.#reporter);
    const report = (event: EngineEvent): void => {
      track(event);
      onEvent(event);
    };
    await this.run([verb, "--yes", "--skip-preview", ...options], signals, report, env);
  }

  /** Runs a Pulumi engine operation. If the stack has a stale lock, it removes the lock and retries once. */
  async run(
    args: readonly string[],
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void,
    env?: PulumiSettings["env"],
  ): Promise<string> {
    const settings = { ...this.#settings, env: { ...this.#settings.env, ...env } };
    const quiet = ["--suppress-progress", "--color", "never", "--stack", this.#name];
    const run = () =>
      limitEngines(async () => {
        // Only interrupts that arrive after this point are forwarded to pulumi.
        for (const signal of [signals.command, signals.children]) signal.throwIfAborted();
        return await runPulumi(settings, [...args, ...quiet], { signal: signals.children, onEvent });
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
      const text = `pulumi ${args[0]} of stack ${this.#name} failed\n${pulumiFailureText(error)}`;
      if (args[0] === "preview") throw new EnvironmentError(text, "Nothing was changed.", { cause: error });
      throw new RunFailure(text, { cause: error });
    }
  }

  async lockHolders(): Promise<LockHolder[]> {
    return (await lockHolders(this.#settings.env.PULUMI_BACKEND_URL ?? "", this.#name)) ?? [];
  }

  /** Removes the stale lock of a command that has exited. */
  async #unlock(holders: readonly LockHolder[]): Promise<void> {
    requireStaleLock(this.#name, holders);
    this.#reporter.warn(`stack ${this.#name} was left locked by an interrupted command; removed the stale lock`);
    await this.#store.pulumi(["cancel", "--yes"]);
  }
}
