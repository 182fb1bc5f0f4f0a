import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { describe, expect, onTestFinished, test } from "vitest";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { expectExecAndOpen } from "../support/member-access.ts";
import { createNotesProject } from "../support/notes-project.ts";

const timeout = 1_200_000;
const name = `tree-${process.pid}`;

const cli = (...args: string[]) => orrery(args, cluster.environment());
const exec = (...args: string[]) => cli("exec", "member-0", "-e", name, ...args);

async function createProject() {
  onTestFinished(() => removeStack(name, cluster.environment()), timeout);
  return await createNotesProject(name);
}

/** Interrupts a study when the load of its second run starts, and returns its exit code. */
async function interruptSecondRun(args: readonly string[]): Promise<number> {
  const env = { ...process.env, ...cluster.environment() };
  const child = spawn(process.execPath, ["cli/orrery.js", ...args], { env, stdio: ["ignore", "ignore", "pipe"] });
  let isSecondRun = false;
  createInterface(child.stderr).on("line", (line) => {
    isSecondRun ||= line.startsWith("run 2,");
    if (isSecondRun && line.includes("joined") && !child.killed) child.kill("SIGTERM");
  });
  const [code] = await once(child, "close");
  return code;
}

describeExtended("a program that is built from a working tree", () => {
  describe.skipIf(!cluster.available)("on the embedded cluster", { timeout }, () => {
    test("exec and open reach a member, exec also while it crashes, and --fresh empties its volume", async () => {
      const { file, results, build } = await createProject();
      await build("v1");
      expect(await cli("up", file)).toMatchObject({ code: 0 });
      await expectExecAndOpen({
        member: "member-0",
        path: "/version",
        options: ["-e", name],
        env: cluster.environment(),
      });
      expect(await exec("--container", "--", "node", "--version")).toMatchObject({ code: 0, stdout: "v1\n" });

      await exec("--", "sh", "-c", "echo garbage >> /data/notes; killall node");
      const logs = async () => (await cli("pods", "member-0", "-e", name)).stdout;
      await expect.poll(logs, { timeout: 120_000 }).toContain("damaged record: garbage");
      const fresh = ["run", file, "--fresh", "--results", results];
      expect(await cli(...fresh, "--set", "network.image={files: {/node: ./missing}}")).toMatchObject({ code: 3 });
      expect(await exec("--", "cat", "/data/notes")).toMatchObject({ code: 0, stdout: "garbage\n" });

      const { code, stdout, stderr } = await cli(...fresh);
      expect(code, stdout + stderr).toBe(0);
      expect(await exec("--", "grep", "-c", "garbage", "/data/notes")).toMatchObject({ code: 1, stdout: "0\n" });
    });

    test("an interrupted card starts again after a rebuild, and --keep-failed keeps the failed network", async () => {
      const { file, results, build } = await createProject();
      const check = ["check", file, "--only", "restart-one", "--keep-failed", "--results", results, "--json"];
      await build("v1");
      expect(await interruptSecondRun(check)).toBe(130);
      expect(await exec("--", "touch", "/data/of-v1")).toMatchObject({ code: 0 });

      await build("v2", { isBad: true });
      const { code, stdout, stderr } = await cli(...check);
      expect(stderr).toMatch(/starting from scratch.*the image custom__node\S+ changed.*\nrun 1, [^\n]*no-fault/s);
      expect(code, stderr).toBe(1);
      expect(JSON.parse(stdout).kept).toBe(`${name}-local`);
      expect(stderr).toContain(`orrery destroy ${name}-local`);
      expect((await cli(...check)).stderr).toContain("is already deployed");
      expect(await exec("--", "ls", "/data")).toMatchObject({ stdout: "notes\n" });
    });

    test("bisect finds the first of five versions that damages its data, and spares the user's network", async () => {
      const { file, results, build } = await createProject();
      await build("v0");
      expect(await cli("up", file)).toMatchObject({ code: 0 });
      const images: string[] = [];
      for (const number of [1, 2, 3, 4, 5]) {
        const program = await build(`v${number}`, { isBad: number >= 4, output: `build/v${number}` });
        images.push(`{files: {/usr/local/bin/node: ${program}}}`);
      }
      const versions = [`--good=${images[0]}`, `--bad=${images[4]}`, `--candidates=${images.join()}`];
      const { code, stdout, stderr } = await cli(
        "bisect",
        "--parallel=3",
        file,
        "--fails",
        ...versions,
        "--results",
        results,
        "--json",
      );
      onTestFinished(() => removeStack(`${name}-bisect`, cluster.environment()), timeout);
      expect(code, stderr).toBe(1);
      // A good version follows the fifth in the first slot, and would not start on its data.
      expect(JSON.parse(stdout)).toMatchObject({ outcome: "found", among: [images[3]] });
      expect(stdout).not.toContain('"outcome": "invalid"');
      expect(await exec("--container", "--", "node", "--version")).toMatchObject({ stdout: "v0\n" });
      expect((await cli("pods", "-e", `${name}-bisect`)).stderr).toContain("has no pods");
    });
  });
});
