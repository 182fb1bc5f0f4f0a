import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { compilerFlags } from "../../toolchain/go-build.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { tools } from "../../toolchain/versions.ts";
import { execute } from "../support/cli.ts";
import { goEnvironment } from "../support/go.ts";

/** The tests of the parts that are not TypeScript, by their own runners; compiled into the user's tool cache. */
const home = OrreryHome.fromEnvironment();

/** With empty caches, compiling takes minutes. */
const timeout = 1_800_000;

test.for(["kv", "fault-agent", "mesh"])("nodes/%s: cargo test", { timeout }, async (node, { signal }) => {
  const target = process.env.CARGO_TARGET_DIR ?? join(home.cache, "cargo", node);
  const { code, stdout, stderr } = await execute("cargo", ["test", "--locked", "--quiet"], {
    cwd: join("nodes", node),
    env: { CARGO_TARGET_DIR: target },
    signal,
  });
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/test result: ok\. [1-9]/);
});

test("the cluster's own programs: go test", { timeout }, async ({ signal }) => {
  const tested = ["network-policy", "volume-provisioner"];
  const flags = tools.kubernetes.build.flatMap(compilerFlags);
  const { code, stdout, stderr } = await execute(
    "go",
    ["test", "-count=1", ...flags, ...tested.map((program) => `./cmd/${program}`)],
    {
      cwd: "toolchain",
      env: goEnvironment,
      signal,
    },
  );
  expect(code, stdout + stderr).toBe(0);
  expect(stdout.match(/^ok\s/gm)?.length).toBeGreaterThan(1);
});

test.for([
  ["the agent of quorum nodes", "nodes/quorum", "./agent"],
  ["the member of a DHT network", "nodes/dht", "."],
] as const)("%s: go test", { timeout }, async ([, cwd, packages], { signal }) => {
  const { code, stdout, stderr } = await execute("go", ["test", "-count=1", ...compilerFlags({}), packages], {
    cwd,
    env: goEnvironment,
    signal,
  });
  expect(code, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^ok\s/m);
});

test("the workflows: actionlint", { timeout }, async ({ signal }) => {
  const folder = ".github/workflows";
  const files = (await readdir(folder)).map((name) => resolve(folder, name));
  expect(files.length).toBeGreaterThan(1);
  const options = { cwd: "test/tools", env: goEnvironment, signal };
  const { code, stdout, stderr } = await execute("go", ["tool", "actionlint", ...files], options);
  expect(code, stdout + stderr).toBe(0);
});
