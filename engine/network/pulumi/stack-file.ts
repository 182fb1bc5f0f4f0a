import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, relative, resolve } from "node:path";
import { parseDocument } from "yaml";
import { z } from "zod";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { EnvironmentError, fileInputError, messageOf } from "../../../schema/errors.ts";
import { yamlValue } from "../../../schema/files/parse-yaml.ts";
import { experimentFiles, type LoadedExperiment } from "../../../schema/load.ts";
import { ifMissing } from "../../../toolchain/files.ts";
import { projectFolder } from "./project.ts";

const stackFile = (name: string) => join("stacks", `Pulumi.${name}.yaml`);

/** Stack configuration values, keyed without the `orrery:` prefix. An undefined value removes its key. */
export type StackConfig = Readonly<Record<string, string | undefined>>;

/**
 * Returns a project-relative path for a file inside the project, so that the stack configuration has no
 * machine-specific paths.
 */
function projectPath(file: string): string {
  const path = relative(projectFolder, resolve(file));
  return path.startsWith("..") ? resolve(file) : path;
}

/** Returns the stack configuration that selects the experiment for the Pulumi program to deploy. */
export const fileConfig = ({ files, changes }: Pick<LoadedExperiment, "files" | "changes">) => ({
  experiment: files.length === 1 ? files.map(projectPath).join() : JSON.stringify(files.map(projectPath)),
  set: Object.keys(changes).length === 0 ? undefined : JSON.stringify(changes),
});

/** Reads a stack's configuration file, or returns an empty string if it does not exist. */
const readStackFile = (name: string): Promise<string> =>
  ifMissing(readFile(join(projectFolder, stackFile(name)), "utf8"), "");

const stackFileSchema = z
  .object({ encryptionsalt: z.unknown().optional(), config: z.record(z.string(), z.unknown()).nullish() })
  .nullish();

/** Returns the content of a stack's configuration file, with its secrets still encrypted. */
export const parseStackFile = async (name: string) =>
  stackFileSchema.parse(yamlValue(await readStackFile(name), stackFile(name))) ?? {};

const parseIfString = (value: unknown) => (typeof value === "string" ? JSON.parse(value) : value);
const pairsSchema = z.preprocess(parseIfString, z.record(z.string(), z.string())).default({});
const settingsSchema = z.object({
  target: z.string().optional(),
  context: z.string().optional(),
  /** The experiment's files, relative to the project. */
  experiment: z.string().optional().transform(experimentFiles),
  /** The `--set` overrides, by field path. */
  set: pairsSchema,
  images: pairsSchema,
  /** The options of the cluster target. */
  options: pairsSchema,
  /** The run that plain `pulumi up` starts. Earlier versions also stored a command's own run here. */
  run: z.string().optional(),
  /** The run that a command is executing. */
  activeRun: z.string().optional(),
  /** These two store the owner of the network. See `Claim` in engine/network/lease.ts. */
  createdBy: z.string().optional(),
  slotOf: z.string().optional(),
  /** The encrypted root secret. Absent if the stack was deployed from another checkout. */
  rootSecret: z.unknown().optional(),
});

/**
 * Reads the settings that a stack was deployed with. It does not use pulumi, which may not be installed yet.
 *
 * @returns settings without a `target` if no stack of this name is configured
 */
export async function storedSettings(name: string): Promise<z.output<typeof settingsSchema>> {
  const written = yamlValue(await readStackFile(name), stackFile(name));
  try {
    const config = Object.entries(stackFileSchema.parse(written)?.config ?? {});
    return settingsSchema.parse(Object.fromEntries(config.map(([key, value]) => [key.replace(/^orrery:/, ""), value])));
  } catch (error) {
    throw fileInputError(stackFile(name), `not a valid stack configuration: ${messageOf(error)}`, "Correct the file.");
  }
}

/** Returns the names of the project's stacks whose files have a setting. It parses none, so a damaged file does no harm. */
export async function configuredStacks(setting: string): Promise<string[]> {
  const files = await ifMissing(readdir(join(projectFolder, "stacks")), []);
  const names = files.flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
  const texts = await Promise.all(names.map(readStackFile));
  return names.filter((_, index) => texts[index]?.includes(`orrery:${setting}:`));
}

/** Edits a stack's configuration file directly, because `pulumi config set` takes half a second. */
export async function configureStack(name: string, config: StackConfig): Promise<void> {
  const text = await readStackFile(name);
  const changed = withConfig(name, text, config);
  if (changed === text) return;
  const file = join(projectFolder, stackFile(name));
  await mkdir(dirname(file), { recursive: true });
  await writeAtomically(file, changed);
}

/** Calls `body` with the path of a temporary, changed copy of a stack's configuration file. */
export async function withChangedStackFile<Result>(
  name: string,
  config: StackConfig,
  body: (file: string) => Promise<Result>,
): Promise<Result> {
  const file = join(tmpdir(), `orrery-${randomUUID()}.yaml`);
  await writeFile(file, withConfig(name, await readStackFile(name), config), { mode: 0o600, flag: "wx" });
  return await body(file).finally(() => rm(file));
}

function withConfig(name: string, text: string, config: StackConfig): string {
  yamlValue(text, stackFile(name)); // This throws if the file is malformed.
  const document = parseDocument(text, { uniqueKeys: false });
  for (const [key, value] of Object.entries(config)) {
    const path = ["config", `orrery:${key}`];
    if (value !== undefined) document.setIn(path, value);
    else if (document.hasIn(path)) document.deleteIn(path);
  }
  return document.contents === null ? text : document.toString({ lineWidth: 0 });
}

/**
 * Checks, before a stack is created, that its configuration file holds no encryption salt from another stack. Such a
 * file belongs to a different or deleted ORRERY_HOME.
 */
export async function requireOwnStackFile(name: string): Promise<void> {
  if (/^encryptionsalt:/m.test(await readStackFile(name))) {
    throw foreignStackFileError(name);
  }
}

export function foreignStackFileError(name: string, cause?: unknown): EnvironmentError {
  return new EnvironmentError(
    `The stack file ${stackFile(name)} belongs to a stack of another ORRERY_HOME: this one cannot read its secrets.`,
    `Set ORRERY_HOME to the one that created it or, if that stack no longer exists, remove it: rm ${stackFile(name)}`,
    { cause },
  );
}
