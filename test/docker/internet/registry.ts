/** A registry that serves substitutes for official images, as the mirror of a private Docker engine. */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdir, stat, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { hostArchitecture } from "../../../toolchain/architecture.ts";
import type { OrreryHome } from "../../../toolchain/home.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import type { Layer } from "./layers.ts";

/** The address of the registry in the engine's network namespace. */
export const registryAddress = "127.0.0.1:5000";

export interface Image {
  readonly layers: readonly Layer[];
  /** The defaults of a container, with the field names of the OCI image specification. */
  readonly config: {
    readonly User?: string;
    readonly Env?: readonly string[];
    readonly Entrypoint?: readonly string[];
    readonly Cmd?: readonly string[];
    readonly Volumes?: Readonly<Record<string, object>>;
  };
}

const mediaTypeOf = (kind: string): string => `application/vnd.oci.image.${kind}`;

/**
 * Adds an image for amd64 and arm64 to the storage of a registry. Both variants have the programs of this machine. The
 * files are written directly, because a push would compress gigabytes.
 *
 * @param reference A reference to Docker Hub, with a tag
 * @returns the digest of the image's index
 */
export async function storeImage(folder: string, reference: string, { layers, config }: Image): Promise<string> {
  const [, name, tag] = /^docker\.io\/([^:]+):([^@]+)/.exec(reference) ?? [];
  if (name === undefined) throw new Error(`a mirror cannot serve ${reference}`);
  const storage = join(folder, "docker/registry/v2");
  const blobPath = (sha256: string) => join(storage, "blobs/sha256", sha256.slice(0, 2), sha256, "data");
  const link = (path: string, sha256: string) =>
    writeWithFolder(join(storage, "repositories", name, path, "link"), `sha256:${sha256}`);
  const storeJson = async (kind: "config" | "manifest" | "index", fields: object) => {
    const mediaType = mediaTypeOf(`${kind}.v1+json`);
    const text = JSON.stringify(kind === "config" ? fields : { schemaVersion: 2, mediaType, ...fields });
    const sha256 = createHash("sha256").update(text).digest("hex");
    await writeWithFolder(blobPath(sha256), text);
    await link(`${kind === "config" ? "_layers" : "_manifests/revisions"}/sha256/${sha256}`, sha256);
    if (kind === "index") await link(`_manifests/tags/${tag}/current`, sha256);
    return { mediaType, digest: `sha256:${sha256}`, size: Buffer.byteLength(text) };
  };

  const stored = [];
  for (const { archive, sha256 } of layers) {
    const isNew = (await mkdir(dirname(blobPath(sha256)), { recursive: true })) !== undefined;
    if (isNew) await symlink(archive, blobPath(sha256));
    await link(`_layers/sha256/${sha256}`, sha256);
    stored.push({
      mediaType: mediaTypeOf("layer.v1.tar"),
      digest: `sha256:${sha256}`,
      size: (await stat(archive)).size,
    });
  }
  const rootfs = { type: "layers", diff_ids: stored.map(({ digest }) => digest) };
  const history = stored.map(() => ({ created: "2026-01-01T00:00:00Z" }));
  const manifests = [];
  // The other architecture comes first, so that a client must choose.
  for (const architecture of hostArchitecture() === "amd64" ? ["arm64", "amd64"] : ["amd64", "arm64"]) {
    const platform = { os: "linux", architecture };
    const settings = await storeJson("config", { ...platform, config, rootfs, history });
    manifests.push({ ...(await storeJson("manifest", { config: settings, layers: stored })), platform });
  }
  return (await storeJson("index", { manifests })).digest;
}

async function writeWithFolder(file: string, text: string): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

/**
 * Starts a registry on the storage in a folder, and returns a function that stops it.
 *
 * @param enter The command prefix for the engine's network namespace
 */
export async function startRegistry(home: OrreryHome, folder: string, enter: readonly string[]): Promise<() => void> {
  const tools = await resolveTools(home, ["docker-registry"]);
  const settings = {
    version: "0.1",
    log: { level: "error", accesslog: { disabled: true } },
    storage: { filesystem: { rootdirectory: folder } },
    http: { addr: registryAddress },
  };
  const file = join(folder, "registry.yaml");
  await writeWithFolder(file, JSON.stringify(settings));
  const [program = "", ...args] = [...enter, tools.path("docker-registry"), "serve", file];
  const server = spawn(program, args, { stdio: ["ignore", "ignore", "inherit"] });
  return () => void server.kill();
}
