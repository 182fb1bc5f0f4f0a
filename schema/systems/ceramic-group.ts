import { z } from "zod";
import { orMore } from "../advice/fixes.ts";
import { plainText } from "../files/plain-text.ts";
import { cpuSchema, formatCpu, sizeSchema } from "../units.ts";

const imageSchema = z.string().min(1);
const pullPolicySchema = z
  .enum(["Always", "IfNotPresent", "Never"])
  .default("IfNotPresent")
  .meta({ description: "Image pull policy." });
const storageSchema = sizeSchema({ min: "64Mi", max: "16Ti" });
const storageClassSchema = z.string().min(1).optional().meta({
  description: "Storage class of the volume; overrides that of the cluster target.",
});

const variableValue = z
  .union(plainText.in.options, {
    error: "a variable of a Ceramic peer is plain text, and cannot be a secret; write a text, or use pulumi.unsecret()",
  })
  .transform(String);

const environmentSchema = z
  .record(z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/, { error: "not a valid variable name" }), variableValue)
  .default({});

const resourcesSchema = z
  .strictObject({
    cpu: cpuSchema({ min: "10m", max: "64" })
      .optional()
      .meta({ description: "CPU requested.", unit: "cores", examples: ["250m"] }),
    cpuLimit: cpuSchema({ min: "10m", max: "64" })
      .optional()
      .meta({
        description: "CPU limit. Default: one core or twice the request, whichever is greater.",
        unit: "cores",
        examples: ["500m"],
      }),
    memory: sizeSchema({ min: "32Mi", max: "256Gi" })
      .optional()
      .meta({ description: "Memory request and limit.", unit: "size", examples: ["512Mi"] }),
    ephemeralStorage: sizeSchema({ min: "16Mi", max: "1Ti" })
      .optional()
      .meta({ description: "Ephemeral storage request and limit.", unit: "size", examples: ["1Gi"] }),
    defaults: z.boolean().default(true).meta({
      description: "Whether omitted CPU and memory settings get defaults; without defaults they are unlimited.",
    }),
  })
  .superRefine(({ cpu = 0, cpuLimit = cpu }, context) => {
    if (cpu <= cpuLimit) return;
    const message = "it is less than the CPU that is requested";
    context.addIssue({ code: "custom", path: ["cpuLimit"], message, params: { value: orMore(formatCpu(cpu)) } });
  })
  .prefault({})
  .meta({ description: "Container resources." });
export type CeramicResources = z.output<typeof resourcesSchema>;

const common = {
  imagePullPolicy: pullPolicySchema,
  resources: resourcesSchema,
  storage: storageSchema.prefault("1Gi").meta({ description: "Volume for the block store.", unit: "size" }),
  storageClass: storageClassSchema,
  env: environmentSchema.meta({
    description: "Environment variables of the container; they override the predefined ones.",
  }),
};

/** Splits an `ipfs config` line into words as a shell would, at whitespace outside quotes. */
export function splitShellWords(line: string): string[] {
  return [...line.matchAll(/'([^']*)'|"((?:[^"\\]|\\.)*)"|([^\s'"]+)/g)].map(
    ([, single, double, plain]) => single ?? double?.replace(/\\(.)/g, "$1") ?? plain ?? "",
  );
}

/** A kubo setting, parsed from a line such as `ipfs config --json Swarm.RelayClient.Enabled false`. */
export interface KuboSetting {
  readonly path: readonly string[];
  readonly value: unknown;
}

/** Parses one line of `commands`. Returns undefined if the line is not a setting. */
export function parseKuboSetting(line: string): KuboSetting | undefined {
  const [program, command, ...rest] = splitShellWords(line);
  const flags = rest.filter((word) => word.startsWith("--"));
  const [key, text, more] = rest.filter((word) => !word.startsWith("--"));
  const known = flags.length < 2 && flags.every((flag) => flag === "--json" || flag === "--bool");
  if (program !== "ipfs" || command !== "config" || !known || !key || text === undefined || more !== undefined) {
    return undefined;
  }
  const path = key.split(".");
  if (flags.length === 0) return { path, value: text };
  try {
    return { path, value: JSON.parse(text) as unknown };
  } catch {
    return undefined;
  }
}

const kuboSchema = z
  .strictObject({
    kind: z.literal("go"),
    image: imageSchema.optional().meta({ description: "kubo image to use instead of the one that Orrery builds." }),
    ...common,
    commands: z
      .array(
        z
          .string()
          .refine((line) => parseKuboSetting(line) !== undefined, {
            error: "only `ipfs config [--json] <key> <value>` is supported, because there is no shell",
          })
          .meta({ examples: ["ipfs config Routing.Type none"] }),
      )
      .max(64)
      .default([])
      .meta({
        description: "kubo settings, as `ipfs config` commands; they override the predefined ones.",
        examples: [["ipfs config --json Swarm.RelayClient.Enabled false"]],
      }),
  })
  .meta({ description: "kubo, which uses pubsub and bitswap." });

const rustSchema = z
  .strictObject({
    kind: z.literal("rust"),
    image: imageSchema
      .optional()
      .meta({ description: "ceramic-one image to use instead of the upstream one; `--image` can also set it." }),
    ...common,
    rustLog: z
      .string()
      .default("info,ceramic_one=debug,multipart=error")
      .meta({ description: "Log filter for ceramic-one (RUST_LOG)." }),
    migrationCommand: z
      .array(z.string())
      .default([])
      .meta({ description: "Arguments for `ceramic-one migrations`, which runs before ceramic-one starts." }),
  })
  .meta({ description: "ceramic-one, which uses Recon; not tested with Orrery." });

/** A group of identically configured peers, deployed as one StatefulSet. */
export const ceramicGroupSchema = z
  .strictObject({
    name: z
      .string()
      .regex(/^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$/, { error: "a name is 1 to 30 lower-case letters, digits and dashes" })
      .optional()
      .meta({ description: "Name of the group, its pods and its Service. Default: ceramic-<n>." }),
    weight: z.number().positive().max(1_000_000).default(1).meta({
      description:
        "Weight that determines the group's share of the replicas. Groups with the highest weights get the remainder.",
    }),
    image: imageSchema.optional().meta({
      description:
        "js-ceramic image to use instead of the one that Orrery builds; it must have the same file layout as the upstream images.",
      examples: ["ceramicnetwork/js-ceramic:latest"],
    }),
    imagePullPolicy: pullPolicySchema,
    resources: resourcesSchema,
    storage: storageSchema.prefault("1Gi").meta({ description: "Volume for the state store and index.", unit: "size" }),
    storageClass: storageClassSchema,
    env: environmentSchema.meta({
      description: "Environment variables for js-ceramic; they override the predefined ones.",
    }),
    index: z
      .enum(["sqlite", "postgres"])
      .default("sqlite")
      .meta({ description: "Index database: a file, or one PostgreSQL server per peer." }),
    postgres: z
      .strictObject({
        resources: resourcesSchema,
        storage: storageSchema.prefault("1Gi").meta({ description: "Volume of the database.", unit: "size" }),
      })
      .prefault({})
      .meta({ description: "Settings for each peer's PostgreSQL server, if the index uses PostgreSQL." }),
    ipfs: z.discriminatedUnion("kind", [kuboSchema, rustSchema]).prefault({ kind: "go" }).meta({
      description: "The IPFS node that stores blocks and communicates with other peers.",
    }),
    pulledIpfs: rustSchema.optional().meta({
      description:
        "ceramic-one settings that replace `ipfs` on clusters that pull images from public registries, as in Keramik's networks.",
    }),
  })
  .meta({ description: "A group of identically configured peers." });
export type CeramicGroup = z.output<typeof ceramicGroupSchema>;
