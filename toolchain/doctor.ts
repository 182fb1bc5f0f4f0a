import { readFile } from "node:fs/promises";
import { availableParallelism, totalmem } from "node:os";
import { raiseInotifyLimit } from "../schema/logs/inotify.ts";
import { compilerVersions, oldestGo } from "./compilers.ts";
import { exec } from "./exec.ts";
import { findProgram, type ProgramSearchResult } from "./find-program.ts";
import { freeBytes, minimumFreeBytes, type OrreryHome } from "./home.ts";
import { inotifyLimit } from "./inotify.ts";
import { hasApt } from "./install/apt.ts";
import { condaClient } from "./install/conda.ts";
import { goProbe } from "./install/go-build.ts";
import { installHint, withoutAptFix } from "./install/packages.ts";
import { installedKubernetesPlugin } from "./installed-plugin.ts";
import { rustUser } from "./rust-user.ts";
import { currentPlatform, type ToolSpec } from "./tool-spec.ts";
import { clusterTools, imageTools, locateTool, pulumiTools } from "./toolchain.ts";
import { userNamespaceFix, userNamespaceProblem } from "./user-namespaces.ts";
import { isVersionInRange } from "./version-range.ts";
import { type ToolName, tools } from "./versions.ts";

/** The result of one preflight check. */
export interface Check {
  readonly name: string;
  /** `fail` means that the target cannot be used. `warn` means that only some features are affected. */
  readonly status: "ok" | "warn" | "fail";
  readonly found: string;
  readonly needed: string;
  /** The suggested fix, or an empty string if no action is needed. */
  readonly fix: string;
}

/** The options that select what `doctor` checks. */
export interface DoctorOptions {
  readonly target: "local" | "context";
  /** True if Docker builds the images, so that no compilers or distribution packages are needed. */
  readonly byDocker?: boolean;
  /** Additional tools that the target needs. */
  readonly tools?: readonly ToolName[];
  readonly environment?: NodeJS.ProcessEnv;
}

const localTools = [...clusterTools, ...imageTools];
const minimumNode = "26.0.0";
const installGoFix = "Install Go (https://go.dev/dl).";
const existingContextFix = "Use a cluster you can reach: npx orrery run <experiment> --context <kubeconfig context>";

/**
 * Checks this machine against a target's requirements. Builds, downloads and writes nothing, and takes about a second.
 */
export async function doctor(home: OrreryHome, options: DoctorOptions): Promise<Check[]> {
  const environment = options.environment ?? process.env;
  const local = options.target === "local";
  // Go writes telemetry to the configuration folder. Setting that folder to /dev/null prevents the writes.
  const withoutTelemetry = { ...environment, XDG_CONFIG_HOME: "/dev/null", GOTOOLCHAIN: "local" };
  const go = await findProgram(goProbe, withoutTelemetry);
  const apt = await hasApt();
  const groups = await Promise.all([
    machineChecks(home),
    options.byDocker ? [] : userNamespaceCheck(),
    local ? kernelChecks() : [],
    options.byDocker ? [] : compilerChecks(go, environment, local),
    toolChecks(home, [...pulumiTools, ...(local ? localTools : []), ...(options.tools ?? [])], go, apt, environment),
    pluginCheck(home, go, environment),
  ]);
  return [...groups.flat(), ...(options.byDocker ? [] : [local ? aptCheck(apt) : downgradeToWarning(aptCheck(apt))])];
}

async function machineChecks(home: OrreryHome): Promise<Check[]> {
  const gib = (bytes: number) => `${(bytes / 1024 ** 3).toFixed(1)} GiB`;
  const { node } = process.versions;
  const free = await freeBytes(home.cache);
  const memory = totalmem();
  const cores = availableParallelism();
  const forNode = "Run npm ci: it installs a separate Node.js for the npm scripts.";
  const forDisk = "Free some space, or set ORRERY_HOME to a folder on another disk.";
  const forMemory = "Expect nodes to be killed for lack of memory; use a smaller network or another machine.";
  const forCpu = "Expect invalid runs: the drivers will compete with the network.";
  return [
    check("node", isVersionInRange(node, { min: minimumNode }), node, `${minimumNode} or later`, forNode),
    check("disk", free >= minimumFreeBytes, `${gib(free)} free for ${home.cache}`, gib(minimumFreeBytes), forDisk),
    advisoryCheck("memory", memory >= 4 * 1024 ** 3, gib(memory), "4 GiB", forMemory),
    advisoryCheck("cpu", cores >= 2, `${cores} cores`, "2 cores", forCpu),
  ];
}

async function kernelChecks(): Promise<Check[]> {
  const platform = currentPlatform();
  const isSupported = platform === "linux-x64" || platform === "linux-arm64";
  const system = check("system", isSupported, platform, "linux-x64 or linux-arm64", existingContextFix);
  if (!isSupported) return [system];
  const isRoot = process.getuid?.() === 0;
  const user = isRoot ? "root" : `uid ${process.getuid?.()}`;
  return [
    system,
    check("user", isRoot, user, "root", `Run it with sudo. ${existingContextFix}`),
    ...(isRoot ? await namespaceChecks() : []),
    await overlayCheck(),
    ...(await inotifyChecks()),
    await cgroupCheck(),
  ];
}

/** Checks that this user can create user namespaces. The check is skipped for root, which does not need them. */
async function userNamespaceCheck(): Promise<Check[]> {
  if (process.platform !== "linux" || process.getuid?.() === 0) return [];
  const refusal = await userNamespaceProblem();
  const found = refusal ?? "can be created";
  return [
    advisoryCheck("user namespaces", refusal === undefined, found, "to build images as this user", userNamespaceFix),
  ];
}

/** Checks that namespaces and veth pairs can be created, using temporary namespaces. */
async function namespaceChecks(): Promise<Check[]> {
  const outside = `outside of a restricted container. ${existingContextFix}`;
  const unshareError = await probeProgram("unshare", ["--mount", "--net", "--pid", "--uts", "--ipc", "--fork", "true"]);
  const ip = await probeProgram("ip", ["-V"]);
  const forIp = `Install it: ${installHint(tools.iproute2.packages)}`;
  const add = ["ip", "link", "add", "orrery0", "type", "veth", "peer", "name", "orrery1"];
  const veth = await probeProgram("unshare", ["--net", ...add]);
  const forVeth = `Load the module (modprobe veth), or run ${outside}`;
  return [
    check(
      "namespaces",
      unshareError === "",
      unshareError || "can be created",
      "mount, net, pid, uts, ipc",
      `Run ${outside}`,
    ),
    ip === ""
      ? check("veth", veth === "", veth || "can be created", "virtual Ethernet pairs", forVeth)
      : check("ip", false, ip, "to connect the cluster", forIp),
  ];
}

async function overlayCheck(): Promise<Check> {
  const has = /\boverlay$/m.test(await readFile("/proc/filesystems", "utf8"));
  const fix = "Without it images are copied, which is slow and large: modprobe overlay.";
  return advisoryCheck("overlay", has, has ? "supported" : "not loaded", "overlay file system", fix);
}

/** Checks the inotify instance limit, on a system that has one. */
export async function inotifyChecks(): Promise<Check[]> {
  const limit = await inotifyLimit();
  if (limit === undefined) return [];
  const fix = `Large networks and parallel slots need more: ${raiseInotifyLimit}`;
  return [advisoryCheck("inotify", limit >= 512, `${limit} instances`, "512 instances", fix)];
}

async function cgroupCheck(): Promise<Check> {
  const { version, controllers } = await cgroups();
  const needed = version === 2 ? ["cpu", "memory", "pids"] : ["cpu", "cpuacct", "memory", "pids", "devices"];
  const missing = needed.filter((controller) => !controllers.includes(controller));
  const found = `version ${version}, ${missing.length === 0 ? "all controllers" : `without ${missing.join(", ")}`}`;
  const fix = "Enable the controllers (kernel command line, systemd), or run outside of a restricted container.";
  return check("cgroups", missing.length === 0, found, needed.join(", "), fix);
}

async function cgroups(): Promise<{ version: 1 | 2; controllers: string[] }> {
  const unified = await readFile("/sys/fs/cgroup/cgroup.controllers", "utf8").catch(() => undefined);
  if (unified !== undefined) return { version: 2, controllers: unified.trim().split(/\s+/) };
  const mounts = await readFile("/proc/self/mountinfo", "utf8");
  const lines = mounts.split("\n").filter((line) => line.includes(" - cgroup "));
  return { version: 1, controllers: lines.flatMap((line) => line.slice(line.lastIndexOf(" ") + 1).split(",")) };
}

async function compilerChecks(
  go: ProgramSearchResult,
  environment: NodeJS.ProcessEnv,
  local: boolean,
): Promise<Check[]> {
  const compiler = (name: string, found: ProgramSearchResult, needed: string, fix: string) =>
    found.programs === undefined
      ? advisoryCheck(name, false, found.reason, needed, fix)
      : advisoryCheck(name, true, found.version, needed, fix);
  const goCheck = compiler("go", go, `${oldestGo} or later, to build tools that have no binary release`, installGoFix);
  if (!local) return [goCheck];
  const { env, ...user } = await rustUser(environment);
  const rustVersion = compilerVersions.rust;
  const cargoProbe = { command: ["cargo", "--version"], pattern: /cargo (\d+\.\d+\.\d+)/, min: rustVersion } as const;
  const cargo = await findProgram(cargoProbe, env, user);
  const cc = await findProgram({ command: ["cc", "--version"], pattern: /(\d+\.\d+(?:\.\d+)?)/ }, environment);
  const forC = "Install a C compiler: apt-get install gcc libc6-dev, or dnf install gcc.";
  return [
    goCheck,
    compiler("cargo", cargo, `${rustVersion} or later, to build images`, "Install Rust (https://rustup.rs)."),
    compiler("cc", cc, "to build images", forC),
  ];
}

async function toolChecks(
  home: OrreryHome,
  names: readonly ToolName[],
  go: ProgramSearchResult,
  apt: boolean,
  environment: NodeJS.ProcessEnv,
): Promise<Check[]> {
  const conda = (await condaClient(currentPlatform(), environment)) !== undefined;
  return await Promise.all(
    [...new Set(names)].map(async (name) => {
      const spec: ToolSpec = tools[name];
      const entry = await locateTool(home, name, { environment });
      if (entry !== undefined) return check(name, true, `${entry.version} (${entry.source})`, neededVersion(spec), "");
      return missingToolCheck(name, spec, { go, apt, conda });
    }),
  );
}

/**
 * Returns the check for a tool that is not installed. It lists the available installation methods, and fails if there
 * are none.
 */
function missingToolCheck(
  name: string,
  spec: ToolSpec,
  { go, apt, conda }: { readonly go: ProgramSearchResult; readonly apt: boolean; readonly conda: boolean },
): Check {
  const methods: string[] = [];
  if (spec.release !== undefined && currentPlatform() !== "win32-x64") methods.push("official release");
  if (spec.condaForge !== undefined && conda) methods.push("conda-forge");
  if (spec.build !== undefined && go.programs !== undefined) methods.push("Go build");
  if (spec.packages !== undefined && apt) methods.push(`package ${spec.packages.debian}, unpacked`);
  const found = methods.length === 0 ? "missing" : `not installed yet: ${methods.join(", else ")}`;
  const install = spec.neverFromPath === true ? withoutAptFix : `Install it: ${installHint(spec.packages)}`;
  const fix = spec.build === undefined ? install : installGoFix;
  return check(name, methods.length > 0, found, neededVersion(spec), fix);
}

async function pluginCheck(
  home: OrreryHome,
  go: ProgramSearchResult,
  environment: NodeJS.ProcessEnv,
): Promise<Check[]> {
  const name = "kubernetes plugin";
  const installed = await installedKubernetesPlugin(home, environment);
  if (installed !== undefined) return [check(name, true, installed.pluginText, "any", "")];
  const checks = await toolChecks(home, ["kubernetes-plugin"], go, false, environment);
  return checks.map((each) => ({ ...each, name }));
}

function aptCheck(apt: boolean): Check {
  return check("apt", apt, apt ? "apt-get and dpkg-deb" : "none", "to build images", withoutAptFix);
}

const neededVersion = ({ probe, version }: ToolSpec): string =>
  probe?.min === undefined ? version : `${probe.min} or later`;

/**
 * Runs a program as a probe.
 *
 * @returns the error message, or an empty string on success
 */
async function probeProgram(file: string, args: readonly string[]): Promise<string> {
  try {
    const result = await exec(file, args, { timeoutMs: 5000 });
    return result.code === 0 ? "" : result.stderr.trim() || `${file} exited with ${result.code}`;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return `${file} is not on PATH`;
    throw error;
  }
}

/** Creates a check result that fails unless `isGood` is true. */
export function check(name: string, isGood: boolean, found: string, needed: string, fix: string): Check {
  return { name, status: isGood ? "ok" : "fail", found, needed, fix: isGood ? "" : fix };
}

/** Like {@link check}, but warns instead of failing. */
export const advisoryCheck = (...facts: Parameters<typeof check>): Check => downgradeToWarning(check(...facts));

function downgradeToWarning(result: Check): Check {
  return result.status === "fail" ? { ...result, status: "warn" } : result;
}
