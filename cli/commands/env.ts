import { Command } from "commander";
import { preparePulumi } from "../../engine/run/prepare/target.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

/** `eval "$(orrery env)"`: sets the environment variables that the `pulumi` CLI needs to work on Orrery's stacks. */
export const command = new Command()
  .option(
    "--tools",
    "only put Pulumi and its Kubernetes plugin on the PATH, and keep your own login and secrets provider",
  )
  .option("--json", "print the result as JSON")
  .action(async (options: CommonOptions & { readonly tools?: boolean }) => {
    const session = openSession(options);
    const { markIfStopped } = await import("../../local/cluster/index.ts");
    await markIfStopped(OrreryHome.fromEnvironment());
    const { env: all } = await preparePulumi(session);
    const env = Object.fromEntries(
      Object.entries(all).filter(([name]) => !(options.tools && name.startsWith("PULUMI_"))),
    );
    const lines = Object.entries(env).map(([name, value]) => `export ${name}='${value.replaceAll("'", `'\\''`)}'`);
    // Pulumi would prefer this variable to the passphrase stored in ORRERY_HOME.
    const unsetPassphrase = options.tools ? [] : ["unset PULUMI_CONFIG_PASSPHRASE"];
    session.console.result([...unsetPassphrase, ...lines].join("\n"), env);
  });
