import { Command } from "commander";
import { experimentJsonSchema } from "../../schema/json-schema.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

/** `orrery schema`: what editors complete and check experiments by, with the systems of `orrery.config.ts`. */
export const command = new Command()
  .option("--json", "no effect: the output is always JSON")
  .action((options: CommonOptions) => {
    const schema = experimentJsonSchema();
    openSession(options).console.result(JSON.stringify(schema, null, 2), schema);
  });
