/** Runs the Rust and Go tests with their own runners. Build output goes to the tool cache. */
import { join } from "node:path";
import { expect, type TestContext } from "vitest";
import { OrreryHome } from "../../toolchain/home.ts";
import { compilerFlags } from "../../toolchain/install/go-build.ts";
import { execute } from "./cli.ts";
import { goEnvironment } from "./go.ts";

const home = OrreryHome.fromEnvironment();

/** A compiled test program that hangs is ended with its child processes, so that it cannot use up the time of CI. */
const limitedRunner =
  'target."cfg(target_os = \\"linux\\")".runner = ["timeout", "--verbose", "--kill-after=10", "300"]';

export const cargoTest =
  (node: string) =>
  async ({ signal }: TestContext) => {
    const target = process.env.CARGO_TARGET_DIR ?? join(home.cache, "cargo", node);
    const { code, stdout, stderr } = await execute("cargo", ["test", "--locked", "--config", limitedRunner], {
      cwd: join("nodes", node),
      env: { CARGO_TARGET_DIR: target },
      signal,
    });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/test result: ok\. [1-9]/);
  };

export const goTest =
  (cwd: string, packages: readonly string[], flags = compilerFlags({})) =>
  async ({ signal }: TestContext) => {
    const args = ["test", "-count=1", ...flags, ...packages];
    const { code, stdout, stderr } = await execute("go", args, { cwd, env: goEnvironment, signal });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout.match(/^ok\s/gm)).toHaveLength(packages.length);
  };
