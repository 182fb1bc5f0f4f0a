import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, readdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { exec } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";

/** A Docker Engine to test with. */
export interface DockerEngine {
  /** True if the tests started this engine, which has no network access. False for the machine's own Docker engine. */
  readonly isPrivate: boolean;
  /** The environment variables for clients of the engine. */
  readonly env: Readonly<Record<string, string>>;
  /**
   * A command prefix that runs a program in the engine's network namespace, where published container ports are
   * reachable. It is empty for the machine's own engine.
   */
  readonly enter: readonly string[];
  /** Stops a private engine with all its containers. Does nothing for the machine's engine. */
  readonly stop: () => Promise<void>;
}

/** The settings of a private engine, which cannot reach a public registry. */
export interface EngineOptions {
  /** The ID of a group that may use the engine, in addition to root. */
  readonly group?: number;
  /** The URL of a mirror of Docker Hub in the engine's network namespace. */
  readonly mirror?: string;
  /**
   * Loads images into the engine.
   *
   * @param env The environment for the `docker` command
   * @returns a map from official image references (`docker.io/library/node:24@sha256:…`) to the loaded images' tags
   */
  readonly loadImages: (env: NodeJS.ProcessEnv) => Promise<Readonly<Record<string, string>>>;
}

/** The address at which containers and builds reach the network namespace of a private engine. */
export const bridgeAddress = "198.18.255.1";

const startTimeoutMs = 180_000;

/** Returns true if a Docker engine is running on this machine. */
export async function hasDocker(): Promise<boolean> {
  // The command fails to start if Docker is not installed.
  const info = await exec("docker", ["info", "--format", "{{.ServerVersion}}"]).catch(() => undefined);
  return info?.code === 0;
}

/** Returns the machine's engine if it is running, and otherwise starts a private one. */
export async function dockerEngine(folder: string, options: EngineOptions): Promise<DockerEngine> {
  if (await hasDocker()) return { isPrivate: false, env: {}, enter: [], stop: async () => {} };
  return await privateEngine(folder, options);
}

/** Starts a private engine from the distribution's packages. This needs root on Linux. */
export async function privateEngine(folder: string, options: EngineOptions): Promise<DockerEngine> {
  const first = await startDaemon(folder, options);
  let names: Readonly<Record<string, string>>;
  try {
    names = await options.loadImages({ ...process.env, ...first.env });
  } catch (error) {
    await first.stop();
    throw error;
  }
  await first.stop("SIGTERM");
  await nameImages(join(folder, "data"), names);
  return await startDaemon(folder, options);
}

interface StoredNames {
  readonly Repositories: Record<string, Record<string, string>>;
}

/**
 * Edits the image index of a stopped engine so that official `name@digest` references resolve to locally built images.
 * Docker itself records digests only for images that it pulled.
 */
async function nameImages(data: string, names: Readonly<Record<string, string>>): Promise<void> {
  const [driver = ""] = await readdir(join(data, "image"));
  const file = join(data, "image", driver, "repositories.json");
  const stored: StoredNames = JSON.parse(await readFile(file, "utf8"));
  for (const [reference, tag] of Object.entries(names)) {
    const id = stored.Repositories[tag.replace(/:[^:/]+$/, "")]?.[tag];
    if (id === undefined) throw new Error(`the engine has no image ${tag}`);
    const [, name = "", digest = ""] =
      /^(?:docker\.io\/(?:library\/)?)?(.+?)(?::[^:@/]+)?(@sha256:.+)$/.exec(reference) ?? [];
    stored.Repositories[name] = { ...stored.Repositories[name], [name + digest]: id };
  }
  await writeFile(file, JSON.stringify(stored));
}

/** Starts dockerd in new namespaces, so that it has no network access and its containers exit with it. */
async function startDaemon(folder: string, { group = 0, mirror }: EngineOptions): Promise<PrivateEngine> {
  const { path, unshare } = await enginePrograms(folder);
  const socket = `unix://${join(folder, "docker.sock")}`;
  const cgroup = `orrery-docker-${process.pid}`;
  const log = await open(join(folder, "dockerd.log"), "w");
  const args = ["--mount", "--net", "--pid", "--uts", "--ipc", "--fork", "--kill-child", "--mount-proc", "sh", "-c"];
  const options = [
    `--data-root=${join(folder, "data")}`,
    `--host=${socket}`,
    `--cgroup-parent=/${cgroup}`,
    `--group=${group}`,
  ];
  if (mirror !== undefined) options.push(`--registry-mirror=${mirror}`);
  const server = spawn(unshare, [...args, script, "sh", ...options], {
    env: { ...process.env, PATH: path },
    stdio: ["ignore", log.fd, log.fd],
  });
  await log.close();
  const stop = async (signal: "SIGTERM" | "SIGKILL" = "SIGKILL") => {
    if (server.exitCode === null && server.signalCode === null) {
      const exited = once(server, "exit");
      if (signal === "SIGTERM") process.kill(Number(await childOf(server)), signal);
      else server.kill(signal);
      await exited;
    }
    await removeCgroups(cgroup);
  };
  const env = { PATH: path, DOCKER_HOST: socket };
  try {
    await waitUntilReady(server, env, join(folder, "dockerd.log"));
    return { isPrivate: true, env, enter: ["nsenter", "--net", "--target", await childOf(server)], stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** Starts dockerd. Its subnets are in the range reserved for benchmarks (RFC 2544), so no real network uses them. */
const script = `set -e
mount --make-rprivate /
mount -t tmpfs tmpfs /run
ip link set lo up
exec dockerd "$@" --exec-root /run/docker --bip ${bridgeAddress}/24 --default-address-pool base=198.18.128.0/18,size=24`;

interface PrivateEngine extends DockerEngine {
  /** With SIGTERM, the engine saves its state for a later start. */
  readonly stop: (signal?: "SIGTERM") => Promise<void>;
}

async function enginePrograms(folder: string): Promise<{ readonly path: string; readonly unshare: string }> {
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  const wanted = ["docker-engine", "containerd", "runc", "iptables", "iproute2", "util-linux"] as const;
  const tools = await resolveTools(OrreryHome.fromEnvironment(), wanted, { progress });
  const programs = ["dockerd", "containerd", "runc", "iptables", "ip", "unshare"];
  const folders = programs.map((program) => dirname(tools.path(program)));
  const before = (await lacksResourceCapability()) ? [await writeRuncWrapper(folder, tools.path("runc"))] : [];
  const path = [...new Set([...before, ...folders, process.env.PATH ?? ""])].join(delimiter);
  return { path, unshare: tools.path("unshare") };
}

async function lacksResourceCapability(): Promise<boolean> {
  const bounding = /^CapBnd:\s*([0-9a-f]+)$/m.exec(await readFile("/proc/self/status", "utf8"))?.[1] ?? "0";
  return (BigInt(`0x${bounding}`) & (1n << 24n)) === 0n;
}

/** Writes a runc wrapper that drops CAP_SYS_RESOURCE from containers, and returns its folder. */
async function writeRuncWrapper(folder: string, runc: string): Promise<string> {
  const bin = join(folder, "bin");
  await mkdir(bin, { recursive: true });
  const edit = `"${process.execPath}" "${join(import.meta.dirname, "runc-capabilities.ts")}"`;
  const lines = [
    "#!/bin/sh",
    "last=",
    'for word in "$@"; do',
    '  case "$last" in',
    `    --bundle) ${edit} "$word/config.json" ;;`,
    `    --process) ${edit} "$word" ;;`,
    "  esac",
    '  last="$word"',
    "done",
    `exec "${runc}" "$@"`,
  ];
  await writeFile(join(bin, "runc"), `${lines.join("\n")}\n`, { mode: 0o755 });
  return bin;
}

async function waitUntilReady(server: ChildProcess, env: Record<string, string>, log: string): Promise<void> {
  const deadline = Date.now() + startTimeoutMs;
  for (;;) {
    const info = await exec("docker", ["info"], { env: { ...process.env, ...env } });
    if (info.code === 0) return;
    if (server.exitCode !== null || Date.now() > deadline) {
      throw new Error(`dockerd does not answer:\n${(await readFile(log, "utf8")).split("\n").slice(-20).join("\n")}`);
    }
    await delay(1000);
  }
}

async function childOf({ pid = 0 }: ChildProcess): Promise<string> {
  const [child = ""] = (await readFile(`/proc/${pid}/task/${pid}/children`, "utf8")).trim().split(" ");
  if (child === "") throw new Error("dockerd has ended");
  return child;
}

/** Removes the cgroups that a killed engine leaves behind. */
async function removeCgroups(name: string): Promise<void> {
  const mounts = await readdir("/sys/fs/cgroup");
  const roots = ["/sys/fs/cgroup", ...mounts.map((mount) => join("/sys/fs/cgroup", mount))];
  for (const root of roots) await removeCgroup(join(root, name));
}

async function removeCgroup(folder: string): Promise<void> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  for (const entry of entries) if (entry.isDirectory()) await removeCgroup(join(folder, entry.name));
  for (let attempt = 0; attempt < 60; attempt += 1) {
    try {
      return await rmdir(folder);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ENOENT" || code === "ENOTDIR") return;
      if (code !== "EBUSY") throw error; // EBUSY means that a process is still exiting.
      await delay(500);
    }
  }
  throw new Error(`the cgroup ${folder} has processes that do not end`);
}
