import { describe, expect, test } from "vitest";
import { role } from "../../../../workloads/custom/connector.ts";
import { LatencyTracker } from "../../../../workloads/custom/latency-tracker.ts";
import { type Handler, network, write } from "../../../support/stubs/stub-custom-network.ts";

describe("slow requests", () => {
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
