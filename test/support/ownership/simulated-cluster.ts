/** A cluster and a Pulumi backend in memory, on which commands can be killed between any two effects. */

import { AsyncLocalStorage } from "node:async_hooks";
import { randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { labelsOf } from "../../../components/kubernetes/labels.ts";
import { namespaceOf } from "../../../components/names.ts";
import { deployedState } from "../stubs/fake-pulumi.ts";

/** A command in progress. */
export interface SimulatedProcess {
  /** The number of effects after which the command is killed. */
  effectsLeft: number;
  readonly onKill: () => void;
  /** The verdict of its runs. */
  readonly verdict: "pass" | "fail";
  /** Called during the load of each run. */
  readonly duringLoad?: (() => Promise<void>) | undefined;
}

export const currentProcess = new AsyncLocalStorage<SimulatedProcess>();

/** Never resolves once the current command has been killed, so that none of its `finally` blocks runs. */
export async function effect(): Promise<void> {
  const command = currentProcess.getStore();
  if (command === undefined) return;
  command.effectsLeft -= 1;
  if (command.effectsLeft >= 0) return;
  command.onKill();
  await new Promise(() => {});
}

interface SimulatedStack {
  deployment: { resources: object[] };
  readonly history: object[];
}

interface SimulatedNamespace {
  readonly name: string;
  readonly uid: string;
  readonly labels: Record<string, string>;
  readonly annotations: Record<string, string>;
}

export const connection = { name: "local", kubeconfig: import.meta.filename, context: "simulated" };

export class SimulatedCluster {
  readonly namespaces = new Map<string, SimulatedNamespace>();
  readonly stacks = new Map<string, SimulatedStack>();
  readonly locks = new Map<string, SimulatedProcess | undefined>();
  readonly stackFolder: string;

  constructor(project: string) {
    this.stackFolder = join(project, "stacks");
  }

  reset(): void {
    for (const map of [this.namespaces, this.stacks, this.locks]) map.clear();
    rmSync(this.stackFolder, { recursive: true, force: true });
    mkdirSync(this.stackFolder);
  }

  fileOf(stack: string): string {
    return join(this.stackFolder, `Pulumi.${stack}.yaml`);
  }

  /** The client for every API group. Only namespaces are stored; all other lists are empty. */
  readonly api = new Proxy(
    {},
    {
      get:
        (_, method) =>
        (request = {}) =>
          this.#request(String(method), request),
    },
  );

  async #request(method: string, { name = "", fieldSelector, body, dryRun }: Record<string, string | undefined>) {
    if (method === "listNamespace") {
      const isSelected = (one: SimulatedNamespace) => [undefined, `metadata.name=${one.name}`].includes(fieldSelector);
      return { items: [...this.namespaces.values()].filter(isSelected).map((metadata) => ({ metadata })) };
    }
    if (method.startsWith("list") || dryRun !== undefined) return { items: [] };
    await effect();
    const { metadata, preconditions } = Object(body);
    const namespace = this.namespaces.get(name);
    if (method === "patchNamespace") Object.assign(Object(namespace?.annotations), metadata.annotations);
    if (method === "deleteNamespace" && preconditions.uid === namespace?.uid) this.namespaces.delete(name);
    return {};
  }

  async pulumi(args: readonly string[], input = ""): Promise<string> {
    const name = args[args.indexOf("--stack") + 1] ?? "";
    const verb = args[0] === "stack" ? args[1] : args[0];
    if (verb !== "export" && verb !== "history") await effect();
    if (verb === "init") this.stacks.set(name, { deployment: { resources: [] }, history: [] });
    const stack = this.stacks.get(name);
    if (stack === undefined) throw new Error(`no stack named '${name}' found`);
    if (verb === "import") stack.deployment = JSON.parse(input).deployment;
    if (verb === "config") appendFileSync(this.fileOf(name), "config:\n  orrery:rootSecret: secret\n");
    if (verb === "up" || verb === "destroy") await this.#operate(verb, name, stack, args.includes("auto.inline"));
    if (verb === "rm") {
      this.stacks.delete(name);
      rmSync(this.fileOf(name));
    }
    return JSON.stringify(verb === "history" ? stack.history : { deployment: stack.deployment });
  }

  async #operate(verb: "up" | "destroy", stackName: string, stack: SimulatedStack, isInline: boolean): Promise<void> {
    const experiment = stackName.replace(/-local$/, "");
    const name = namespaceOf(experiment);
    if (verb === "up") {
      const labels = labelsOf({ instance: experiment, name: experiment, component: "simulation" });
      const namespace = this.namespaces.get(name) ?? { name, uid: randomUUID(), labels, annotations: {} };
      this.namespaces.set(name, namespace);
      stack.deployment = deployedState(stackName, { name, uid: namespace.uid }, connection).deployment;
    } else if (stack.deployment.resources.length > 0) this.namespaces.delete(name);
    await effect();
    const members = { urn: "members", type: "kubernetes:apps/v1:StatefulSet" };
    stack.deployment.resources = verb === "up" ? [...stack.deployment.resources, members] : [];
    const environment = { "exec.kind": isInline ? "auto.inline" : "cli" };
    stack.history.unshift({ kind: verb === "up" ? "update" : verb, result: "succeeded", environment });
  }
}
