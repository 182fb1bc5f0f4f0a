import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { ExperimentStack } from "../../../../engine/network/pulumi/stack.ts";
import { fakeHome } from "../../../support/stubs/fake-pulumi.ts";
import { writeProgram } from "../../../support/toolchain.ts";

test("Pulumi survives SIGHUP from its terminal, and inherits the configured PATH", async () => {
  const folder = await fakeHome();
  const hangUp = `kill -HUP $$; printf '[{"name":"%s"}]' "\${PATH%%:*}"`;
  await writeProgram(join(folder, "pulumi"), `case "$*" in version*) echo v3.246.0 ;; *) ${hangUp} ;; esac`);
  expect(await ExperimentStack.names({ env: {}, pluginText: "" })).toEqual([folder]);
});

test.each(["SIGINT", "SIGTERM", "SIGHUP"] as const)("%s lets a command shut down gracefully", async (signal) => {
  const script = `
    import { interruptSignals } from "./cli/terminal/interrupt.ts";
    const { command, children } = interruptSignals();
    const wait = setInterval(() => {}, 1000);
    command.addEventListener("abort", () => {
      clearInterval(wait);
      process.stdout.write(String(children.aborted || "children follow"));
    });
    process.stdout.write("ready ");`;
  const child = spawn(process.execPath, ["--input-type=module", "-e", script], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => {
    if (output === "") child.kill(signal);
    output += chunk;
  });
  expect(await once(child, "close")).toEqual([0, null]);
  expect(output).toBe("ready children follow");
});

test("a command stops if the shell that npx started for it is terminated", async () => {
  const command = [process.execPath, "cli/orrery.js", "ui", "--no-open", "--results", await fakeHome()];
  const shell = spawn("sh", ["-c", '"$@"; exit', "sh", ...command], {
    env: { ...process.env, npm_lifecycle_script: "'orrery'" },
    stdio: ["ignore", "pipe", "ignore"],
    detached: true,
  });
  let isClosed = false;
  onTestFinished(() => void (isClosed || process.kill(-Number(shell.pid), "SIGKILL")));
  await once(shell.stdout, "data");
  shell.kill("SIGTERM");
  // The pipe closes only when the command, which inherited it, has exited too.
  expect(await once(shell, "close")).toEqual([null, "SIGTERM"]);
  isClosed = true;
});
