import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import { z } from "zod";
import { costPrefix } from "../../eks/cost.ts";
import { EnvironmentError, RunFailure } from "../../schema/errors.ts";
import { runTask } from "../../toolchain/progress.ts";
import { PulumiFailure, type PulumiSettings, runPulumi } from "../pulumi/pulumi-command.ts";
import { pulumiFailureText } from "../pulumi/pulumi-errors.ts";
import { resourceTracker } from "../pulumi/resource-tracker.ts";
import type { Session } from "../terminal/session.ts";

/** What an update would do, according to Pulumi. */
export interface StackPreview {
  /** The names of the affected resources, by operation. */
  readonly changes: Readonly<Record<"create" | "update" | "replace" | "delete", readonly string[]>>;
  /** The program's estimate of the hourly cost. */
  readonly cost: string;
}

const stackListSchema = z.array(z.object({ name: z.string(), resourceCount: z.int().default(0) }));
const outputsSchema = z.object({
  images: z.record(z.string(), z.string()).default({}),
  ingress: z.string().optional(),
});

/** The Pulumi stack of an EKS cluster. The `pulumi` and `orrery` CLIs can both operate on it. */
export class ClusterStack {
  readonly name: string;
  readonly #pulumi: PulumiSettings;
  readonly #session: Session;

  constructor(name: string, pulumi: PulumiSettings, session: Session) {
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
      this.#query(["preview", "--stack", this.name], onEvent),
    );
    return { changes, cost };
  }

  async update(): Promise<z.output<typeof outputsSchema>> {
    await this.#change(["up"], "up");
    return outputsSchema.parse(JSON.parse(await this.#query(["stack", "output", "--json", "--stack", this.name])));
  }

  /** The program must run, because it has the hook that protects volumes. */
  async destroy(): Promise<void> {
    await this.#change(["destroy", "--run-program"], "down");
  }

  async #query(args: readonly string[], onEvent?: (event: EngineEvent) => void): Promise<string> {
    const signal = this.#session.signals.command;
    return await runPulumi(this.#pulumi, args, { signal, ...(onEvent && { onEvent }) }).catch((error: unknown) => {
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
    await runPulumi(this.#pulumi, command, { signal: signals.command, onEvent }).catch((error: unknown) => {
      if (!(error instanceof PulumiFailure)) throw error;
      const advice = `Resources of stack ${this.name} may exist and cost money. \`npx orrery eks ${subcommand} --stack ${this.name}\` continues.`;
      throw new RunFailure(`pulumi ${args[0]} did not complete:\n${pulumiFailureText(error)}\n${advice}`);
    });
    console.settle();
  }
}
