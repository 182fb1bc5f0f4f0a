import { mkdir, readFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { parseDocument } from "yaml";
import { z } from "zod";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { EnvironmentError, messageOf, refusal } from "../../schema/errors.ts";
import { yamlValue } from "../../schema/files/parse-yaml.ts";
import { experimentFiles, type LoadedExperiment } from "../../schema/load.ts";
import { ifMissing } from "../../toolchain/files.ts";
import { projectFolder } from "./project.ts";

const stackFile = (name: string) => join("stacks", `Pulumi.${name}.yaml`);

/** Values of a stack's configuration by keys without the `orrery:` prefix; those that are undefined are removed. */
export type StackConfig = Readonly<Record<string, string | undefined>>;

/** Path of a file relative to the project where it lies below it, so that stack configuration names no machine. */
function projectPath(file: string): string {
  const path = relative(projectFolder, resolve(file));
  return path.startsWith("..") ? resolve(file) : path;
}

/** Stack configuration that tells the Pulumi program which experiment to deploy. */
export const fileConfig = ({ files, changes }: Pick<LoadedExperiment, "files" | "changes">) => ({
  experiment: files.length === 1 ? files.map(projectPath).join() : JSON.stringify(files.map(projectPath)),
  set: Object.keys(changes).length === 0 ? undefined : JSON.stringify(changes),
});

/** Text of the file with a stack's configuration; empty when there is none. */
const readStackFile = (name: string): Promise<string> =>
  ifMissing(readFile(join(projectFolder, stackFile(name)), "utf8"), "");

const stackFileSchema = z.object({ config: z.record(z.string(), z.unknown()).nullish() }).nullish();
const parsed = (value: unknown) => (typeof value === "string" ? JSON.parse(value) : value);
const pairsSchema = z.preprocess(parsed, z.record(z.string(), z.string())).default({});
const settingsSchema = z.object({
  target: z.string().optional(),
  context: z.string().optional(),
  /** The experiment's files, relative to the project. */
  experiment: z.string().optional().transform(experimentFiles),
  /** Other values than the files have, by path. */
  set: pairsSchema,
  images: pairsSchema,
  /** Options of the target. */
  options: pairsSchema,
  /** The run that is under way. */
  run: z.string().optional(),
  /** Encrypted; absent for a stack that was deployed from another checkout. */
  rootSecret: z.unknown().optional(),
});

/**
 * The settings that a stack was deployed with; read without pulumi, which may not be there yet.
 *
 * @returns Settings without a target where no stack of this name is configured
 */
export async function storedSettings(name: string): Promise<z.output<typeof settingsSchema>> {
  const written = yamlValue(await readStackFile(name), stackFile(name));
  try {
    const config = Object.entries(stackFileSchema.parse(written)?.config ?? {});
    return settingsSchema.parse(Object.fromEntries(config.map(([key, value]) => [key.replace(/^orrery:/, ""), value])));
  } catch (error) {
    throw refusal(stackFile(name), `not a valid stack configuration: ${messageOf(error)}`, "Correct the file.");
  }
}

/** Changes a stack's configuration in its file, as `pulumi config set` does, which takes half a second for it. */
export async function configureStack(name: string, config: StackConfig): Promise<void> {
  const text = await readStackFile(name);
  yamlValue(text, stackFile(name)); // refuses a malformed file
  const document = parseDocument(text, { uniqueKeys: false });
  for (const [key, value] of Object.entries(config)) {
    const path = ["config", `orrery:${key}`];
    if (value !== undefined) document.setIn(path, value);
    else if (document.hasIn(path)) document.deleteIn(path);
  }
  const changed = document.toString({ lineWidth: 0 });
  if (changed === text || (text === "" && document.contents === null)) return;
  const file = join(projectFolder, stackFile(name));
  await mkdir(dirname(file), { recursive: true });
  await writeAtomically(file, changed);
}

/**
 * A stack that is to be made must not find a file with another stack's encryption salt and secrets: one of another
 * ORRERY_HOME, or of one that is gone.
 */
export async function requireOwnStackFile(name: string): Promise<void> {
  if (/^encryptionsalt:/m.test(await readStackFile(name))) {
    throw foreignStackFile(name);
  }
}

export function foreignStackFile(name: string, cause?: unknown): EnvironmentError {
  return new EnvironmentError(
    `The stack file ${stackFile(name)} belongs to a stack of another ORRERY_HOME: this one cannot read its secrets.`,
    `Set ORRERY_HOME to the one that created it or, if that stack no longer exists, remove it: rm ${stackFile(name)}`,
    { cause },
  );
}
