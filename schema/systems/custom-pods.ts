import { z } from "zod";
import { orMore, type ValidationFinding } from "../advice/fixes.ts";
import { ExpressionLanguage, templateField } from "../expressions/templates.ts";
import { plainText } from "../files/plain-text.ts";
import { assembledImage, assemblySchema } from "../images/assembled-image.ts";
import { folderImage } from "../images/folder-image.ts";
import { ingressFields } from "../network/ingress.ts";
import { volumeSourceField } from "../saved/fields.ts";
import { cpuSchema, durationSchema, sizeSchema } from "../units.ts";
import { secretPath } from "./system.ts";

/** The environment variable for each per-pod placeholder. Kubernetes substitutes its value when the pod starts. */
export const podVariables = {
  name: "ORRERY_POD",
  host: "ORRERY_HOST",
  ordinal: "ORRERY_ORDINAL",
  ip: "ORRERY_POD_IP", // Expressions cannot use it, because it is unknown until the pod starts.
  address: "ORRERY_ADDRESS", // The plan replaces it with the variable that holds the pod's stable address.
} as const;

/** The template variables that list pods, each as `{name, host, ordinal}`. `groups` lists its pods by group name. */
export const podLists = {
  members: "list<map<string, string>>",
  twins: "list<map<string, string>>",
  groups: "map<string, list<map<string, string>>>",
};

export const podLanguage = new ExpressionLanguage(
  { ...podLists, name: "string", host: "string", ordinal: "string" },
  {
    later: Object.fromEntries(Object.entries(podVariables).map(([name, variable]) => [name, `$(${variable})`])),
    keepsShellVariables: true,
  },
);

const podText = templateField(podLanguage);

/** A reference to one key of a user's Secret. */
export const secretValue = z.strictObject({
  secret: secretPath.meta({ description: "The Secret, as <namespace>/<name>.", examples: ["default/node"] }),
  key: z
    .string()
    .min(1)
    .meta({ description: "Key in the Secret.", examples: ["token"] }),
});

export const absolutePath = z.string().regex(/^\/[^:]*[^/:]$/, { error: "a path begins with / and ends with a name" });

const builtInImage = z.strictObject({
  builtIn: z.enum(["racecourse"]).meta({ description: "One of Orrery's own programs: the web app for EVM chains." }),
});

export const image = z
  .union([z.string().min(1), assemblySchema, z.strictObject({ build: z.string().min(1) }), builtInImage], {
    error:
      'an image is a reference, "registry.example/node:1.2", or is built from a folder, {build: ./node}, from packages, {packages: [etcd-server]}, or from a Go program, {go: example.com/cmd/node@v1.2.3}',
  })
  .meta({
    description:
      "Member image: a reference, or an image that Orrery builds from a folder with a Dockerfile, or from a Go program, Debian or Ubuntu packages and local files.",
    examples: ["quay.io/coreos/etcd:v3.4.23", { build: "./node" }, { packages: ["etcd-server"] }],
  });

/** Returns the name of an image that Orrery builds. */
export function builtImageName(written: Exclude<z.output<typeof image>, string>): string {
  if ("builtIn" in written) return written.builtIn;
  return "build" in written ? folderImage(written.build) : assembledImage(written);
}

/** The fields that define a pod's program, other than its image. */
export const programFields = {
  command: z
    .array(podText)
    .min(1)
    .optional()
    .meta({
      description: "Command and arguments that override the image's own.",
      examples: [["etcd", "--name={name}"]],
    }),
  args: z
    .array(podText)
    .optional()
    .meta({
      description:
        "Arguments. {name}, {host}, {ordinal} and {ip} refer to the current pod; {members.map(m, m.host).join(',')} lists all members.",
      examples: [["--id={ordinal}"]],
    }),
};

export const variableName = z.string().regex(/^[A-Za-z_][A-Za-z0-9_]*$/);

export const environment = z.record(variableName, z.union([podText, secretValue, z.null()]));

/** A TCP port, or a UDP port such as `30303/udp`. */
const port = z.union([
  z.int().min(1).max(65_535),
  z
    .string()
    .regex(/^[1-9]\d*\/udp$/, { error: "a port is a number for TCP, or a number with /udp" })
    .refine((text) => !(Number.parseInt(text, 10) > 65_535), { error: "the highest port is 65535" }),
]);

const portName = z.string().regex(/^[a-z]([a-z0-9-]{0,13}[a-z0-9])?$/);
const portsByName = z.record(portName, port);

/** A relative path that stays inside its folder. */
export const innerPathPattern = /^(?!\/)(?!(.*\/)?\.\.?(\/|$)).*[^/]$/;

/** The fields that describe a pod and its first container. */
const firstContainerFields = {
  ...programFields,
  env: environment.default({}).meta({
    description:
      "Environment variables: strings with the same placeholders as the arguments, or keys of Secrets in the cluster. A variable without a value is not set.",
    examples: [{ NODE_ID: "{ordinal}", TOKEN: { secret: "default/node", key: "token" } }],
  }),
  files: z
    .record(absolutePath, z.union([plainText, z.strictObject({ base64: z.base64() })]))
    .default({})
    .meta({
      description:
        "Files by container path: literal text, `!file <path>` for a file relative to the experiment, or base64-encoded bytes.",
      examples: [{ "/etc/node.conf": "port=8080" }],
    }),
  ports: portsByName
    .refine((ports) => Object.keys(ports).length > 0, { error: "name at least the port that receives operations" })
    .meta({
      description: "Ports by name: a number for TCP, or `<number>/udp`. Operations use the first TCP port.",
      examples: [{ http: 8080, peer: 9000, discovery: "9000/udp" }],
    }),
  volume: z
    .strictObject({
      path: absolutePath.meta({ description: "Mount path in the container.", examples: ["/data"] }),
      storage: sizeSchema({ min: "1Mi", max: "1Ti" }).prefault("1Gi").meta({ description: "Size of the volume." }),
      from: volumeSourceField,
    })
    .optional()
    .meta({
      description: "A persistent volume for each member; without one, data is lost when the pod is deleted.",
      examples: [{ path: "/data" }],
    }),
  cpu: cpuSchema({ min: "1m", max: "64" }).prefault("250m").meta({ description: "CPU request of each member." }),
  cpuLimit: cpuSchema({ min: "20m", max: "128" })
    .optional()
    .meta({
      description: "CPU limit of each member. Default: twice the request, and at least 20m.",
      examples: ["1"],
    }),
  memory: sizeSchema({ min: "8Mi", max: "256Gi" })
    .prefault("256Mi")
    .meta({ description: "Memory request and limit of each member." }),
  runAsUser: z
    .int()
    .min(0)
    .max(2 ** 31 - 1)
    .optional()
    .meta({ description: "User ID to run as, for images that need a specific one; 0 is root." }),
  readOnlyRootFilesystem: z
    .boolean()
    .default(true)
    .meta({ description: "Set to false to let the program write anywhere, not only to /tmp and its volume." }),
  ready: z
    .strictObject({
      get: z
        .string()
        .startsWith("/")
        .meta({
          description: "HTTP path that responds without an error once the member is ready.",
          examples: ["/health"],
        }),
      port: z.string().optional().meta({ description: "Name of a port in `ports`. Default: the first TCP port." }),
    })
    .optional()
    .meta({
      description: "Readiness check. By default, a member is ready when its first TCP port accepts connections.",
      examples: [{ get: "/health" }],
    }),
  live: z
    .strictObject({
      get: z
        .string()
        .startsWith("/")
        .meta({
          description: "HTTP path that responds without an error while the program works.",
          examples: ["/live"],
        }),
      port: z.string().optional().meta({ description: "Name of a port in `ports`. Default: the first TCP port." }),
      every: durationSchema({ min: "1s", max: "10m" })
        .prefault("10s")
        .meta({ description: "Time between two requests, rounded up to seconds." }),
      failures: z.int().min(1).max(1_000).default(3).meta({
        description: "Number of failed requests in a row after which Kubernetes restarts the container.",
        unit: "requests",
      }),
    })
    .optional()
    .meta({ description: "Liveness probe. By default, there is none.", examples: [{ get: "/live" }] }),
  preStop: z
    .array(plainText)
    .min(1)
    .optional()
    .meta({
      description:
        "Command that Kubernetes runs in the container before it sends SIGTERM. It has no placeholders, and does not run in a crash.",
      examples: [["sh", "/leave.sh"]],
    }),
  metrics: z
    .strictObject({
      port: z.string().optional().meta({ description: "Name of a port in `ports`. Default: the first TCP port." }),
      path: z.string().startsWith("/").default("/metrics").meta({ description: "HTTP path that serves the metrics." }),
    })
    .optional()
    .meta({
      description: "Endpoint where the program exposes Prometheus metrics, for objectives and charts.",
      examples: [{ port: "http", path: "/metrics" }],
    }),
};

const containerName = z.string().regex(/^[a-z]([a-z0-9-]{0,28}[a-z0-9])?$/, {
  error: "a name is lower-case letters, digits and dashes, and begins with a letter",
});

const furtherImage = image.optional().meta({
  description: "Image, in any form of `network.image`. Default: the image of the pod's first container.",
  examples: ["registry.example/client:1.2"],
});

const furtherContainer = z.strictObject({
  image: furtherImage,
  ...programFields,
  env: firstContainerFields.env,
  files: firstContainerFields.files,
  ports: portsByName.default({}).meta({
    description: "Ports by name: a number for TCP, or `<number>/udp`. Names and numbers are unique within the pod.",
    examples: [{ beacon: 9596 }],
  }),
  volume: z
    .strictObject({
      path: absolutePath.meta({ description: "Mount path in the container.", examples: ["/data"] }),
      folder: z
        .string()
        .regex(innerPathPattern, { error: "a folder is a relative path inside the volume" })
        .optional()
        .meta({ description: "Folder of the volume to mount. Default: the entire volume.", examples: ["beacon"] }),
    })
    .optional()
    .meta({ description: "Mounts the pod's volume, or a folder of it.", examples: [{ path: "/data" }] }),
  cpu: firstContainerFields.cpu.meta({ description: "CPU request of the container." }),
  cpuLimit: firstContainerFields.cpuLimit.meta({
    description: "CPU limit of the container. Default: twice the request, and at least 20m.",
    examples: ["1"],
  }),
  memory: firstContainerFields.memory.meta({ description: "Memory request and limit of the container." }),
  readOnlyRootFilesystem: firstContainerFields.readOnlyRootFilesystem,
  ready: firstContainerFields.ready.meta({
    description:
      "Readiness check. By default, the container is ready when its first TCP port accepts connections, or when it runs if it has none.",
    examples: [{ get: "/health" }],
  }),
  live: firstContainerFields.live,
  preStop: firstContainerFields.preStop,
  metrics: firstContainerFields.metrics,
});

const initContainer = z.strictObject({
  image: furtherImage,
  command: z
    .array(podText)
    .min(1)
    .meta({ description: "Command and arguments, with placeholders.", examples: [["sh", "/init.sh"]] }),
});

/** The fields shared by the members and all other pod groups. */
export const podFields = {
  ...firstContainerFields,
  gracePeriod: durationSchema({ min: "2s", max: "1h" })
    .optional()
    .meta({
      description: "Time that a pod has to shut down before it is killed, rounded up to seconds. Default: 30s.",
      examples: ["2m"],
    }),
  containerName: containerName.optional().meta({
    description: "Name of the pod's first container. Default: `member`, or the name of the group.",
    examples: ["execution"],
  }),
  containers: z
    .record(containerName, furtherContainer)
    .optional()
    .meta({
      description: "Further containers of each pod, by name. A pod is ready when all its containers are.",
      examples: [{ consensus: { image: "registry.example/client:1.2", ports: { beacon: 9596 } } }],
    }),
  ingress: z
    .record(portName, z.strictObject(ingressFields))
    .optional()
    .meta({
      description:
        "HTTP ports that get an Ingress, by their names in `ports`. Requests and WebSockets go to any ready pod. Only one port of a network can omit `host`.",
      examples: [{ http: {}, rpc: { host: "rpc.example.org" } }],
    }),
  init: z
    .array(initContainer)
    .optional()
    .meta({
      description:
        "Init containers, which run in order whenever a pod is created. They have the variables, files, volume and resources of the first container.",
      examples: [[{ command: ["sh", "/init.sh"] }]],
    }),
};

export const cpuLimitOf = ({ cpu, cpuLimit }: Pick<PodSection, "cpu" | "cpuLimit">): number =>
  cpuLimit ?? Math.max(0.02, 2 * cpu);

/** Returns the problem of the container at `place` if its CPU limit is below its request. */
export const cpuLimitProblem = (
  container: Pick<PodSection, "cpu" | "cpuLimit">,
  place: string,
): ValidationFinding | false =>
  cpuLimitOf(container) < container.cpu && {
    path: `${place}.cpuLimit`,
    rule: `the limit of ${cpuLimitOf(container)} cores is below the request of ${container.cpu} in \`cpu\`.`,
    fix: [{ [`${place}.cpuLimit`]: orMore(`${Math.round(1_000 * container.cpu)}m`) }, "lower `cpu`"],
  };

/** Returns the numbers of the ports that use a protocol, by name. */
export const portsFor = (protocol: "TCP" | "UDP", ports: PodSection["ports"]): Record<string, number> =>
  Object.fromEntries(
    Object.entries(ports)
      .filter(([, port]) => (typeof port === "number" ? "TCP" : "UDP") === protocol)
      .map(([name, port]) => [name, Number.parseInt(String(port), 10)]),
  );

/** Returns the port with the given name, or the first port if no name is given. */
export const portOf = (ports: Readonly<Record<string, number>>, name: string | undefined): number | undefined =>
  name === undefined ? Object.values(ports)[0] : ports[name];

export type PodSection = z.output<z.ZodObject<typeof podFields>>;

export type FurtherContainer = z.output<typeof furtherContainer>;
