import { describe, expect, test } from "vitest";
import { execute } from "../../support/cli.ts";

/** Runs a host program that deploys or renders, in a process of its own. */
const runHost = (kind: string, ...behaviors: string[]) =>
  execute(process.execPath, ["test/support/program-host.ts", kind, ...behaviors]);

describe.each(["deployment", "render"])("during a %s", (kind) => {
  test.each(["throws", "rejects"])("a host that %s without a handler crashes", async (behavior) => {
    const { code, stdout, stderr } = await runHost(kind, behavior);
    expect({ code, stdout }).toEqual({ code: 1, stdout: "" });
    expect(stderr).toMatch(/Error: error of the host\n +at .*program-host\.ts/);
  });

  test("the host's handlers get only its own errors, and a program's error fails only that program", async () => {
    const { code, stdout, stderr } = await runHost(kind, "handles", "throws", "rejects", "patches", "fails");
    expect(code, stderr).toBe(0);
    expect(stderr).not.toMatch(/Warning|error of the host/);
    expect(stdout.trim().split("\n")).toEqual([
      "unhandledRejection: error of the host",
      "uncaughtExceptionMonitor: error of the host",
      "uncaughtException: error of the host",
      "sound: succeeded",
      expect.stringMatching(/^rejecting: .*error in apply/),
      expect.stringMatching(/^throwing: .*error in a timer/),
    ]);
  });
});
