import { existsSync } from "node:fs";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { TestProject } from "vitest/node";
import { run } from "../../toolchain/exec.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { condaClient } from "../../toolchain/install/conda.ts";
import { pythonPrograms } from "./python.ts";

const condaPackages = ["opentofu=1.11.5", "terraform-provider-aws=6.46.0"];
const pythonPackages = ["moto[server]==5.2.7", "awscli==1.46.3"];

export interface AwsTools {
  /** The folders that contain `tofu`, and `python` with moto and `aws`. */
  readonly path: readonly string[];
  /** The folder of the AWS provider's executable. */
  readonly provider: string;
}

declare module "vitest" {
  interface ProvidedContext {
    awsTools: AwsTools | null;
  }
}

/** Installs OpenTofu, its AWS provider, moto and the AWS CLI into the cache. They take about 2 GB. */
export default async function setup(project: TestProject): Promise<void> {
  const canIsolate = process.platform === "linux" && process.arch === "x64" && process.getuid?.() === 0;
  const client = canIsolate ? await condaClient("linux-x64", process.env) : undefined;
  if (client === undefined) {
    const reason = "the AWS emulator needs root on Linux x64, and micromamba, mamba or conda";
    if (process.env.ORRERY_REQUIRE_CLUSTER === "1") throw new Error(reason);
    process.stderr.write(`EKS tests are skipped: ${reason}\n`);
    project.provide("awsTools", null);
    return;
  }
  process.stderr.write(`preparing ${[...condaPackages, ...pythonPackages].join(", ")}\n`);
  const [prefix, python] = await Promise.all([installOpenTofu(client), pythonPrograms(pythonPackages)]);
  const version = condaPackages[1]?.split("=")[1] ?? "";
  const provider = join(prefix, "plugins/registry.terraform.io/hashicorp/aws", version, "linux_amd64");
  project.provide("awsTools", { path: [python, join(prefix, "bin")], provider });
}

async function installOpenTofu(client: string): Promise<string> {
  const prefix = join(
    OrreryHome.fromEnvironment().cache,
    "opentofu-tests",
    condaPackages.join("-").replaceAll("=", "-"),
  );
  const marker = join(prefix, "complete");
  if (existsSync(marker)) return prefix;
  await rm(prefix, { recursive: true, force: true });
  const channel = ["--override-channels", "--channel", "conda-forge"];
  await run(client, ["create", "--yes", "--prefix", prefix, ...channel, ...condaPackages]);
  await writeFile(marker, "");
  return prefix;
}
