import { PassThrough } from "node:stream";
import { describe, expect, test, vi } from "vitest";
import { readCommands } from "../../../cli/kv/prompt.ts";

/** A prompt whose commands answer their words; `wait` answers when it is told to, and `fail` fails. */
function open({ terminal }: { readonly terminal: boolean }) {
  const input = new PassThrough();
  const output = new PassThrough();
  const errors = new PassThrough();
  const waiting = Promise.withResolvers<string>();
  const carriedOut: string[][] = [];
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
      carriedOut.push([...words]);
      if (words[0] === "fail") throw new Error("it failed");
      if (words[0] !== "wait") return words.join("|");
      signal.addEventListener("abort", () => waiting.reject(signal.reason));
      return await waiting.promise;
    },
  );
  return { input, texts, carriedOut, failures, answer: waiting.resolve };
}

describe("lines from a pipe", () => {
  test("are carried out in order without a prompt; what fails ends nothing and is counted", async () => {
    const { input, texts, failures } = open({ terminal: false });
    input.end(`put a 1\nfail\n\nput b "two words" ''\nget b`);
    expect(await failures).toBe(1);
    expect(texts).toEqual({ output: "put|a|1\nput|b|two words|\nget|b\n", errors: "it failed\n" });
  });

  test("one with & is not waited for until the end", async () => {
    const { input, texts, failures, answer } = open({ terminal: false });
    input.end("wait &\nget a\n");
    await vi.waitFor(() => expect(texts.output).toBe("get|a\n"));
    answer("done");
    expect(await failures).toBe(0);
    expect(texts.output).toBe("get|a\nwait: done\n");
  });

  test("those after exit are not carried out", async () => {
    const { input, carriedOut, failures } = open({ terminal: false });
    input.end("get a\nexit\nget b\n");
    await failures;
    expect(carriedOut).toEqual([["get", "a"]]);
  });
});

describe("at a terminal", () => {
  const keys = { interrupt: "\x03", end: "\x04", up: "\x1b[A", tab: "\t" };

  test("Ctrl-C ends the command that is under way, and clears the line where there is none", async () => {
    const { input, texts, carriedOut, failures } = open({ terminal: true });
    input.write("wait\r");
    await vi.waitFor(() => expect(carriedOut).toHaveLength(1));
    input.write(keys.interrupt);
    await vi.waitFor(() => expect(texts.errors).toBe("canceled\n"));
    input.write(`delete everything${keys.interrupt}get a\r`);
    await vi.waitFor(() => expect(texts.output).toContain("get|a\n"));
    input.write(keys.end);
    await failures;
    expect(carriedOut).toEqual([["wait"], ["get", "a"]]);
  });

  test("the line before comes back, and words are completed", async () => {
    const { input, carriedOut, failures } = open({ terminal: true });
    input.write("put a 1\r");
    await vi.waitFor(() => expect(carriedOut).toHaveLength(1));
    input.write(`${keys.up}\r`);
    await vi.waitFor(() => expect(carriedOut).toHaveLength(2));
    input.write(`ge${keys.tab}`);
    input.write(`b\r${keys.end}`);
    await failures;
    expect(carriedOut).toEqual([
      ["put", "a", "1"],
      ["put", "a", "1"],
      ["get", "b"],
    ]);
  });
});
