import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import type { TargetConnection } from "../../components/cluster-target.ts";
import { EnvironmentError, messageOf, RunFailure } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { isPlaceLost, requireDeletable } from "../../targets/deployed-place.ts";
import { imagesIn } from "../stages/deploy/refused-image.ts";
import type { Console } from "../terminal/console.ts";
import type { InterruptSignals } from "../terminal/interrupt.ts";
import { restoreCheckpoint } from "./checkpoint.ts";
import { accessIn, placeIn, withAccess } from "./deployed-place.ts";
import { hasNeverSucceeded, hasUnreadyMembers, historySchema } from "./first-deployment.ts";
import { beginDeletion, explainDeletion, hasUpgradedMembers, namespaceOn } from "./namespaces.ts";
import { type PulumiSettings, runPulumi } from "./pulumi-command.ts";
import { explain, failureText } from "./pulumi-errors.ts";
import { resourceTracker } from "./resource-tracker.ts";
import { configureStack, requireOwnStackFile, type StackConfig, storedSettings } from "./stack-file.ts";
import { type Holder, holdersNamedIn, lockHolders, requireStale } from "./stack-locks.ts";
import {
  isEmptyState,
  leavingObjects,
  namespaceIn,
  outputsIn,
  recoverState,
  withFieldManagers,
} from "./stack-recovery.ts";

/** As long as the Kubernetes plugin waits for a deletion of its own. */
const deletionTimeoutMs = 600_000;

/** An ISO time without seconds: Pulumi would write one with seconds in another way. */
const minuteOf = (ms: number): string => `${new Date(ms).toISOString().slice(0, 16)}Z`;

/**
 * State of a stack in a cluster: `nothing` was deployed, it is `deployed` there, it is `lost` because the cluster was made
 * anew or somebody deleted the namespace, or it was deployed to another cluster and is `lost elsewhere`.
 */
export type Presence = "nothing" | "deployed" | "lost" | "lost elsewhere";

/** A stack as `pulumi` and `orrery` share it. */
export class ExperimentStack {
  readonly name: string;
  readonly #settings: PulumiSettings;
  readonly #console: Console;
  /** Output of `pulumi stack export`; undefined until it is needed, and after an operation. */
  #state: Promise<{ readonly deployment?: unknown }> | undefined;

  private constructor(name: string, settings: PulumiSettings, console: Console) {
    this.name = name;
    this.#settings = settings;
    this.#console = console;
  }

  /** Names of all stacks, in order. */
  static async names(settings: PulumiSettings): Promise<string[]> {
    const stacks: { readonly name: string }[] = JSON.parse(await runPulumi(settings, ["stack", "ls", "--json"]));
    return stacks.map(({ name }) => name).sort();
  }

  /** Opens a stack, or answers undefined when there is none of that name. */
  static async open(name: string, settings: PulumiSettings, console: Console): Promise<ExperimentStack | undefined> {
    await restoreCheckpoint(name, settings.env.PULUMI_BACKEND_URL);
    const stack = new ExperimentStack(name, settings, console);
    try {
      await stack.#read();
      return stack;
    } catch (error) {
      if (/no stack named.*found/.test(messageOf(error))) return undefined;
      throw error;
    }
  }

  /** Makes a stack. */
  static async create(name: string, settings: PulumiSettings, console: Console): Promise<ExperimentStack> {
    await requireOwnStackFile(name);
    const stack = new ExperimentStack(name, settings, console);
    await stack.#pulumi(["stack", "init"]);
    return stack;
  }

  /**
   * Has plain pulumi commands act on this stack, and gives it a root secret if it has none.
   *
   * @param cluster The chosen one, where it runs
   * @throws EnvironmentError when it is deployed and the settings it was deployed with are somewhere else
   */
  async select(cluster?: TargetConnection): Promise<void> {
    await this.#pulumi(["stack", "select"]);
    if ((await storedSettings(this.name)).rootSecret !== undefined) return;
    const isLost = cluster !== undefined && (await this.presence(cluster)).startsWith("lost");
    if (!isLost && !(await this.isEmpty())) {
      throw new EnvironmentError(
        `The stack ${this.name} is deployed, but its settings file, which holds the root secret, is not in this project.`,
        `Work in the project folder it was deployed from, or copy stacks/Pulumi.${this.name}.yaml from there to here.`,
      );
    }
    await this.#pulumi(["config", "set-all", "--secret", `orrery:rootSecret=${randomBytes(32).toString("hex")}`]);
  }

  async configure(values: StackConfig): Promise<void> {
    await configureStack(this.name, values);
  }

  /** @throws RunFailure when it has none */
  async rootSecret(): Promise<string> {
    if ((await storedSettings(this.name)).rootSecret === undefined) {
      throw new RunFailure(`stack ${this.name} has no root secret; run \`orrery init\` again`);
    }
    return (await this.#pulumi(["config", "get", "orrery:rootSecret"])).trim();
  }

  async outputs(): Promise<Readonly<Record<string, unknown>>> {
    return outputsIn((await this.#read()).deployment);
  }

  /** True when it has made nothing, or nothing is left of it. */
  async isEmpty(): Promise<boolean> {
    return isEmptyState((await this.#read()).deployment);
  }

  /** @throws InputError when another cluster than this one still has what it deployed */
  async presence(cluster: TargetConnection): Promise<Presence> {
    const { deployment } = await this.#read();
    const namespace = namespaceIn(deployment);
    if (namespace === undefined) return "nothing";
    const place = placeIn(this.name, deployment);
    if (place !== undefined && (await isPlaceLost(place, cluster))) return "lost elsewhere";
    const found = await namespaceOn(cluster, namespace.name);
    return found?.uid === namespace.uid && !found.isLeaving ? "deployed" : "lost";
  }

  /** Returns true if the resources are left over from a first deployment that failed, so that the network has never served. */
  async isLeftOver(): Promise<boolean> {
    return hasUnreadyMembers((await this.#read()).deployment) && hasNeverSucceeded(await this.#history(100));
  }

  /** Forgets what was deployed, without a look at any cluster. Configuration and root secret stay. */
  async forgetDeployed(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.#read();
    await this.#write({ ...(deployment as object), resources: [], pending_operations: [] }, signals);
  }

  /** @returns what pulumi says, the number of resources that would change, and the engine's events */
  async preview(cluster: TargetConnection, loaded: LoadedExperiment, signals: InterruptSignals) {
    this.#namePlugin();
    const isLost = (await this.presence(cluster)) === "lost";
    if (!isLost && (await this.#isUpgraded(cluster))) await this.#refresh(signals);
    const refresh = isLost ? ["--refresh"] : [];
    const events: EngineEvent[] = [];
    const { withProgram } = await import("./inline-program.ts"); // loads slowly
    const text = await withProgram(loaded, (program) =>
      this.#operate(["preview", "--diff", ...refresh, ...program], signals, (event) => void events.push(event)),
    );
    const counts = events.find(({ summaryEvent }) => summaryEvent !== undefined)?.summaryEvent?.resourceChanges ?? {};
    const changes = Object.entries(counts).reduce((sum, [kind, count]) => sum + (kind === "same" ? 0 : count), 0);
    return { text: text.trim(), changes, events };
  }

  /**
   * Makes or changes what the program says, after recovering from a command that was killed or failed, and from the loss of
   * what was deployed.
   *
   * @param cluster The one that {@link presence} was asked about
   * @param images Gets the images of what is being deployed
   */
  async up(
    cluster: TargetConnection,
    loaded: LoadedExperiment,
    signals: InterruptSignals,
    images?: Set<string>,
  ): Promise<void> {
    this.#namePlugin();
    const { ttl } = loaded.experiment;
    await this.configure({ expires: ttl === undefined ? undefined : minuteOf(Date.now() + ttl) });
    const [wasKilled, hasFailed] = await Promise.all([this.#takeOver(signals, cluster), this.#hasFailed()]);
    const isLost = (await this.presence(cluster)) === "lost";
    if (isLost)
      this.#console.info(`the resources of stack ${this.name} no longer exist in the cluster; deploying from scratch`);
    const isUpgraded = !isLost && (await this.#isUpgraded(cluster));
    if (wasKilled || hasFailed || isLost || isUpgraded) {
      await this.#refresh(signals);
      await this.#waitForDeletions(signals);
    }
    const { withProgram } = await import("./inline-program.ts"); // loads slowly
    const noteImages = ({ resourcePreEvent }: EngineEvent) => {
      for (const image of imagesIn(resourcePreEvent?.metadata.new?.inputs)) images?.add(image);
    };
    await withProgram(loaded, (program) => this.#change("up", signals, noteImages, program));
  }

  /**
   * Destroys everything the stack made, and what a killed command was making.
   *
   * @throws EnvironmentError when the cluster does not run, does not answer or refuses; nothing is changed then
   */
  async destroy(signals: InterruptSignals): Promise<void> {
    const { deployment } = await this.#read();
    const access = accessIn(deployment);
    const place = placeIn(this.name, deployment) ?? (access && { stack: this.name, access });
    if (place !== undefined && !(await requireDeletable(place))) {
      this.#console.info(`the resources and data of stack ${this.name} no longer exist`);
      await this.forgetDeployed(signals);
      return;
    }
    if (await this.#takeOver(signals)) await this.#refresh(signals);
    let deletion: Promise<void> | undefined;
    const onEvent = () => {
      deletion ??= beginDeletion(deployment); // with the first event, pulumi has locked the stack
    };
    await explainDeletion(deployment, this.#console.warn, () => this.#change("destroy", signals, onEvent));
    await deletion;
  }

  /** Forgets the stack, its history and its configuration. */
  async remove(): Promise<void> {
    await this.#pulumi(["stack", "rm", "--yes"]);
  }

  #namePlugin(): void {
    this.#console.info(`Kubernetes plugin: ${this.#settings.pluginText}`);
  }

  /** True when a run has given members another version, of which the stack's state need not know. */
  async #isUpgraded(cluster: TargetConnection): Promise<boolean> {
    const namespace = namespaceIn((await this.#read()).deployment);
    if (namespace === undefined || !(await hasUpgradedMembers(cluster, namespace.name))) return false;
    this.#console.info("a run upgraded the members; the next deployment restores the experiment's version");
    return true;
  }

  async #history(length: number) {
    const text = await this.#pulumi(["stack", "history", "--json", "--page-size", String(length), "--page", "1"]);
    return historySchema.parse(JSON.parse(text));
  }

  /** True when the last command on the stack failed: it may have stopped in the middle of a deletion. */
  async #hasFailed(): Promise<boolean> {
    const [last] = await this.#history(1);
    return last !== undefined && last.result !== "succeeded";
  }

  /**
   * Takes the stack over from a command that was killed: removes its lock, and counts what it was doing as done.
   *
   * @param cluster The stack's cluster, where the way to it may have changed; for an update
   * @returns true when there was such a command: only a refresh tells how it ended
   * @throws RunFailure when a command is still running on the stack
   */
  async #takeOver(signals: InterruptSignals, cluster?: TargetConnection): Promise<boolean> {
    const holders = (await lockHolders(this.#settings.env.PULUMI_BACKEND_URL ?? "", this.name)) ?? [];
    if (holders.length > 0) await this.#unlock(holders);
    const { deployment } = await this.#read();
    const recovered = recoverState(deployment);
    if (recovered !== undefined) {
      const { interrupted, unknown } = recovered;
      this.#console.warn(
        `a command on stack ${this.name} was interrupted at ${interrupted.join(", ")}; refreshing the state from the cluster`,
      );
      for (const urn of unknown) {
        this.#console.warn(`${urn} may exist; check the cluster, then run \`pulumi refresh\` to resolve it`);
      }
    }
    const known = recovered?.deployment ?? deployment;
    const current = (cluster && withAccess(known, cluster)) ?? known;
    if (current !== deployment) await this.#write(current, signals);
    return recovered !== undefined || holders.length > 0;
  }

  /** Brings the state in line with the cluster. */
  async #refresh(signals: InterruptSignals): Promise<void> {
    await this.#change("refresh", signals);
    const managed = withFieldManagers((await this.#read()).deployment);
    if (managed !== undefined) await this.#write(managed, signals);
  }

  /** An interrupted deletion goes on in the cluster. Until it has ended, an update would take the object for present. */
  async #waitForDeletions(signals: InterruptSignals): Promise<void> {
    const deadline = Date.now() + deletionTimeoutMs;
    for (;;) {
      const leaving = leavingObjects((await this.#read()).deployment);
      if (leaving.length === 0) return;
      const names = leaving.map((urn) => urn.split("::").at(-1)).join(", ");
      if (Date.now() > deadline) {
        throw new RunFailure(
          `Kubernetes has been deleting ${names} of stack ${this.name} for ${deletionTimeoutMs / 60_000} minutes. ` +
            "`kubectl describe` shows which finalizers hold them; run the command again once they are gone.",
        );
      }
      this.#console.live(`waiting until Kubernetes has deleted ${names}`);
      await delay(1_000, undefined, { signal: signals.command });
      const only = leaving.flatMap((urn) => ["--target", urn]);
      await this.#change("refresh", signals, undefined, only);
    }
  }

  /** Runs an operation that changes the stack, and shows what is being worked on. */
  async #change(
    verb: "up" | "destroy" | "refresh",
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void = () => {},
    options: readonly string[] = [],
  ): Promise<void> {
    const track = resourceTracker(this.#console);
    await this.#operate([verb, "--yes", "--skip-preview", ...options], signals, (event) => {
      track(event);
      onEvent(event);
    });
  }

  /** Runs an operation of the engine; if a command that is gone has left the stack locked, once more without the lock. */
  async #operate(
    args: readonly string[],
    signals: InterruptSignals,
    onEvent: (event: EngineEvent) => void,
  ): Promise<string> {
    signals.command.throwIfAborted(); // pulumi is told of later signals alone
    this.#state = undefined;
    const quiet = ["--suppress-progress", "--color", "never", "--stack", this.name];
    const run = () => runPulumi(this.#settings, [...args, ...quiet], { signal: signals.children, onEvent });
    try {
      return await run().catch(async (error: unknown) => {
        const holders = holdersNamedIn(messageOf(error));
        if (holders.length === 0) throw error;
        await this.#unlock(holders);
        return await run();
      });
    } catch (error) {
      if (error instanceof RunFailure) throw error;
      const text = `pulumi ${args[0]} of stack ${this.name} failed\n${failureText(error)}`;
      if (args[0] === "preview") throw new EnvironmentError(text, "Nothing was changed.", { cause: error });
      throw new RunFailure(text, { cause: error });
    }
  }

  /** Removes the lock of a command that is gone. */
  async #unlock(holders: readonly Holder[]): Promise<void> {
    requireStale(this.name, holders);
    this.#console.warn(`stack ${this.name} was left locked by an interrupted command; removed the stale lock`);
    await this.#pulumi(["cancel", "--yes"]);
  }

  async #read(): Promise<{ readonly deployment?: unknown }> {
    this.#state ??= this.#pulumi(["stack", "export", "--show-secrets"]).then((text) => JSON.parse(text));
    return await this.#state;
  }

  async #write(deployment: unknown, signals: InterruptSignals): Promise<void> {
    signals.command.throwIfAborted();
    const input = JSON.stringify({ ...(await this.#read()), deployment });
    this.#state = undefined;
    await this.#pulumi(["stack", "import"], input);
  }

  /** Runs a pulumi command on the stack. */
  async #pulumi(args: readonly string[], input = ""): Promise<string> {
    try {
      return await runPulumi(this.#settings, [...args, "--stack", this.name], { input });
    } catch (error) {
      throw explain(this.name, error);
    }
  }
}
