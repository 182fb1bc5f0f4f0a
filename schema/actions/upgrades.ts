import { z } from "zod";

/** The upgrade fields that all systems share. */
const commonUpgradeFields = {
  members: z
    .int()
    .min(1)
    .max(9_999)
    .optional()
    .meta({
      description:
        "Number of members that run the new version afterwards, starting with the highest ordinals. Default: all.",
      unit: "members",
      examples: [1],
    }),
  oneWay: z.boolean().default(false).meta({
    description:
      "Marks the data as incompatible with earlier versions, which `orrery up` then refuses. The key-value store reports this automatically.",
  }),
};

/** The changes that an upgrade makes to the members' program. Omitted fields keep their value from `network`. */
interface ProgramChange {
  /** An image reference or, for custom systems, an image definition. */
  readonly image?: unknown;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, unknown>> | undefined;
}

/** An upgrade of any system. */
export type Upgrade = ProgramChange & {
  /** The container to change. Default: the first. */
  readonly container?: string | undefined;
  readonly members?: number | undefined;
  readonly oneWay: boolean;
};

/** The programs that a `network` section describes: that of the first container, and those of further containers. */
interface Programs extends ProgramChange {
  readonly containers?: Readonly<Record<string, ProgramChange>> | undefined;
}

/** Returns an upgrade schema with the given system-specific fields. */
export const createUpgradeSchema = <const Fields extends z.core.$ZodShape>(fields: Fields) =>
  z.strictObject({ ...fields, ...commonUpgradeFields }).meta({
    description:
      "Rolling upgrade of the members while the network is serving. The new version stays deployed after the run.",
  });

/** The upgrade schema for systems whose `network` section has an `image`. */
export const imageUpgradeSchema = createUpgradeSchema({
  image: z
    .string()
    .min(1)
    .meta({ description: "Image of the new version.", examples: ["registry.example/node:1.3"] }),
});

/**
 * The name of the ConfigMap that describes the data stored in a namespace, and the key that lists the member versions
 * that can no longer read the data. The value is a JSON object that maps each incompatible version to the version that
 * migrated the data. Versions are formatted by {@link versionText}.
 */
export const dataRecordName = "stored-data";
export const incompatibleVersionsKey = "outgrown";

/** Returns the programs of the further containers. Those without an image run the first container's. */
const furtherProgramsOf = ({ image, containers = {} }: Programs): Map<string, ProgramChange> =>
  new Map(Object.entries(containers).map(([name, one]) => [name, { ...one, image: one.image ?? image }]));

const withChange = <Program extends ProgramChange>(program: Program, change: ProgramChange): Program => ({
  ...program,
  ...change,
  ...(change.env === undefined ? {} : { env: { ...program.env, ...change.env } }),
});

/**
 * Returns the `network` section with an upgrade applied. The upgrade changes one container, relative to `network`.
 *
 * @param current The section after the earlier upgrades. All other containers keep their version from it.
 */
export function applyUpgrade<Network extends object>(
  network: Network,
  { members: _, oneWay, container = "", ...change }: Upgrade,
  current: Network = network,
): Network {
  const containers = Object.fromEntries(furtherProgramsOf(current));
  const further = furtherProgramsOf(network).get(container);
  if (further !== undefined) {
    return { ...current, containers: { ...containers, [container]: withChange(further, change) } };
  }
  return { ...withChange(network, change), ...(Object.keys(containers).length > 0 && { containers }) };
}

/** The parts of an experiment that determine which versions its members run. */
interface Upgradable {
  readonly network: object;
  readonly actions: readonly { readonly upgrade?: Upgrade | undefined }[];
}

/** Returns the `network` section as deployed, followed by the section after each upgrade. */
export function versionsOf<One extends Upgradable>({ network, actions }: One): One["network"][] {
  const versions = [network];
  for (const { upgrade } of actions) {
    if (upgrade !== undefined) versions.push(applyUpgrade(network, upgrade, versions.at(-1)));
  }
  return versions;
}

const programFieldsOf = ({ image, command, args, env }: ProgramChange) => ({ image, command, args, env });

/** Serializes the program fields of a `network` section. Equal versions produce equal strings. */
export function versionText(network: object): string {
  const further = [...furtherProgramsOf(network)].map(([name, program]) => [name, programFieldsOf(program)]);
  return JSON.stringify({
    ...programFieldsOf(network),
    ...(further.length > 0 && { containers: Object.fromEntries(further) }),
  });
}

/** Returns the programs in a {@link versionText}, by the path of their section in the experiment. */
export function programsInVersion(text: string): Map<string, ProgramChange> {
  const { containers = {}, ...first }: Programs = JSON.parse(text);
  const further = Object.entries(containers).map(([name, one]) => [`network.containers.${name}`, one] as const);
  return new Map([["network", first], ...further]);
}
