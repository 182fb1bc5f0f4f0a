import type { TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError } from "../schema/errors.ts";
import type { TargetModule, TargetProgram, TargetSettings, TargetTraits } from "./module.ts";

/** Both halves of a target, loaded when they are needed, so that the code of one never slows another's preview. */
interface Target {
  readonly program: () => Promise<TargetProgram>;
  readonly module: () => Promise<TargetModule>;
}

/** Every cluster target, in the order they are told to people. Adding one is a folder and an entry here. */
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
 * A target for the Pulumi program.
 *
 * @throws EnvironmentError when there is none of that name
 */
export async function targetProgram(name: string): Promise<TargetProgram> {
  if (isTargetName(name)) return await targets[name].program();
  throw new EnvironmentError(
    `There is no cluster target "${name}".`,
    `Set orrery:target to one of ${targetNames.join(", ")}.`,
  );
}

/** Facts of a target that are known without a cluster, for graphs that are rendered only. */
export async function targetTraits(name: string, options: TargetSettings["options"] = {}): Promise<TargetTraits> {
  return (await targetProgram(name)).traits(options);
}

/** A target for the command line. */
export async function targetModule(name: TargetName): Promise<TargetModule> {
  return await targets[name].module();
}

/**
 * The cluster that settings lead to; nothing is started.
 *
 * @throws EnvironmentError when it does not run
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
