import { hash } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { standardInput } from "../../../schema/files/text-file.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { acquireNetwork } from "../../network/lease.ts";
import { withStackLocks } from "../../network/locks.ts";
import { stackName } from "../../network/pulumi/find-stack.ts";
import type { ExperimentStack } from "../../network/pulumi/stack.ts";
import { fileConfig, type StackConfig } from "../../network/pulumi/stack-file.ts";
import type { Session, TargetOptions } from "../../session.ts";
import { chooseTarget } from "./target.ts";

/**
 * Creates or selects the stack of an experiment and configures it for plain Pulumi, without starting a cluster.
 *
 * @param cluster The experiment's cluster, if it is running
 */
export async function initializeStack(
  loaded: LoadedExperiment,
  options: TargetOptions,
  session: Session,
  cluster?: TargetConnection,
): Promise<ExperimentStack> {
  const { config } = await chooseTarget(options);
  return await withStackLocks(async (locks) => {
    const { stack } = await acquireNetwork(stackName(loaded.experiment.name, options), locks, session);
    await stack.select(cluster);
    await stack.configure({ ...(await programConfig(loaded)), ...config });
    return stack;
  });
}

/** Returns the configuration that points the Pulumi program to an experiment. Standard input is saved to a file first. */
export async function programConfig(loaded: LoadedExperiment): Promise<StackConfig> {
  if (!loaded.files.includes(standardInput)) return fileConfig(loaded);
  return fileConfig({ files: [await saveSource(loaded)], changes: {} });
}

/** Saves an experiment that has no file, and returns the path. */
export async function saveSource({ experiment, source }: LoadedExperiment): Promise<string> {
  const folder = join(OrreryHome.fromEnvironment().root, "experiments");
  const file = join(folder, `${experiment.name}-${hash("sha256", source).slice(0, 8)}.yaml`);
  await mkdir(folder, { recursive: true });
  await writeAtomically(file, source);
  return file;
}
