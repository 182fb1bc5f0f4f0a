import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ContextList } from "../images/contexts.ts";
import { type ImageSpec, images } from "../images/table.ts";
import { InputError } from "../schema/errors.ts";
import { type ClusterSettings, nodeArchitectureOf, settingsKey } from "./settings.ts";

/** The pattern and the length limit of ECR's CreateRepository. */
const repositoryPattern = /^(?=.{2,256}$)[a-z0-9]+((\.|_|__|-+|\/)[a-z0-9]+)*$/;

/** Returns the names of the images that get a repository: the built-in images, and every image that has a build context. */
export function repositoryNames(contexts: ContextList): string[] {
  const builtIn = Object.entries<ImageSpec>(images).filter(([name, { internal }]) => !internal || name === "base");
  return [...new Set([...builtIn.map(([name]) => name), ...contexts.map(({ name }) => name)])];
}

/** Returns the name of an image's repository. Older ECR clients reject consecutive separators. */
export const repositoryNameOf = ({ name }: ClusterSettings, image: string): string =>
  `${name}/${image.replaceAll("__", "/")}`;

/**
 * Checks that every build context can be built and pushed. Otherwise, that would fail after the cluster exists.
 *
 * @throws InputError that lists every unusable context
 */
export function checkContexts(settings: ClusterSettings, folder: string, contexts: ContextList): void {
  const nodes = nodeArchitectureOf(settings);
  const problems = contexts.flatMap(({ name, arch, compiles }) => {
    if (compiles !== true && arch !== nodes) {
      const fix = `Write the build contexts with --platform linux/${nodes}, or choose other instance types.`;
      return { rule: `${name} holds programs for ${arch}, and the nodes are ${nodes}.`, fix };
    }
    const repository = repositoryNameOf(settings, name);
    if (!repositoryPattern.test(repository))
      return { rule: `${repository} is not a valid name for an ECR repository.`, fix: "Rename the image." };
    if (existsSync(join(folder, name, "Containerfile"))) return [];
    return { rule: `${join(folder, name)} has no Containerfile.`, fix: "Write the build contexts again." };
  });
  if (problems.length > 0)
    throw new InputError(problems.map((problem) => ({ path: `${settingsKey}.contexts`, ...problem })));
}
