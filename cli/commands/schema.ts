import { Command } from "commander";
import { experimentJsonSchema } from "../../schema/json-schema.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

/**
 * `orrery schema`: prints the JSON Schema that editors use to complete and validate experiments. It includes the
 * systems from `orrery.config.ts`.
 */
export const command = new Command()
  .option("--json", "no effect: the output is always JSON")
  .action((options: CommonOptions) => {
    const schema = experimentJsonSchema();
    openSession(options).console.result(JSON.stringify(schema, null, 2), schema);
  });
