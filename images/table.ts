import { EnvironmentError } from "../schema/errors.ts";
import { type AssembledImage, assemblyOf, isAssembledImage } from "../schema/images/assembled-image.ts";
import { type FolderImage, folderOf, isFolderImage } from "../schema/images/folder-image.ts";
import { isPackagesImage, type PackagesImage, packagesIn } from "../schema/images/packages-image.ts";
import { distribution } from "../toolchain/install/packages.ts";
import { assembledRecipe } from "./assembled.ts";
import { buildFileIn } from "./folder.ts";
import type { NpmProject } from "./npm-project.ts";
import { postgresPart } from "./postgres.ts";

/**
 * One thing an image is made of; `to` is its place in the build context. Docker compiles programs itself: its contexts have
 * their sources instead.
 */
export type ImagePart =
  /** A program of the toolchain. */
  | { readonly kind: "tool"; readonly program: string; readonly to: string }
  /** A Rust program of ours. */
  | { readonly kind: "cargo"; readonly crate: string; readonly program: string; readonly to: string }
  /** A folder or file of this repository as it is. */
  | { readonly kind: "files"; readonly from: string; readonly to: string }
  /** A file or folder of the user's, by its absolute path. */
  | { readonly kind: "local"; readonly from: string; readonly to: string }
  /** A program from the Go module proxy, as `<package>@<version>`; `to` is its folder. */
  | { readonly kind: "go"; readonly program: string; readonly to: string }
  /** Packages from conda-forge, each as `<name>=<version>`, with their dependencies. */
  | { readonly kind: "conda"; readonly packages: readonly string[]; readonly to: string }
  /** A shell and the usual commands; `to` is the root of the image. */
  | { readonly kind: "busybox"; readonly to: string }
  /** The npm packages that the TypeScript files of some folders import, with all they depend on. */
  | { readonly kind: "npm"; readonly importedBy: readonly string[]; readonly to: string }
  /** The packages of an npm project of its own, for programs that are not this project's. */
  | ({ readonly kind: "npm-project"; readonly to: string } & NpmProject)
  /** The Node.js binary. */
  | { readonly kind: "node"; readonly to: string }
  /**
   * The files of distribution packages, without documentation and without the paths in `except`. With `complete`, all
   * packages that they depend on come along.
   */
  | {
      readonly kind: "distribution";
      readonly packages: readonly string[];
      readonly complete?: true;
      readonly except?: readonly string[];
      /** Links to make among them: target by path. */
      readonly links?: Readonly<Record<string, string>>;
      readonly to: string;
    };

/** The recipe of one image. */
export interface ImageSpec {
  /** Purpose of the image, for people. */
  readonly description: string;
  /** Upstream's image of the same program, run with the same arguments; absent for programs of our own. */
  readonly upstream?: string;
  /** Build file beside this one; `build-file.ts` fills in what is in it between `${` and `}`. */
  readonly buildFile: string;
  /** Further values for the build file. */
  readonly values?: Readonly<Record<string, string>>;
  /** Default: the first program among its parts. */
  readonly entrypoint?: readonly string[];
  /** User and group of compiled programs, by their numbers; default 65532. */
  readonly user?: string;
  /** Another image of this table that this one starts from: the build argument BASE. */
  readonly base?: "base";
  readonly parts: readonly ImagePart[];
  /** A folder of the user's that is built as it is, with the build file in it. */
  readonly context?: string;
  /** Not for pods of an experiment: part of the cluster, of other images, or of tests. */
  readonly internal?: true;
}

/** Folders and files of this repository, each in its place below `app`. */
const files = (...paths: readonly string[]): ImagePart[] =>
  paths.map((from) => ({ kind: "files", from, to: `app/${from}` }));

const node = "/usr/local/bin/node";

/** A program of ours below `nodes/` that Node.js runs as it is, with its packages and what such programs share. */
const nodeProgram = (folder: string) => ({
  buildFile: "node.Containerfile",
  base: "base" as const,
  entrypoint: [node, `/app/${folder}/main.ts`],
  parts: [
    { kind: "node", to: "usr/local/bin/node" },
    { kind: "npm", importedBy: [folder], to: "app/node_modules" },
    ...files(folder, "nodes/shared", "schema/errors.ts", "schema/derived-keys.ts", "package.json"),
  ] as const satisfies ImagePart[],
});

/** A Rust program of ours. */
const rustProgram = (crate: string, program: string) => ({
  buildFile: "rust.Containerfile",
  base: "base" as const,
  parts: [{ kind: "cargo", crate, program, to: program }] as const satisfies ImagePart[],
});

/** Programs of the toolchain, each by its name there and the one it has in the image. */
const toolPrograms = (programs: Readonly<Record<string, string>>) => ({
  buildFile: "tool.Containerfile",
  base: "base" as const,
  parts: Object.entries(programs).map(([program, to]) => ({ kind: "tool" as const, program, to })),
});

/** Every image of this project. Their tags are made of what goes into them. */
export const images = {
  pause: {
    description: "first process of every pod sandbox",
    buildFile: "pause.Containerfile",
    internal: true,
    parts: [{ kind: "tool", program: "pause", to: "pause" }],
  },
  base: {
    description: "C and C++ run-time libraries, one user (65532), nothing else: no shell",
    buildFile: "base.Containerfile",
    internal: true,
    parts: [
      { kind: "distribution", packages: ["libc6", "libgcc-s1", "libstdc++6"], to: "libraries" },
      { kind: "files", from: "images/base", to: "base" },
    ],
  },
  kv: {
    description: "replicated key-value node",
    ...rustProgram("nodes/kv", "orrery-kv"),
  },
  mesh: {
    description: "peer of a mesh, and the coordinator where peers find each other",
    ...rustProgram("nodes/mesh", "orrery-mesh"),
  },
  "fault-agent": {
    description: "injects faults on the network links of pods: one per node, in a privileged namespace of its own",
    ...rustProgram("nodes/fault-agent", "orrery-fault-agent"),
    user: "0:0", // capabilities reach no other user of a container
  },
  driver: {
    description: "load driver and conductor: Node.js and the workloads folder",
    buildFile: "node.Containerfile",
    entrypoint: [node], // pods say which of the workloads
    base: "base",
    parts: [
      { kind: "node", to: "usr/local/bin/node" },
      { kind: "npm", importedBy: ["workloads", "checkers", "schema"], to: "app/node_modules" },
      ...files("workloads", "checkers", "nodes/shared", "schema", "package.json"),
    ],
  },
  dht: {
    description: "member of a libp2p DHT",
    buildFile: "dht.Containerfile",
    base: "base",
    parts: [{ kind: "tool", program: "orrery-dht", to: "orrery-dht" }],
  },
  "dht-js": {
    description: "member of a libp2p DHT, on js-libp2p",
    buildFile: "node.Containerfile",
    // With the usual size of V8's space for new objects, a member grows to 250 MB within a minute of lookups instead of 140.
    entrypoint: [node, "--max-semi-space-size=2", "/app/nodes/dht-js/main.ts"],
    base: "base",
    parts: [
      { kind: "node", to: "usr/local/bin/node" },
      { kind: "npm-project", project: "images/dht-js", to: "app/node_modules" },
      ...files("nodes/dht-js", "nodes/dht/schema.sql", "nodes/shared"),
      ...files("schema/errors.ts", "schema/derived-keys.ts", "package.json"),
    ],
  },
  ptm: {
    description: "private-transaction manager: a stub for Tessera and Constellation",
    ...nodeProgram("nodes/ptm"),
  },
  racecourse: {
    description: "web app of the quorum network: races on the chain",
    ...nodeProgram("nodes/racecourse"),
  },
  prometheus: {
    description: "Prometheus, with the files of its web UI",
    upstream:
      "docker.io/prom/prometheus:v2.42.0@sha256:d2ab0a27783fd4ad96a8853e2847b99a0be0043687b8a5d1ebfb2dd3fa4fd1b8",
    buildFile: "prometheus.Containerfile",
    base: "base",
    parts: [
      {
        kind: "distribution",
        packages: [
          "prometheus",
          "fonts-glyphicons-halflings",
          "libjs-bootstrap4",
          "libjs-d3",
          "libjs-eonasdan-bootstrap-datetimepicker",
          "libjs-jquery",
          "libjs-jquery-hotkeys",
          "libjs-moment",
          "libjs-moment-timezone",
          "libjs-mustache",
          "libjs-popper.js",
          "libjs-rickshaw",
        ],
        to: "root",
      },
    ],
  },
  "otel-collector": {
    description: "OpenTelemetry Collector: OTLP in, Prometheus and OTLP out",
    upstream: "docker.io/otel/opentelemetry-collector:0.155.0",
    ...toolPrograms({ otelcol: "otelcol" }),
  },
  jaeger: {
    description: "Jaeger: collector, store and query API of traces",
    upstream: "docker.io/jaegertracing/jaeger:2.13.0",
    ...toolPrograms({ jaeger: "jaeger" }),
  },
  ceramic: {
    description: "js-ceramic, and the program that initializes a peer",
    buildFile: "ceramic.Containerfile",
    base: "base",
    parts: [
      { kind: "node", to: "usr/local/bin/node" },
      {
        kind: "npm-project",
        project: "images/ceramic",
        rebuild: ["sqlite3"],
        except: ["aws-sdk/dist", "sqlite3/deps", "classic-level/deps", "typescript"],
        to: "node_modules",
      },
      ...files("nodes/ceramic", "schema/derived-keys.ts"),
    ],
  },
  kubo: {
    description: "kubo: blocks and pubsub below js-ceramic",
    upstream: "docker.io/ipfs/kubo:v0.39.0",
    ...toolPrograms({ kubo: "ipfs" }),
  },
  goquorum: {
    description: "GoQuorum: geth and bootnode",
    upstream: "docker.io/quorumengineering/quorum:22.7.4",
    ...toolPrograms({ "goquorum-geth": "geth", "goquorum-bootnode": "bootnode" }),
  },
  geth: {
    description: "go-ethereum, the last version that seals clique blocks: geth and bootnode",
    upstream: "docker.io/ethereum/client-go:alltools-v1.13.15",
    ...toolPrograms({ "geth-geth": "geth", "geth-bootnode": "bootnode" }),
  },
  "quorum-agent": {
    description: "starts and supervises the nodes of a quorum network, whichever image they run",
    buildFile: "quorum-agent.Containerfile",
    base: "base",
    parts: [{ kind: "tool", program: "orrery-quorum", to: "orrery-quorum" }],
  },
  cas: {
    description: "anchor service of local Ceramic networks; a stub for ceramic-anchor-service",
    ...nodeProgram("nodes/cas"),
  },
  ganache: {
    description: "Ethereum chain of local Ceramic networks",
    upstream: "docker.io/trufflesuite/ganache:v7.9.2",
    buildFile: "node.Containerfile",
    entrypoint: [node, "node_modules/ganache/dist/node/cli.js"],
    base: "base",
    parts: [
      { kind: "node", to: "usr/local/bin/node" },
      { kind: "npm-project", project: "images/ganache", except: ["ganache/dist/web"], to: "app/node_modules" },
    ],
  },
  ingress: {
    description: "Traefik: serves the Ingress objects of local and kind clusters",
    upstream:
      "docker.io/library/traefik:v3.7.13@sha256:24841fe2de7304c149343d877d2923b4c8800a38ba015dea9174c23b20e344a0",
    internal: true,
    ...toolPrograms({ traefik: "traefik" }),
  },
  postgres: {
    description: "PostgreSQL: index of Ceramic peers, as an alternative to a file",
    upstream:
      "docker.io/library/postgres:15.18-alpine@sha256:3d0f7584ed7d04e27fa050d6683a74746608faf21f202be78460d679cc56461f",
    buildFile: "postgres.Containerfile",
    base: "base",
    parts: [{ kind: "files", from: "images/postgres", to: "files" }, postgresPart(distribution())],
  },
  shell: {
    description: "a shell and its usual commands, in every member's pod for faults",
    upstream:
      "docker.io/library/busybox:1.37.0-musl@sha256:5cec3fc171c87218698e85a52af7087de727372aae264a787b8112901a5b0092",
    buildFile: "shell.Containerfile",
    parts: [{ kind: "distribution", packages: ["busybox-static"], to: "busybox" }],
  },
} as const satisfies Record<string, ImageSpec>;

/** Images that Docker compiles in and copies from, by the name that build files have for them. */
export const compilerImages = {
  GO: "docker.io/library/golang:1.26.9-bookworm@sha256:d9c68c2c51161e12fd77e4c6320687c9cd86e1af1e3ad6e6cd63ff970641453c",
  NODE: "docker.io/library/node:24.21.0-bookworm-slim@sha256:d6aa754f16b3197301076f047b5def2f02ea1dbbc2ca920407d46d7ec7f87b20",
  RUST: "docker.io/library/rust:1.90-bookworm@sha256:3914072ca0c3b8aad871db9169a651ccfce30cf58303e5d6f2db16d1d8a7e58f",
} as const;

/** Images that are in no package registry: they can only be pulled. */
export const pulledImages: Readonly<Record<string, string>> = {
  "ceramic-anchor-service": "docker.io/ceramicnetwork/ceramic-anchor-service:7996a8a571af", // 0.0.143, by its commit
  "ceramic-one": "public.ecr.aws/r5b3e0r5/3box/ceramic-one:89b1c0ca3342", // 0.58.0, by its commit
  grafana: "docker.io/grafana/grafana:12.3.0@sha256:70d9599b186ce287be0d2c5ba9a78acb2e86c1a68c9c41449454d0fc3eeb84e8",
  // S3 for the anchor service, whose names have two slashes in a row: later versions, MinIO and others refuse them.
  rclone: "docker.io/rclone/rclone:1.73.5@sha256:1619a625f845e169c34b952cf40c483c0392965b821c5155cde8cbfd35254a96",
  tessera: "docker.io/quorumengineering/tessera:22.1.7",
};

/** Upstream's image of a name; undefined for programs of our own. */
export function upstreamImage(name: string): string | undefined {
  if (isAssembledImage(name)) return assemblyOf(name)?.pull;
  const spec = isImageName(name) ? recipeOf(name) : undefined;
  return spec?.upstream ?? (Object.hasOwn(pulledImages, name) ? pulledImages[name] : undefined);
}

/** Name of an image that can be built: one of the table, or one that an experiment describes. */
export type ImageName = keyof typeof images | PackagesImage | FolderImage | AssembledImage;

/** True for names of images that can be built. */
export function isImageName(name: string): name is ImageName {
  return Object.hasOwn(images, name) || isPackagesImage(name) || isFolderImage(name) || isAssembledImage(name);
}

const nameTheExperiment = "Give `orrery images` the experiment file instead of this name.";

/**
 * The recipe of an image.
 *
 * @throws EnvironmentError for an image that only an experiment describes, if none was read
 */
export function recipeOf(name: ImageName): ImageSpec {
  if (isFolderImage(name)) {
    const context = folderOf(name);
    if (context === undefined) {
      throw new EnvironmentError(`Only the experiment that names its folder can build ${name}.`, nameTheExperiment);
    }
    return { description: `built from ${context}`, buildFile: buildFileIn(context), parts: [], context };
  }
  if (isAssembledImage(name)) {
    const assembly = assemblyOf(name);
    if (assembly !== undefined) return assembledRecipe(assembly);
    throw new EnvironmentError(`Only the experiment that describes ${name} can build it.`, nameTheExperiment);
  }
  if (!isPackagesImage(name)) return images[name];
  // BusyBox's sh and env would run BusyBox's commands, such as awk, in place of those of the packages.
  return assembledRecipe({ packages: [...new Set([...packagesIn(name), "dash", "coreutils"])] });
}
