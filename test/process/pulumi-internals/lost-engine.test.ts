import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";

test("a program that logs ends once nothing reads its output, although it handles uncaught errors", async () => {
  const program = `
    import { exitWithEngine } from "./pulumi-internals/lost-engine.ts";
    exitWithEngine();
    process.on("uncaughtException", () => undefined);
    setInterval(() => process.stderr.write("progress"), 20);`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, PULUMI_NODEJS_ENGINE: "127.0.0.1:1" },
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stderr, "data");
  child.stderr.destroy();
  expect(await once(child, "exit")).toEqual([1, null]);
});
