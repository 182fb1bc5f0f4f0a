import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { runPulumi } from "../../../../../engine/network/pulumi/pulumi-command.ts";
import { translatePulumiError } from "../../../../../engine/network/pulumi/pulumi-errors.ts";
import { ExperimentStack } from "../../../../../engine/network/pulumi/stack.ts";
import { EnvironmentError } from "../../../../../schema/errors.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { fakeTool } from "../../../../support/stubs/fake-tool.ts";

/** If a program throws, Pulumi 3.246 prints the partial plan to standard output and the error to standard error. */
const plan = "Previewing update (kv-local):\n+ pulumi:pulumi:Stack: (create)\n";
const reason =
  "error: Images that were never built on this machine: packages__etcd-server.\n  `npx orrery up` builds them.\n";

test("a failed preview reports the cause, and states that nothing was changed", async () => {
  const answer = (stdout: string) => [{ code: 0, stdout, stderr: "" }];
  const folder = await fakeHome();
  await fakeTool(folder, "pulumi", [
    { pattern: "version", answers: answer("v3.246.0\n") },
    { pattern: "preview*", answers: [{ code: 255, stdout: plan, stderr: reason }] },
    { pattern: "*", answers: answer("{}") },
  ]);
  const stack = await ExperimentStack.open(
    "kv-local",
    { env: {}, pluginText: "official" },
    createReporter(() => {}),
  );
  const signals = { command: new AbortController().signal, children: new AbortController().signal };
  const cluster = { name: "local", context: "none", kubeconfig: "/none" };
  const failure = await stack?.preview(cluster, {} as never, {}, signals).catch((error: unknown) => error);
  expect(failure).toBeInstanceOf(EnvironmentError);
  expect(String(failure)).toBe(
    `EnvironmentError: pulumi preview of stack kv-local failed\n${reason}  Nothing was changed.`,
  );
});

test("the error names the signal if the Pulumi process is killed", async () => {
  const folder = await fakeHome();
  await writeFile(join(folder, "pulumi"), "#!/bin/sh\nkill -KILL $$\n", { mode: 0o755 });
  await expect(runPulumi({ env: {} }, ["stack", "ls"])).rejects.toThrow("pulumi was killed by SIGKILL");
});

test("a Pulumi error about an unwritable file is reworded to match Orrery's other file system errors", () => {
  const message = "error: saving stack config: open /p/stacks/Pulumi.kv-local.yaml: read-only file system";
  expect(translatePulumiError("kv-local", new Error(message))).toMatchObject({
    what: "/p/stacks/Pulumi.kv-local.yaml cannot be opened: the file system is read-only (EROFS).",
  });
});
