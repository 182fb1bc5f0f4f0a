import type { TestProject } from "vitest/node";
import { clusterDown } from "../../local/cluster/index.ts";
import { hasDocker } from "../docker/engine.ts";
import { isExtended } from "./level.ts";
import { testHome } from "./runner/test-home.ts";

declare module "vitest" {
  interface ProvidedContext {
    docker: {
      readonly home: string;
      readonly cache: string;
      /** True if the tests run as root on Linux, in which case they can start a private Docker engine. */
      readonly isRoot: boolean;
      /** True if a Docker engine is running or can be started. */
      readonly isAvailable: boolean;
    };
  }
}

/** Provides an Orrery home for the Docker tests, and stops the shared cluster so that it does not compete for CPU. */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const { home, end } = await testHome();
  const isRoot = process.platform === "linux" && process.getuid?.() === 0;
  if (isRoot && isExtended) await clusterDown(home);
  project.provide("docker", { home: home.root, cache: home.cache, isRoot, isAvailable: isRoot || (await hasDocker()) });
  return end;
}
