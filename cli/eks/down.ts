import { callerIdentity, requireNoVolumes } from "../../eks/aws.ts";
import { forgetPublishedImages } from "../../eks/published-images.ts";
import { clusterTag, parseClusterSettings } from "../../eks/settings.ts";
import { pulumiFolder } from "../../engine/network/pulumi/project.ts";
import { isEmptyState } from "../../engine/network/pulumi/stack-recovery.ts";
import { preparePulumi } from "../../engine/run/prepare/target.ts";
import { EnvironmentError, fileInputError, InputError, RunFailure } from "../../schema/errors.ts";
import type { CommandSession } from "../terminal/session.ts";
import { type EksOptions, requireApproval } from "./approval.ts";
import { type ClusterStack, type ExportedState, withDetachedStack } from "./cluster-stack.ts";
import { planDeletion } from "./deletion-plan.ts";
import { SettingsFile } from "./settings-file.ts";
import { accountsIn, type ClusterLocation, controlPlanesIn, locationsIn } from "./stack-state.ts";

/**
 * Deletes a cluster with its network and repositories. It relies only on the stack's state, so that neither the
 * settings nor the program can block it. The settings stay, so that `orrery eks up` can create the cluster again.
 */
export async function eksDown(options: EksOptions, session: CommandSession): Promise<void> {
  await withDetachedStack(options.stack, await preparePulumi(session), session, async (stack) => {
    await stack.recoverFromKill();
    // Reporting success here would hide a cluster that keeps costing money.
    if ((await stack.resourceCount()) === undefined) {
      const fix = "Use the stack name, and the ORRERY_HOME or ORRERY_BACKEND_URL, that created the cluster.";
      throw fileInputError("--stack", `there is no cluster stack ${stack.name}.`, fix);
    }
    const state = await stack.exportState();
    if (!isEmptyState(state.deployment)) await deleteResources(stack, state, options, session);
    const [deleted] = locationsIn(state.deployment);
    const location = deleted ?? (await forgetConfiguredCluster(stack.name));
    const text = deleted ? `the cluster ${deleted.cluster} is deleted` : `the stack ${stack.name} has no resources`;
    session.console.result(text, { stack: stack.name, ...location, state: "absent" });
  });
}

async function deleteResources(
  stack: ClusterStack,
  state: ExportedState,
  options: EksOptions,
  session: CommandSession,
) {
  const locations = locationsIn(state.deployment);
  let question = `Clear the state of the stack ${stack.name}?`;
  if (locations[0] !== undefined) {
    const { account } = await callerIdentity(locations[0].region, session.signals.command);
    requireOwner(account, accountsIn(state.deployment), stack.name);
    const clusters = locations.map(({ cluster, region }) => `${cluster} in ${region}`).join(" and ");
    question = `Delete the cluster ${clusters}, account ${account}, with its network and images?`;
  }
  const { deployment, adopted, unresolved } = await planDeletion(state.deployment);
  for (const { cluster, region } of controlPlanesIn(deployment)) await requireNoVolumes(cluster, region);
  if (adopted.length > 0)
    session.console.info(`the deletion includes what an interrupted command was creating: ${adopted.join(", ")}`);
  for (const name of unresolved) session.console.warn(`${name} may exist in AWS, and will not be deleted`);
  await requireApproval(question, options, session);

  await stack.replaceState(state, deployment);
  // A deletion that fails halfway has usually removed the repositories already.
  for (const location of locations) await forgetPublishedImages({ options: { ...location } });
  await stack.destroy();
  if (unresolved.length === 0) return;
  throw new RunFailure(
    `The stack ${stack.name} is empty, but an interrupted command may have created resources that still cost money: ` +
      `${unresolved.join(", ")}. Look for the tag ${clusterTag} in AWS, and delete them by hand.`,
  );
}

/** In another account, the provider would find none of the resources, and would report them as deleted. */
function requireOwner(account: string, owners: readonly string[], stack: string): void {
  if (owners.length === 0 || owners.includes(account)) return;
  throw new EnvironmentError(
    `The resources of stack ${stack} are in the AWS account ${owners.join(" and ")}, but the credentials belong to ${account}.`,
    "Select the credentials that created the cluster, for example with AWS_PROFILE.",
  );
}

/**
 * Forgets the images of the cluster that the settings name, which `pulumi destroy` may have deleted.
 *
 * @returns undefined if the settings are missing or invalid
 */
async function forgetConfiguredCluster(stack: string): Promise<ClusterLocation | undefined> {
  try {
    const file = new SettingsFile(await pulumiFolder("orrery-eks"), stack);
    const { name: cluster, region } = parseClusterSettings(await file.read());
    await forgetPublishedImages({ options: { cluster, region } });
    return { cluster, region };
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}
