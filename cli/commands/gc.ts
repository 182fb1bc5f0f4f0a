import type { Leftover } from "../../engine/network/cluster/leftovers.ts";
import { findGarbage } from "../../engine/network/garbage.ts";
import { targetName } from "../../engine/run/prepare/target.ts";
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
    const { console } = session;
    const found = await findGarbage(options, session);
    if (found === undefined) {
      const text = `no ${targetName(options)} cluster is running, so there is nothing to delete`;
      return console.result(text, { found: [], deleted: [] });
    }
    const deletable = found.filter(({ stays }) => stays === undefined);
    for (const leftover of found) console.info(formatLeftover(leftover));
    const shouldDelete =
      options.dryRun !== true && deletable.length > 0 && (options.yes === true || (await confirmDeletion(session)));
    const deleted = shouldDelete ? deletable : [];
    for (const leftover of deleted) {
      console.live(`deleting ${leftover.experiment}`);
      await leftover.delete();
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

const formatLeftover = ({ experiment, why, volumes, stays }: Leftover): string =>
  `${experiment}: ${why}; volumes: ${volumes}. ${stays === undefined ? "It can be deleted." : `It is kept: ${stays}.`}`;

async function confirmDeletion(session: CommandSession): Promise<boolean> {
  const answer = await confirm("Delete these networks, except those that are kept?", session);
  if (answer === undefined) session.console.info("nothing is deleted without --yes");
  return answer === true;
}
