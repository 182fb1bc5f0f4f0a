import { Command } from "commander";
import { workOptions } from "../../engine/session.ts";
import { deleteCluster, kindState } from "../../kind/cluster.ts";
import { kindContext } from "../../kind/connection.ts";
import { kindOptions } from "../../kind/options.ts";
import { dockerEngine } from "../../toolchain/docker-engine.ts";
import { type CommandSession, type CommonOptions, openSession } from "../terminal/session.ts";

interface KindCommandOptions extends CommonOptions {
  readonly name: string;
}

const subcommand = (
  name: string,
  description: string,
  action: (cluster: string, session: CommandSession) => Promise<void>,
) =>
  new Command(name)
    .description(description)
    .option("--name <cluster>", "name of the cluster", kindOptions.shape.cluster.parse(undefined))
    .option("--json", "print the result as JSON")
    .action(async (options: KindCommandOptions) => {
      const session = openSession(options);
      await dockerEngine({ signal: session.signals.command });
      await action(options.name, session);
      session.console.settle();
    });

/** `orrery kind down|status`: manages the cluster that `--target kind` created. */
export const command = new Command()
  .addCommand(
    subcommand("down", "delete the cluster and all its data", async (cluster, session) => {
      const { context } = await kindContext(workOptions(session));
      await deleteCluster(context, cluster);
      session.console.result(`the kind cluster ${cluster} is deleted`, { cluster, state: "absent" });
    }),
  )
  .addCommand(
    subcommand("status", "show whether the cluster is running", async (cluster, session) => {
      const found = await kindState(cluster);
      const detail = found.state === "broken" ? ` (${found.detail})` : "";
      session.console.result(`kind cluster ${cluster}: ${found.state}${detail}`, { cluster, ...found });
    }),
  );
