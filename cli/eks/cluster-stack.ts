import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import { z } from "zod";
import { costPrefix } from "../../eks/cost.ts";
import { restoreCheckpoint } from "../../engine/network/pulumi/checkpoint.ts";
import { pulumiFolder } from "../../engine/network/pulumi/project.ts";
import {
  PulumiFailure,
  type PulumiOptions,
  type PulumiSettings,
  runPulumi,
} from "../../engine/network/pulumi/pulumi-command.ts";
import { pulumiFailureText } from "../../engine/network/pulumi/pulumi-errors.ts";
import { resourceTracker } from "../../engine/network/pulumi/resource-tracker.ts";
import {
  type LockHolder,
  lockHolders,
  parseLockHolders,
  requireStaleLock,
  runningHolders,
} from "../../engine/network/pulumi/stack-locks.ts";
import { EnvironmentError, messageOf, RunFailure } from "../../schema/errors.ts";
import { runTask } from "../../toolchain/progress.ts";
import type { CommandSession } from "../terminal/session.ts";

/** What an update would do, according to Pulumi. */
export interface StackPreview {
  /** The names of the affected resources, by operation. */
  readonly changes: Readonly<Record<"create" | "update" | "replace" | "delete", readonly string[]>>;
  /** The program's estimate of the hourly cost. */
  readonly cost: string;
}

/** The output of `pulumi stack export`, with its secrets still encrypted. */
export interface ExportedState {
  readonly deployment?: unknown;
}

const project = "orrery-eks";

const stackListSchema = z.array(z.object({ name: z.string(), resourceCount: z.int().default(0) }));
const outputsSchema = z.object({
  images: z.record(z.string(), z.string()).default({}),
  ingress: z.string().optional(),
});

/**
 * Opens a stack in a temporary project that has no program and no settings. In the real project, Pulumi would parse the
 * settings even to destroy the stack.
 */
export async function withDetachedStack(
  name: string,
  pulumi: PulumiSettings,
  session: CommandSession,
  use: (stack: ClusterStack) => Promise<void>,
): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-eks-"));
  try {
    await writeFile(join(folder, "Pulumi.yaml"), `name: ${project}\nruntime: nodejs\n`);
    const env = { ...pulumi.env, PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER: "true" };
    await use(new ClusterStack(name, { ...pulumi, env, folder }, session));
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** The Pulumi stack of an EKS cluster. The `pulumi` and `orrery` CLIs can both operate on it. */
export class ClusterStack {
  readonly name: string;
  readonly #pulumi: PulumiSettings;
  readonly #session: CommandSession;

  constructor(name: string, pulumi: PulumiSettings, session: CommandSession) {
    this.name = name;
    this.#pulumi = pulumi;
    this.#session = session;
  }

  /** Returns the number of resources in the state, or undefined if the stack does not exist. */
  async resourceCount(): Promise<number | undefined> {
    const stacks = stackListSchema.parse(JSON.parse(await this.#query(["stack", "ls", "--json"])));
    return stacks.find(({ name }) => name === this.name)?.resourceCount;
  }

  async create(): Promise<void> {
    await this.#query(["stack", "init", this.name]);
  }

  /**
   * Reads the control plane into the state, because EKS upgrades it by itself when its support ends. A full refresh
   * would need the API server, which is unreachable if `apiAccess` is what has to change.
   */
  async refreshCluster(): Promise<void> {
    const args = [
      "refresh",
      "--yes",
      "--skip-preview",
      "--target",
      "**$aws:eks/cluster:Cluster::*",
      "--stack",
      this.name,
    ];
    await runTask(this.#session.console.progress, "read the cluster", () => this.#query(args));
  }

  async preview(): Promise<StackPreview> {
    const changes = { create: [] as string[], update: [] as string[], replace: [] as string[], delete: [] as string[] };
    let cost = "";
    const onEvent = ({ resourcePreEvent, diagnosticEvent }: EngineEvent): void => {
      const message = diagnosticEvent?.message.replaceAll(/<\{%\w*%\}>/g, "").trim();
      if (message?.startsWith(costPrefix)) cost = message;
      const { op = "", urn = "", type = "" } = resourcePreEvent?.metadata ?? {};
      if (op in changes && !/^(pulumi|orrery):/.test(type))
        changes[op as keyof typeof changes].push(urn.split("::").at(-1) ?? urn);
    };
    await runTask(this.#session.console.progress, `preview stack ${this.name}`, () =>
      this.#query(["preview", "--stack", this.name], { onEvent }),
    );
    return { changes, cost };
  }

  async update(): Promise<z.output<typeof outputsSchema>> {
    await this.#change(["up"], "up");
    return outputsSchema.parse(JSON.parse(await this.#query(["stack", "output", "--json", "--stack", this.name])));
  }

  /**
   * Removes the lock of a killed command, and restores the checkpoint if the command left it empty.
   *
   * @throws RunFailure if a command is still running on the stack
   */
  async recoverFromKill(): Promise<void> {
    const backend = this.#pulumi.env.PULUMI_BACKEND_URL ?? "";
    const holders = (await lockHolders(backend, `${project}/${this.name}`)) ?? [];
    // `pulumi cancel` needs a readable checkpoint, but a running command may be writing the file.
    if (runningHolders(holders).length === 0) await restoreCheckpoint(this.name, backend, project);
    if (holders.length > 0) await this.#unlock(holders);
  }

  async exportState(): Promise<ExportedState> {
    return JSON.parse(await this.#query(["stack", "export", "--stack", this.name]));
  }

  /** @throws EnvironmentError if the state is no longer `expected`, because overwriting it could lose resources */
  async replaceState(expected: ExportedState, deployment: unknown): Promise<void> {
    if (!isDeepStrictEqual(await this.exportState(), expected))
      throw new EnvironmentError(`Another command has changed the stack ${this.name}.`, "Run this command again.");
    const input = JSON.stringify({ ...expected, deployment });
    const write = () => this.#query(["stack", "import", "--stack", this.name], { input });
    await write().catch(async (error: unknown) => {
      const holders = parseLockHolders(messageOf(error)); // A remote backend reveals its locks only in this error.
      if (holders.length === 0) throw error;
      await this.#unlock(holders);
      await write();
    });
  }

  /** Deletes the resources without running the program, so the state must have no hooks. */
  async destroy(): Promise<void> {
    await this.#change(["destroy", "--run-program=false"], "down");
  }

  async #unlock(holders: readonly LockHolder[]): Promise<void> {
    requireStaleLock(this.name, holders, await pulumiFolder(project));
    await this.#query(["cancel", "--yes", "--stack", this.name]);
    this.#session.console.warn(`stack ${this.name} was left locked by an interrupted command; removed the stale lock`);
  }

  async #query(args: readonly string[], options: Omit<PulumiOptions, "signal"> = {}): Promise<string> {
    const signal = this.#session.signals.command;
    signal.throwIfAborted();
    return await runPulumi(this.#pulumi, args, { ...options, signal }).catch((error: unknown) => {
      signal.throwIfAborted();
      if (!(error instanceof PulumiFailure)) throw error;
      const what = `pulumi ${args.join(" ")} failed:\n${pulumiFailureText(error)}`;
      throw new EnvironmentError(what, "Nothing was changed in AWS. Correct the cause, and run the command again.");
    });
  }

  async #change(args: readonly string[], subcommand: string): Promise<void> {
    const { console, signals } = this.#session;
    const track = resourceTracker(console);
    const onEvent = (event: EngineEvent): void => {
      track(event);
      const { op = "same", urn = "" } = event.resOutputsEvent?.metadata ?? {};
      if (!console.terminal && op !== "same") console.info(`${op} ${urn.split("::").at(-1)}: done`);
    };
    const command = [...args, "--yes", "--skip-preview", "--stack", this.name];
    signals.command.throwIfAborted();
    // Pulumi receives Ctrl-C from the terminal. A second interrupt would make it abandon the creations in progress.
    await runPulumi(this.#pulumi, command, { signal: signals.children, onEvent }).catch((error: unknown) => {
      if (!(error instanceof PulumiFailure)) throw error;
      const advice = `Resources of stack ${this.name} may exist and cost money. \`npx orrery eks ${subcommand} --stack ${this.name}\` continues.`;
      throw new RunFailure(`pulumi ${args[0]} did not complete:\n${pulumiFailureText(error)}\n${advice}`);
    });
    console.settle();
  }
}
