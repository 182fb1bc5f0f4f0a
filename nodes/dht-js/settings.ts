import { readFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";

/** A member through which others join the network. Its peer ID is derived from its pod name. */
export interface BootstrapPeer {
  readonly podName: string;
  readonly host: string;
  readonly port: number;
}

const port = z.coerce.number().int().min(1).max(65_535);
const quantity = z.coerce.number().min(0);
const mebi = 2 ** 20;

const bootstrapList = z.string().transform((list, context): BootstrapPeer[] =>
  list
    .split(",")
    .map((entry) => entry.trim())
    .filter((entry) => entry !== "")
    .flatMap((entry) => {
      const [, podName, host, text] = /^([^@]+)@\[?(.+?)\]?:(\d+)$/.exec(entry) ?? [];
      const number = port.safeParse(text);
      if (podName !== undefined && host !== undefined && number.success) return [{ podName, host, port: number.data }];
      context.addIssue(`${entry} is not <pod name>@<host>:<port>`);
      return [];
    }),
);

const keyFile = z.string("is missing; set it to the file with the group key").transform((path, context): string => {
  try {
    const key = readFileSync(path, "utf8").trim();
    if (/^[0-9a-f]{64}$/i.test(key)) return key;
    context.addIssue(`${path} does not hold 32 bytes in hex; make the Secret with the group key again`);
  } catch (error) {
    context.addIssue(`${messageOf(error)}; mount the Secret with the group key there`);
  }
  return z.NEVER;
});

const settingsSchema = z
  .object({
    DHT_POD_NAME: z.string("is missing; set it to the name of this pod"),
    DHT_GROUP_KEY_FILE: keyFile,
    DHT_BOOTSTRAP: bootstrapList.default([]),
    DHT_FLEET: z.string().default("js"),
    DHT_BUCKET_SIZE: z.coerce.number().int().min(1).max(1000).default(20),
    DHT_CONCURRENCY: z.coerce.number().int().min(1).max(1000).default(3),
    DHT_PROTOCOL_PREFIX: z.string().startsWith("/").default("/orrery"),
    DHT_READY_PEERS: z.coerce.number().int().min(0).max(100_000).default(1),
    DHT_HTTP_PORT: port.default(7070),
    DHT_PEER_PORT: port.default(4001),
    DHT_POD_IP: z.union([z.ipv4(), z.ipv6()]).default(defaultAddress),
    DHT_CPU: quantity.default(1),
    DHT_MEMORY: quantity.default(mebi),
    AWS_REGION: z.string().default("local"),
    PARSEC_DATABASE_HOST: z.string().optional(),
    PARSEC_DATABASE_PORT: port.default(5432),
    PARSEC_DATABASE_NAME: z.string().default("parsec"),
    PARSEC_DATABASE_USER: z.string().default("parsec"),
    PARSEC_DATABASE_PASSWORD: z.string().default(""),
    PARSEC_DATABASE_SSL_MODE: z.enum(["disable", "allow", "prefer", "require", "verify-full"]).default("disable"),
  })
  .transform((env) => ({
    podName: env.DHT_POD_NAME,
    groupKey: env.DHT_GROUP_KEY_FILE,
    /** The bootstrap peers, excluding this member so that all members can be given the same list. */
    bootstrap: env.DHT_BOOTSTRAP.filter(({ podName }) => podName !== env.DHT_POD_NAME),
    fleet: env.DHT_FLEET,
    bucketSize: env.DHT_BUCKET_SIZE,
    concurrency: env.DHT_CONCURRENCY,
    protocol: `${env.DHT_PROTOCOL_PREFIX}/kad/1.0.0`,
    readyPeers: env.DHT_READY_PEERS,
    httpPort: env.DHT_HTTP_PORT,
    peerPort: env.DHT_PEER_PORT,
    address: env.DHT_POD_IP,
    /** The database stores cores and MiB as integers. */
    cpus: Math.max(1, Math.ceil(env.DHT_CPU)),
    memoryMib: Math.max(1, Math.round(env.DHT_MEMORY / mebi)),
    region: env.AWS_REGION,
    /** The database connection settings. If undefined, the member does not register itself. */
    database:
      env.PARSEC_DATABASE_HOST === undefined
        ? undefined
        : {
            host: env.PARSEC_DATABASE_HOST,
            port: env.PARSEC_DATABASE_PORT,
            database: env.PARSEC_DATABASE_NAME,
            username: env.PARSEC_DATABASE_USER,
            password: env.PARSEC_DATABASE_PASSWORD,
            ssl: env.PARSEC_DATABASE_SSL_MODE === "disable" ? false : env.PARSEC_DATABASE_SSL_MODE,
          },
  }));

export type DhtMemberSettings = z.output<typeof settingsSchema>;

/**
 * Reads a member's settings from the environment. Blank variables are treated as unset.
 *
 * @throws z.ZodError listing every invalid variable
 */
export function readSettings(environment: NodeJS.ProcessEnv): DhtMemberSettings {
  const given = Object.entries(environment).filter(([, value]) => value !== undefined && value.trim() !== "");
  return settingsSchema.parse(Object.fromEntries(given));
}

/** Returns this machine's first external IPv4 address, or 127.0.0.1 if it has none. */
function defaultAddress(): string {
  const addresses = Object.values(networkInterfaces()).flatMap((of) => of ?? []);
  return addresses.find(({ family, internal }) => family === "IPv4" && !internal)?.address ?? "127.0.0.1";
}
