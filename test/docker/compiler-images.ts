import { cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { nodePackage } from "../../images/parts.ts";
import { images } from "../../images/table.ts";
import { compilerImages } from "../../toolchain/compilers.ts";
import { run } from "../../toolchain/exec.ts";
import { unpackPackages } from "../../toolchain/install/packages.ts";
import { type BuildContext, createRoot, importRoot } from "./root-image.ts";

const libraries = ["libc6", "libgcc-s1", "libstdc++6"];
const shell = ["bash", "coreutils", "findutils", "grep"];

/**
 * Builds substitutes for the official `rust`, `node` and `busybox` images, from the distribution's packages and this
 * machine's Rust and Node.js. The crates of the key-value node are vendored, because builds cannot reach a registry.
 *
 * @returns a map from the reference of each official image to the tag of its substitute
 */
export async function buildCompilerImages(context: BuildContext): Promise<Record<string, string>> {
  await nodeJsImage(context);
  await rustImage(context);
  const busybox = await createRoot(context, "busybox", ["busybox-static"]);
  await importRoot(context, busybox, "orrery.dev/busybox:test", ['CMD ["sh"]']);
  return {
    [compilerImages.NODE]: "orrery.dev/node-js:test",
    [compilerImages.RUST]: "orrery.dev/rust:test",
    [images.shell.upstream]: "orrery.dev/busybox:test",
  };
}

async function nodeJsImage(context: BuildContext): Promise<void> {
  const root = await createRoot(context, "node-js", [...shell, ...libraries]);
  const unpacked = await unpackPackages(context.home, libraries);
  const files = await run("find", [".", "-mindepth", "1"], { cwd: unpacked });
  await writeFile(join(root, "usr/share/libraries"), files.replaceAll(/^\./gm, ""));
  await mkdir(join(root, "usr/local/bin"), { recursive: true });
  await cp(join(nodePackage(), "bin/node"), join(root, "usr/local/bin/node"));
  await importRoot(context, root, "orrery.dev/node-js:test", []);
}

async function rustImage(context: BuildContext): Promise<void> {
  const root = await createRoot(context, "rust", [...shell, "gcc", "libc6-dev"]);
  const sysroot = (await run("rustc", ["--print", "sysroot"])).trim();
  const cargo = join(root, "usr/local/cargo");
  await mkdir(cargo, { recursive: true });
  await run("cp", ["-a", join(sysroot, "bin"), join(sysroot, "lib"), join(root, "usr/local")]);
  const crates = ["--manifest-path", "nodes/kv/Cargo.toml", join(cargo, "vendor")];
  const settings = await run("cargo", ["vendor", "--locked", "--versioned-dirs", ...crates]);
  await writeFile(join(cargo, "config.toml"), settings.replace(root, ""));
  await importRoot(context, root, "orrery.dev/rust:test", ["ENV CARGO_HOME=/usr/local/cargo"]);
}
