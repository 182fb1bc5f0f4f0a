import { spawn } from "node:child_process";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { streamClosedSignal } from "../../../../cli/terminal/pipes.ts";

/** Runs the command with one output pipe closed before anything is written, as if `head` had already exited. */
async function runWithClosedPipe(
  stream: "stdout" | "stderr",
  ...args: string[]
): Promise<{ code: number; other: string }> {
  const child = spawn(process.execPath, ["cli/orrery.js", ...args], { stdio: ["ignore", "pipe", "pipe"] });
  child[stream].destroy();
  let other = "";
  child[stream === "stdout" ? "stderr" : "stdout"].on("data", (chunk: Buffer) => {
    other += chunk;
  });
  const [code] = await once(child, "close");
  return { code, other };
}

test.each([["crd"], ["--help"], ["results", "--json"], ["kind", "--help"]])(
  "`orrery %s` exits cleanly if its standard output is closed",
  async (...args) => {
    expect(await runWithClosedPipe("stdout", ...args)).toEqual({ code: 0, other: "" });
  },
);

test("a failing command keeps its exit code if its standard error is closed", async () => {
  expect(await runWithClosedPipe("stderr", "run", "nowhere.yaml")).toEqual({ code: 3, other: "" });
});

test("streamClosedSignal aborts when a write to the stream fails with EPIPE", () => {
  const output = new PassThrough();
  const closed = streamClosedSignal(output);
  expect(closed.aborted).toBe(false);
  output.emit("error", new Error("write EPIPE"));
  expect(closed.aborted).toBe(true);
});
