import { Command, Option } from "commander";
import { stringify } from "yaml";
import { customResourceDefinitions, type KeramikFormat, keramikFormats } from "../../schema/keramik/crd.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

interface CrdOptions extends CommonOptions {
  readonly spelling: KeramikFormat;
}

/** `orrery crd`: prints the CRDs that let an API server validate Keramik's resources. */
export const command = new Command()
  .addOption(
    new Option("--spelling <name>", "field names to accept: current, those of Keramik's first README, or both")
      .choices(keramikFormats)
      .default("both"),
  )
  .option("--json", "print the result as JSON")
  .action((options: CrdOptions) => {
    const definitions = customResourceDefinitions(options.spelling);
    const yaml = definitions.map((definition) => stringify(definition, { aliasDuplicateObjects: false })).join("---\n");
    openSession(options).console.result(yaml.trimEnd(), definitions);
  });
