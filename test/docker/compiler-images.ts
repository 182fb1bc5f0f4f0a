import { cp, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { nodePackage } from "../../images/parts.ts";
import { compilerImages, images } from "../../images/table.ts";
import { run } from "../../toolchain/exec.ts";
import { unpackPackages } from "../../toolchain/install/packages.ts";
import { importRoot, makeRoot, type Workshop } from "./root-image.ts";

const libraries = ["libc6", "libgcc-s1", "libstdc++6"];
const shell = ["bash", "coreutils", "findutils", "grep"];

/**
 * Gives an engine what the images of a key-value experiment are built from: stand-ins for the official images `rust`, `node`
 * and `busybox`, of the distribution's packages and this machine's Rust and Node.js. Crates come along, since builds reach
 * no registry.
 *
 * @returns the names of the official ones by which build files ask for them
 */
export async function makeCompilerImages(workshop: Workshop): Promise<Record<string, string>> {
  await nodeJsImage(workshop);
  await rustImage(workshop);
  const busybox = await makeRoot(workshop, "busybox", ["busybox-static"]);
  await importRoot(workshop, busybox, "orrery.dev/busybox:test", ['CMD ["sh"]']);
  return {
    [compilerImages.NODE]: "orrery.dev/node-js:test",
    [compilerImages.RUST]: "orrery.dev/rust:test",
    [images.shell.upstream]: "orrery.dev/busybox:test",
  };
}

async function nodeJsImage(workshop: Workshop): Promise<void> {
  const root = await makeRoot(workshop, "node-js", [...shell, ...libraries]);
  const unpacked = await unpackPackages(workshop.home, libraries);
  const files = await run("find", [".", "-mindepth", "1"], { cwd: unpacked });
  await writeFile(join(root, "usr/share/libraries"), files.replaceAll(/^\./gm, ""));
  await mkdir(join(root, "usr/local/bin"), { recursive: true });
  await cp(join(nodePackage(), "bin/node"), join(root, "usr/local/bin/node"));
  await importRoot(workshop, root, "orrery.dev/node-js:test", []);
}

async function rustImage(workshop: Workshop): Promise<void> {
  const root = await makeRoot(workshop, "rust", [...shell, "gcc", "libc6-dev"]);
  const sysroot = (await run("rustc", ["--print", "sysroot"])).trim();
  const cargo = join(root, "usr/local/cargo");
  await mkdir(cargo, { recursive: true });
  await run("cp", ["-a", join(sysroot, "bin"), join(sysroot, "lib"), join(root, "usr/local")]);
  const crates = ["--manifest-path", "nodes/kv/Cargo.toml", join(cargo, "vendor")];
  const settings = await run("cargo", ["vendor", "--locked", "--versioned-dirs", ...crates]);
  await writeFile(join(cargo, "config.toml"), settings.replace(root, ""));
  await importRoot(workshop, root, "orrery.dev/rust:test", ["ENV CARGO_HOME=/usr/local/cargo"]);
}
