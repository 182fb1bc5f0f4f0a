/** Finds and deletes the networks that nobody needs any longer. */

import { kubeConfigOf } from "../../targets/kube-client.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { backendUrl } from "../../toolchain/pulumi.ts";
import { chooseTarget } from "../run/prepare/target.ts";
import type { Session, TargetOptions } from "../session.ts";
import type { Leftover } from "./cluster/leftovers.ts";
import { deleteLeftover, findLeftovers } from "./cluster/leftovers.ts";
import { acquireNetwork } from "./lease.ts";
import type { StackLocks } from "./locks.ts";
import { StackInUse, withStackLocks } from "./locks.ts";
import { findExperiment, stackName } from "./pulumi/find-stack.ts";
import { stackRecords } from "./pulumi/known-namespaces.ts";
import { configuredStacks, storedSettings } from "./pulumi/stack-file.ts";

export interface Garbage extends Leftover {
  delete(): Promise<void>;
}

/**
 * Lists the expired and orphaned networks on a cluster, and the temporary ones whose command has ended.
 *
 * @returns undefined if the cluster is not running
 */
export async function findGarbage(
  options: TargetOptions & { readonly volumes?: boolean },
  session: Session,
): Promise<Garbage[] | undefined> {
  const { module, settings } = await chooseTarget(options);
  const connection = await module.find(settings);
  if (connection === undefined) return undefined;
  const config = kubeConfigOf(connection);
  // A target's options can select one of several clusters.
  const isOnCluster = async (stack: string): Promise<boolean> => {
    const own = await module.find({ ...settings, options: (await storedSettings(stack)).options });
    return own !== undefined && kubeConfigOf(own).getCurrentCluster()?.server === config.getCurrentCluster()?.server;
  };
  const abandoned: string[] = [];
  for (const stack of await configuredStacks("slotOf")) {
    const { name } = await findExperiment(stack, options);
    const isHere = stackName(name, options) === stack && (await isOnCluster(stack));
    if (isHere && (await isAbandoned(stack, session))) abandoned.push(name);
  }
  const recordsOf = (uids: readonly string[]) => stackRecords(backendUrl(OrreryHome.fromEnvironment()), uids);
  const found = await findLeftovers(config, options.volumes === true, recordsOf, abandoned);
  const remove = async (leftover: Leftover, locks: StackLocks): Promise<void> => {
    const stack = stackName(leftover.experiment, options);
    await locks.take(stack);
    if (abandoned.includes(leftover.experiment))
      await (await acquireNetwork(stack, locks, session)).destroyIfTemporary();
    else await deleteLeftover(config, leftover, session.signals.command);
  };
  return found.map((leftover) => ({ ...leftover, delete: () => withStackLocks((locks) => remove(leftover, locks)) }));
}

/** Returns true for a temporary stack whose command has ended. */
export async function isAbandoned(stack: string, session: Session): Promise<boolean> {
  const { slotOf } = await storedSettings(stack);
  if (slotOf === undefined) return false;
  try {
    return await withStackLocks(async (locks) => {
      await locks.take(slotOf, { isStudy: true }); // A resumed study may be about to collect a run from this slot.
      return await (await acquireNetwork(stack, locks, session)).isTemporary();
    });
  } catch (error) {
    if (error instanceof StackInUse) return false;
    throw error;
  }
}
