import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { compilerFlags } from "../../toolchain/go-build.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { tools } from "../../toolchain/versions.ts";
import { execute } from "../support/cli.ts";
import { describeExtended } from "../support/extended.ts";
import { goEnvironment } from "../support/go.ts";

/** The tests of the parts that are not TypeScript, by their own runners; compiled into the user's tool cache. */
const home = OrreryHome.fromEnvironment();

/** With empty caches, compiling takes minutes. */
const timeout = 1_800_000;

const cargoTest =
  (node: string) =>
  async ({ signal }: TestContext) => {
    const target = process.env.CARGO_TARGET_DIR ?? join(home.cache, "cargo", node);
    const { code, stdout, stderr } = await execute("cargo", ["test", "--locked", "--quiet"], {
      cwd: join("nodes", node),
      env: { CARGO_TARGET_DIR: target },
      signal,
    });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/test result: ok\. [1-9]/);
  };

const goTest =
  (cwd: string, packages: readonly string[], flags = compilerFlags({})) =>
  async ({ signal }: TestContext) => {
    const args = ["test", "-count=1", ...flags, ...packages];
    const { code, stdout, stderr } = await execute("go", args, { cwd, env: goEnvironment, signal });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout.match(/^ok\s/gm)).toHaveLength(packages.length);
  };

test("nodes/fault-agent: cargo test", { timeout }, cargoTest("fault-agent"));
test("nodes/mesh: cargo test", { timeout }, cargoTest("mesh"));
test("the agent of quorum nodes: go test", { timeout }, goTest("nodes/quorum", ["./agent"]));

// With empty caches on a slow machine, these three would take the fixed set past CI's 90 minutes.
describeExtended("programs that take long to compile", () => {
  const clusterPrograms = ["./cmd/network-policy", "./cmd/volume-provisioner"];
  const clusterFlags = tools.kubernetes.build.flatMap(compilerFlags);
  test("nodes/kv: cargo test", { timeout }, cargoTest("kv"));
  test("the cluster's own programs: go test", { timeout }, goTest("toolchain", clusterPrograms, clusterFlags));
  test("the member of a DHT network: go test", { timeout }, goTest("nodes/dht", ["."]));
});

test("the workflows: actionlint", { timeout }, async ({ signal }) => {
  const folder = ".github/workflows";
  const files = (await readdir(folder)).map((name) => resolve(folder, name));
  expect(files.length).toBeGreaterThan(1);
  const options = { cwd: "test/tools", env: goEnvironment, signal };
  const { code, stdout, stderr } = await execute("go", ["tool", "actionlint", ...files], options);
  expect(code, stdout + stderr).toBe(0);
});
