import type { TargetSettings } from "../targets/module.ts";
import { runCheck } from "../targets/run-check.ts";
import { dockerEngine, hasImage } from "../toolchain/docker-engine.ts";
import { advisoryCheck, type Check, doctor, inotifyChecks } from "../toolchain/doctor.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { kindState } from "./cluster.ts";
import { kindOptionsOf } from "./options.ts";

const gib = 1024 ** 3;

/** Checks that this machine can run a kind cluster. Changes nothing. */
export async function kindPreflight(settings: TargetSettings): Promise<readonly Check[]> {
  const { cluster, "node-image": image } = kindOptionsOf(settings);
  const checks = await doctor(OrreryHome.fromEnvironment(), { target: "context", byDocker: true, tools: ["kind"] });
  checks.push(...(await inotifyChecks()));
  const docker = await runCheck("docker", "a running Docker Engine", async () => (await dockerEngine()).version);
  if (docker.status === "fail") return [...checks, docker];
  return [
    ...checks,
    docker,
    await resourcesCheck(),
    await runCheck("kind cluster", "running, or absent (created on demand)", async () => {
      const found = await kindState(cluster);
      if (found.state !== "broken") return `${cluster}: ${found.state}`;
      return { found: found.detail, fix: "Remove it with `npx orrery kind down`." };
    }),
    await runCheck("node image", "a node image", async () => {
      return `${image.split("@")[0]}: ${(await hasImage(image)) ? "present" : "will be pulled"}`;
    }),
  ];
}

async function resourcesCheck(): Promise<Check> {
  const { cpus, memory } = await dockerEngine();
  // The control plane and kindnet request 0.95 CPU. A virtual machine reports less memory than it was given.
  const isEnough = memory >= 5.5 * gib && cpus >= 3;
  const found = `${cpus} CPUs, ${(memory / gib).toFixed(1)} GiB`;
  const fix =
    "Give Docker more resources (Docker Desktop: Settings, Resources), or use a smaller network with fewer workers.";
  return advisoryCheck("docker resources", isEnough, found, "3 CPUs, 6 GiB", fix);
}
