import { z } from "zod";
import type { ValidationFinding } from "../advice/fixes.ts";
import { ExpressionLanguage, templateField } from "../expressions/templates.ts";
import { setupPath } from "../network/setup.ts";
import type { ContainerSection } from "./custom-containers.ts";
import { absolutePath, image, type PodSection, podLists } from "./custom-pods.ts";

/** The setup command runs once for the entire network, so its placeholders cannot refer to a current pod. */
export const setupLanguage = new ExpressionLanguage(podLists, { keepsShellVariables: true });

export const setupSchema = z
  .strictObject({
    command: z
      .array(templateField(setupLanguage))
      .min(1)
      .meta({
        description:
          "Command that writes /setup/shared/ and /setup/<ordinal>/. ORRERY_MEMBERS lists the members' host names.",
        examples: [["sh", "/setup.sh"]],
      }),
    image: image.optional().meta({
      description: "Image that runs the command, in any form of `network.image`. Default: the members' image.",
      examples: [{ packages: ["openssl"] }],
    }),
    copyTo: absolutePath.optional().meta({
      description: "Folder in the volume that receives a copy of the member's folder when the volume is new.",
      examples: ["/data"],
    }),
  })
  .meta({
    description:
      "Creates keys and a genesis once, before any member starts. A member reads them from /setup/member/ and /setup/shared/.",
    examples: [{ command: ["sh", "/setup.sh"] }],
  });

const isInside = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(`${folder}/`) && !/\/\.\.(\/|$)/.test(path);

/** Returns problems for a `copyTo` outside the volume, and for mounts that would collide with the setup result. */
export function setupProblems(
  { setup, volume }: Pick<PodSection, "volume"> & { readonly setup?: z.output<typeof setupSchema> | undefined },
  containers: readonly ContainerSection[],
): ValidationFinding[] {
  if (setup === undefined) return [];
  const problems = containers.flatMap(({ place, ...container }): ValidationFinding[] =>
    Object.entries({ files: Object.keys(container.files), volume: [container.volume?.path ?? ""] }).flatMap(
      ([field, paths]) =>
        paths
          .filter((path) => isInside(path, setupPath))
          .map((path) => ({
            path: `${place}.${field}`,
            rule: `${path} collides with the result of setup, which is mounted at ${setupPath}.`,
            fix: `Use a path outside ${setupPath}.`,
          })),
    ),
  );
  const { copyTo } = setup;
  if (copyTo === undefined || (volume !== undefined && isInside(copyTo, volume.path))) return problems;
  const path = "network.setup.copyTo";
  const fix = volume === undefined ? { "network.volume": { path: copyTo } } : { [path]: volume.path };
  return [...problems, { path, rule: `${copyTo} is not in the members' volume.`, fix }];
}
