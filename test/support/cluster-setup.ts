import type { TestProject } from "vitest/node";
import { buildImages } from "../../images/build.ts";
import { clusterUp, importImages } from "../../local/cluster/index.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import type { OrreryHome } from "../../toolchain/home.ts";
import { lineProgress, type Progress } from "../../toolchain/progress.ts";
import { pulumiEnvironment } from "../../toolchain/pulumi.ts";
import { imageTools, pulumiTools, resolveTools } from "../../toolchain/toolchain.ts";
import { testHome } from "./runner/test-home.ts";

interface Conformance {
  readonly image: string;
  /** A PATH that contains pulumi and its Kubernetes plugin. */
  readonly path: string;
}

declare module "vitest" {
  interface ProvidedContext {
    cluster: {
      readonly home?: string;
      readonly cache?: string;
      readonly reason?: string;
      readonly conformance?: Conformance;
    };
  }
}

/**
 * Starts one cluster for all cluster tests. If no cluster can run, the tests that need one are skipped and the reason
 * is printed. With ORRERY_REQUIRE_CLUSTER=1, they fail instead.
 */
export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const { home, end } = await testHome();
  const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
  let conformance: Conformance;
  try {
    await home.prepare();
    conformance = await prepare(home, progress);
  } catch (error) {
    await end();
    if (!(error instanceof EnvironmentError) || process.env.ORRERY_REQUIRE_CLUSTER === "1") {
      throw error;
    }
    process.stderr.write(`cluster tests are skipped: ${error.message}\n`);
    project.provide("cluster", { reason: error.message });
    return async () => {};
  }
  project.provide("cluster", { home: home.root, cache: home.cache, conformance });
  return end;
}

/** Starts the cluster and prepares the tools and the image that the tests share. */
async function prepare(home: OrreryHome, progress: Progress): Promise<Conformance> {
  await clusterUp(home, { progress });
  const pulumi = await pulumiEnvironment(home, await resolveTools(home, pulumiTools, { progress }), { progress });
  const tools = await resolveTools(home, imageTools, { progress });
  const [shell] = await buildImages(home, tools, ["shell"], { progress });
  if (shell === undefined) {
    throw new Error("the test image was not built");
  }
  await importImages(home, [shell]);
  return {
    image: shell.reference,
    path: pulumi.env.PATH ?? "",
  };
}
