import { existsSync } from "node:fs";
import { cp, mkdir, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { join, relative, sep } from "node:path";
import { z } from "zod";
import { EnvironmentError, fileInputError, messageOf } from "../schema/errors.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import type { ImageBuildContext } from "./archive.ts";
import { contentTag } from "./archives.ts";
import { buildFileOf } from "./build-file.ts";
import { makeContextReadable } from "./file-modes.ts";
import { findDockerfile } from "./folder.ts";
import { addPartSourcesToContext } from "./parts.ts";
import { type ImageName, images, recipeOf } from "./table.ts";

const listFile = "contexts.json";

const contextListSchema = z.array(
  z.strictObject({
    name: z.string(),
    /** A hash of the context's contents. */
    tag: z.string(),
    /** The architecture that the context was written for. */
    arch: z.enum(["amd64", "arm64"]),
    /**
     * True if the build compiles the programs and thus supports any architecture. Otherwise, the context contains
     * binaries for `arch`.
     */
    compiles: z.boolean().optional(),
    /** The earlier image in the list to pass as the build argument BASE. Omitted if the build creates its own base. */
    base: z.string().optional(),
  }),
);
/** A list of build contexts, in dependency order. */
export type ContextList = z.output<typeof contextListSchema>;

/**
 * Writes the Docker or BuildKit build context of each image to a folder: `<image>/Containerfile` with its files, and an
 * index in `contexts.json`. Existing contexts are replaced.
 *
 * @param kept The contexts in the folder that stay in the index, unless they are replaced
 */
export async function writeContexts(
  names: readonly ImageName[],
  folder: string,
  work: ImageBuildContext,
  kept: ContextList = [],
): Promise<ContextList> {
  const list = kept.filter(({ name }) => !names.some((replaced) => replaced === name));
  const arch = work.architecture ?? hostArchitecture();
  for (const { context } of names.map(recipeOf)) {
    if (context === undefined || relative(context, folder).split(sep)[0] === "..") continue;
    const rule = `${folder} is inside ${context}, from which an image is built.`;
    throw fileInputError("--output", rule, "Choose a folder outside it.");
  }
  for (const name of names) {
    const target = join(folder, name);
    await rm(target, { recursive: true, force: true });
    await mkdir(target, { recursive: true });
    await writeContext(name, target, work);
    const compiles = recipeOf(name).parts.every(({ kind }) => kind !== "conda" && kind !== "npm-programs");
    list.push({ name, tag: await contentTag(name, arch), arch, compiles });
  }
  await writeFile(join(folder, listFile), `${JSON.stringify(list, null, 2)}\n`);
  return list;
}

/** Writes a build context into an empty folder: a self-contained Containerfile and the files that it copies. */
export async function writeContext(name: ImageName, folder: string, work: ImageBuildContext): Promise<void> {
  const { base, parts, context } = recipeOf(name);
  if (context !== undefined) return await copyContext(context, folder);
  const buildFile = await buildFileOf(name, work.architecture);
  await writeFile(join(folder, "Containerfile"), buildFile);
  const all = [...(base === undefined ? [] : images[base].parts), ...parts];
  if (!buildFile.includes("COPY ")) return; // The upstream image is used unchanged.
  for (const part of all) await addPartSourcesToContext(part, folder, work);
  await makeContextReadable(folder);
}

/** Copies a user's folder, with its Dockerfile as the Containerfile. */
async function copyContext(context: string, folder: string): Promise<void> {
  await cp(await realpath(context), folder, { recursive: true, verbatimSymlinks: true });
  await rm(join(folder, "Containerfile"), { force: true });
  await writeFile(join(folder, "Containerfile"), await readFile(findDockerfile(context)));
}

export const hasContexts = (folder: string): boolean => existsSync(join(folder, listFile));

/**
 * Reads the list of build contexts in a folder.
 *
 * @throws EnvironmentError if {@link writeContexts} has not written the list
 */
export async function readContexts(folder: string): Promise<ContextList> {
  try {
    return contextListSchema.parse(JSON.parse(await readFile(join(folder, listFile), "utf8")));
  } catch (error) {
    throw new EnvironmentError(
      `There are no build contexts in ${folder}: ${messageOf(error)}.`,
      `Write them: npx orrery images context --output ${folder}`,
      { cause: error },
    );
  }
}
