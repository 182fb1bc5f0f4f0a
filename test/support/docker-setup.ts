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
      /** True for root on Linux, who can start a private engine. */
      readonly isRoot: boolean;
      /** True if an engine is running or can be started. */
      readonly isAvailable: boolean;
    };
  }
}

/** Provides a home for the tests that run clusters in Docker, and stops the shared cluster, which would use their CPU. */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const { home, end } = await testHome();
  const isRoot = process.platform === "linux" && process.getuid?.() === 0;
  if (isRoot && isExtended) await clusterDown(home);
  project.provide("docker", { home: home.root, cache: home.cache, isRoot, isAvailable: isRoot || (await hasDocker()) });
  return end;
}
