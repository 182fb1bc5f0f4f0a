import { spawn } from "node:child_process";
import { once } from "node:events";
import { PassThrough } from "node:stream";
import { expect, test } from "vitest";
import { streamClosedSignal } from "../../../cli/terminal/pipes.ts";

/** Runs the command with a pipe that is closed before anything is written, as a quick `head` closes it. */
async function unread(stream: "stdout" | "stderr", ...words: string[]): Promise<{ code: number; other: string }> {
  const child = spawn(process.execPath, ["cli/orrery.js", ...words], { stdio: ["ignore", "pipe", "pipe"] });
  child[stream].destroy();
  let other = "";
  child[stream === "stdout" ? "stderr" : "stdout"].on("data", (chunk: Buffer) => {
    other += chunk;
  });
  const [code] = await once(child, "close");
  return { code, other };
}

test.each([["crd"], ["--help"], ["results", "--json"], ["kind", "--help"]])(
  "nobody reads the output of %s",
  async (...words) => {
    expect(await unread("stdout", ...words)).toEqual({ code: 0, other: "" });
  },
);

test("nobody reads the error: the exit code still tells", async () => {
  expect(await unread("stderr", "run", "nowhere.yaml")).toEqual({ code: 3, other: "" });
});

test("a view that goes on for ever is told that nobody reads it", () => {
  const output = new PassThrough();
  const gone = streamClosedSignal(output);
  expect(gone.aborted).toBe(false);
  output.emit("error", new Error("write EPIPE"));
  expect(gone.aborted).toBe(true);
});
