import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { fileInputError } from "../../../schema/errors.ts";
import { standardInput } from "../../../schema/files/text-file.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { stackName, withStoredOptions } from "../../network/pulumi/find-stack.ts";
import { ExperimentStack } from "../../network/pulumi/stack.ts";
import { fileConfig, type StackConfig } from "../../network/pulumi/stack-file.ts";
import type { Session, TargetOptions } from "../../session.ts";
import { planFor } from "../plan/plan.ts";
import { chooseTarget, type PreparedTarget, preparePulumi, startClusterAndBuildImages } from "./target.ts";

/** Selects the stack for a cluster, and clears its state if its resources on another cluster no longer exist. */
export async function attachToCluster(
  stack: ExperimentStack,
  cluster: TargetConnection,
  { reporter, signals }: Session,
) {
  await stack.select(cluster);
  if ((await stack.presence(cluster)) === "lost elsewhere") {
    reporter.info(`the resources of stack ${stack.name} on another cluster no longer exist; deploying from scratch`);
    await stack.clearState(signals);
  }
}

/**
 * Opens or creates the stack of an experiment, without starting a cluster.
 *
 * @param cluster The experiment's cluster, if it is running
 * @returns the stack, and the configuration that the caller should apply
 */
export async function openOrCreateStack(
  loaded: LoadedExperiment,
  options: TargetOptions,
  session: Session,
  cluster?: TargetConnection,
): Promise<{ readonly stack: ExperimentStack; readonly config: StackConfig }> {
  const { config } = await chooseTarget(options);
  const pulumi = await preparePulumi(session);
  const name = stackName(loaded.experiment.name, options);
  const existing = await ExperimentStack.open(name, pulumi, session.reporter);
  const stack = existing ?? (await ExperimentStack.create(name, pulumi, session.reporter));
  await stack.select(cluster);
  return { stack, config: { ...(await programConfig(loaded)), ...config } };
}

/**
 * Starts the cluster of a deployed experiment if it is stopped, and opens the stack. Deploys nothing.
 *
 * @throws InputError if the stack does not exist
 */
export async function startDeployedStack(
  loaded: Pick<LoadedExperiment, "experiment">,
  given: TargetOptions,
  session: Session,
): Promise<{ readonly stack: ExperimentStack; readonly target: PreparedTarget }> {
  const { name: experiment } = loaded.experiment;
  const options = await withStoredOptions(experiment, given);
  const chosen = await chooseTarget(options);
  const target = await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session);
  const name = stackName(experiment, options);
  const stack = await ExperimentStack.open(name, target.pulumi, session.reporter);
  if (stack !== undefined) return { stack, target };
  throw fileInputError(
    experiment,
    `there is no stack ${name}.`,
    "Specify where it was deployed with --target or --context.",
  );
}

/** Returns the configuration that points the Pulumi program to an experiment. Standard input is saved to a file first. */
export async function programConfig(loaded: LoadedExperiment): Promise<StackConfig> {
  if (!loaded.files.includes(standardInput)) return fileConfig(loaded);
  const folder = join(OrreryHome.fromEnvironment().root, "experiments");
  const file = join(folder, `${loaded.experiment.name}.yaml`);
  await mkdir(folder, { recursive: true });
  await writeFile(file, loaded.source);
  return fileConfig({ files: [file], changes: {} });
}
