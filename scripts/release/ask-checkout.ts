import { existsSync } from "node:fs";
import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { Argument, Command, Option } from "commander";
import { parse } from "yaml";
import { z } from "zod";
import { isStudy } from "../../schema/study/study.ts";
import { type JsonSchema, type Variation, variationsOf, vary } from "./variations.ts";

/**
 * Asks the code of a checkout what it offers, and prints that as JSON. It runs in a process of its own, since two
 * versions of the same modules cannot be told apart in one:
 *
 *     node scripts/release/ask-checkout.ts <folder> commands|summary|accepted
 */
const [folder = ".", question = ""] = process.argv.slice(2);
const root = resolve(folder);

/** Imports a module of the checkout from its current path or, in an older checkout, from its earlier path. */
async function module(path: string, earlierPath = path) {
  return await import(pathToFileURL(join(root, existsSync(join(root, path)) ? path : earlierPath)).href);
}

/** A command as it can be called: its arguments, and its options with all their names. */
interface Described {
  readonly arguments: readonly string[];
  readonly options: readonly string[];
  readonly commands: Readonly<Record<string, Described>>;
}

const describe = (command: Command): Described => ({
  arguments: command.registeredArguments.map((one: Argument) => argumentText(one)),
  options: command.options.map((option: Option) => option.flags),
  commands: Object.fromEntries(command.commands.map((one) => [one.name(), describe(one)])),
});

const argumentText = (argument: Argument): string => {
  const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
  return argument.required ? `<${name}>` : `[${name}]`;
};

/** All commands, each loaded as if it were called. */
async function commands(): Promise<Described> {
  const { loadVerb, verbNames } = await module("cli/command-list.ts", "cli/verbs.ts");
  const loaded = await Promise.all(verbNames.map(async (name: string) => [name, describe(await loadVerb(name))]));
  return { arguments: [], options: ["-V, --version"], commands: Object.fromEntries(loaded) };
}

/** Changes of the examples that are valid experiments, by example. */
async function accepted(): Promise<Record<string, Variation[]>> {
  const { loadExperiment } = await module("schema/load.ts");
  const scratch = await mkdtemp(join(tmpdir(), "orrery-accepted-"));
  const file = join(scratch, "experiment.yaml");
  const isValid = async (experiment: unknown): Promise<boolean> => {
    await writeFile(file, JSON.stringify(experiment));
    return await loadExperiment(file).then(
      () => true,
      (error: Error) => {
        if (error.name === "InputError") return false;
        throw error;
      },
    );
  };
  const found: Record<string, Variation[]> = {};
  for (const name of (await readdir(join(root, "examples"))).filter((one) => one.endsWith(".yaml"))) {
    const text = await readFile(join(root, "examples", name), "utf8");
    if (isStudy(text)) continue;
    const example: unknown = parse(text);
    const valid: Variation[] = [];
    for (const variation of await variationsFor(example)) {
      if (await isValid(vary(example, variation))) valid.push(variation);
    }
    found[name] = valid;
  }
  await rm(scratch, { recursive: true });
  return found;
}

/** Paths of all fields that a run's summary.json may have. */
async function summary(): Promise<string[]> {
  const { summarySchema } = await module("schema/results/summary.ts", "schema/summary.ts");
  const schema = z.toJSONSchema(summarySchema, { io: "input", unrepresentable: "any" });
  return [...new Set(fieldsOf(schema as JsonSchema, ""))].sort();
}

function fieldsOf(schema: JsonSchema, path: string): string[] {
  const { propertyNames, items, additionalProperties: others, oneOf = [], anyOf = [] } = schema;
  const listed = (propertyNames?.enum ?? []).map((name) => [String(name), {}] as const); // of values that are all alike
  return [
    ...[...Object.entries(schema.properties ?? {}), ...listed].flatMap(([key, field]) => [
      `${path}.${key}`,
      ...fieldsOf(field, `${path}.${key}`),
    ]),
    ...(items === undefined ? [] : fieldsOf(items, `${path}[]`)),
    ...(typeof others === "object" ? fieldsOf(others, `${path}.*`) : []),
    ...[...oneOf, ...anyOf].flatMap((branch) => fieldsOf(branch, path)),
  ];
}

/** Variations of the fields that experiments with the same system have. */
async function variationsFor(example: unknown): Promise<Variation[]> {
  const { experimentSchema, experimentSchemas } = await module("schema/experiment.ts");
  const { system } = z.object({ network: z.object({ system: z.string() }) }).parse(example).network;
  const schema = z.toJSONSchema(experimentSchema?.(system) ?? experimentSchemas[system], {
    io: "input",
    unrepresentable: "any",
  });
  const variations = new Map(variationsOf(schema as JsonSchema).map((one) => [JSON.stringify(one), one])); // branches share fields
  return [...variations.values()];
}

const answers: Readonly<Record<string, () => Promise<unknown>>> = {
  commands,
  summary,
  accepted,
};
const answer = answers[question];
if (answer === undefined) throw new Error(`usage: ask-checkout.ts <folder> ${Object.keys(answers).join("|")}`);
if (existsSync(join(root, "schema/checkers/registry.ts")))
  (await module("checkers/index.ts")).registerBuiltInCheckers();
process.stdout.write(`${JSON.stringify(await answer(), null, 2)}\n`);
