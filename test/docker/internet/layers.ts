/** Builds the file systems of which the substitutes for official images consist. */
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { cp, mkdir, mkdtemp, readFile, rename, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { nodePackage } from "../../../images/npm-project.ts";
import { compilerVersions } from "../../../toolchain/compilers.ts";
import { run } from "../../../toolchain/exec.ts";
import { exists } from "../../../toolchain/files.ts";
import type { OrreryHome } from "../../../toolchain/home.ts";
import { unpackPackages } from "../../../toolchain/install/packages.ts";

/** A layer of an image, as an uncompressed tar archive. */
export interface Layer {
  readonly archive: string;
  readonly sha256: string;
}

type FillRoot = (root: string) => Promise<unknown>;

export async function sha256Of(file: string): Promise<string> {
  const hash = createHash("sha256");
  await pipeline(createReadStream(file), hash, { end: false });
  return hash.digest("hex");
}

/** Creates a layer in a folder, from the files that a function writes. */
export async function createLayer(folder: string, fill: FillRoot): Promise<Layer> {
  const work = await mkdtemp(join(folder, "layer-"));
  const root = join(work, "root");
  const archive = `${work}.tar`;
  try {
    await mkdir(root);
    await fill(root);
    await run("tar", ["--create", "--numeric-owner", "--file", archive, "--directory", root, "."]);
  } finally {
    await run("rm", ["-rf", "--one-file-system", work]);
  }
  return { archive, sha256: await sha256Of(archive) };
}

/** Creates a layer once, and keeps it in the cache. The name must change with the contents. */
async function cachedLayer(home: OrreryHome, name: string, fill: FillRoot): Promise<Layer> {
  const folder = join(home.cache, "docker-tests");
  const archive = join(folder, `${name}.tar`);
  const digestFile = join(folder, `${name}.sha256`);
  if (!(await exists(digestFile))) {
    process.stderr.write(`create the layer ${name}\n`);
    await mkdir(folder, { recursive: true });
    const layer = await createLayer(folder, fill);
    await rename(layer.archive, archive);
    await writeFile(digestFile, layer.sha256);
  }
  return { archive, sha256: await readFile(digestFile, "utf8") };
}

/** Bootstraps Debian 12 with a working apt and the given packages. */
export const debianLayer = (home: OrreryHome, packages: readonly string[] = []): Promise<Layer> =>
  cachedLayer(home, ["bookworm", ...packages].join("_"), async (root) => {
    const unpacked = await unpackPackages(home, ["mmdebstrap"]);
    const options = [
      "--variant=apt",
      "--aptopt=APT::Sandbox::User root", // The user of apt cannot enter the cache.
      "--dpkgopt=force-unsafe-io",
      ...packages.map((name) => `--include=${name}`),
    ];
    await run("unshare", ["--mount", join(unpacked, "usr/bin/mmdebstrap"), ...options, "bookworm", root]);
  });

/** The pinned Node.js, with the major version of npm that it is released with. */
export const nodeLayer = (home: OrreryHome): Promise<Layer> =>
  cachedLayer(home, `node-${compilerVersions.node}`, async (root) => {
    const prefix = join(root, "usr/local");
    await cp(join(nodePackage(), "bin/node"), join(prefix, "bin/node"));
    await run("npm", ["install", "--global", "--prefix", prefix, "npm@11"]);
  });

/** The Rust of this machine, which must have the pinned minor version. The linker is Debian's, as in the official image. */
export async function rustLayer(home: OrreryHome): Promise<Layer> {
  const [, version = ""] = (await run("rustc", ["--version"])).split(" ");
  if (!version.startsWith(`${compilerVersions.rust}.`))
    throw new Error(`these tests need Rust ${compilerVersions.rust}.x on PATH, not ${version}`);
  const folder = (await run("rustc", ["--print", "sysroot"])).trim();
  return await cachedLayer(home, `rust-${version}`, async (root) => {
    await mkdir(join(root, "usr/local"), { recursive: true });
    await run("cp", ["-RH", join(folder, "bin"), join(folder, "lib"), join(root, "usr/local")]);
  });
}

/** The Go of this machine, which must have the pinned minor version. */
export async function goLayer(home: OrreryHome): Promise<Layer> {
  const settings = await run("go", ["env", "GOVERSION", "GOROOT"], { cwd: "toolchain" });
  const [version = "", folder = ""] = settings.split("\n");
  const minor = compilerVersions.go.replace(/\d+$/, "");
  if (!version.startsWith(`go${minor}`)) throw new Error(`these tests need Go ${minor}x on PATH, not ${version}`);
  return await cachedLayer(home, version, async (root) => {
    await mkdir(join(root, "usr/local"), { recursive: true });
    await run("cp", ["-RH", folder, join(root, "usr/local/go")]);
  });
}

/** BusyBox from Debian's sources, in the configuration of the official image, with all commands in /bin. */
export async function busyboxLayer(home: OrreryHome, withCompiler: Layer): Promise<Layer> {
  const script = join(import.meta.dirname, "build-busybox.sh");
  return await cachedLayer(home, `busybox-${(await sha256Of(script)).slice(0, 12)}`, async (root) => {
    const builder = `${root}-builder`;
    await mkdir(builder);
    await run("tar", ["--extract", "--file", withCompiler.archive, "--directory", builder]);
    await cp(script, join(builder, "build.sh"));
    await run("chroot", [builder, "sh", "/build.sh"]);
    const busybox = join(root, "bin/busybox");
    await cp(join(builder, "busybox"), busybox);
    for (const command of (await run(busybox, ["--list"])).trim().split("\n")) {
      await symlink("busybox", join(root, "bin", command));
    }
    await run("mkdir", ["--mode=1777", join(root, "tmp")]);
  });
}
