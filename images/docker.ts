import { createReadStream } from "node:fs";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { EnvironmentError } from "../schema/errors.ts";
import { docker, dockerSave, ensureImage, lastLine } from "../toolchain/docker-engine.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import type { ImageBuildContext } from "./archive.ts";
import { type BuildOptions, type BuiltImage, ensureImages, imagesToBuild } from "./archives.ts";
import { baseImagesIn, buildFileOf } from "./build-file.ts";
import { writeContext } from "./contexts.ts";
import { dockerfileFailure } from "./dockerfile.ts";
import { npmNoisePattern, otherNodeFix } from "./npm-programs.ts";
import { type PushedImage, type Registry, registryError, taggedReferenceIn } from "./registry.ts";
import { type ImageName, recipeOf } from "./table.ts";

/**
 * Builds the named images that are not cached yet with Docker, which also compiles their programs.
 *
 * @returns the reference and archive of each image, in the order of `names`
 * @throws EnvironmentError if a build fails
 */
export async function buildWithDocker(
  home: OrreryHome,
  names: readonly ImageName[],
  options: BuildOptions = {},
): Promise<BuiltImage[]> {
  return await ensureImages(home, build, names, options);
}

/**
 * Pulls the compiler and base images needed to build the named images.
 *
 * @returns the reason if an image cannot be pulled, or undefined if all are available
 */
export async function pullCompilers(
  home: OrreryHome,
  names: readonly ImageName[],
  { progress = silentProgress, signal }: WorkOptions,
): Promise<string | undefined> {
  const files = await Promise.all((await imagesToBuild(home, names)).map((name) => buildFileOf(name)));
  for (const reference of new Set(files.flatMap(baseImagesIn))) {
    const problem = await ensureImage(reference, { progress, signal });
    if (problem !== undefined) return `${reference} cannot be pulled: ${problem}`;
  }
  return undefined;
}

/** Pushes images to a registry under their content tags, using Docker's credentials. */
export async function pushWithDocker(
  images: readonly BuiltImage[],
  registry: Registry,
  { progress = silentProgress, signal }: WorkOptions,
): Promise<PushedImage[]> {
  const pushed: PushedImage[] = [];
  const command = async (args: readonly string[], input?: AsyncIterable<Buffer>): Promise<string> => {
    const result = await docker(args, { signal, input });
    if (result.code !== 0) throw registryError(registry, new Error(lastLine(result)));
    return result.stdout;
  };
  for (const image of images) {
    const tagged = taggedReferenceIn(registry, image);
    const push = async () => {
      await command(["load"], createReadStream(image.archive));
      await command(["tag", image.reference, tagged]);
      const [, digest] = /digest: (sha256:[0-9a-f]{64})/.exec(await command(["push", tagged])) ?? [];
      if (digest === undefined) throw new Error(`docker push of ${tagged} reported no digest`);
      return `${registry.prefix}/${image.name}@${digest}`;
    };
    const pushing = runTask(progress, `push ${tagged}`, push, { detail: (reference) => reference });
    const reference = await pushing.finally(() => docker(["rmi", image.reference, tagged], {}));
    pushed.push({ name: image.name, tagged, reference });
  }
  return pushed;
}

async function build(image: BuiltImage, archive: string, work: ImageBuildContext): Promise<void> {
  const { home, signal, architecture, onCompile } = work;
  const { name, reference } = image;
  const { context, buildFile } = recipeOf(name);
  const folder = await mkdtemp(join(home.images, "context-"));
  const onLine = (line: string) => {
    // The patterns match Rust and Go compiler output.
    const compiled = (/\bCompiling (\S+) v\d/.exec(line) ?? /^#\d+ [\d.]+ (\w\S*\/\S+)$/.exec(line))?.[1];
    if (compiled !== undefined) onCompile?.(compiled);
  };
  try {
    if (context === undefined) await writeContext(name, folder, { home, signal, architecture });
    // Builders other than the engine's default keep the result in their cache unless `--load` is given.
    const hasBuildx = (await docker(["buildx", "version"], { signal })).code === 0;
    const command = hasBuildx ? ["buildx", "build", "--load", "--progress", "plain"] : ["build"];
    if (architecture !== undefined) command.push("--platform", `linux/${architecture}`);
    const file = context === undefined ? "Containerfile" : buildFile;
    const input = context === undefined ? packContext(folder) : undefined;
    command.push("--tag", reference, "--file", file, context ?? "-");
    const built = await docker(command, { signal, onLine, input });
    const output = `${built.stdout}\n${built.stderr}`;
    if (built.code !== 0)
      throw context === undefined ? dockerBuildError(name, output) : dockerfileFailure(file, output);
    const saved = await dockerSave([reference], archive, { signal });
    if (saved.code !== 0) throw dockerBuildError(name, lastLine(saved));
    await docker(["rmi", "--no-prune", reference], { signal }); // The layers stay in Docker's build cache.
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Returns a build context as a tar archive whose files belong to root, as they would if Docker read the folder. */
async function* packContext(folder: string): AsyncIterable<Uint8Array> {
  const { create } = await import("tar");
  const entries = (await readdir(folder)).sort();
  yield* create({ cwd: folder, onWriteEntry: (entry) => Object.assign(entry, { uid: 0, gid: 0 }) }, entries);
}

function dockerBuildError(name: string, output: string): EnvironmentError {
  const lines = stripVTControlCharacters(output).trim().split("\n");
  const tail = lines
    .filter((line) => !npmNoisePattern.test(line))
    .slice(-12)
    .join("\n");
  return new EnvironmentError(`Docker could not build the image ${name}:\n${tail}`, buildFailureFix(output));
}

function buildFailureFix(output: string): string {
  if (output.includes("exec format error"))
    return "Building for another architecture needs emulation: https://docs.docker.com/build/building/multi-platform/#qemu";
  // The patterns match errors of the Rust and Go compilers.
  if (/error\[E\d+\]|\.go:\d+:\d+: (undefined|cannot|syntax error)/.test(output))
    return "The sources do not compile with the compiler in the build image. Use another version of the program, or name a published image with --image.";
  if (output.includes("gyp ERR! build error")) return `A native add-on does not compile. ${otherNodeFix}`;
  return "Builds in containers download their dependencies: check that Docker's containers can reach the internet and that its disk is not full. Behind a proxy, set `proxies` in ~/.docker/config.json.";
}
