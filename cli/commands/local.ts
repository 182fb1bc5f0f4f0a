import { Command } from "commander";
import { workOptions } from "../../engine/session.ts";
import { type ClusterInfo, clusterDown, clusterReset, clusterStatus, clusterUp } from "../../local/cluster/index.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { type CommandSession, type CommonOptions, openSession } from "../terminal/session.ts";

const subcommand = (
  name: string,
  description: string,
  action: (home: OrreryHome, session: CommandSession) => Promise<void>,
) =>
  new Command(name)
    .description(description)
    .option("--json", "print the result as JSON")
    .action(async (options: CommonOptions) => {
      const session = openSession(options);
      await action(OrreryHome.fromEnvironment(), session);
      session.console.settle();
    });

/** `orrery local up|down|status|reset`: manages the embedded cluster. */
export const command = new Command()
  .addCommand(
    subcommand("up", "start the cluster, installing missing tools first", async (home, session) => {
      const options = workOptions(session);
      const cluster = await clusterUp(home, options);
      const { serveIngresses } = await import("../../local/connection.ts");
      await serveIngresses(cluster, { images: {}, options: {} }, options);
      session.console.result(formatClusterInfo(cluster), cluster);
    }),
  )
  .addCommand(
    subcommand("down", "stop the cluster and keep its data", async (home, session) => {
      await clusterDown(home, { progress: session.console.progress });
      session.console.result("the local cluster is stopped", { state: "stopped" });
    }),
  )
  .addCommand(
    subcommand("status", "show whether the cluster is running", async (home, session) => {
      const cluster = await clusterStatus(home);
      session.console.result(formatClusterInfo(cluster), cluster);
    }),
  )
  .addCommand(
    subcommand("reset", "stop the cluster and delete its data; tools and images are kept", async (home, session) => {
      await clusterReset(home, { progress: session.console.progress });
      session.console.result("the local cluster is deleted", { state: "absent" });
    }),
  );

function formatClusterInfo(cluster: ClusterInfo): string {
  const use =
    cluster.state === "running"
      ? `\nuse it  KUBECONFIG=${cluster.kubeconfigPath} kubectl --context ${cluster.context} get pods -A`
      : "";
  return `local cluster ${cluster.name}: ${cluster.state}${use}`;
}
