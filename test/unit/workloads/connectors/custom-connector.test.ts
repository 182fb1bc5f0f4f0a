import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { loadConformance } from "../../../../workloads/core/conformance.ts";
import { type Connector, loadConnector, type OperationContext } from "../../../../workloads/core/connector.ts";
import type { Random } from "../../../../workloads/core/random.ts";

/** A member of a network that nobody here wrote: values behind JSON in base64, as etcd has them. */
class Store {
  readonly values: Map<string, string>;
  readonly requests: string[] = [];
  status = 200;
  leader = "0";
  /** Told by an answer that has the status of a success. */
  error: string | undefined;
  readonly #server: Server;

  constructor(values: Map<string, string>, id: string) {
    this.values = values;
    this.#server = createServer(async (request, answer) => {
      const body = await text(request);
      this.requests.push(`${request.method} ${request.url} ${request.headers["content-type"]} ${body}`);
      if (this.status !== 200) return answer.writeHead(this.status).end("no");
      if (this.error !== undefined) return answer.end(JSON.stringify({ error: this.error }));
      if (request.url === "/status") return answer.end(JSON.stringify({ id, leader: this.leader }));
      if (request.url === "/count" || request.url === "/") return answer.end("1");
      const { key, value } = JSON.parse(body);
      if (value !== undefined) values.set(key, value);
      const found = values.get(key);
      answer.end(JSON.stringify(found === undefined ? {} : { kvs: [{ value: found }] }));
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

/** Has `perform` use another connector. @returns the one before */
function connectorInUse(next: Connector): Connector {
  const before = connector;
  connector = next;
  return before;
}

/** Chooses the experiment's first key, and no sampled one. */
const alwaysFirst: Random = { next: () => 0, below: () => 0 };
let sequence = 0;
async function perform(name: string, ms = 3000) {
  const endMs = performance.now() + ms;
  sequence += 1;
  const remainingMs = () => endMs - performance.now();
  const context: OperationContext = { sequence, random: alwaysFirst, headers: { trace: "t" }, remainingMs };
  return await connector.operations[name]?.(context);
}

test("what an operation writes is what others read, through the forms that the experiment describes", async () => {
  expect(await perform("get")).toMatchObject({ ok: true, read: { key: "w0-0", value: null } });
  const put = await perform("put");
  expect(put).toMatchObject({ ok: true, write: { key: "w0-0", lingering: false } });
  expect(await perform("get")).toMatchObject({ ok: true, read: { key: "w0-0", value: put?.write?.value } });
  expect(await connector.readBackAt?.("w0-0", 2)).toBe(put?.write?.value);
  const [value = ""] = stores[0]?.values.values() ?? [];
  expect(Buffer.from(value, "base64").toString()).toBe(put?.write?.value);
});

test("a write that a member answers with an error may have taken effect, and an answer of another form is no value", async () => {
  for (const store of stores) store.status = 500;
  const put = await perform("put");
  expect(put).toMatchObject({ ok: false, code: "http_500", write: { value: expect.any(String) } });
  expect(put?.write).not.toHaveProperty("refused");
  expect(await perform("get"), "an error is no word on the key").toMatchObject({ ok: false, code: "http_500" });
  for (const store of stores) store.status = 200;
  stores[0]?.values.set(Buffer.from("w0-0").toString("base64"), 7 as unknown as string);
  expect(await perform("get")).toMatchObject({ ok: false, code: "unexpected_answer" });
});

test("an operation of unknown effect is sent to one member only, others to the next", async () => {
  for (const store of stores) store.status = 503;
  expect(await perform("count", 300)).toMatchObject({ ok: false, code: "http_503", attempts: 1 });
  const asked = stores.flatMap(({ requests }) => requests).filter((request) => request.startsWith("POST"));
  expect(asked).toEqual([expect.stringContaining("/count")]);
});

test.each([
  { statuses: [307, 308, 421, 425], lingering: false },
  { statuses: [301, 302, 408, 429, 500, 502, 504], lingering: true },
])("a member that is not the one to ask is passed over: %j", async ({ statuses, lingering }) => {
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
    expect(counts.filter((one) => one?.ok).length, `${status}`).toBe(lingering ? 1 : 3); // an unknown effect is not repeated
  }
});

test("each member is asked once where all decline, and only one where the request itself is wrong", async () => {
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

test("an answer that says in its body that the request failed sends it on; one that means success does not", async () => {
  const { put, get } = network.operations;
  const operations = {
    put: { ...put, ok: "!has(json.error)" },
    get,
    count: { post: "/count", ok: "status == 302", headers: {} },
  };
  const parameters = { ...spec.parameters, operations };
  const before = connectorInUse(await (await loadConnector("custom")).connect({ ...spec, parameters }, { worker: 0 }));
  for (const store of stores.slice(0, 2)) store.error = "not the leader";
  for (const _ of stores) expect(await perform("put")).toMatchObject({ ok: true, endpoint: 2 });
  for (const store of stores) store.status = 302;
  expect(await perform("count")).toMatchObject({ ok: true, attempts: 1 });
  await connectorInUse(before).close();
});

test("conformance tries each operation at one member, and says what it does not keep", async () => {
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
  if (store !== undefined) store.values.set = () => store.values; // it forgets what it is told
  expect(await problems()).toContainEqual(["a value written by put can be read", 'get finds null, not "first"']);
});

test("the leader is the one whose id members tell, or the only one that says so itself", async () => {
  const { role } = await loadConnector("custom");
  const ask = async (parameters: RunSpec["parameters"], connects = (_one: string, _other: string) => true) => {
    const all = () =>
      Promise.all(
        spec.endpoints.map((endpoint) =>
          role(endpoint, spec.endpoints, parameters, (pod) => connects(endpoint.pod, pod)),
        ),
      );
    await all(); // ids are known when each was asked once
    return (await all()).map((member) => member?.leader);
  };
  for (const store of stores) store.leader = "2";
  expect(await ask(spec.parameters)).toEqual(["member-2", "member-2", "member-2"]);
  const own = { ...spec.parameters, role: { get: "/status", leader: "json.leader == json.id", headers: {} } };
  expect(await ask(own)).toEqual(["member-2", "member-2", "member-2"]);
  for (const [ordinal, store] of stores.entries()) store.leader = ordinal === 0 ? "0" : "2";
  expect(await ask({ ...own })).toEqual([null, null, null]);
  const withoutFirst = (one: string, other: string) => ![one, other].includes("member-0");
  expect(await ask({ ...own }, withoutFirst)).toEqual(["member-0", "member-2", "member-2"]);
  expect(await ask({ ...spec.parameters, role: undefined })).toEqual([undefined, undefined, undefined]);
});

test("what is not HTTP is asked by a module of the user's, and a connection that failed is made anew", async () => {
  const lines = new Map<string, string>();
  const server = createTcpServer((socket) => {
    socket.on("data", (data) => {
      const [what = "", key = "", value = ""] = data.toString().trim().split(" ");
      if (what === "SET") lines.set(key, value);
      if (what === "DIE") socket.destroy();
      else socket.write(`${what === "SET" ? "OK" : (lines.get(key) ?? "NIL")}\n`);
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
  const own = await connect({ ...spec, endpoints, parameters }, { worker: 0 });
  const before = connectorInUse(own);
  expect(await perform("read")).toMatchObject({ ok: true, read: { key: "w0-0", value: null } });
  const written = await perform("write");
  expect(written).toMatchObject({ ok: true, endpoint: 0 });
  expect(await perform("die")).toMatchObject({ ok: false, code: "closed" });
  expect(await perform("read")).toMatchObject({ ok: true, read: { value: written?.write?.value } });
  expect(await role(endpoints[0] as (typeof endpoints)[0], endpoints, parameters)).toMatchObject({ role: "member" });
  await connectorInUse(before).close();
});

test("doctor shows what each request is and what its answer means, writes first", async () => {
  const { trials } = await loadConnector("custom");
  const tried = trials?.({ ...network, ports: { http: 8080 } }) ?? [];
  expect(tried.map(({ name, port, request }) => [name, port, request.method, request.path])).toEqual([
    ["role", 8080, "GET", "/status"],
    ["put", 8080, "POST", "/put"],
    ["get", 8080, "POST", "/range"],
    ["count", 8080, "POST", "/count"],
  ]);
  const [role, put, get] = tried.map(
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

test("a member that a module cannot connect to is unreachable, not slow", async () => {
  const own = { connector: "export const connect = () => new Promise(() => {})", role: undefined };
  const operations = { get: { call: "get", reads: "body", headers: {} } };
  const parameters = { ...spec.parameters, ...own, operations };
  const alone = { ...spec, parameters, endpoints: spec.endpoints.slice(0, 1) };
  await connectorInUse(await (await loadConnector("custom")).connect(alone, { worker: 0 })).close();
  expect(await perform("get", 5000)).toMatchObject({ ok: false, code: "unreachable" });
});
