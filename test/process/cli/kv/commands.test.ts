import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { KvClient } from "../../../../cli/kv/client.ts";
import { commandNames, executeKvCommand, helpText } from "../../../../cli/kv/commands.ts";
import { type StubMember, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

let members: StubMember[];
const pods = { kill: vi.fn(), pause: vi.fn(), resume: vi.fn(), reconfigure: vi.fn() };

/** Executes one command line. Failed requests are retried only if the test sets `retryMs`. */
async function execute(line: string, { retryMs = 0, signal = new AbortController().signal } = {}): Promise<string> {
  const client = new KvClient(async () => members.map(({ endpoint: { pod, url } }) => ({ pod, url })));
  return (await executeKvCommand({ client, pods }, line.split(" "), { signal, retryMs, tell: () => {} })).text;
}

beforeEach(async () => {
  members = await startStubNetwork(3);
  vi.clearAllMocks();
});
afterEach(async () => {
  await Promise.all(members.map((member) => member.stop()));
});

describe("the commands of the OmniPaxos demo", () => {
  test("write, read and delete keys", async () => {
    expect(await execute("put a 1")).toMatch(/^written by kv-\d, entry 1$/);
    expect(await execute("get a")).toBe("1");
    expect(await execute("delete a")).toMatch(/entry 2$/);
    expect(await execute("get a")).toBe("a has no value");
  });

  test("accept a port that selects the member for a write or a local read", async () => {
    expect(await execute("put a/b 2 8002")).toBe("written by kv-1, entry 1");
    await execute("get a/b 8003");
    await execute("get a/b kv-0");
    expect(members.map(({ requests }) => requests)).toEqual([
      ["GET /kv/a%2Fb?local=true"],
      ["PUT /kv/a%2Fb"],
      ["GET /kv/a%2Fb?local=true"],
    ]);
  });

  test("wait for a member that has just joined, and report a member that is not running", async () => {
    const last = members.splice(2);
    const pending = execute("get a 8003", { retryMs: 10_000 });
    members.push(...last);
    expect(await pending).toBe("a has no value");
    await expect(execute("get a 8009")).rejects.toThrow("kv-8 is not running; there are kv-0, kv-1, kv-2");
  });

  test("accept a port in place of a pod name for pause and kill", async () => {
    expect(await execute("pause 8002")).toBe("kv-1 is paused");
    await execute("resume kv-1");
    await execute("kill 8001");
    expect([pods.pause, pods.resume, pods.kill].map(({ mock }) => mock.calls)).toEqual([
      [["kv-1"]],
      [["kv-1"]],
      [["kv-0"]],
    ]);
  });

  test("request four members for `reconfigure 4`", async () => {
    pods.reconfigure.mockResolvedValue({ members: [0, 1, 2, 3], wished: 4, change: null, problem: null });
    expect(await execute("reconfigure 4")).toBe("the members are kv-0, kv-1, kv-2, kv-3");
    expect(pods.reconfigure.mock.calls[0]?.[0]).toBe(4);
  });
});

test.each([
  ["put a", /^invalid arguments: put <key> <value> \[member\]$/],
  ["put a 1 8001 now", /^invalid arguments: put/],
  ["get a 9001", /^"9001" is not a member; use 8001 or kv-0 for the first: get/],
  ["kill", /^invalid arguments: kill <member>$/],
  ["reconfigure many", /^the member count must be a number: reconfigure <members>$/],
  ["toString", /^there is no command "toString"\. Write put, get,/],
])("the invalid command `%s` causes a one-line error and sends no request", async (line, message) => {
  const error = await execute(line).catch((reason: Error) => reason.message);
  expect(error).toMatch(message);
  expect(error).not.toContain("\n");
  expect(members.flatMap(({ requests }) => requests)).toEqual([]);
});

test("the log shows each value, also one that is cut off, not text, or unknown to an earlier image", async () => {
  const entries = [
    { operation: "put", key: "a", value: "1", valueSize: 1 },
    { operation: "put", key: "a%2Fb", value: "two%20words%1B", valueSize: 10 },
    { operation: "put", key: "a", value: "%C3%A4%C3", valueSize: 100 },
    { operation: "put", key: "a" },
    { operation: "delete", key: "a" },
  ].map((entry, place) => ({ ...entry, index: place + 1, proposal: `1.1.${place}` }));
  const log = JSON.stringify({ compactedIndex: 0, appliedIndex: 5, digest: "d", entries });
  const server = createServer((_, response) => response.end(log)).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new KvClient(async () => [{ pod: "kv-0", url }]);
  const context = { signal: new AbortController().signal, retryMs: 0, tell: () => {} };
  const { text } = await executeKvCommand({ client, pods }, ["log", "8001"], context);
  expect(text.split("\n").slice(1, -1)).toEqual([
    "     1  put a 1               by kv-0",
    '     2  put a/b "two words\\u001b"  by kv-0',
    "     3  put a ä\ufffd… (100 bytes)  by kv-0",
    "     4  put a                 by kv-0",
    "     5  delete a              by kv-0",
  ]);
});

test("the help text lists every command", () => {
  expect(
    helpText()
      .split("\n")
      .map((line) => line.split(" ")[0]),
  ).toEqual(commandNames);
});

describe("when members are unavailable, a command", () => {
  test("that does not specify a member skips the unavailable members", async () => {
    for (const member of members.slice(0, 2)) member.behaviour = "503";
    expect(await execute("put a 1")).toBe("written by kv-2, entry 1");
  });

  test("keeps retrying as long as it is certain that the request was not applied", async () => {
    for (const member of members) member.behaviour = "hold";
    const written = execute("put a 1", { retryMs: 60_000 });
    await vi.waitFor(() => expect(members[1]?.connections).toBeGreaterThan(1));
    members[1]?.release();
    expect(await written).toBe("written by kv-1, entry 1");
  });

  test("fails with each member's error message", async () => {
    for (const member of members) member.behaviour = "503";
    await expect(execute("put a 1")).rejects.toThrow(/^no member is available: kv-0: no leader is in reach; kv-1: /);
    await expect(execute("put a 1 8001")).rejects.toThrow(/^kv-0: no leader is known$/);
  });

  test("suggests scaling up the StatefulSet if no member has a pod", async () => {
    const stopped = members.splice(0);
    for (const line of ["get a", "get a 8001"]) await expect(execute(line)).rejects.toThrow(/scale StatefulSet kv up/);
    members.push(...stopped);
  });

  test("does not retry a write that may have been applied, and reports the uncertainty", async () => {
    const [first] = members;
    if (first !== undefined) first.behaviour = "reset";
    await expect(execute("put a 1 8001", { retryMs: 60_000 })).rejects.toThrow(
      /^kv-0 did not respond: .*may still be applied, `get` shows whether it was$/,
    );
    expect(first?.requests).toHaveLength(1);
  });

  test("can be interrupted while it waits for a response", async () => {
    for (const member of members) member.behaviour = "hang";
    const interrupt = new AbortController();
    const waiting = execute("get a 8001", { signal: interrupt.signal });
    await vi.waitFor(() => expect(members[0]?.requests).toHaveLength(1));
    interrupt.abort(new Error("stopped by the test"));
    await expect(waiting).rejects.toThrow("stopped by the test");
  });
});
