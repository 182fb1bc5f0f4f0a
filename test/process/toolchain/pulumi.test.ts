import { existsSync } from "node:fs";
import { mkdir, stat, writeFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { exec } from "../../../toolchain/exec.ts";
import { installedKubernetesPlugin } from "../../../toolchain/installed-plugin.ts";
import { forgetReachability } from "../../../toolchain/network.ts";
import { pulumiEnvironment } from "../../../toolchain/pulumi.ts";
import type { ToolTable } from "../../../toolchain/tool-spec.ts";
import type { Tools } from "../../../toolchain/toolchain.ts";
import { temporaryFolder, temporaryHome, writeProgram } from "../../support/toolchain.ts";

const hasGo = (await exec("sh", ["-c", "command -v go"])).code === 0;
const program = "pulumi-resource-kubernetes";

beforeEach(() => {
  forgetReachability();
  vi.stubEnv("ORRERY_OFFLINE", "1");
});
afterEach(() => vi.unstubAllEnvs());

/**
 * Creates an Orrery home folder, a user's home folder with a stub pulumi, and tool definitions in which a small Go
 * program replaces the Kubernetes plugin.
 */
async function createFixture() {
  const home = await temporaryHome();
  const user = await temporaryFolder();
  const bin = join(user, "bin");
  const pulumi = await writeProgram(join(bin, "pulumi"), "echo v3.246.0");
  const sources = await temporaryFolder();
  await mkdir(join(sources, "plugin"));
  await writeFile(join(sources, "go.mod"), "module example.test/plugin\n\ngo 1.21\n");
  await writeFile(join(sources, "go.sum"), "");
  await writeFile(join(sources, "plugin/main.go"), "package main\n\nfunc main() {}\n");
  const table: ToolTable = {
    "kubernetes-plugin": {
      version: "4.34.2",
      programs: [program],
      build: [{ module: "", package: "./plugin", output: program }],
    },
  };
  const PATH = process.env.PATH ?? "";
  const tools: Tools = { path: () => pulumi, env: { PATH: `${bin}${delimiter}${PATH}` }, entries: [] };
  const environment = { ...process.env, HOME: user, PATH, PULUMI_HOME: "" };
  return { home, user, tools, options: { environment, table, sources } };
}

async function installPlugin(folder: string, version = "4.34.2"): Promise<string> {
  return await writeProgram(join(folder, "plugins", `resource-kubernetes-v${version}`, program), "");
}

/** Returns the plugin executable that pulumi would find on this PATH. */
function firstOnPath(path: string | undefined): string | undefined {
  return path
    ?.split(delimiter)
    .map((folder) => join(folder, program))
    .find((candidate) => existsSync(candidate));
}

describe("the Kubernetes plugin", () => {
  test("is the newest compatible version in Pulumi's plugin folder, and is added to PATH", async () => {
    const { home, user, tools, options } = await createFixture();
    for (const version of ["3.30.2", "4.9.1", "4.30.0", "5.0.0"]) await installPlugin(join(user, ".pulumi"), version);
    const path = await installPlugin(join(user, ".pulumi"), "4.31.0");
    const result = await pulumiEnvironment(home, tools, options);
    expect(result).toMatchObject({ pluginPath: path, pluginText: "4.31.0" });
    expect(firstOnPath(result.env.PATH)).toBe(path);
    expect(existsSync(home.tools)).toBe(false);
  });

  test("on the user's PATH takes precedence over plugin folders", async () => {
    const { home, user, tools, options } = await createFixture();
    await installPlugin(home.pulumi);
    const path = await writeProgram(join(user, "elsewhere", program), "");
    const PATH = `${dirname(path)}${delimiter}${options.environment.PATH}`;
    const result = await pulumiEnvironment(home, tools, { ...options, environment: { ...options.environment, PATH } });
    expect(result.pluginPath).toBe(path);
    expect(firstOnPath(result.env.PATH)).toBe(path);
  });

  test("leaves the Go caches alone if it is installed, because images are built with them", async () => {
    const { home, tools, options } = await createFixture();
    await installPlugin(home.pulumi);
    await mkdir(join(home.go, "build"), { recursive: true });
    await pulumiEnvironment(home, tools, { ...options, environment: { ...options.environment, GOCACHE: "" } });
    expect(existsSync(join(home.go, "build"))).toBe(true);
  });

  test("is ignored if its download is incomplete", async () => {
    const { home, user, options } = await createFixture();
    const path = await installPlugin(join(user, ".pulumi"));
    await writeFile(`${dirname(path)}.partial`, "");
    expect(await installedKubernetesPlugin(home, options.environment)).toBeUndefined();
  });

  test.skipIf(!hasGo)(
    "is built from source if it is not installed and cannot be downloaded, even with an older build on PATH",
    async () => {
      const { home, tools, options } = await createFixture();
      const earlier = await writeProgram(join(home.tools, "kubernetes-plugin-build-1", "bin", program), "");
      const PATH = `${dirname(earlier)}${delimiter}${options.environment.PATH}`;
      const environment = { ...options.environment, PATH };
      const result = await pulumiEnvironment(home, { ...tools, env: { PATH } }, { ...options, environment });
      expect(result.pluginText).toBe("built from source");
      expect(result.pluginPath).not.toBe(earlier);
      expect(firstOnPath(result.env.PATH)).toBe(result.pluginPath);
    },
    120_000,
  );
});

test("stores the state, passphrase and plugins in the Orrery home, and uses ORRERY_BACKEND_URL if it is set", async () => {
  const { home, tools, options } = await createFixture();
  await installPlugin(home.pulumi);
  const { env } = await pulumiEnvironment(home, tools, options);
  expect(env).toMatchObject({
    PULUMI_HOME: home.pulumi,
    PULUMI_BACKEND_URL: `file://${home.state}`,
    PULUMI_CONFIG_PASSPHRASE_FILE: home.passphrase,
    PULUMI_SKIP_UPDATE_CHECK: "true",
  });
  expect(env).not.toHaveProperty("PULUMI_SKIP_CHECKPOINTS");
  expect((await stat(home.passphrase)).mode & 0o777).toBe(0o600);
  const backend = "s3://stacks?region=eu-west-1";
  const shared = { ...options, environment: { ...options.environment, ORRERY_BACKEND_URL: backend } };
  expect((await pulumiEnvironment(home, tools, shared)).env.PULUMI_BACKEND_URL).toBe(backend);
});

test("does not pass the user's PULUMI_CONFIG_PASSPHRASE to pulumi, because it would override Orrery's passphrase", async () => {
  const { home, tools, options } = await createFixture();
  await installPlugin(home.pulumi);
  vi.stubEnv("PULUMI_CONFIG_PASSPHRASE", "");
  const { environment: _none, ...withProcess } = options;
  const { env } = await pulumiEnvironment(home, tools, withProcess);
  const childEnv = await exec("env", [], { env: { ...process.env, ...env } });
  expect(childEnv.stdout).toMatch(/^PULUMI_CONFIG_PASSPHRASE_FILE=/m);
  expect(childEnv.stdout).not.toMatch(/^PULUMI_CONFIG_PASSPHRASE=/m);
});
