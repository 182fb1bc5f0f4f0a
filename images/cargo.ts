import { chown, readdir, readFile, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { type ExecOptions, run } from "../toolchain/exec.ts";
import { ifMissing } from "../toolchain/files.ts";
import { findProgram } from "../toolchain/find-program.ts";
import { withLock } from "../toolchain/lock.ts";
import { rustUser } from "../toolchain/rust-user.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import type { ImageBuildContext } from "./archive.ts";

/**
 * Builds one program of a crate for the host system, whose libraries the base image also uses.
 *
 * @param crate The crate's folder, relative to the project root.
 * @returns the path of the program
 */
export async function cargoBuild(crate: string, program: string, work: ImageBuildContext): Promise<string> {
  await requireRust(crate);
  const manifest = join(sourceRoot, crate, "Cargo.toml");
  const { home, ...user } = await rustUser(process.env);
  // The Rust user may not have access to root's cache.
  const cache = home === undefined ? work.home.cache : join(home, ".cache/orrery");
  const target = process.env.CARGO_TARGET_DIR ?? join(cache, "cargo", basename(crate));
  const args = ["build", "--release", "--locked", "--manifest-path", manifest, "--bin", program];
  const onLine = (line: string) => {
    const compiled = /^ +Compiling (\S+)/.exec(line)?.[1];
    if (compiled !== undefined) work.onCompile?.(compiled);
  };
  const { signal } = work;
  const options = { ...user, env: { ...user.env, CARGO_TARGET_DIR: target }, signal };
  const build = async () => {
    if (home !== undefined) await restoreUserOwnership(join(home, ".cargo"), options);
    await cleanIfBuiltFromOtherClone(manifest, target, options);
    await run("cargo", args, { ...options, onLine });
  };
  await withLock(join(work.home.locks, `cargo-${basename(crate)}`), build, { signal });
  return join(target, "release", program);
}

/**
 * Transfers ownership of files that cargo created as root back to the user, whose cargo could not modify them
 * otherwise.
 */
async function restoreUserOwnership(folder: string, { uid, gid, signal }: ExecOptions): Promise<void> {
  const chown = ["-exec", "chown", "--no-dereference", `${uid}:${gid}`, "{}", "+"];
  await run("find", [folder, "-xdev", "-user", "root", ...chown], { signal });
}

/**
 * Cleans the crate if it was last built from another clone of the project. Clones share the target folder, and Cargo
 * would reuse the other clone's binary if it is newer than the sources in this clone.
 */
async function cleanIfBuiltFromOtherClone(manifest: string, target: string, options: ExecOptions): Promise<void> {
  const markerFile = join(target, "built-from");
  const last = await ifMissing(readFile(markerFile, "utf8"), undefined);
  if (last === manifest) return;
  await run("mkdir", ["-p", target], options);
  if ((await readdir(target)).includes("release")) {
    const name = /^name = "(.+)"$/m.exec(await readFile(manifest, "utf8"))?.[1];
    if (name === undefined) throw new Error(`${manifest} must declare the crate's name`);
    await run("cargo", ["clean", "--release", "--locked", "--manifest-path", manifest, "--package", name], options);
  }
  await writeFile(markerFile, manifest);
  if (options.uid !== undefined && options.gid !== undefined) await chown(markerFile, options.uid, options.gid);
}

/**
 * Checks that a suitable Rust compiler is installed, so that the error appears before minutes of other work.
 *
 * @throws EnvironmentError if cargo is missing or older than the crate's `rust-version`
 */
export async function requireRust(crate: string, environment: NodeJS.ProcessEnv = process.env): Promise<void> {
  const manifest = await readFile(join(sourceRoot, crate, "Cargo.toml"), "utf8");
  const min = /^rust-version = "([\d.]+)"$/m.exec(manifest)?.[1];
  if (min === undefined) throw new Error(`${crate}/Cargo.toml must declare its rust-version`);
  const { env, ...user } = await rustUser(environment);
  const pattern = /^cargo (\d+\.\d+\.\d+)/m;
  const found = await findProgram({ command: ["cargo", "--version"], pattern, min }, env, user);
  if (found.programs !== undefined) return;
  throw new EnvironmentError(
    `The image of ${crate} needs a Rust compiler, version ${min} or later: ${found.reason}.`,
    "Install Rust (https://rustup.rs, then `rustup default stable`) and a C linker (gcc), or use published images.",
  );
}
