import { readFileSync } from "node:fs";
import { PassThrough } from "node:stream";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { exitMarker, probeFunction } from "../../../../schema/run/connector-protocol.ts";
import { readLines } from "../../../../workloads/core/program/pipes.ts";
import { ProgramLog } from "../../../../workloads/core/program/program-log.ts";
import { ProgramSession } from "../../../../workloads/core/program/program-session.ts";

type Message = { readonly id?: number; readonly call?: string; readonly cancel?: number; readonly protocol?: number };

/** Starts a session with a simulated program, which answers the greeting and the probes unless `handle` returns true. */
async function startSession(handle: (message: Message, write: (line: unknown) => void) => unknown = () => false) {
  const pipes = { input: new PassThrough(), output: new PassThrough(), log: new PassThrough(), close: vi.fn() };
  const write = (line: unknown) =>
    void pipes.output.write(`${typeof line === "string" ? line : JSON.stringify(line)}\n`);
  const received: Message[] = [];
  const onLine = (line: string): void => {
    const message: Message = JSON.parse(line);
    received.push(message);
    if (handle(message, write) === true) return;
    if (message.protocol !== undefined) write({ protocol: 1 });
    if (message.call === probeFunction) write({ id: message.id, error: "unknown", code: "unknown_function" });
  };
  readLines(pipes.input, 2 ** 20, onLine, () => expect.unreachable());
  const session = new ProgramSession(async () => pipes, { worker: 0, workers: 1, conductor: false });
  await vi.advanceTimersByTimeAsync(1);
  return { session, pipes, write, received };
}

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe("a session with a connector program", () => {
  test("matches answers that arrive out of order, and keeps the digits of large integers", async () => {
    const { session, write } = await startSession();
    const answers = Promise.all([session.call({ call: "a" }, 1_000), session.call({ call: "b" }, 1_000)]);
    write('{"id":2,"result":18446744073709551615,"error":null,"transaction":""}');
    write({ id: 1, error: "full", noEffect: true, transaction: "0xab" });
    expect(await answers).toMatchObject([
      { error: "full", noEffect: true, transaction: "0xab" },
      { result: 18446744073709551615n, transaction: undefined },
    ]);
  });

  test("cancels a call at its timeout, and accepts the late answer", async () => {
    const { session, write, received } = await startSession();
    const answer = session.call({ call: "put" }, 1_000);
    await vi.advanceTimersByTimeAsync(9_000);
    expect(await answer).toMatchObject({ code: "timeout" });
    expect(received).toContainEqual({ cancel: 1 });
    write({ id: 1, error: "canceled" });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(session.report(0).failure).toBeUndefined();
  });

  test("fails if a canceled call is never answered, although probes are", async () => {
    const { session, pipes } = await startSession();
    void session.call({ call: "put" }, 1_000);
    await vi.advanceTimersByTimeAsync(11_500);
    expect(session.report(0).failure).toMatch(/^hung in a call of "put"/);
    expect(pipes.close).toHaveBeenCalled();
    expect(await session.call({ call: "put" }, 1_000)).toMatchObject({ code: "connector_failed" });
  });

  test("fails if the answers fall further and further behind", async () => {
    const { session } = await startSession(({ id }, write) => {
      if (id !== undefined) setTimeout(() => write({ id, result: null }), 100 * id);
      return id !== undefined;
    });
    await vi.advanceTimersByTimeAsync(30_000);
    expect(session.report(0).failure).toMatch(/^ran out of CPU or of threads/);
  });

  test("fails if the program never answers the greeting", async () => {
    const { session } = await startSession(() => true);
    await vi.advanceTimersByTimeAsync(61_000);
    await session.started;
    expect(session.report(0).failure).toMatch(/within 60 s, or did not flush it/);
  });

  test("fails if the program speaks another version", async () => {
    const { session } = await startSession((_, write) => write({ protocol: 2 }) ?? true);
    expect(session.report(0).failure).toBe('did not start with {"protocol": 1}: {"protocol":2}');
  });

  test("quotes a log line that precedes the first message, with the remedy", async () => {
    const { session } = await startSession((_, write) => write({ msg: "starting" }) ?? true);
    expect(session.report(0).failure).toMatch(/logs belong on the standard error: \{"msg":"starting"\}$/);
  });

  test.each([
    [{ id: 1 }, /malformed answer, in which `result` and `error` are both missing/],
    [{ id: "1", result: 1 }, /malformed answer, in which `id` is not an integer/],
    [{ id: 1, error: "full", noEffect: "yes" }, /in which `noEffect` is not true or false/],
    [{ id: 1, result: 1, transaction: [171] }, /in which `transaction` is not a string or an integer/],
    [{ id: 1, result: "0xab", error: {} }, /in which `error` is not a message, and `result` is set too/],
    [{ level: "warn", error: "reconnecting" }, /without an `id` .*logs belong on the standard error: .*reconnecting/],
    [[], /without an `id`/],
    [{ id: 7, result: 1 }, /a call that it did not get/],
    [{ id: 1, error: "unknown", code: "unknown_function" }, /^has no function "put"/],
  ])("fails at the answer %j, together with the call", async (line, failure) => {
    const { session, write } = await startSession();
    const answer = session.call({ call: "put" }, 1_000);
    write(line);
    expect(await answer).toMatchObject({ code: "connector_failed" });
    expect(session.report(0).failure).toMatch(failure);
    expect(session.log).toContain(JSON.stringify(line));
  });
});

test("lines are joined across chunks, also inside a character, and may end with a carriage return", () => {
  const stream = new PassThrough();
  const lines: unknown[] = [];
  readLines(
    stream,
    10,
    (line) => lines.push(JSON.parse(line)),
    () => lines.push("too long"),
  );
  for (const byte of Buffer.from('"ü"\r\n2\n12345678901')) stream.emit("data", Buffer.of(byte));
  expect(lines).toEqual(["ü", 2, "too long"]);
});

describe("the log of a program", () => {
  const logOf = (...texts: string[]): ProgramLog => {
    const log = new ProgramLog();
    for (const text of texts) log.add(text);
    return log;
  };

  test("keeps no end of a line whose start is omitted, because that could be the end of a secret", () => {
    const { text } = logOf("\n".repeat(2 ** 16), "the password is hunter2\n".repeat(50_000));
    expect(text).toMatch(/characters are omitted\nthe password is/);
  });

  test("keeps its start and its end", () => {
    const { text } = logOf("first\n", ...Array(100).fill("x".repeat(2 ** 16)), "last\n");
    expect(text).toMatch(/^first\nx+\norrery: \d+ characters are omitted\nx+last\n$/);
    expect(text.length).toBeLessThan(1.2 * 2 ** 20);
  });

  test.each([
    [`panic: nil map\n\ngoroutine 1:\n\tmain.go:3\n\n${exitMarker}2\n`, "exited with code 2 (panic: nil map)"],
    [`Traceback:\n  File "a.py"\nKeyError: 'x'\n\n${exitMarker}1\n`, "exited with code 1 (KeyError: 'x')"],
    [
      `sh: line 0: pyhton: not found\n\n${exitMarker}127\n`,
      "cannot be started, because its image has no program pyhton",
    ],
    [`\n${exitMarker}0\n`, "exited with code 0"],
    [`\n${exitMarker}137\n`, "was killed or closed its output, as when it runs out of memory"],
    ["starting\n", "was killed or closed its output, as when it runs out of memory"],
  ])("explains the exit after %j", (text, explanation) => {
    expect(logOf(text).describeExit()).toBe(explanation);
  });
});

test("the examples implement the protocol in fewer than 60 lines, and those in Go with the same file", () => {
  const read = (file: string): string => readFileSync(`examples/connectors/${file}`, "utf8");
  expect(read("neo-go/protocol.go")).toBe(read("etcd-go/protocol.go"));
  for (const file of ["etcd-go/protocol.go", "mongodb-python/protocol.py"])
    expect(read(file).split("\n").length).toBeLessThan(60);
});
