import { resolve } from "node:path";
import { namespaceOf } from "../../components/names.ts";
import { fileInputError } from "../../schema/errors.ts";
import { loadExperiment } from "../../schema/load.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import type { Manifest } from "../../schema/saved/manifest.ts";
import { kubeConfigOf, withClusterErrors } from "../../targets/kube-client.ts";
import { findDescribedNetwork } from "../network/cluster/network-description.ts";
import { withStackLocks } from "../network/locks.ts";
import { findExperiment, findStack, locateStack } from "../network/pulumi/find-stack.ts";
import { projectFolder } from "../network/pulumi/project.ts";
import type { ExperimentStack } from "../network/pulumi/stack.ts";
import { storedSettings } from "../network/pulumi/stack-file.ts";
import { planOnCluster } from "../run/plan/plan.ts";
import { chooseTarget } from "../run/prepare/target.ts";
import type { Session, TargetOptions } from "../session.ts";
import { saveNetwork } from "./save-network.ts";

/** Saves the network of an experiment file, an experiment name or a stack name, while no other command can change it. */
export async function saveStack(
  argument: string,
  path: string,
  options: TargetOptions & { readonly asIs?: boolean },
  session: Session,
): Promise<Manifest> {
  return await withStackLocks(async (locks) => {
    const ofStack = async () => {
      const stack = await findStack(argument, options, session);
      await locks.take(stack.name);
      return await findDeployedNetwork(argument, stack);
    };
    const deployed = (await findOwnProgramsNetwork(argument, options)) ?? (await ofStack());
    const { stack } = deployed;
    if (savedNetworkOf(deployed.experiment.network)?.path === resolve(path))
      throw fileInputError(path, `${stack.name} started from this file, and still needs it.`, "Choose another name.");
    return await saveNetwork({ ...session, ...deployed, path }, options.asIs === true);
  });
}

/** Returns the experiment as the stack has deployed it, including the overrides of that command. */
async function findDeployedNetwork(argument: string, stack: ExperimentStack) {
  const { connection } = await locateStack(stack);
  if ((await stack.presence(connection)) !== "deployed")
    throw fileInputError(
      argument,
      `the stack ${stack.name} is not deployed.`,
      "Use `orrery run` without --destroy first.",
    );
  const { experiment: files, set } = await storedSettings(stack.name);
  const loaded = await loadExperiment(
    files.map((file) => resolve(projectFolder, file)),
    set,
  );
  const chosen = await chooseTarget((await findExperiment(stack.name, {})).options);
  const { data } = await planOnCluster(chosen, connection, loaded, true);
  const isRenamed = (await stack.outputs()).namespace !== namespaceOf(loaded.experiment.name);
  const changed = isRenamed ? "name" : data.changes.find(({ outcome }) => outcome === "lost")?.field;
  if (changed === undefined) return { stack, connection, experiment: loaded.experiment };
  throw fileInputError(
    files.join(", "),
    `${changed} has changed since ${stack.name} was deployed.`,
    "Undo that change, and save again.",
  );
}

async function findOwnProgramsNetwork(argument: string, given: TargetOptions) {
  const { name, options } = await findExperiment(argument, given);
  const { module, settings } = await chooseTarget(options);
  const connection = await module.find(settings);
  return (
    connection && (await withClusterErrors(kubeConfigOf(connection), () => findDescribedNetwork(connection, name)))
  );
}
