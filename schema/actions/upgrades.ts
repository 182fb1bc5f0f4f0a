import { z } from "zod";

/** Fields that upgrades of every system have. */
const common = {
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

/** The program of members as an upgrade changes it. What is left out is as in the `network` section. */
interface ProgramChange {
  /** A reference, or what custom systems have in its place. */
  readonly image?: unknown;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly env?: Readonly<Record<string, unknown>> | undefined;
}

/** An upgrade of whatever system. */
export type Upgrade = ProgramChange & { readonly members?: number | undefined; readonly oneWay: boolean };

/** Upgrades of members of whom these fields may change. */
export const upgradeWith = <const Fields extends z.core.$ZodShape>(fields: Fields) =>
  z.strictObject({ ...fields, ...common }).meta({
    description:
      "Rolling upgrade of the members while the network is serving. The new version stays deployed after the run.",
  });

/** Upgrades of a system whose `network` section has an `image`. */
export const imageUpgrade = upgradeWith({
  image: z
    .string()
    .min(1)
    .meta({ description: "Image of the new version.", examples: ["registry.example/node:1.3"] }),
});

/**
 * The ConfigMap that says what data a namespace keeps, and its key with versions of the members that cannot use that data any
 * more: a JSON object with the version that has changed it by each of them, as {@link versionText} names them.
 */
export const dataRecordName = "stored-data";
export const outgrownKey = "outgrown";

/** A `network` section with the program that an upgrade gives its members. */
export function upgraded<Network extends object>(
  network: Network,
  { members: _, oneWay, ...change }: Upgrade,
): Network {
  const { env: before }: ProgramChange = network;
  const { env } = change;
  return { ...network, ...change, ...(env === undefined ? {} : { env: { ...before, ...env } }) };
}

/** The parts of an experiment that say which versions its members have. */
interface Upgradable {
  readonly network: object;
  readonly actions: readonly { readonly upgrade?: Upgrade | undefined }[];
}

/** The `network` section as it is deployed, and as each upgrade of a run makes it. */
export const versionsOf = <One extends Upgradable>({ network, actions }: One): One["network"][] => [
  network,
  ...actions.flatMap(({ upgrade }) => (upgrade === undefined ? [] : [upgraded(network, upgrade)])),
];

/** The program in a `network` section as a text, the same for the same version. */
export function versionText(network: object): string {
  const { image, command, args, env }: ProgramChange = network;
  return JSON.stringify({ image, command, args, env });
}
