import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { chooseTarget, preparePulumi } from "../../engine/run/prepare/target.ts";
import { runningCluster } from "../../targets/registry.ts";
import { ifMissing } from "../../toolchain/files.ts";
import { isExecutable, searchPath } from "../../toolchain/find-program.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import type { Console } from "../terminal/console.ts";
import { type CommonOptions, openSession, targetCommand } from "../terminal/session.ts";

interface EnvOptions extends CommonOptions {
  readonly tools?: boolean;
  readonly kubeconfig?: boolean;
}

const yamlHost = "pulumi-language-yaml";

/** Returns true if the working directory has a program in Pulumi YAML that the given PATH cannot run. */
async function lacksYamlHost(env: NodeJS.ProcessEnv): Promise<boolean> {
  const project = await ifMissing(readFile("Pulumi.yaml", "utf8"), "");
  if (!/^runtime:\s*(\{?\s*name:\s*)?["']?yaml\b/m.test(project)) return false;
  const found = await Promise.all(searchPath({}, env).map((folder) => isExecutable(join(folder, yamlHost))));
  return !found.includes(true);
}

/** Returns the kubeconfig of the target's cluster. Setting it is optional, because it also redirects Pulumi's default provider. */
async function kubeconfigOf(options: EnvOptions, console: Console): Promise<string> {
  const { name, settings } = await chooseTarget(options);
  const { kubeconfig, context } = await runningCluster(name, settings);
  const { readKubeconfig } = await import("../../targets/kube-client.ts"); // The Kubernetes client loads slowly.
  if (readKubeconfig(kubeconfig).getCurrentContext() !== context)
    console.warn(`the kubeconfig has another current context, so use \`kubectl --context ${context}\`.`);
  return kubeconfig;
}

/** `eval "$(orrery env)"`: sets the environment variables that the `pulumi` CLI needs to work on Orrery's stacks. */
export const command = targetCommand()
  .option(
    "--tools",
    "only put Pulumi and its Kubernetes plugin on the PATH, and keep your own login and secrets provider",
  )
  .option("--kubeconfig", "also set KUBECONFIG to the running cluster of the target, for kubectl")
  .action(async (options: EnvOptions) => {
    const session = openSession(options);
    const { markIfStopped } = await import("../../local/cluster/index.ts");
    await markIfStopped(OrreryHome.fromEnvironment());
    const { env: all } = await preparePulumi(session);
    if (await lacksYamlHost(all)) {
      session.console.warn(
        `Pulumi.yaml needs ${yamlHost}, which a Pulumi that was built from source does not have. ` +
          "Install Pulumi (https://www.pulumi.com/docs/install), and put its folder on PATH.",
      );
    }
    const env = Object.fromEntries(
      Object.entries(all).filter(([name]) => !(options.tools && name.startsWith("PULUMI_"))),
    );
    if (options.kubeconfig) env.KUBECONFIG = await kubeconfigOf(options, session.console);
    const lines = Object.entries(env).map(([name, value]) => `export ${name}='${value.replaceAll("'", `'\\''`)}'`);
    // Pulumi would prefer this variable to the passphrase stored in ORRERY_HOME.
    const unsetPassphrase = options.tools ? [] : ["unset PULUMI_CONFIG_PASSPHRASE"];
    session.console.result([...unsetPassphrase, ...lines].join("\n"), env);
  });
