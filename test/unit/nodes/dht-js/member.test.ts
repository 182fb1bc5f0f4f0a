import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { importedPackages } from "../../../../images/npm-packages.ts";
import { createDhtApi, type DhtOperationResult, type DhtOperations } from "../../../../nodes/dht-js/api.ts";
import { memberId } from "../../../../nodes/dht-js/identity.ts";
import { readSettings } from "../../../../nodes/dht-js/settings.ts";
import { checkServer } from "../../../../workloads/dht/conformance.ts";

const groupKey = Buffer.from(Array.from({ length: 32 }, (_, index) => index)).toString("hex");
const root = fileURLToPath(new URL("../../../../", import.meta.url));

test("derives the same peer ID as the Go implementation", async () => {
  const id = await memberId(groupKey, "dht-optprov-2");
  expect(id.toString()).toBe("12D3KooWD8YBchD7kt1GdJrLBvUPqqXorcNQfA1JnZ4b8sGg1QSc");
});

test("reports all invalid environment variables in one error", () => {
  const environment = { DHT_GROUP_KEY_FILE: "/nowhere", DHT_BOOTSTRAP: "dht-0", DHT_PEER_PORT: "0" };
  expect(() => readSettings(environment)).toThrow(
    /DHT_POD_NAME.*mount the Secret.*dht-0 is not <pod name>@<host>:<port>.*DHT_PEER_PORT/s,
  );
});

test("the image depends on exactly the imported packages, at the versions in the root package.json", async () => {
  const read = async (path: string) => JSON.parse(await readFile(join(root, path), "utf8"));
  const rootManifest = await read("package.json");
  const image = await read("images/dht-js/package.json");
  const tested = { ...rootManifest.dependencies, ...rootManifest.devDependencies };
  const imported = new Set([
    ...(await importedPackages(join(root, "nodes/dht-js"))),
    "zod", // Imported through schema/errors.ts.
  ]);
  expect(image.dependencies).toEqual(Object.fromEntries([...imported].map((name) => [name, tested[name]])));
});

describe("the HTTP interface", () => {
  const outcome: DhtOperationResult = { durationMs: 1.5, failure: "", peersAsked: 3, hops: 2, records: 0 };
  const lookups: DhtOperations = {
    provide: async () => outcome,
    find: async () => ({ ...outcome, failure: "not found" }),
    tableSize: 7,
    description: { id: "12D3" },
  };
  let reason: string | undefined;
  const server = createServer(createDhtApi(lookups, () => reason));
  let url = "";

  beforeEach(async () => {
    reason = undefined;
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  });
  afterEach(() => void server.close());

  const send = async (path: string, init?: RequestInit) => {
    const response = await fetch(`${url}${path}`, init);
    return { status: response.status, allow: response.headers.get("allow"), text: await response.text() };
  };
  const post = (path: string, body: string) => send(path, { method: "POST", body });

  test("passes every rule of the conformance check", async () => {
    expect((await checkServer(url)).filter(({ problem }) => problem !== undefined)).toEqual([]);
  });

  test("answers /provide with the JSON fields of the parsec DHT measurement tool, plus the fields that Orrery adds", async () => {
    const { text } = await post("/provide", '{"Content":"aGVsbG8="}');
    const measured = { Duration: 1_500_000, Error: "" };
    expect(JSON.parse(text)).toEqual({
      CID: "bafkreibm6jg3ux5qumhcn2b3flc3tyu6dmlb4xa7u5bf44yegnrjhc4yeq",
      ...measured,
      RoutingTableSize: 7,
      Measurements: [{ Step: "provide", ...measured }],
      PeersAsked: 3,
      Hops: 2,
      Records: 0,
    });
  });

  test.each([
    ["a request without content", "{}", 400],
    ["content that is not base64", '{"Content":"a"}', 400],
    ["numbers outside the byte range", '{"Content":[256]}', 400],
    ["oversized content", JSON.stringify({ Content: "A".repeat(2 ** 20) }), 413],
  ])("rejects %s", async (_, body, status) => {
    expect(await post("/provide", body)).toMatchObject({ status });
  });

  test("responds with 405 and an Allow header for a wrong method, and with 404 for an unknown path", async () => {
    expect(await send("/provide")).toMatchObject({ status: 405, allow: "POST" });
    expect(await post("/readyz", "{}")).toMatchObject({ status: 405, allow: "GET" });
    expect(await send("/nothing")).toMatchObject({ status: 404 });
  });

  test("reports why the member is not ready", async () => {
    reason = "the routing table has 0 of 1 peers";
    expect(await send("/readiness")).toMatchObject({
      status: 503,
      text: `${JSON.stringify({ ready: false, reason })}\n`,
    });
  });

  test("exposes metrics under the names that the parsec DHT measurement tool uses", async () => {
    await post("/provide", '{"Content":""}');
    const { text } = await send("/metrics");
    expect(text).toContain("orrery_dht_routing_table_size 7\n");
    expect(text).toMatch(/^parsec_durations_count\{type="provide_duration",success="true",scheduler="unknown"\} \d+$/m);
  });
});
