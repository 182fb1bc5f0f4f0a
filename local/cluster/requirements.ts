import { EnvironmentError } from "../../schema/errors.ts";
import { exec } from "../../toolchain/exec.ts";
import { installHint } from "../../toolchain/install/packages.ts";
import type { ToolSpec } from "../../toolchain/tool-spec.ts";
import { tools } from "../../toolchain/versions.ts";
import { cgroupLayout } from "./cgroups.ts";

const otherClusterHint =
  "Or use a cluster you have: npx orrery run <experiment> --context <kubeconfig context> --image kv=<reference> --image driver=<reference>";

/**
 * @throws EnvironmentError unless this is Linux and the user is root
 */
export function requireLinuxRoot(): void {
  if (process.platform !== "linux") {
    throw new EnvironmentError(`The local cluster needs Linux; this is ${process.platform}.`, otherClusterHint);
  }
  if (process.getuid?.() !== 0) {
    throw new EnvironmentError(
      `The local cluster needs root to create namespaces; this is user ${process.getuid?.()}.`,
      `Start it as root: sudo env "PATH=$PATH" "HOME=$HOME" npx orrery ...\n  ${otherClusterHint}`,
    );
  }
}

/** Scripts that each test one kernel feature. They run in temporary namespaces. */
const probes: readonly { readonly feature: string; readonly script: string; readonly module: string }[] = [
  { feature: "veth interfaces", script: "ip link add probe0 type veth peer name probe1", module: "veth" },
  {
    feature: "overlay file systems",
    script: "mount -t tmpfs t /mnt && mkdir /mnt/a /mnt/b && mount -t overlay -o lowerdir=/mnt/a:/mnt/b o /mnt/a",
    module: "overlay",
  },
  { feature: "bind mounts over /proc/sys", script: "mount --bind /dev/null /proc/sys/kernel/panic", module: "none" },
];

const unshareArgs = [
  "--mount",
  "--net",
  "--pid",
  "--uts",
  "--ipc",
  "--fork",
  "--propagation",
  "private",
  "--",
  "/bin/sh",
  "-c",
];

/**
 * Checks that this process can create namespaces. Entering the namespaces of a running cluster needs the same
 * privilege.
 *
 * @throws EnvironmentError with the missing requirement and a suggested fix
 */
export async function requireNamespaces(): Promise<void> {
  requireLinuxRoot();
  await requireProgram("unshare", tools["util-linux"]);
  const result = await exec("unshare", [...unshareArgs, "true"]);
  if (result.code === 0) return;
  throw new EnvironmentError(
    `This process is not allowed to create namespaces, although it runs as root: ${result.stderr.trim()}.`,
    `In a container, run it privileged (with CAP_SYS_ADMIN and no seccomp filter). ${otherClusterHint}`,
  );
}

/**
 * Checks that a cluster can run on this machine, before anything is created.
 *
 * @param isRunning True if the cluster is already running, so that only access to its namespaces is needed
 * @throws EnvironmentError with the missing requirement and a suggested fix
 */
export async function requireCapableMachine(isRunning = false): Promise<void> {
  await requireNamespaces();
  if (isRunning) return;
  await requireProgram("ip", tools.iproute2);
  await cgroupLayout();
  for (const { feature, script, module } of probes) {
    const tried = await exec("unshare", [...unshareArgs, script]);
    if (tried.code === 0) continue;
    const load = module === "none" ? "" : `Load the kernel module: \`modprobe ${module}\`. `;
    throw new EnvironmentError(`The kernel has no ${feature}: ${tried.stderr.trim()}.`, `${load}${otherClusterHint}`);
  }
}

/**
 * Checks that a program is installed on the system. It is needed to stop a cluster even if the toolchain cache is lost.
 */
async function requireProgram(name: string, { packages }: Pick<ToolSpec, "packages">): Promise<void> {
  await exec(name, ["-V"]).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== "ENOENT") throw error;
    const fix = `Install it: ${installHint(packages)}`;
    throw new EnvironmentError(`The program ${name} is not on PATH.`, fix, { cause: error });
  });
}
