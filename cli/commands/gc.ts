import { deleteLeftover, findLeftovers, type Leftover } from "../../engine/network/cluster/leftovers.ts";
import { findExperiment, stackName } from "../../engine/network/pulumi/find-stack.ts";
import { stackRecords } from "../../engine/network/pulumi/known-namespaces.ts";
import { storedSettings } from "../../engine/network/pulumi/stack-file.ts";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import {
  abandonedStacks,
  destroyTemporaryStack,
  type TemporaryStack,
  withSlotLocks,
} from "../../engine/studies/slots/temporary-stacks.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { backendUrl } from "../../toolchain/pulumi.ts";
import { confirm } from "../terminal/confirm.ts";
import { type CommandSession, type CommonOptions, openSession, targetCommand } from "../terminal/session.ts";

interface CleanupOptions extends CommonOptions {
  readonly dryRun?: boolean;
  readonly volumes?: boolean;
  readonly yes?: boolean;
}

/** `orrery gc`: lists and deletes the expired and orphaned networks on a cluster. */
export const command = targetCommand()
  .option("--dry-run", "list the networks without deleting them")
  .option("--volumes", "also delete networks that have volumes, including their data and uncollected results")
  .option("--yes", "delete without asking for confirmation")
  .action(async (options: CleanupOptions) => {
    const session = openSession(options);
    const { console, signals } = session;
    const { name, module, settings } = await chooseTarget(options);
    const connection = await module.find(settings);
    if (connection === undefined) {
      console.result(`no ${name} cluster is running, so there is nothing to delete`, { found: [], deleted: [] });
      return;
    }
    const config = kubeConfigOf(connection);
    const backend = backendUrl(OrreryHome.fromEnvironment());
    // A target's options can select one of several clusters.
    const isOnCluster = async (stack: string): Promise<boolean> => {
      const own = await module.find({ ...settings, options: (await storedSettings(stack)).options });
      return own !== undefined && kubeConfigOf(own).getCurrentCluster()?.server === config.getCurrentCluster()?.server;
    };
    const abandoned = await abandonedNetworks(options, isOnCluster, session);
    const recordsOf = (uids: readonly string[]) => stackRecords(backend, uids);
    const found = await findLeftovers(config, options.volumes === true, recordsOf, [...abandoned.keys()]);
    const deletable = found.filter(({ stays }) => stays === undefined);
    for (const leftover of found) console.info(formatLeftover(leftover));
    const shouldDelete =
      options.dryRun !== true && deletable.length > 0 && (options.yes === true || (await confirmDeletion(session)));
    const deleted = shouldDelete ? deletable : [];
    for (const leftover of deleted) {
      console.live(`deleting ${leftover.experiment}`);
      const stack = abandoned.get(leftover.experiment);
      if (stack === undefined) await deleteLeftover(config, leftover, signals.command);
      else await withSlotLocks([stack.slotOf], () => destroyTemporaryStack(stack, session));
    }
    console.settle();
    const names = deleted.map(({ experiment }) => experiment);
    const text =
      found.length === 0 ? "no expired or orphaned networks found" : `deleted: ${names.join(", ") || "nothing"}`;
    const shown = found.map(({ namespaces, ...rest }) => ({
      ...rest,
      namespaces: namespaces.map(({ metadata }) => metadata?.name),
    }));
    console.result(text, { found: shown, deleted: names });
  });

/** Returns the stacks on the chosen cluster that an interrupted command has left behind, by the name of their network. */
async function abandonedNetworks(
  options: CommonOptions,
  isOnCluster: (stack: string) => Promise<boolean>,
  session: CommandSession,
): Promise<Map<string, TemporaryStack>> {
  const networks = new Map<string, TemporaryStack>();
  for (const stack of await abandonedStacks(session)) {
    const { name } = await findExperiment(stack.name, options);
    if (stackName(name, options) === stack.name && (await isOnCluster(stack.name))) networks.set(name, stack);
  }
  return networks;
}

const formatLeftover = ({ experiment, why, volumes, stays }: Leftover): string =>
  `${experiment}: ${why}; volumes: ${volumes}. ${stays === undefined ? "It can be deleted." : `It is kept: ${stays}.`}`;

async function confirmDeletion(session: CommandSession): Promise<boolean> {
  const answer = await confirm("Delete these networks, except those that are kept?", session);
  if (answer === undefined) session.console.info("nothing is deleted without --yes");
  return answer === true;
}
