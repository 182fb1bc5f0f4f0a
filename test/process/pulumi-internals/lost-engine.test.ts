import { spawn } from "node:child_process";
import { once } from "node:events";
import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";

/** Starts a program that prints its progress and, like the SDK, handles uncaught errors. */
async function startProgram() {
  const engine = new Server();
  const port = await promisify(engine.bindAsync.bind(engine))("127.0.0.1:0", ServerCredentials.createInsecure());
  onTestFinished(() => engine.forceShutdown());
  const program = `
    import { exitWithEngine } from "./pulumi-internals/lost-engine.ts";
    exitWithEngine();
    process.on("uncaughtException", () => undefined);
    setInterval(() => process.stderr.write("progress"), 20);
    setTimeout(() => console.log("still running"), 2_500);`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    env: { ...process.env, PULUMI_NODEJS_ENGINE: `127.0.0.1:${port}` },
  });
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stderr, "data");
  return { engine, child, exited: once(child, "exit") };
}

test("a program ends once nothing reads its output", async () => {
  const { child, exited } = await startProgram();
  child.stderr.destroy();
  expect(await exited).toEqual([1, null]);
});

test("a program runs as long as its engine listens, and then ends", async () => {
  const { engine, child, exited } = await startProgram();
  expect(String(await Promise.race([once(child.stdout, "data"), exited]))).toContain("still running");
  engine.forceShutdown();
  expect(await exited).toEqual([1, null]);
});
