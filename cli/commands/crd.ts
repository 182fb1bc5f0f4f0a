import { Command, Option } from "commander";
import { stringify } from "yaml";
import { customResourceDefinitions, type KeramikFormat, keramikFormats } from "../../schema/keramik/crd.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

const formatsByName = { both: "both", current: "today", legacy: "seed" } as const;

interface CrdOptions extends CommonOptions {
  readonly fieldNames: keyof typeof formatsByName;
  readonly spelling?: KeramikFormat;
}

/** `orrery crd`: prints the CRDs that let an API server validate Keramik's resources. */
export const command = new Command()
  .addOption(
    new Option("--field-names <names>", "field names to accept: current, legacy (Keramik's first README) or both")
      .choices(Object.keys(formatsByName))
      .default("both"),
  )
  .addOption(new Option("--spelling <name>", "former name of --field-names").choices(keramikFormats).hideHelp())
  .option("--json", "print the result as JSON")
  .action((options: CrdOptions) => {
    const definitions = customResourceDefinitions(options.spelling ?? formatsByName[options.fieldNames]);
    const yaml = definitions.map((definition) => stringify(definition, { aliasDuplicateObjects: false })).join("---\n");
    openSession(options).console.result(yaml.trimEnd(), definitions);
  });
