import { PassThrough } from "node:stream";
import { describe, expect, test, vi } from "vitest";
import { readCommands } from "../../../../cli/kv/prompt.ts";

/** Opens a prompt whose commands echo their words. `wait` blocks until `answer` is called, and `fail` throws. */
function open({ terminal }: { readonly terminal: boolean }) {
  const input = new PassThrough();
  const output = new PassThrough();
  const errors = new PassThrough();
  const waiting = Promise.withResolvers<string>();
  const executed: string[][] = [];
  const texts = { output: "", errors: "" };
  output.on("data", (chunk) => {
    texts.output += chunk;
  });
  errors.on("data", (chunk) => {
    texts.errors += chunk;
  });
  const failures = readCommands(
    { input, output, errors, terminal, words: ["put", "get"], signal: new AbortController().signal },
    async (words, { signal }) => {
      executed.push([...words]);
      if (words[0] === "fail") throw new Error("it failed");
      if (words[0] !== "wait") return words.join("|");
      signal.addEventListener("abort", () => waiting.reject(signal.reason));
      return await waiting.promise;
    },
  );
  return { input, texts, executed, failures, answer: waiting.resolve };
}

describe("with piped input, the prompt", () => {
  test("executes lines in order without printing a prompt, and counts failures without stopping", async () => {
    const { input, texts, failures } = open({ terminal: false });
    input.end(`put a 1\nfail\n\nput b "two words" ''\nget b`);
    expect(await failures).toBe(1);
    expect(texts).toEqual({ output: "put|a|1\nput|b|two words|\nget|b\n", errors: "it failed\n" });
  });

  test("runs a line that ends with & in the background, and waits for it before exiting", async () => {
    const { input, texts, failures, answer } = open({ terminal: false });
    input.end("wait &\nget a\n");
    await vi.waitFor(() => expect(texts.output).toBe("get|a\n"));
    answer("done");
    expect(await failures).toBe(0);
    expect(texts.output).toBe("get|a\nwait: done\n");
  });

  test("does not execute lines after `exit`", async () => {
    const { input, executed, failures } = open({ terminal: false });
    input.end("get a\nexit\nget b\n");
    await failures;
    expect(executed).toEqual([["get", "a"]]);
  });
});

describe("in a terminal", () => {
  const keys = { interrupt: "\x03", end: "\x04", up: "\x1b[A", tab: "\t" };

  test("Ctrl-C cancels the running command, or clears the line if no command is running", async () => {
    const { input, texts, executed, failures } = open({ terminal: true });
    input.write("wait\r");
    await vi.waitFor(() => expect(executed).toHaveLength(1));
    input.write(keys.interrupt);
    await vi.waitFor(() => expect(texts.errors).toBe("canceled\n"));
    input.write(`delete everything${keys.interrupt}get a\r`);
    await vi.waitFor(() => expect(texts.output).toContain("get|a\n"));
    input.write(keys.end);
    await failures;
    expect(executed).toEqual([["wait"], ["get", "a"]]);
  });

  test("the up arrow recalls the previous line, and Tab completes a command", async () => {
    const { input, executed, failures } = open({ terminal: true });
    input.write("put a 1\r");
    await vi.waitFor(() => expect(executed).toHaveLength(1));
    input.write(`${keys.up}\r`);
    await vi.waitFor(() => expect(executed).toHaveLength(2));
    input.write(`ge${keys.tab}`);
    input.write(`b\r${keys.end}`);
    await failures;
    expect(executed).toEqual([
      ["put", "a", "1"],
      ["put", "a", "1"],
      ["get", "b"],
    ]);
  });
});
