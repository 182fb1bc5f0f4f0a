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
export type Upgrade = ProgramChange & { readonly members?: number | undefined; readonly oneWay: boolean };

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

/** Returns the `network` section with an upgrade applied. */
export function applyUpgrade<Network extends object>(
  network: Network,
  { members: _, oneWay, ...change }: Upgrade,
): Network {
  const { env: before }: ProgramChange = network;
  const { env } = change;
  return { ...network, ...change, ...(env === undefined ? {} : { env: { ...before, ...env } }) };
}

/** The parts of an experiment that determine which versions its members run. */
interface Upgradable {
  readonly network: object;
  readonly actions: readonly { readonly upgrade?: Upgrade | undefined }[];
}

/** Returns the `network` section as deployed, followed by the section after each upgrade. */
export const versionsOf = <One extends Upgradable>({ network, actions }: One): One["network"][] => [
  network,
  ...actions.flatMap(({ upgrade }) => (upgrade === undefined ? [] : [applyUpgrade(network, upgrade)])),
];

/** Serializes the program fields of a `network` section. Equal versions produce equal strings. */
export function versionText(network: object): string {
  const { image, command, args, env }: ProgramChange = network;
  return JSON.stringify({ image, command, args, env });
}
