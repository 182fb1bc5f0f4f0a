import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { withoutNpmVariables } from "../support/packed-package.ts";
import { codeBlocksOf } from "../support/page-blocks.ts";
import { openShell, removeStack, type Shell } from "../support/shell.ts";

const hourMs = 3_600_000;

/** Replaces figures with their units, and all white space, so that two runs of an experiment have the same text. */
const withoutFigures = (text: string): string =>
  text.replaceAll(/\d[\d,.]*( (ms|s|min|%)(?!\w))?/g, "#").replaceAll(/\s+/g, " ");

/** Runs the commands in order, with the committed checkout for GitHub and the stack `local` for `kind`. */
describe.skipIf(!cluster.available)("the README", { timeout: hourMs }, () => {
  const blocks = codeBlocksOf("README.md", "sh");
  let folder: string;
  let inShell: Shell;

  /** Returns the output of each command of the next block, and prints its duration for the README's figures. */
  async function runNextBlock(): Promise<string[]> {
    const outputs: string[] = [];
    for (const command of (blocks.shift() ?? "false").trim().split("\n")) {
      const startMs = performance.now();
      const substituted = command
        .replace("https://github.com/OWNER/orrery", `${process.cwd()} orrery`)
        .replace("github:OWNER/orrery", `git+file://${folder}/orrery`)
        .replace("init kind", "init local")
        .replace("npm test", `ORRERY_CACHE=${folder}/cache npm test`); // It would wait for the lock that this test holds.
      outputs.push(await inShell(substituted));
      console.log(`${Math.round((performance.now() - startMs) / 1000)} s: ${command}`);
    }
    return outputs;
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-readme-"));
    const ofRunner = Object.keys(process.env).filter((name) => name.startsWith("ORRERY_TEST_"));
    const env = { ...cluster.environment(), ...Object.fromEntries(ofRunner.map((name) => [name, undefined])) };
    inShell = openShell(folder, join(folder, "variables"), withoutNpmVariables(env));
  });

  afterAll(async () => {
    await inShell(removeStack);
    await rm(folder, { recursive: true, force: true });
  }, 600_000);

  test("gets a verdict and passes the tests in a fresh clone", async () => {
    const [, started, tested] = await runNextBlock();
    expect(started).toMatch(/^PASS[:,] /m);
    expect(tested).toMatch(/\d+ passed, 0 failed/);
  });

  test("gets the verdict that it shows from `pulumi up`, apart from the figures", async () => {
    await runNextBlock();
    await writeFile(join(folder, "testnet/testnet.yaml"), codeBlocksOf("README.md", "yaml").join(""));
    const [updated = "", reported = ""] = (await runNextBlock()).slice(-2);
    const [shown = ""] = codeBlocksOf("README.md", "text");
    const parts = shown.split(/…|\n/).map((part) => withoutFigures(part).trim());
    expect(parts.length).toBeGreaterThan(5);
    expect(
      parts.filter((part) => !withoutFigures(reported).includes(part)),
      reported,
    ).toEqual([]);
    expect(withoutFigures(updated)).toContain(parts[0]);
  });

  test("shows a program whose gate opens after a pass", async () => {
    await writeFile(join(folder, "testnet/index.mts"), codeBlocksOf("README.md", "ts").join(""));
    await inShell("pulumi up");
    expect(JSON.parse(await inShell("pulumi stack output --json"))).toMatchObject({
      verdict: "pass",
      release: "1.4.0",
    });
  });

  test("gets a report card in the same folder", async () => {
    const [, card] = await runNextBlock();
    expect(card).toMatch(/^PASS[:,] .*3 passed, 0 failed/m);
    expect(blocks).toEqual([]);
  });
});
