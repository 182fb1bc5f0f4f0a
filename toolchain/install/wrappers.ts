import { readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import { exec } from "../exec.ts";

/** A program inside an unpacked package. */
export interface UnpackedProgram {
  readonly tool: string;
  /** The folder that the packages were unpacked into. */
  readonly root: string;
  /** The program's path, relative to `root`. */
  readonly path: string;
  /** The folders below `root` that contain shared libraries. */
  readonly libraries: readonly string[];
}

/**
 * Returns a wrapper script that sets the environment a program needs, or `undefined` if a symlink is enough. The
 * library path is set only if the system lacks a library, because child processes inherit it.
 */
export async function wrapperFor(unpacked: UnpackedProgram): Promise<string | undefined> {
  if (unpacked.tool === "chromium") return await chromiumScript(unpacked);
  const target = join(unpacked.root, unpacked.path);
  const environment = await libraryEnvironment(target, unpacked.libraries);
  // Without this variable, etcd 3.4 exits immediately on arm64, even for `--version`.
  if (unpacked.tool === "etcd" && process.arch === "arm64") environment.ETCD_UNSUPPORTED_ARCH = "arm64";
  if (unpacked.tool === "iptables") environment.XTABLES_LIBDIR = xtablesFolder(unpacked.libraries);
  if (Object.keys(environment).length === 0) return undefined;
  return script(environment, `exec ${quote(target)} "$@"`);
}

/** Returns true if a program is a {@link wrapperFor} script that sets the shared library path. */
export async function setsLibraryPath(program: string): Promise<boolean> {
  const isScript = (await stat(program)).size < 16_384;
  return isScript && /^export LD_LIBRARY_PATH=/m.test(await readFile(program, "utf8"));
}

/** A test script that adds the same kinds of iptables rules as kube-proxy and the portmap plugin. */
const iptablesProbeScript =
  '"$1" -w -t nat -A POSTROUTING -m comment --comment probe -m statistic --mode random --probability 0.5 ' +
  "-m mark ! --mark 0x4000/0x4000 -j MASQUERADE && " +
  '"$1" -w -t filter -A FORWARD -m conntrack --ctstate INVALID -j DROP';

/**
 * Creates scripts for programs that exist only after a real installation. `iptables` is normally a symlink to the
 * variant that the kernel supports. For root, each variant is tested in a temporary network namespace.
 *
 * @returns the scripts, by program name
 */
export async function aliasesFor(options: {
  readonly tool: string;
  readonly root: string;
  readonly libraries: readonly string[];
  readonly signal?: AbortSignal | undefined;
}): Promise<ReadonlyMap<string, string>> {
  const { tool, root, libraries, signal } = options;
  if (tool !== "iptables") return new Map();
  const reasons: string[] = [];
  for (const variant of ["nft", "legacy"]) {
    const program = (family: string, suffix = "") => join(root, "usr/sbin", `${family}-${variant}${suffix}`);
    const environment = await libraryEnvironment(program("iptables"), libraries);
    environment.XTABLES_LIBDIR = xtablesFolder(libraries);
    const args = ["--net", "sh", "-c", iptablesProbeScript, "sh", program("iptables")];
    const isRoot = process.getuid?.() === 0;
    const tried = isRoot && (await exec("unshare", args, { env: { ...process.env, ...environment }, signal }));
    if (!tried || tried.code === 0) {
      const scripts = ["iptables", "ip6tables"].flatMap((family) =>
        ["", "-save", "-restore"].map((suffix) => {
          return [`${family}${suffix}`, script(environment, `exec ${quote(program(family, suffix))} "$@"`)] as const;
        }),
      );
      return new Map(scripts);
    }
    reasons.push(`${variant}: ${tried.stderr.trim()}`);
  }
  throw new EnvironmentError(
    `This kernel supports neither variant of iptables in a separate network namespace (${reasons.join("; ")}).`,
    "Load the modules nf_tables, nft_compat, xt_statistic, xt_conntrack, xt_mark and xt_MASQUERADE, or use another kernel.",
  );
}

async function libraryEnvironment(target: string, libraries: readonly string[]): Promise<Record<string, string>> {
  const missing = await missingLibraries(target, {});
  if (missing.length === 0) return {};
  const environment = { LD_LIBRARY_PATH: libraries.join(":") };
  const still = await missingLibraries(target, environment);
  if (still.length === 0) return environment;
  throw new EnvironmentError(
    `${target} needs the libraries ${still.join(", ")}, which neither this system nor the unpacked packages have.`,
    "Install the packages that provide them, or install the program itself and put it on PATH.",
  );
}

async function missingLibraries(target: string, environment: Record<string, string>): Promise<string[]> {
  const result = await exec("ldd", [target], { env: { ...process.env, LC_ALL: "C", ...environment } });
  return [...result.stdout.matchAll(/^\s*(\S+) => not found/gm)].map((match) => match[1] as string);
}

function xtablesFolder(libraries: readonly string[]): string {
  return join(libraries[0] ?? "/usr/lib", "xtables");
}

/**
 * Returns the wrapper script for Chromium. It bypasses the package's launcher, which expects the browser below /usr. If
 * the system has no fontconfig, the unpacked one is used, and finds the unpacked fonts through XDG_DATA_HOME.
 */
async function chromiumScript({ root, libraries }: UnpackedProgram): Promise<string> {
  const target = join(root, "usr/lib/chromium/chromium");
  const environment = await libraryEnvironment(
    target,
    libraries.flatMap((folder) => [folder, join(folder, "pulseaudio")]),
  );
  const fonts = join(root, "etc/fonts/fonts.conf");
  const has = async (path: string) => (await stat(path).catch(() => undefined)) !== undefined;
  if (!(await has("/etc/fonts/fonts.conf")) && (await has(fonts))) {
    environment.FONTCONFIG_FILE = fonts;
    environment.XDG_DATA_HOME = join(root, "usr/share");
  }
  return script(environment, `exec ${quote(target)} "$@"`);
}

function script(environment: Record<string, string>, body: string): string {
  const sets = Object.entries(environment).map(([name, value]) => `export ${name}=${quote(value)}`);
  return ["#!/bin/sh", ...sets, body, ""].join("\n");
}

function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
