/**
 * Runs real `pulumi` stacks with inline programs, each with a separate namespace and state file. The tests verify the
 * behavior that Orrery's components require from every version of the Kubernetes plugin.
 */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, KubernetesObjectApi } from "@kubernetes/client-node";
import * as k8s from "@pulumi/kubernetes";
import {
  type EngineEvent,
  LocalWorkspace,
  type OpMap,
  type Stack,
  type UpResult,
} from "@pulumi/pulumi/automation/index.js";
import { afterAll, beforeAll, describe } from "vitest";
import { lockHolders } from "../../../engine/network/pulumi/stack-locks.ts";
import { recoverState, withFieldManagers } from "../../../engine/network/pulumi/stack-recovery.ts";
import { cluster } from "../../support/cluster.ts";

/** The cluster of this test run. */
export interface TestTarget {
  readonly kubeconfig: string;
  /** An image that is present on the cluster's nodes and contains `sh` and `sleep`. */
  readonly image: string;
  readonly core: CoreV1Api;
  readonly objects: KubernetesObjectApi;
}

/** Inputs of a program under test. */
export interface ProgramContext {
  readonly provider: k8s.Provider;
  readonly namespace: string;
  /** Resource options with the provider set. */
  readonly opts: { readonly provider: k8s.Provider };
}

/** A program under test. Its return value becomes the stack's outputs. */
export type Program = (context: ProgramContext) => Record<string, unknown> | undefined;

/** One resource step as the engine reported it. */
export interface Step {
  readonly op: string;
  readonly name: string;
  readonly type: string;
}

/** The outcome of one pulumi command. */
export interface Outcome {
  readonly changes: OpMap;
  readonly steps: readonly Step[];
  readonly outputs: Readonly<Record<string, { value: unknown; secret: boolean }>>;
  readonly text: string;
}

/** The error of a failed pulumi command, with its complete output. */
export class CommandFailed extends Error {
  readonly text: string;
  constructor(text: string) {
    super(text);
    this.name = "CommandFailed";
    this.text = text;
  }
}

/** A resource as stored in the state file. */
export interface StateResource {
  readonly urn: string;
  readonly type: string;
  readonly id?: string;
  readonly inputs: Record<string, unknown>;
  readonly outputs: Record<string, unknown>;
  readonly initErrors?: readonly string[];
}

/** Provider arguments, with an optional kubeconfig. */
export type ProviderSettings = Omit<k8s.ProviderArgs, "kubeconfig"> & { readonly kubeconfig?: string };

type Verb = "preview" | "up" | "refresh" | "destroy";

/** One stack with its namespace. */
export class TestStack {
  readonly namespace: string;
  readonly #stack: Stack;
  readonly #target: TestTarget;
  readonly #stateFile: string;
  settings: ProviderSettings;

  constructor(stack: Stack, target: TestTarget, namespace: string, stateFile: string) {
    this.#stateFile = stateFile;
    this.#stack = stack;
    this.#target = target;
    this.namespace = namespace;
    this.settings = {};
  }

  /** Sets the program for the commands that follow. */
  program(build: Program): this {
    const { settings, namespace } = this;
    const kubeconfig = settings.kubeconfig ?? readFileSync(this.#target.kubeconfig, "utf8");
    this.#stack.workspace.program = async () => {
      const provider = new k8s.Provider("under-test", { ...settings, kubeconfig });
      return build({ provider, namespace, opts: { provider } }) ?? {};
    };
    return this;
  }

  /**
   * Runs a command. Retries once if the inline program could not connect to the engine, which happens on a busy
   * machine before any resource is changed.
   *
   * @throws CommandFailed if the pulumi command fails.
   */
  async run(verb: Verb, options: { signal?: AbortSignal; onText?: (text: string) => void } = {}): Promise<Outcome> {
    try {
      return await this.#attempt(verb, options);
    } catch (error) {
      if (!(error instanceof CommandFailed) || !error.text.includes("UNAVAILABLE: No connection established"))
        throw error;
      console.log(`pulumi ${verb}: the program could not connect to the engine; once more`);
      return await this.#attempt(verb, options);
    }
  }

  async #attempt(
    verb: Verb,
    options: { signal?: AbortSignal; onText?: (text: string) => void } = {},
  ): Promise<Outcome> {
    const steps: Step[] = [];
    let text = "";
    const common = {
      onEvent: (event: EngineEvent) => {
        const metadata = event.resourcePreEvent?.metadata;
        if (metadata !== undefined) {
          steps.push({ op: metadata.op, name: metadata.urn.split("::").at(-1) ?? "", type: metadata.type });
        }
      },
      onOutput: (chunk: string) => {
        text += chunk;
        options.onText?.(text);
      },
      onError: (chunk: string) => {
        text += chunk;
      },
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    };
    try {
      if (verb === "preview") {
        const result = await this.#stack.preview(common);
        return { changes: result.changeSummary, steps, outputs: {}, text };
      }
      const result = await this.#stack[verb](common);
      const outputs = verb === "up" ? (result as UpResult).outputs : {};
      return { changes: result.summary.resourceChanges ?? {}, steps, outputs, text };
    } catch (error) {
      throw new CommandFailed(text === "" ? String(error) : text);
    }
  }

  /** Runs a command that must fail, and returns its failure. */
  async fails(
    verb: Verb,
    options: { signal?: AbortSignal; onText?: (text: string) => void } = {},
  ): Promise<CommandFailed> {
    try {
      await this.run(verb, options);
    } catch (error) {
      if (error instanceof CommandFailed) return error;
      throw error;
    }
    throw new Error(`pulumi ${verb} succeeded, although it should have failed`);
  }

  /** Returns the raw state file. An export through the Automation API would decrypt its secrets. */
  stateText(): string {
    return readFileSync(this.#stateFile, "utf8");
  }

  /** Sets environment variables for the commands that follow. */
  environment(variables: Readonly<Record<string, string>>): void {
    this.#stack.workspace.envVars = { ...this.#stack.workspace.envVars, ...variables };
  }

  /** Returns the processes that hold a lock on the stack. */
  async holders() {
    return (await lockHolders(this.#stack.workspace.envVars.PULUMI_BACKEND_URL ?? "", this.#stack.name)) ?? [];
  }

  /** Recovers the state of a killed command in the same way as `orrery up`. */
  async recover(): Promise<void> {
    await this.#stack.cancel();
    const exported = await this.#stack.exportStack();
    const recovered = recoverState(exported.deployment);
    if (recovered === undefined) throw new Error("no operation was interrupted");
    await this.#stack.importStack({ ...exported, deployment: recovered.deployment });
    await this.run("refresh");
    const refreshed = await this.#stack.exportStack();
    const deployment = withFieldManagers(refreshed.deployment);
    if (deployment !== undefined) await this.#stack.importStack({ ...refreshed, deployment });
  }

  /** Returns the stored resource with this logical name. */
  async resource(name: string): Promise<StateResource | undefined> {
    const { deployment } = await this.#stack.exportStack();
    const resources: StateResource[] = deployment.resources ?? [];
    return resources.find((resource) => resource.urn.endsWith(`::${name}`));
  }
}

/** The fixture that a conformance suite receives. */
export interface ConformanceFixture {
  target(): TestTarget;
  /** Creates a stack in a new namespace. Both are removed after the suite. */
  stack(name: string): Promise<TestStack>;
}

let serial = 0;

/** Declares a suite that runs against the shared test cluster. Its namespaces and state are deleted afterward. */
export function conformance(title: string, body: (fixture: ConformanceFixture) => void): void {
  describe.skipIf(!cluster.available)(title, () => {
    const root = mkdtempSync(join(tmpdir(), "orrery-conformance-"));
    const stacks: TestStack[] = [];
    let target: TestTarget;
    beforeAll(async () => {
      await mkdir(join(root, "state"));
      const config = cluster.config();
      const { image, path } = cluster.conformance();
      process.env.PATH = path; // The Automation API looks for pulumi on this process's PATH.
      const core = config.makeApiClient(CoreV1Api);
      const objects = KubernetesObjectApi.makeApiClient(config);
      target = { kubeconfig: cluster.kubeconfig(), image, core, objects };
    });
    afterAll(async () => {
      for (const stack of stacks) {
        await target.core.deleteNamespace({ name: stack.namespace }).catch((error: { code?: number }) => {
          if (error.code !== 404) throw error;
        });
      }
      rmSync(root, { recursive: true, force: true });
    }, 60_000);
    body({
      target: () => target,
      stack: async (name) => {
        const created = await createStack(target, root, name);
        stacks.push(created);
        return created;
      },
    });
  });
}

async function createStack(target: TestTarget, root: string, title: string): Promise<TestStack> {
  serial += 1;
  const name = `${title}-${serial}`; // The serial number keeps the name unique when a test is retried.
  const namespace = `conformance-${name}-${process.pid}`;
  await target.core.createNamespace({ body: { metadata: { name: namespace } } });
  const workDir = join(root, "work", name);
  await mkdir(workDir, { recursive: true });
  const envVars = {
    PULUMI_HOME: join(root, "home"),
    PULUMI_BACKEND_URL: `file://${join(root, "state")}`,
    PULUMI_CONFIG_PASSPHRASE: "conformance",
    PULUMI_SKIP_UPDATE_CHECK: "true",
  };
  const stack = await LocalWorkspace.createStack(
    { stackName: name, projectName: "conformance", program: async () => ({}) },
    { envVars, workDir },
  );
  const stateFile = join(root, "state", ".pulumi", "stacks", "conformance", `${name}.json`);
  return new TestStack(stack, target, namespace, stateFile);
}
