import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ClusterStack } from "../../../../cli/eks/cluster-stack.ts";
import { createConsole } from "../../../../cli/terminal/console.ts";
import { fakeHome, fakePulumi } from "../../../support/stubs/fake-pulumi.ts";
import { fakeTool } from "../../../support/stubs/fake-tool.ts";
import { writeProgram } from "../../../support/toolchain.ts";

function openStack(folder: string, command = new AbortController().signal): ClusterStack {
  const console = createConsole(true);
  const session = { console, reporter: console, signals: { command, children: new AbortController().signal } };
  return new ClusterStack("orrery", { env: {}, pluginText: "", folder }, session);
}

/** Writes a `pulumi` whose first import is rejected, because a process that has exited holds the lock. */
function lockedPulumi(folder: string, host: string) {
  const success = { code: 0, stdout: "{}", stderr: "" };
  const locked = { code: 255, stdout: "", stderr: `error: created by user@${host} (pid ${spawnSync("true").pid})` };
  return fakeTool(folder, "pulumi", [
    { pattern: "stack import *", answers: [locked, success] },
    { pattern: "*", answers: [success] },
  ]);
}

describe("a cluster stack", () => {
  test("does not repeat the Ctrl-C that pulumi has received from the terminal", async () => {
    const folder = await fakeHome();
    await writeProgram(join(folder, "pulumi"), "touch started; until [ -e released ]; do sleep 0.05; done");
    const command = new AbortController();
    const deletion = openStack(folder, command.signal).destroy();
    await expect.poll(() => existsSync(join(folder, "started")), { timeout: 60_000 }).toBe(true);
    command.abort();
    await Promise.all([expect(deletion).resolves.toBeUndefined(), writeFile(join(folder, "released"), "")]);
  });

  test("does not overwrite a state that another command has changed", async () => {
    const folder = await fakeHome();
    const changes = await fakePulumi(folder, { deployment: { resources: ["new"] } });
    await expect(openStack(folder).replaceState({ deployment: {} }, {})).rejects.toThrow("Another command has changed");
    expect(await changes()).toEqual([]);
  });

  test("removes a stale lock of a remote backend", async () => {
    const folder = await fakeHome();
    const calls = await lockedPulumi(folder, hostname());
    await openStack(folder).replaceState({}, {});
    expect((await calls()).map((line) => line.split(" --")[0])).toEqual([
      "stack export",
      "stack import",
      "cancel",
      "stack import",
    ]);
  });

  test("keeps the lock of another machine, and says how to remove it", async () => {
    const folder = await fakeHome();
    await lockedPulumi(folder, "elsewhere");
    await expect(openStack(folder).replaceState({}, {})).rejects.toThrow(/pulumi -C .*eks cancel -s orrery/);
  });
});
