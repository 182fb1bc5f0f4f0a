import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, type TestContext, test } from "vitest";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { checkServer } from "../../../../workloads/custom/conformance.ts";
import { connect, role } from "../../../../workloads/custom/connector.ts";
import { LatencyTracker } from "../../../../workloads/custom/latency-tracker.ts";

type Handler = (body: string, response: ServerResponse, ordinal: number, request: IncomingMessage) => unknown;

/** Starts three members and connects to them as a real run does: from YAML through the JSON run specification. */
async function network({ onTestFinished }: TestContext, operation: string, handle: Handler, extraFields = "") {
  const received: string[] = [];
  const endpoints = await Promise.all(
    [0, 1, 2].map(async (ordinal) => {
      const server = createServer(async (request, response) => {
        if (request.url === "/") return response.end();
        const body = await text(request);
        received.push(body);
        return handle(body, response, ordinal, request);
      });
      onTestFinished(() => server.close().closeAllConnections());
      await once(server.listen(0, "127.0.0.1"), "listening");
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      return { group: "member", ordinal, pod: `member-${ordinal}`, url };
    }),
  );
  const yaml = `schema: orrery/v1
name: test
network: {system: custom, image: node, ports: {http: 80}, operations: {op: {${operation}}}, ${extraFields}}
workload: {operations: {op: 1}, arrival: {rate: 10/s}, phases: {measure: 30s}}`;
  const place = { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://127.0.0.1:1" };
  const planned = planRun(parseExperiment(yaml, "test.yaml").experiment, "run-1", place);
  const spec = runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
  const parameters = { ...spec.parameters, ports: {} }; // Each member listens on a different port.
  const connector = await connect({ ...spec, parameters }, { worker: 0 });
  onTestFinished(() => connector.close());
  let sequence = 0;
  const send = async (timeoutMs = 8_000) => {
    const endMs = performance.now() + timeoutMs;
    sequence += 1;
    const remainingMs = () => endMs - performance.now();
    return await connector.operations.op?.({ sequence, random: seededRandom(1, sequence), headers: {}, remainingMs });
  };
  const problems = async () =>
    (await checkServer(endpoints[0]?.url ?? "", undefined, parameters)).flatMap(({ problem }) => problem ?? []);
  return { send, received, problems, endpoints, parameters, connector };
}

const write = 'post: /tx, body: "{key}={value}", writes: true';

/** Returns a handler that acts like a blockchain: it responds to a write after a delay and rejects duplicates. */
function chain(delayMs: () => number): Handler {
  const cache = new Set<string>();
  return async (body, response) => {
    if (cache.has(body)) return response.end('{"jsonrpc":"2.0","id":1,"error":{"message":"already in cache"}}');
    cache.add(body);
    await sleep(delayMs());
    return response.end('{"jsonrpc":"2.0","id":1,"result":{}}');
  };
}

/** Sends enough writes for the connector to learn that they are normally fast. */
async function warmUp(send: () => Promise<unknown>): Promise<void> {
  for (let count = 0; count < 12; count += 1) await send().then(() => sleep(110));
}

describe.concurrent("slow requests", () => {
  test("does not resend a slow write unless earlier writes have shown that the operation is normally fast", async (context) => {
    const { send, received } = await network(
      context,
      write,
      chain(() => 1_400),
    );
    expect(await send()).toMatchObject({ ok: true, attempts: 1, write: { lingering: false } });
    expect(received).toHaveLength(1);
  });

  test("an unusually slow write succeeds even though its resent copies are rejected as duplicates", async (context) => {
    let delayMs = 0;
    const { send } = await network(
      context,
      write,
      chain(() => delayMs),
    );
    await warmUp(send);
    delayMs = 2_000;
    expect(await send()).toMatchObject({ ok: true, attempts: 3, write: { lingering: true } });
  });

  test.for([
    ["", { ok: true, attempts: 2, write: { lingering: true } }],
    ["resendAfter: never", { ok: false, code: "timeout", attempts: 1 }],
  ] as const)(
    "resends a normally fast write if a member hangs, unless resendAfter is `never` (setting: %j)",
    async ([field, outcome], context) => {
      let hangs = 0;
      const { send } = await network(context, `${write}, ${field}`, (_, response) => hangs-- > 0 || response.end());
      await warmUp(send);
      hangs = 1;
      expect(await send(3_000)).toMatchObject(outcome);
    },
  );

  test("with resendAfter set to a duration, sends the request once to each member and reports a timeout if none responds", async (context) => {
    const { send, received } = await network(context, "post: /tx, resendAfter: 50ms", () => undefined);
    expect(await send(900)).toMatchObject({ ok: false, code: "timeout", attempts: 3 });
    expect(received).toHaveLength(3);
  });

  test("if a resent write is rejected as a duplicate, the failure message also includes the error of the first attempt", async (context) => {
    const errors = ["mempool is full"];
    const refuse: Handler = (_, response) => response.writeHead(500).end(errors.pop() ?? "already in cache");
    expect(await (await network(context, write, refuse)).send()).toMatchObject({
      message: "status 500: mempool is full; after resending: status 500: already in cache",
      answer: "already in cache",
    });
    const withoutResend = await network(context, `${write}, resendAfter: never`, refuse);
    expect(await withoutResend.send()).toMatchObject({ code: "http_500", attempts: 1 });
  });

  test("does not classify an operation as fast just because requests sent shortly before a new block complete quickly", () => {
    const tracker = new LatencyTracker();
    for (let blockMs = 1_000; blockMs < 10_000; blockMs += 1_000) {
      for (let tookMs = 1_000; tookMs > 0; tookMs -= 10) tracker.succeeded(tookMs, blockMs);
      expect(tracker.isQuick).toBe(false);
    }
  });
});

describe("errors with status 200", () => {
  const call = "{jsonrpc: '2.0', id: 1, method: m}";
  const error = '{"jsonrpc":"2.0","id":1,"error":{"code":-32603,"message":"Internal error","data":"in cache"}}';
  const result = '{"jsonrpc":"2.0","id":2,"result":null,"error":null}';
  const unknown = '{"jsonrpc":"2.0","id":1,"error":{"code":-32601,"message":"method not found"}}';
  const read = 'get: "/{key}", reads: json.result';

  test.for([
    [`post: /r, json: ${call}`, error, "rpc_error", "JSON-RPC error -32603: Internal error: in cache"],
    [`post: /r, json: [${call}, ${call}]`, `[${result},${error}]`, "rpc_error", "Internal error"],
    ["post: /r", '{"result":null,"error":{"code":-5,"message":"no block"},"id":1}', "rpc_error", "no block"],
    ["post: /r", '{"data":{"a":null},"errors":[{"message":"no field"}]}', "graphql_error", "no field"],
    [`post: /r, json: [${call}, ${call}]`, `[${result}]`, "unexpected_answer", "1 of 2 JSON-RPC responses"],
    [`post: /r, json: ${call}`, "<html>", "unexpected_answer", "0 of 1 JSON-RPC responses"],
    [`${read}, absent: "!has(json.result)"`, unknown, "rpc_error", "method not found"],
    [`${read}, absent: json.result == null`, error, "unexpected_answer", "in cache"],
    ["post: /r, ok: has(json.result)", error, "http_200", "in cache (has(json.result) is false)"],
  ] as const)(
    "the operation %s fails on the response %s",
    async ([operation, responseBody, code, message], context) => {
      const { send, problems } = await network(context, operation, (_, response) => response.end(responseBody));
      expect(await send()).toMatchObject({
        ok: false,
        code,
        answer: responseBody,
        message: expect.stringContaining(message),
      });
      expect(await problems()).toEqual([expect.stringContaining(message)]);
    },
  );

  test.for([
    [`post: /r, json: ${call}`, result],
    [`post: /r, json: ${call}, ok: status == 200`, error],
    ["post: /r, json: {jsonrpc: '2.0', method: notify}", ""],
    [`${read}, absent: has(json.error)`, error],
    ["get: /r", '{"id":1,"error":"of the last job","errors":[{"message":"old"}]}'],
    ["post: /r", '{"data":{},"errors":[]}'],
  ] as const)("the operation %s succeeds on the response %s", async ([operation, responseBody], context) => {
    const { send, problems } = await network(context, operation, (_, response) => response.end(responseBody));
    expect(await send()).toMatchObject({ ok: true });
    expect(await problems()).toEqual([]);
  });
});

describe("large integers", () => {
  test("are sent without loss of precision", async (context) => {
    const json = "[1000000000000000001,-9007199254740993,1000000000000000000000,0.1234567890123456789,7]";
    const { send, received } = await network(context, `post: /r, json: ${json}`, (_, response) => response.end());
    await send();
    expect(received).toEqual([json]);
  });

  test.for([
    ["json.big == 9007199254740993", true],
    ["json.big == 9007199254740992", false],
    ["json.big > json.below && json.big - json.small == json.below", true],
    ["string(json.huge) == '1000000000000000000000001' && json.huge > 1000000000000000000000000", true],
    ["json.huge / 1e18 > 999999.0 && json.small + 1.0 == 2.0", true],
    ["body.json().big == 9007199254740993", true],
  ] as const)("keep their exact value in the expression %s", async ([expression, ok], context) => {
    const responseBody = '{"big":9007199254740993,"below":9007199254740992,"small":1,"huge":1000000000000000000000001}';
    const { send } = await network(context, `get: /r, ok: "${expression}"`, (_, response) =>
      response.end(responseBody),
    );
    expect(await send()).toMatchObject(ok ? { ok } : { code: "http_200" });
  });

  test.for([0n, 10276657743932975437n])("can be used as member IDs (first ID: %s)", async (first, context) => {
    const status: Handler = (_, response, ordinal) =>
      response.end(`{"id":${first + BigInt(ordinal)},"leader":${first + 1n}}`);
    const roleField = "role: {get: /status, id: json.id, leader: json.leader}";
    const { endpoints, parameters, problems } = await network(context, "get: /r", status, roleField);
    const queryRoles = () => Promise.all(endpoints.map((endpoint) => role(endpoint, endpoints, parameters)));
    await queryRoles();
    expect((await queryRoles()).map((member) => member?.role)).toEqual(["follower", "leader", "follower"]);
    expect(await problems()).toEqual([]);
  });
});

describe("the conformance check", () => {
  test("reports the target of a redirect and suggests how to configure the leader's address", async (context) => {
    const redirect: Handler = (_, response) => response.writeHead(307, { location: "http://leader/tx" }).end();
    const [problem] = await (await network(context, write, redirect)).problems();
    expect(problem).toMatch(/^status 307, a redirect to http:\/\/leader\/tx\. .*give the leader's address/);
  });

  test("explains why the response to the role query is invalid", async (context) => {
    const roleField = "role: {get: /status, id: json.id, leader: json.leader}";
    const { problems } = await network(context, "get: /r", (_, response) => response.end('{"id":[1]}'), roleField);
    expect(await problems()).toEqual(['"json.id" gives [1], not a string or an integer']);
  });

  test("redacts a header value that the member echoes", async (context) => {
    const echo: Handler = (_, response, __, { headers }) => response.writeHead(401).end(`bad ${headers["x-auth"]}`);
    const { problems, connector } = await network(context, "get: /r, headers: {X-Auth: open-sesame}", echo);
    expect(await problems()).toEqual(["status 401: bad [redacted]"]);
    expect(connector.secrets).toContain("open-sesame");
  });
});
