import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { compilerImages } from "../toolchain/compilers.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { runsOn } from "./image-architectures.ts";
import { type ImageName, recipeOf } from "./table.ts";

/**
 * Returns a self-contained Containerfile for Docker: the stages of the base image, followed by the image's own stages.
 * Programs are compiled in the earlier stages. If an upstream image exists for the architecture, the file only refers
 * to that image.
 */
export async function buildFileOf(name: ImageName, architecture = hostArchitecture()): Promise<string> {
  const { base, upstream } = recipeOf(name);
  if (upstream !== undefined && runsOn(upstream, architecture)) return `FROM ${upstream}\n`;
  const own = await readBuildFile(name);
  const stages = base === undefined ? own : `${await readBuildFile(base)}\n${own}`;
  const used = Object.entries(compilerImages).filter(([argument]) => stages.includes(`\${${argument}}`));
  const given = [...used, ...(base === undefined ? [] : [["BASE", base]])];
  return `${given.map(([argument, image]) => `ARG ${argument}=${image}\n`).join("")}\n${stages}`;
}

/**
 * Returns only the last stage of an image's Containerfile, for builds that use the host's compilers. The outputs of the
 * earlier stages must be in the build context, under the same paths. The build argument BASE names the base image.
 */
export async function lastStageOf(name: ImageName): Promise<string> {
  const text = await readBuildFile(name);
  const last = text.slice(text.lastIndexOf("\nFROM ") + 1);
  return `ARG BASE\n${last.replaceAll(/^COPY --from=\w+ \//gm, "COPY ")}`;
}

/**
 * Reads a Containerfile template and fills in the recipe's values. The compiler images and BASE remain build arguments.
 */
async function readBuildFile(name: ImageName): Promise<string> {
  const { buildFile, parts, entrypoint, values: further, user = "65532:65532" } = recipeOf(name);
  const text = await readFile(resolve(sourceRoot, "images", buildFile), "utf8");
  const programs = parts.flatMap((part) => (part.kind === "tool" || part.kind === "cargo" ? [part.to] : []));
  const values: Readonly<Record<string, string | undefined>> = {
    CRATE: parts.flatMap((part) => (part.kind === "cargo" ? [part.crate] : []))[0],
    PROGRAMS: programs.join(" "),
    PACKAGES: parts.flatMap((part) => (part.kind === "distribution" ? part.packages : [])).join(" "),
    USER: user,
    ENTRYPOINT: JSON.stringify(entrypoint ?? [`/usr/local/bin/${programs[0]}`]),
    ...further,
  };
  return text.replaceAll(/\$\{(\w+)\}/g, (place, value: string) => values[value] ?? place);
}

/** Returns the registry images that a Containerfile is based on. */
export function baseImagesIn(buildFile: string): string[] {
  return [...buildFile.matchAll(/^(?:ARG \w+=|FROM )(\S+@sha256:\S+|\S+\.\w+\/\S+)/gm)].map(([, image = ""]) => image);
}
