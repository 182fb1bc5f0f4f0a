import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { ExpressionLanguage, templateField } from "../expressions/templates.ts";
import { setupPath } from "../network/setup.ts";
import { durationSchema, sizeSchema } from "../units.ts";
import type { ContainerSection } from "./custom-containers.ts";
import { absolutePath, image, type PodSection, podLists } from "./custom-pods.ts";

/** The setup command runs once for the entire network, so its placeholders cannot refer to a current pod. */
export const setupLanguage = new ExpressionLanguage(podLists, { keepsShellVariables: true });

const command = z.array(templateField(setupLanguage)).min(1);

const memory = sizeSchema({ min: "8Mi", max: "256Gi" })
  .optional()
  .meta({ description: "Memory limit. Default: the members' `memory`, and at least 256Mi.", examples: ["1Gi"] });

const step = z.strictObject({
  command: command.meta({ description: "Command and arguments.", examples: [["sh", "/keys.sh"]] }),
  image: image.optional().meta({
    description: "Image that runs the command, in any form of `network.image`. Default: `setup.image`.",
    examples: [{ packages: ["openssl"] }],
  }),
  memory,
});

export type SetupCommand = z.output<typeof step>;

const groupFolders = z.strictObject({
  copyTo: absolutePath.optional().meta({
    description: "Folder in the group's volume that receives a copy of the pod's folder when the volume is new.",
    examples: ["/data"],
  }),
});

export const setupSchema = z
  .strictObject({
    command: command.optional().meta({
      description:
        "Command that writes /setup/shared/ and /setup/<ordinal>/. ORRERY_MEMBERS lists the members' host names.",
      examples: [["sh", "/setup.sh"]],
    }),
    steps: z
      .array(step)
      .min(1)
      .max(16)
      .optional()
      .meta({
        description: "Commands that run in order instead of `command`. They share /setup and /tmp.",
        examples: [
          [{ image: { packages: ["openssl"] }, command: ["sh", "/keys.sh"] }, { command: ["sh", "/genesis.sh"] }],
        ],
      }),
    image: image.optional().meta({
      description: "Image that runs the command, in any form of `network.image`. Default: the members' image.",
      examples: [{ packages: ["openssl"] }],
    }),
    copyTo: absolutePath.optional().meta({
      description: "Folder in the volume that receives a copy of the member's folder when the volume is new.",
      examples: ["/data"],
    }),
    groups: z
      .record(z.string(), groupFolders)
      .optional()
      .meta({
        description:
          "Groups whose pods get private folders, /setup/<group>/<ordinal>/. ORRERY_GROUP_<NAME> lists a group's host names.",
        examples: [{ bootnode: {} }],
      }),
    // Programs may not be ready before the start time, and a deployment waits eight minutes for readiness.
    startsIn: durationSchema({ min: "1s", max: "7m" })
      .optional()
      .meta({
        description:
          "Time from the beginning of setup to ORRERY_START_TIME (Unix seconds), when all pods must be running. Default: 60s if the network has `steps` and names that variable.",
        examples: ["90s"],
      }),
  })
  .meta({
    description:
      "Creates keys and a genesis once, before any member starts. A member reads them from /setup/member/ and /setup/shared/.",
    examples: [{ command: ["sh", "/setup.sh"] }],
  });

export const afterStartSchema = z
  .strictObject({
    command: command.meta({
      description: "Command and arguments. ORRERY_MEMBERS lists the members' host names.",
      examples: [["sh", "/deploy.sh"]],
    }),
    image: image.optional().meta({
      description: "Image that runs the command, in any form of `network.image`. Default: the members' image.",
      examples: [{ packages: ["curl"] }],
    }),
    memory,
    timeout: durationSchema({ min: "10s", max: "1h" })
      .prefault("5m")
      .meta({ description: "Time after which the deployment stops waiting for the command and fails." }),
  })
  .meta({
    description:
      "A command that runs once per network, after all pods are ready and before the load. It can reach all pods and read /setup/shared/.",
    examples: [{ command: ["sh", "/deploy.sh"] }],
  });

interface SetupSections extends Pick<PodSection, "volume"> {
  readonly setup?: z.output<typeof setupSchema> | undefined;
  readonly afterStart?: z.output<typeof afterStartSchema> | undefined;
  readonly groups: Readonly<Record<string, Pick<PodSection, "volume">>>;
}

/** Returns the `image` fields of the setup commands and of `afterStart`. */
export const setupImagesIn = ({ setup, afterStart }: SetupSections): SetupCommand["image"][] =>
  [setup, ...(setup?.steps ?? []), afterStart].map((section) => section?.image);

const isInside = (path: string, folder: string): boolean =>
  `${path}/`.startsWith(`${folder}/`) && !/\/\.\.(\/|$)/.test(path);

/** Returns the problems of the `setup` section, and of mounts that would collide with its result. */
export function setupProblems(network: SetupSections, containers: readonly ContainerSection[]): ValidationFinding[] {
  const { setup, volume } = network;
  if (setup === undefined) return [];
  return [
    ...collectFindings(
      setup.command === undefined &&
        setup.steps === undefined && {
          path: "network.setup",
          rule: "it has neither `command` nor `steps`.",
          fix: { "network.setup.command": ["sh", "/setup.sh"] },
        },
      setup.command !== undefined &&
        setup.steps !== undefined && {
          path: "network.setup.command",
          rule: "`steps` replaces `command`, so only one of them can be set.",
          fix: [{ "network.setup.command": null }, "make it one of the steps"],
        },
    ),
    ...containers.flatMap(mountProblems),
    ...copyProblems("network.setup.copyTo", setup.copyTo, "network", volume),
    ...Object.entries(setup.groups ?? {}).flatMap(([name, { copyTo }]) => groupProblems(network, name, copyTo)),
  ];
}

const mountProblems = ({ place, files, volume }: ContainerSection): ValidationFinding[] =>
  Object.entries({ files: Object.keys(files), volume: [volume?.path ?? ""] }).flatMap(([field, paths]) =>
    paths
      .filter((path) => isInside(path, setupPath))
      .map((path) => ({
        path: `${place}.${field}`,
        rule: `${path} collides with the result of setup, which is mounted at ${setupPath}.`,
        fix: `Use a path outside ${setupPath}.`,
      })),
  );

function groupProblems({ groups }: SetupSections, name: string, copyTo: string | undefined): ValidationFinding[] {
  const path = `network.setup.groups.${name}`;
  if (!Object.hasOwn(groups, name)) {
    return [{ path, rule: `network.groups has no group "${name}".`, fix: [{ [path]: null }, "add the group"] }];
  }
  if (name === "shared") {
    const rule = `a group of this name cannot have private folders, because all pods read ${setupPath}/shared/.`;
    return [{ path, rule, fix: [{ [path]: null }, "rename the group"] }];
  }
  return copyProblems(`${path}.copyTo`, copyTo, `network.groups.${name}`, groups[name]?.volume);
}

/** @param owner The path of the section whose volume receives the copy */
function copyProblems(
  path: string,
  copyTo: string | undefined,
  owner: string,
  volume: PodSection["volume"],
): ValidationFinding[] {
  if (copyTo === undefined || (volume !== undefined && isInside(copyTo, volume.path))) return [];
  const fix = volume === undefined ? { [`${owner}.volume`]: { path: copyTo } } : { [path]: volume.path };
  return [{ path, rule: `${copyTo} is not in the ${owner === "network" ? "members'" : "group's"} volume.`, fix }];
}
