import { Command } from "commander";
import { OrreryHome } from "../../toolchain/home.ts";
import { preparePulumi } from "../stages/prepare/target.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

/** `eval "$(orrery env)"`: what plain pulumi needs to act on the same stacks. */
export const command = new Command()
  .option("--json", "print the result as JSON")
  .action(async (options: CommonOptions) => {
    const session = openSession(options);
    const { markIfStopped } = await import("../../local/cluster/index.ts");
    await markIfStopped(OrreryHome.fromEnvironment());
    const { env } = await preparePulumi(session);
    const lines = Object.entries(env).map(([name, value]) => `export ${name}='${value.replaceAll("'", `'\\''`)}'`);
    const other = "unset PULUMI_CONFIG_PASSPHRASE"; // pulumi would take it instead of this home's
    session.console.result([other, ...lines].join("\n"), env);
  });
