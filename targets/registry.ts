import type { TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError } from "../schema/errors.ts";
import type { TargetModule, TargetProgram, TargetSettings, TargetTraits } from "./module.ts";

/**
 * Lazy loaders for the Pulumi side and the CLI side of a target, so that one target's code never slows another's
 * preview.
 */
interface Target {
  readonly program: () => Promise<TargetProgram>;
  readonly module: () => Promise<TargetModule>;
}

/** All cluster targets, in display order. To add a target, create a folder and an entry here. */
const targets = {
  local: {
    program: async () => (await import("../local/target.ts")).localProgram,
    module: async () => (await import("../local/connection.ts")).localModule,
  },
  minikube: {
    program: async () => (await import("../minikube/target.ts")).minikubeProgram,
    module: async () => (await import("../minikube/connection.ts")).minikubeModule,
  },
  kind: {
    program: async () => (await import("../kind/target.ts")).kindProgram,
    module: async () => (await import("../kind/connection.ts")).kindModule,
  },
  eks: {
    program: async () => (await import("../eks/target.ts")).eksProgram,
    module: async () => (await import("../eks/connection.ts")).eksModule,
  },
  context: {
    program: async () => (await import("./context/target.ts")).contextProgram,
    module: async () => (await import("./context/connection.ts")).contextModule,
  },
} as const satisfies Readonly<Record<string, Target>>;

export type TargetName = keyof typeof targets;
export const targetNames = Object.keys(targets) as readonly TargetName[];

export function isTargetName(name: string): name is TargetName {
  return Object.hasOwn(targets, name);
}

/**
 * Loads the Pulumi side of a target.
 *
 * @throws EnvironmentError if no target has this name
 */
export async function targetProgram(name: string): Promise<TargetProgram> {
  if (isTargetName(name)) return await targets[name].program();
  throw new EnvironmentError(
    `There is no cluster target "${name}".`,
    `Set orrery:target to one of ${targetNames.join(", ")}.`,
  );
}

/** Returns the target properties that are known without a cluster, for graphs that are rendered but not deployed. */
export async function targetTraits(name: string, options: TargetSettings["options"] = {}): Promise<TargetTraits> {
  return (await targetProgram(name)).traits(options);
}

/** Loads the CLI side of a target. */
export async function targetModule(name: TargetName): Promise<TargetModule> {
  return await targets[name].module();
}

/**
 * Returns the connection to the cluster that the settings select. Does not start the cluster.
 *
 * @throws EnvironmentError if the cluster is not running
 */
export async function runningCluster(target: TargetName, settings: TargetSettings): Promise<TargetConnection> {
  const module = await targetModule(target);
  const found = await module.find(module.complete(settings));
  if (found === undefined) {
    throw new EnvironmentError(
      `The cluster of target ${target} is not running.`,
      "`orrery up <experiment>` starts it.",
    );
  }
  return found;
}
