import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { exec } from "../toolchain/exec.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { requireGo } from "../toolchain/install/go-build.ts";
import { supportsOverlay } from "../toolchain/overlay.ts";
import { runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import { resolveTools } from "../toolchain/toolchain.ts";
import { userNamespaceFix, userNamespaceProblem } from "../toolchain/user-namespaces.ts";
import { type ToolName, tools } from "../toolchain/versions.ts";
import {
  type BuiltImage,
  describeImage,
  ensureImages,
  type ImageBuilder,
  imagesToBuild,
  previouslyBuiltImages,
} from "./archives.ts";
import { lastStageOf } from "./build-file.ts";
import { runBuildah } from "./buildah.ts";
import { cargoBuild, requireRust } from "./cargo.ts";
import { buildDockerfile } from "./dockerfile.ts";
import { makeContextReadable } from "./file-modes.ts";
import { addPartToContext, type PartContext } from "./parts.ts";
import { type ImageName, recipeOf } from "./table.ts";

interface BuildContext extends PartContext {
  readonly buildah: string;
  readonly driver: "overlay" | "vfs";
}

const toolNames = Object.keys(tools) as ToolName[];

/**
 * Builds the named images that are not cached yet, using the host's compilers and buildah.
 *
 * @param tools The toolchain, which must include buildah and the tools from {@link toolsForImages}.
 * @returns the reference and archive of each image, in the order of `names`
 * @throws EnvironmentError if a compiler is missing
 */
export async function buildImages(
  home: OrreryHome,
  tools: { path(program: string): string },
  names: readonly ImageName[],
  options: WorkOptions = {},
): Promise<BuiltImage[]> {
  const build: ImageBuilder = async (image, archive, work) => {
    const context: BuildContext = {
      ...work,
      program: (name) => tools.path(name),
      buildah: tools.path("buildah"),
      driver: (await supportsOverlay(home.images)) ? "overlay" : "vfs",
    };
    const refusal = await userNamespaceProblem();
    if (refusal !== undefined) {
      throw new EnvironmentError(`This user cannot build images: no user namespace: ${refusal}.`, userNamespaceFix);
    }
    await buildIntoStorage(image, context);
    await buildah(context, ["push", "--quiet", image.reference, `docker-archive:${archive}:${image.reference}`]);
    await pruneStorage(context);
  };
  return await ensureImages(home, build, names, options);
}

/**
 * Checks that the compilers are installed for the images that have never been built.
 *
 * @throws EnvironmentError if a compiler is missing
 */
export async function requireCompilers(home: OrreryHome, names: readonly ImageName[]): Promise<void> {
  const built = await previouslyBuiltImages(home, names);
  for (const name of names) {
    if (built.includes(name)) continue;
    const spec = recipeOf(name);
    const crates = spec.parts.flatMap((part) => (part.kind === "cargo" ? [part.crate] : []));
    for (const crate of new Set(crates)) await requireRust(crate);
    for (const part of spec.parts) if (part.kind === "go") await requireGo(home, part.program, part.cgo);
  }
}

/**
 * Precompiles the Rust programs of the images that are not cached yet, so that compilation can overlap with other work.
 * The image build then reuses the output.
 */
export async function compileAhead(
  home: OrreryHome,
  names: readonly ImageName[],
  { progress = silentProgress, signal }: WorkOptions = {},
): Promise<void> {
  for (const part of (await imagesToBuild(home, names)).flatMap((name) => recipeOf(name).parts)) {
    if (part.kind !== "cargo") continue;
    const task = `compile ${part.program}`;
    let done = 0;
    const onCompile = (detail: string) => progress.update(task, { done: ++done, unit: "packages", detail });
    const compile = () => cargoBuild(part.crate, part.program, { home, signal, onCompile });
    await runTask(progress, task, compile);
  }
}

/** Returns true if the image contains one of Orrery's Rust programs. */
export const hasRustProgram = (name: ImageName): boolean => recipeOf(name).parts.some(({ kind }) => kind === "cargo");

/** Returns the tools whose programs are in the named images. {@link buildImages} needs them in addition to buildah. */
export function toolsForImages(names: readonly ImageName[]): ToolName[] {
  const parts = names.flatMap((name) => recipeOf(name).parts);
  const held = parts.flatMap((part) => (part.kind === "tool" ? [part.program] : []));
  return toolNames.filter((tool) => tools[tool].programs.some((program) => held.includes(program)));
}

/** Builds an image into buildah's storage, after building its base image if that is missing. */
async function buildIntoStorage(image: BuiltImage, context: BuildContext): Promise<void> {
  const spec = recipeOf(image.name);
  if (spec.context !== undefined) {
    const dockerfile = { file: spec.buildFile, folder: spec.context, tag: image.reference };
    const runc = async () => (await resolveTools(context.home, ["runc"], { signal: context.signal })).path("runc");
    return await buildDockerfile(dockerfile, { ...context, storage: storageArguments(context), runc });
  }
  const args: string[] = [];
  if (spec.base !== undefined) {
    const base = await describeImage(context.home, spec.base);
    const present = await exec(context.buildah, [
      ...storageArguments(context),
      "inspect",
      "--type",
      "image",
      base.reference,
    ]);
    if (present.code !== 0) await buildIntoStorage(base, context);
    args.push("--build-arg", `BASE=${base.reference}`);
  }
  const folder = await mkdtemp(join(context.home.images, "context-"));
  try {
    for (const part of spec.parts) await addPartToContext(part, folder, context);
    const file = join(folder, "Containerfile");
    await writeFile(file, await lastStageOf(image.name));
    await makeContextReadable(folder);
    // A fixed timestamp makes the layers reproducible. The OCI format is used because the Docker format records the
    // builder.
    const fixed = ["--timestamp", "0", "--pull-never", "--quiet", "--format", "oci"];
    await buildah(context, ["build", ...fixed, ...args, "--file", file, "--tag", image.reference, folder]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Removes all images except the base image from buildah's storage, because they are already saved as archives. */
async function pruneStorage(context: BuildContext): Promise<void> {
  const base = await describeImage(context.home, "base");
  const listed = await buildah(context, ["images", "--all", "--format", "{{.ID}} {{.Name}}:{{.Tag}}"]);
  for (const line of listed.split("\n")) {
    const [id, reference] = line.split(" ");
    if (id && reference !== base.reference) await buildah(context, ["rmi", "--force", id]);
  }
}

function storageArguments({ home, driver }: BuildContext): string[] {
  const folders = ["--root", join(home.images, `storage-${driver}`), "--runroot", join(home.images, "run")];
  return [...folders, "--storage-driver", driver];
}

const buildah = async (context: BuildContext, args: readonly string[]): Promise<string> =>
  await runBuildah(context.buildah, storageArguments(context), args, context.signal).catch((error: unknown) => {
    context.signal?.throwIfAborted();
    throw new EnvironmentError(messageOf(error), "Run `orrery doctor` to check that this machine can build images.");
  });
