import { EnvironmentError } from "../schema/errors.ts";
import type { TargetSettings } from "../targets/module.ts";
import { runCheck } from "../targets/run-check.ts";
import { dockerEngine } from "../toolchain/docker-engine.ts";
import { type Check, doctor, inotifyChecks } from "../toolchain/doctor.ts";
import { OrreryHome } from "../toolchain/home.ts";
import * as minikube from "./cli.ts";
import { findMinikube } from "./executable.ts";
import { type MinikubeOptions, megabytes, minikubeOptionsOf } from "./options.ts";

/** Checks minikube, Docker and its capacity, and the state of the profile. */
export async function minikubePreflight(settings: TargetSettings): Promise<readonly Check[]> {
  const machine = await doctor(OrreryHome.fromEnvironment(), { target: "context", byDocker: true });
  const { profile, ...options } = minikubeOptionsOf(settings);
  const isInstalled = (await findMinikube()) !== undefined;
  return [
    ...machine,
    ...(await inotifyChecks()),
    await runCheck("minikube", "v1.32 or later", async () =>
      isInstalled ? await minikube.version() : "not installed yet: official release",
    ),
    await runCheck("docker", "a running engine with enough free capacity for the nodes", async () => {
      const engine = await dockerEngine();
      const found = `${engine.version}, ${engine.cpus} CPUs, ${Math.floor(engine.memory / 2 ** 20)} MB`;
      const fits = megabytes(options.memory) * options.nodes <= engine.memory / 2 ** 20;
      const enough = fits && options.cpus <= engine.cpus;
      return enough ? found : { found, fix: "Ask for less: --target-option memory=<size> cpus=<number>" };
    }),
    await runCheck("profile", "none, or one with the driver docker", async () => {
      const found = isInstalled ? (await minikube.profiles()).find((one) => one.name === profile) : undefined;
      if (found === undefined) requireOneNode(options);
      if (found === undefined) return `${profile} would be created`;
      const state = `${profile}, driver ${found.driver || "unknown"}, ${found.running ? "running" : "stopped"}`;
      const good = found.valid && found.driver === "docker";
      return good ? state : { found: state, fix: "Use another profile: --target-option profile=<name>" };
    }),
  ];
}

/** Rejects multi-node clusters, because minikube's volumes are writable by non-root users only on the first node. */
export function requireOneNode({ nodes }: Pick<MinikubeOptions, "nodes">): void {
  if (nodes === 1) return;
  throw new EnvironmentError(
    `Members could not write to their volumes on any minikube node except the first, and ${nodes} nodes were requested.`,
    `Use one larger node (--target-option cpus=<number> memory=<size>), or --target kind --target-option nodes=${nodes}.`,
  );
}
