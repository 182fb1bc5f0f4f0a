import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { loadConformance } from "../../../../workloads/core/conformance.ts";
import { type Connector, loadConnector, type OperationContext } from "../../../../workloads/core/connector.ts";
import type { Random } from "../../../../workloads/core/random.ts";

/** A stub member of a third-party store. Like etcd, it exchanges base64-encoded values in JSON. */
class Store {
  readonly values: Map<string, string>;
  readonly requests: string[] = [];
  status = 200;
  leader = "0";
  /** An error message to return in the body of a response with status 200. */
  error: string | undefined;
  readonly #server: Server;

  constructor(values: Map<string, string>, id: string) {
    this.values = values;
    this.#server = createServer(async (request, response) => {
      const body = await text(request);
      this.requests.push(`${request.method} ${request.url} ${request.headers["content-type"]} ${body}`);
      if (this.status !== 200) return response.writeHead(this.status).end("no");
      if (this.error !== undefined) return response.end(JSON.stringify({ error: this.error }));
      if (request.url === "/status") return response.end(JSON.stringify({ id, leader: this.leader }));
      if (request.url === "/count" || request.url === "/") return response.end("1");
      const { key, value } = JSON.parse(body);
      if (value !== undefined) values.set(key, value);
      const found = values.get(key);
      response.end(JSON.stringify(found === undefined ? {} : { kvs: [{ value: found }] }));
    });
  }

  async start(ordinal: number): Promise<RunSpec["endpoints"][number]> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    const { port } = this.#server.address() as AddressInfo;
    return { group: "member", ordinal, pod: `member-${ordinal}`, url: `http://127.0.0.1:${port}` };
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise((closed) => this.#server.close(closed));
  }
}

const network = {
  ports: {},
  role: { get: "/status", id: "json.id", leader: "json.leader", headers: {} },
  operations: {
    put: { post: "/put", json: { key: "{key.base64()}", value: "{value.base64()}" }, writes: true, headers: {} },
    get: {
      post: "/range",
      json: { key: "{key.base64()}" },
      headers: {},
      reads: "json.kvs[0].value.unbase64()",
      absent: "!has(json.kvs)",
    },
    count: { post: "/count", headers: { "X-Key": "{key}" } },
  },
};

let stores: Store[];
let spec: RunSpec;
let connector: Connector;
beforeEach(async () => {
  const values = new Map<string, string>();
  stores = ["0", "1", "2"].map((id) => new Store(values, id));
  spec = {
    schema: "orrery/run/v1",
    run: "r",
    experiment: "e",
    system: "custom",
    seed: 7,
    workers: 1,
    operations: { put: 1 },
    arrival: { kind: "closed", users: 1, thinkTimeMs: 0 },
    timeoutMs: 1000,
    phases: { warmupMs: 0, measureMs: 1000, cooldownMs: 0 },
    parameters: { keys: 1, valueSize: 16, ...network },
    endpoints: await Promise.all(stores.map((store, ordinal) => store.start(ordinal))),
    pods: { namespace: "n", selector: {} },
    faults: [],
    conductorUrl: "http://127.0.0.1:1",
  };
  connector = await (await loadConnector("custom")).connect(spec, { worker: 0 });
});
afterEach(async () => {
  await connector.close();
  await Promise.all(stores.map((store) => store.stop()));
});

/** Switches `perform` to another connector and returns the previous connector. */
function swapConnector(next: Connector): Connector {
  const previous = connector;
  connector = next;
  return previous;
}

/** A random source that always selects the first regular key, never a key reserved for the durability check. */
const alwaysFirst: Random = { next: () => 0, below: () => 0 };
let sequence = 0;
async function perform(name: string, ms = 3000) {
  const endMs = performance.now() + ms;
  sequence += 1;
  const remainingMs = () => endMs - performance.now();
  const context: OperationContext = { sequence, random: alwaysFirst, headers: { trace: "t" }, remainingMs };
  return await connector.operations[name]?.(context);
}

test("reads return the written value, using the request templates of the experiment", async () => {
  expect(await perform("get")).toMatchObject({ ok: true, read: { key: "w0-0", value: null } });
  const put = await perform("put");
  expect(put).toMatchObject({ ok: true, write: { key: "w0-0", lingering: false } });
  expect(await perform("get")).toMatchObject({ ok: true, read: { key: "w0-0", value: put?.write?.value } });
  expect(await connector.readBackAt?.("w0-0", 2)).toBe(put?.write?.value);
  const [value = ""] = stores[0]?.values.values() ?? [];
  expect(Buffer.from(value, "base64").toString()).toBe(put?.write?.value);
});

test("treats a write that gets status 500 as possibly applied, and fails a read with an unexpected response", async () => {
  for (const store of stores) store.status = 500;
  const put = await perform("put");
  expect(put).toMatchObject({ ok: false, code: "http_500", write: { value: expect.any(String) } });
  expect(put?.write).not.toHaveProperty("refused");
  expect(await perform("get"), "an error does not mean that the key is absent").toMatchObject({
    ok: false,
    code: "http_500",
  });
  for (const store of stores) store.status = 200;
  stores[0]?.values.set(Buffer.from("w0-0").toString("base64"), 7 as unknown as string);
  expect(await perform("get")).toMatchObject({ ok: false, code: "unexpected_answer" });
});

test("does not retry an operation with unknown side effects on another member", async () => {
  for (const store of stores) store.status = 503;
  expect(await perform("count", 300)).toMatchObject({ ok: false, code: "http_503", attempts: 1 });
  const posts = stores.flatMap(({ requests }) => requests).filter((request) => request.startsWith("POST"));
  expect(posts).toEqual([expect.stringContaining("/count")]);
});

test.each([
  { statuses: [307, 308, 421, 425], lingering: false },
  { statuses: [301, 302, 408, 429, 500, 502, 504], lingering: true },
])("tries the next member after a redirect or a retryable status: %j", async ({ statuses, lingering }) => {
  for (const status of statuses) {
    for (const store of stores) store.status = status;
    const [, , leader] = stores;
    if (leader !== undefined) leader.status = 200;
    for (const _ of stores) {
      const put = await perform("put");
      expect(put, `${status}`).toMatchObject({ ok: true, endpoint: 2 });
      expect(put?.write?.lingering, `${status}`).toBe(lingering && Number(put?.attempts) > 1);
      expect(await perform("get"), `${status}`).toMatchObject({ ok: true, read: { value: put?.write?.value } });
    }
    const counts = [await perform("count"), await perform("count"), await perform("count")];
    // A request that may have been applied is not retried.
    expect(counts.filter((outcome) => outcome?.ok).length, `${status}`).toBe(lingering ? 1 : 3);
  }
});

test("tries each member once after status 307 or 500, and only one member after a client error", async () => {
  for (const [status, attempts] of [
    [307, 3],
    [500, 3],
    [400, 1],
    [401, 1],
    [409, 1],
    [412, 1],
  ] as const) {
    for (const store of stores) store.status = status;
    const put = await perform("put");
    expect(put).toMatchObject({ ok: false, code: `http_${status}`, attempts });
    expect(put?.write, "a write that may have taken effect is not refused").not.toHaveProperty("refused");
  }
});

test("tries the next member if the `ok` expression is false, and treats a redirect as success if `ok` is true", async () => {
  const { put, get } = network.operations;
  const operations = {
    put: { ...put, ok: "!has(json.error)" },
    get,
    count: { post: "/count", ok: "status == 302", headers: {} },
  };
  const parameters = { ...spec.parameters, operations };
  const previous = swapConnector(await (await loadConnector("custom")).connect({ ...spec, parameters }, { worker: 0 }));
  for (const store of stores.slice(0, 2)) store.error = "not the leader";
  for (const _ of stores) expect(await perform("put")).toMatchObject({ ok: true, endpoint: 2 });
  for (const store of stores) store.status = 302;
  expect(await perform("count")).toMatchObject({ ok: true, attempts: 1 });
  await swapConnector(previous).close();
});

test("the conformance check tries each operation on one member and reports the rules that it violates", async () => {
  const checkServer = await loadConformance("custom");
  const problems = async () => {
    const findings = await checkServer(spec.endpoints[0]?.url ?? "", undefined, spec.parameters);
    return findings.map(({ rule, problem }) => [rule, problem]);
  };
  expect(await problems()).toEqual([
    ["it reports the leader", undefined],
    ["a key that was never written has no value", undefined],
    ["a value written by put can be read", undefined],
    ["count succeeds", undefined],
  ]);
  const [store] = stores;
  if (store !== undefined) store.values.set = () => store.values; // The store now discards writes.
  expect(await problems()).toContainEqual(["a value written by put can be read", 'get finds null, not "first"']);
});

test("identifies the leader by the ID that members report, or as the only member that claims to lead", async () => {
  const { role } = await loadConnector("custom");
  const queryLeaders = async (parameters: RunSpec["parameters"], connects = (_one: string, _other: string) => true) => {
    const queryAll = () =>
      Promise.all(
        spec.endpoints.map((endpoint) =>
          role(endpoint, spec.endpoints, parameters, (pod) => connects(endpoint.pod, pod)),
        ),
      );
    await queryAll(); // The IDs are known after each member has been queried once.
    return (await queryAll()).map((member) => member?.leader);
  };
  for (const store of stores) store.leader = "2";
  expect(await queryLeaders(spec.parameters)).toEqual(["member-2", "member-2", "member-2"]);
  const selfReported = { ...spec.parameters, role: { get: "/status", leader: "json.leader == json.id", headers: {} } };
  expect(await queryLeaders(selfReported)).toEqual(["member-2", "member-2", "member-2"]);
  for (const [ordinal, store] of stores.entries()) store.leader = ordinal === 0 ? "0" : "2";
  expect(await queryLeaders({ ...selfReported })).toEqual([null, null, null]);
  const withoutFirst = (one: string, other: string) => ![one, other].includes("member-0");
  expect(await queryLeaders({ ...selfReported }, withoutFirst)).toEqual(["member-0", "member-2", "member-2"]);
  expect(await queryLeaders({ ...spec.parameters, role: undefined })).toEqual([undefined, undefined, undefined]);
});

test("uses a custom connector module for a non-HTTP protocol and reconnects after the connection closes", async () => {
  const lines = new Map<string, string>();
  const server = createTcpServer((socket) => {
    socket.on("data", (data) => {
      const [command = "", key = "", value = ""] = data.toString().trim().split(" ");
      if (command === "SET") lines.set(key, value);
      if (command === "DIE") socket.destroy();
      else socket.write(`${command === "SET" ? "OK" : (lines.get(key) ?? "NIL")}\n`);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const connector = `
    import { once } from "node:events";
    import { connect as open } from "node:net";
    export async function connect({ host, port }: { host: string; port: number }) {
      const socket = open(port, host);
      await once(socket, "connect");
      const say = async (line: string, signal: AbortSignal) => {
        socket.write(line + "\\n");
        const ended = once(socket, "close").then(() => { throw new Error("closed by the member"); });
        const [answer] = await Promise.race([once(socket, "data", { signal }), ended]);
        return String(answer).trim();
      };
      return {
        set: ({ key, value, signal }) => say("SET " + key + " " + value, signal),
        get: async ({ key, signal }) => { const found = await say("GET " + key, signal); return found === "NIL" ? null : found; },
        die: ({ signal }) => say("DIE", signal),
      };
    }`;
  const operations = {
    write: { call: "set", writes: true, headers: {} },
    read: { call: "get", reads: "body", headers: {} },
    die: { call: "die", headers: {} },
  };
  const { port } = server.address() as AddressInfo;
  const endpoints = [{ group: "member", ordinal: 0, pod: "member-0", url: `http://127.0.0.1:${port}` }];
  const parameters = { keys: 1, valueSize: 16, ports: {}, connector, operations };
  const { connect, role } = await loadConnector("custom");
  const moduleConnector = await connect({ ...spec, endpoints, parameters }, { worker: 0 });
  const previous = swapConnector(moduleConnector);
  expect(await perform("read")).toMatchObject({ ok: true, read: { key: "w0-0", value: null } });
  const written = await perform("write");
  expect(written).toMatchObject({ ok: true, endpoint: 0 });
  expect(await perform("die")).toMatchObject({ ok: false, code: "closed" });
  expect(await perform("read")).toMatchObject({ ok: true, read: { value: written?.write?.value } });
  expect(await role(endpoints[0] as (typeof endpoints)[0], endpoints, parameters)).toMatchObject({ role: "member" });
  await swapConnector(previous).close();
});

test("lists the trial requests for doctor, with writes before reads, and interprets their responses", async () => {
  const { trials } = await loadConnector("custom");
  const trialRequests = trials?.({ ...network, ports: { http: 8080 } }) ?? [];
  expect(trialRequests.map(({ name, port, request }) => [name, port, request.method, request.path])).toEqual([
    ["role", 8080, "GET", "/status"],
    ["put", 8080, "POST", "/put"],
    ["get", 8080, "POST", "/range"],
    ["count", 8080, "POST", "/count"],
  ]);
  const [role, put, get] = trialRequests.map(
    ({ meaning }) =>
      (body: string, status = 200) =>
        meaning({ kind: "answer", status, body }),
  );
  expect(role?.('{"id": "1", "leader": "2"}')).toBe("its id is 1, and the leader's is 2");
  expect(() => put?.("no", 500)).toThrow("status 500");
  expect(get?.('{"kvs": [{"value": "dHJpZWQ="}]}')).toBe("the value tried");
  expect(get?.("{}")).toBe("no value");
  expect(() => get?.('{"kvs": []}')).toThrow(
    /"json\.kvs\[0\].*" cannot be found in the answer: No such key: index out of bounds/,
  );
});

test("reports a member as unreachable, not as timed out, if a connector module never connects to it", async () => {
  const overrides = { connector: "export const connect = () => new Promise(() => {})", role: undefined };
  const operations = { get: { call: "get", reads: "body", headers: {} } };
  const parameters = { ...spec.parameters, ...overrides, operations };
  const singleMemberSpec = { ...spec, parameters, endpoints: spec.endpoints.slice(0, 1) };
  await swapConnector(await (await loadConnector("custom")).connect(singleMemberSpec, { worker: 0 })).close();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  // Fake timers do not affect AbortSignal.timeout, which enforces the timeout of the call.
  const timeout = vi.spyOn(AbortSignal, "timeout").mockImplementation((ms) => {
    const controller = new AbortController();
    setTimeout(() => controller.abort(), ms);
    return controller.signal;
  });
  onTestFinished(() => timeout.mockRestore());
  const outcome = perform("get", 5000);
  await vi.advanceTimersByTimeAsync(5000);
  expect(await outcome).toMatchObject({ ok: false, code: "unreachable" });
});

/** Sends one operation, over HTTP or through a connector with the given functions. */
async function performOnce(operation: object, functions = "") {
  const source = `export const connect = () => ({ ${functions} });`;
  const parameters = {
    keys: 1,
    valueSize: 16,
    ports: {},
    connector: source,
    operations: { put: { headers: {}, ...operation } },
  };
  await swapConnector(await (await loadConnector("custom")).connect({ ...spec, parameters }, { worker: 0 })).close();
  return await perform("put");
}

test.each([
  ["({ hash: new Uint8Array([1, 171]) })", "json.hash == '01ab'"],
  ["[Buffer.from([1, 171]), 2n ** 60n + 1n]", "json[0] == '01ab' && json[1] == 1152921504606846977"],
  ["new Uint8Array([1, 171])", "body == '01ab'"],
])("the bytes in the connector's result %s become hex digits", async (result, ok) => {
  expect(await performOnce({ call: "put", ok }, `put: () => ${result}`)).toMatchObject({ ok: true });
});

test.each([
  [false, "read"],
  [true, "staleRead"],
])("the result of a read with `mayBeStale: %s` is recorded as %s", async (mayBeStale, field) => {
  expect(await performOnce({ call: "get", reads: "body", mayBeStale }, "get: () => 'a'")).toHaveProperty(field);
});

test.each([
  ["return 2", "not_ok"],
  ["return null", "null_result"],
  ['throw Object.assign(new Error("8 RESOURCE_EXHAUSTED: pool is full"), { code: 8 })', "resource_exhausted"],
  ['throw Object.assign(new Error("pool is full"), { code: -32000 })', "error_-32000"],
])("a connector function with the body `%s` fails with the label %s", async (body, code) => {
  expect(await performOnce({ call: "put", ok: "body == '1'" }, `put() { ${body} }`)).toMatchObject({ ok: false, code });
});

test.each([
  [{ post: "/count", json: { from: "{key.base64()}" } }, "w0-0"],
  [{ post: "/count", json: { key: "{value}" } }, undefined],
  [{ call: "withKey" }, "w0-0"],
  [{ call: "withoutKey" }, undefined],
])("the key is the account of the transaction %j only if the request uses it", async (operation, sender) => {
  const functions = "withKey: ({ key }) => key, withoutKey: ({ value }) => value";
  const outcome = await performOnce({ ...operation, transaction: "value" }, functions);
  expect([outcome?.ok, outcome?.sender]).toEqual([true, sender]);
});
