import { EnvironmentError } from "../schema/errors.ts";
import { type AssembledImage, assemblyOf, isAssembledImage } from "../schema/images/assembled-image.ts";
import { type FolderImage, folderOf, isFolderImage } from "../schema/images/folder-image.ts";
import { type ModuleSources, moduleFolder, moduleSourcesOf } from "../schema/images/module-image.ts";
import { isPackagesImage, type PackagesImage, packagesIn } from "../schema/images/packages-image.ts";
import type { GoProgram } from "../toolchain/install/go-build.ts";
import { distribution } from "../toolchain/install/packages.ts";
import { assembledRecipe } from "./assembled.ts";
import { findDockerfile } from "./folder.ts";
import type { NpmProject } from "./npm-project.ts";
import { postgresPart } from "./postgres.ts";

/**
 * One input of an image. `to` is its path in the build context. Build contexts for Docker contain the sources of
 * programs instead of their binaries, because Docker compiles them itself.
 */
export type ImagePart =
  /** A program of the toolchain. */
  | { readonly kind: "tool"; readonly program: string; readonly to: string }
  /** One of Orrery's Rust programs. */
  | { readonly kind: "cargo"; readonly crate: string; readonly program: string; readonly to: string }
  /** A file or folder from this repository, copied unchanged. */
  | { readonly kind: "files"; readonly from: string; readonly to: string }
  /** A user's file or folder, given by its absolute path. */
  | { readonly kind: "local"; readonly from: string; readonly to: string }
  /** A user's connector module with its files and packages. */
  | ({ readonly kind: "connector"; readonly to: string } & ModuleSources)
  /** A program from the Go module proxy or a local folder; `to` is its folder in the image. */
  | ({ readonly kind: "go"; readonly to: string } & GoProgram)
  /** Node.js and packages from npm, each as `<name>@<version>`; `to` is copied to the root of the image. */
  | { readonly kind: "npm-programs"; readonly packages: readonly string[]; readonly to: string }
  /** Packages from conda-forge, each as `<name>=<version>`, with their dependencies. */
  | { readonly kind: "conda"; readonly packages: readonly string[]; readonly to: string }
  /** A shell and the usual commands; `to` is the root of the image. */
  | { readonly kind: "busybox"; readonly to: string }
  /** The npm packages that the TypeScript files in the given folders import, with their transitive dependencies. */
  | { readonly kind: "npm"; readonly importedBy: readonly string[]; readonly to: string }
  /** The packages of a separate npm project, for third-party programs. */
  | ({ readonly kind: "npm-project"; readonly to: string } & NpmProject)
  /** The Node.js binary. */
  | { readonly kind: "node"; readonly to: string }
  /**
   * The files of distribution packages, excluding documentation and the paths in `except`. With `complete`, all their
   * dependencies are included too.
   */
  | {
      readonly kind: "distribution";
      readonly packages: readonly string[];
      readonly complete?: true;
      readonly except?: readonly string[];
      /** Symbolic links to create, as targets by path. */
      readonly links?: Readonly<Record<string, string>>;
      readonly to: string;
    };

/** The recipe of one image. */
export interface ImageSpec {
  /** A human-readable description of the image. */
  readonly description: string;
  /** The upstream image of the same program, which accepts the same arguments. Omitted for Orrery's own programs. */
  readonly upstream?: string;
  /** The Containerfile template in this folder. `build-file.ts` fills in its `${...}` placeholders. */
  readonly buildFile: string;
  /** Additional values for the template's placeholders. */
  readonly values?: Readonly<Record<string, string>>;
  /** The entrypoint. Defaults to the first program in `parts`. */
  readonly entrypoint?: readonly string[];
  /** The numeric user and group that compiled programs run as. Both default to 65532. */
  readonly user?: string;
  /** The image in this table to build on, which is passed as the build argument BASE. */
  readonly base?: "base";
  readonly parts: readonly ImagePart[];
  /** A user's folder that is used unchanged as the build context. It contains the Dockerfile. */
  readonly context?: string;
  /** True if the image is used by the cluster, by other images or by tests, and not by an experiment's pods. */
  readonly internal?: true;
}

/** Returns parts that copy files and folders of this repository to the same paths under `app`. */
const files = (...paths: readonly string[]): ImagePart[] =>
  paths.map((from) => ({ kind: "files", from, to: `app/${from}` }));

const node = "/usr/local/bin/node";

/**
 * Returns the recipe of a program under `nodes/` that Node.js runs from source, including its npm packages and the
 * shared modules.
 */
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

/** Returns the recipe of one of Orrery's Rust programs. */
const rustProgram = (crate: string, program: string) => ({
  buildFile: "rust.Containerfile",
  base: "base" as const,
  parts: [{ kind: "cargo", crate, program, to: program }] as const satisfies ImagePart[],
});

/**
 * Returns the recipe for toolchain programs, given a map from each toolchain name to the program's name in the image.
 */
const toolPrograms = (programs: Readonly<Record<string, string>>) => ({
  buildFile: "tool.Containerfile",
  base: "base" as const,
  parts: Object.entries(programs).map(([program, to]) => ({ kind: "tool" as const, program, to })),
});

/** All images of this project. Each image's tag is a hash of its inputs. */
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
      { kind: "distribution", packages: ["libatomic1", "libc6", "libgcc-s1", "libstdc++6"], to: "libraries" },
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
    user: "0:0", // Added capabilities only take effect for root.
  },
  driver: {
    description: "load driver and conductor: Node.js and the workloads folder",
    buildFile: "node.Containerfile",
    entrypoint: [node], // Each pod passes the script to run as an argument.
    base: "base",
    parts: [
      { kind: "node", to: "usr/local/bin/node" },
      { kind: "npm", importedBy: ["workloads", "checkers", "presets", "schema"], to: "app/node_modules" },
      ...files("workloads", "checkers", "presets", "nodes/shared", "schema", "package.json"),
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
    // With V8's default semi-space size, a member grows to 250 MB instead of 140 MB within a minute of lookups.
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
    upstream: "docker.io/ipfs/kubo:v0.40.1",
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

/** Images that must be pulled, because their programs are not available from any package registry. */
export const pulledImages: Readonly<Record<string, string>> = {
  // The commit of version 0.0.143.
  "ceramic-anchor-service": "docker.io/ceramicnetwork/ceramic-anchor-service:7996a8a571af",
  "ceramic-one": "public.ecr.aws/r5b3e0r5/3box/ceramic-one:89b1c0ca3342", // The commit of version 0.58.0.
  grafana: "docker.io/grafana/grafana:12.3.0@sha256:70d9599b186ce287be0d2c5ba9a78acb2e86c1a68c9c41449454d0fc3eeb84e8",
  // The S3 server for the anchor service, whose object keys contain double slashes. Later rclone versions, MinIO and
  // others reject such keys.
  rclone: "docker.io/rclone/rclone:1.73.5@sha256:1619a625f845e169c34b952cf40c483c0392965b821c5155cde8cbfd35254a96",
  tessera: "docker.io/quorumengineering/tessera:22.1.7",
};

/** Returns the upstream image for a name, or undefined for Orrery's own programs. */
export function upstreamImage(name: string): string | undefined {
  if (isAssembledImage(name)) return assemblyOf(name)?.pull;
  const spec = isImageName(name) ? recipeOf(name) : undefined;
  return spec?.upstream ?? (Object.hasOwn(pulledImages, name) ? pulledImages[name] : undefined);
}

/** The name of a buildable image: either an entry in the table or an image that an experiment describes. */
export type ImageName = keyof typeof images | PackagesImage | FolderImage | AssembledImage;

/** Returns true if the name refers to a buildable image. */
export function isImageName(name: string): name is ImageName {
  return Object.hasOwn(images, name) || isPackagesImage(name) || isFolderImage(name) || isAssembledImage(name);
}

const passExperimentFileHint = "Give `orrery images` the experiment file instead of this name.";

/**
 * Returns the recipe of an image.
 *
 * @throws EnvironmentError if the image is described by an experiment that has not been loaded
 */
export function recipeOf(name: ImageName): ImageSpec {
  if (isFolderImage(name)) {
    const context = folderOf(name);
    if (context === undefined) {
      throw new EnvironmentError(
        `Only the experiment that names its folder can build ${name}.`,
        passExperimentFileHint,
      );
    }
    return { description: `built from ${context}`, buildFile: findDockerfile(context), parts: [], context };
  }
  if (isAssembledImage(name)) {
    const sources = moduleSourcesOf(name);
    if (sources !== undefined) {
      const parts = [...images.driver.parts, { kind: "connector", ...sources, to: moduleFolder.slice(1) } as const];
      return { ...images.driver, description: `the connector ${sources.module}`, parts };
    }
    const assembly = assemblyOf(name);
    if (assembly !== undefined) return assembledRecipe(assembly);
    throw new EnvironmentError(`Only the experiment that describes ${name} can build it.`, passExperimentFileHint);
  }
  if (!isPackagesImage(name)) return images[name];
  // BusyBox's sh and env would prefer BusyBox's built-in commands, such as awk, over those from the packages.
  return assembledRecipe({ packages: [...new Set([...packagesIn(name), "dash", "coreutils"])] });
}
