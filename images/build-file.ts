import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { runsOn } from "./image-architectures.ts";
import { compilerImages, type ImageName, recipeOf } from "./table.ts";

/**
 * The build file of an image for Docker, complete in itself: the stages of the image it starts from, then its own. Programs
 * are compiled in earlier stages. Where upstream has an image of the same program, that one is taken.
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
 * The last stage of an image's build file, for machines whose own compilers make what the stages before it do: that lies in
 * the context, under the path it would have there. The build argument BASE names the image that it starts from.
 */
export async function lastStageOf(name: ImageName): Promise<string> {
  const text = await readBuildFile(name);
  const last = text.slice(text.lastIndexOf("\nFROM ") + 1);
  return `ARG BASE\n${last.replaceAll(/^COPY --from=\w+ \//gm, "COPY ")}`;
}

/** A build file with what the recipe says in the places for it; compilers and BASE are arguments of the build. */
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

/** The images of registries that a build file starts from. */
export function imagesIn(buildFile: string): string[] {
  return [...buildFile.matchAll(/^(?:ARG \w+=|FROM )(\S+@sha256:\S+|\S+\.\w+\/\S+)/gm)].map(([, image = ""]) => image);
}
