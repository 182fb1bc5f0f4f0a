import { mkdtemp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { run } from "../../../toolchain/exec.ts";
import { type ProviderSchema, terraformTypeOf, toArguments, toOutputs, type Values } from "./terraform-json.ts";

/** Calls that follow the first one within this time share one start of the provider, which takes seconds. */
const batchMs = 300;

interface Batch {
  readonly data: Record<string, Values>[];
  readonly results: Promise<Values[]>;
}

/** Answers the functions that a Pulumi program calls, with the data sources of the real provider. */
export class DataSources {
  readonly #schema: ProviderSchema;
  readonly #base: Values;
  #batch: Batch | undefined;

  /** @param base The configuration that selects and configures the provider */
  constructor(schema: ProviderSchema, base: Values) {
    this.#schema = schema;
    this.#base = base;
  }

  async call(token: string, inputs: Values): Promise<Values> {
    const type = terraformTypeOf(token);
    const data: Batch["data"] = this.#batch?.data ?? [];
    this.#batch ??= { data, results: this.#readSoon(data) };
    const index = data.length;
    data.push({
      [type]: { [`call_${index}`]: toArguments(inputs, this.#schema.data_source_schemas[type]?.block, type) },
    });
    return toOutputs((await this.#batch.results)[index]) as Values;
  }

  async #readSoon(data: Batch["data"]): Promise<Values[]> {
    await delay(batchMs);
    this.#batch = undefined;
    const cwd = await mkdtemp("data-");
    await writeFile(join(cwd, "main.tf.json"), JSON.stringify({ ...this.#base, data }));
    await run("tofu", ["apply", "-auto-approve", "-no-color"], { cwd });
    const state: { resources: { name: string; instances: { attributes: Values }[] }[] } = JSON.parse(
      await readFile(join(cwd, "terraform.tfstate"), "utf8"),
    );
    return data.map(
      (_, index) => state.resources.find(({ name }) => name === `call_${index}`)?.instances[0]?.attributes ?? {},
    );
  }
}
