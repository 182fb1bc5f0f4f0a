import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { importedPackages } from "../../../images/npm-packages.ts";
import { createDhtApi, type DhtOperationResult, type DhtOperations } from "../../../nodes/dht-js/api.ts";
import { memberId } from "../../../nodes/dht-js/identity.ts";
import { readSettings } from "../../../nodes/dht-js/settings.ts";
import { checkServer } from "../../../workloads/dht/conformance.ts";

const groupKey = Buffer.from(Array.from({ length: 32 }, (_, index) => index)).toString("hex");
const root = fileURLToPath(new URL("../../../", import.meta.url));

test("a member has the peer id that the other implementation gives it", async () => {
  const id = await memberId(groupKey, "dht-optprov-2");
  expect(id.toString()).toBe("12D3KooWD8YBchD7kt1GdJrLBvUPqqXorcNQfA1JnZ4b8sGg1QSc");
});

test("every mistake in the environment is reported at once", () => {
  const environment = { DHT_GROUP_KEY_FILE: "/nowhere", DHT_BOOTSTRAP: "dht-0", DHT_PEER_PORT: "0" };
  expect(() => readSettings(environment)).toThrow(
    /DHT_POD_NAME.*mount the Secret.*dht-0 is not <pod name>@<host>:<port>.*DHT_PEER_PORT/s,
  );
});

test("the image has the packages that a member imports, in the versions tested here", async () => {
  const read = async (path: string) => JSON.parse(await readFile(join(root, path), "utf8"));
  const ours = await read("package.json");
  const image = await read("images/dht-js/package.json");
  const tested = { ...ours.dependencies, ...ours.devDependencies };
  const imported = new Set([
    ...(await importedPackages(join(root, "nodes/dht-js"))),
    "zod", // by schema/errors.ts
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

  const ask = async (path: string, init?: RequestInit) => {
    const response = await fetch(`${url}${path}`, init);
    return { status: response.status, allow: response.headers.get("allow"), text: await response.text() };
  };
  const post = (path: string, body: string) => ask(path, { method: "POST", body });

  test("keeps every rule of the conformance check", async () => {
    expect((await checkServer(url)).filter(({ problem }) => problem !== undefined)).toEqual([]);
  });

  test("answers with parsec's fields and our own", async () => {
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
    ["no content", "{}", 400],
    ["content that is not base64", '{"Content":"a"}', 400],
    ["numbers that are no bytes", '{"Content":[256]}', 400],
    ["too much content", JSON.stringify({ Content: "A".repeat(2 ** 20) }), 413],
  ])("refuses %s", async (_, body, status) => {
    expect(await post("/provide", body)).toMatchObject({ status });
  });

  test("names the method that a path is for", async () => {
    expect(await ask("/provide")).toMatchObject({ status: 405, allow: "POST" });
    expect(await post("/readyz", "{}")).toMatchObject({ status: 405, allow: "GET" });
    expect(await ask("/nothing")).toMatchObject({ status: 404 });
  });

  test("says why the member is not ready", async () => {
    reason = "the routing table has 0 of 1 peers";
    expect(await ask("/readiness")).toMatchObject({
      status: 503,
      text: `${JSON.stringify({ ready: false, reason })}\n`,
    });
  });

  test("has metrics under parsec's names", async () => {
    await post("/provide", '{"Content":""}');
    const { text } = await ask("/metrics");
    expect(text).toContain("orrery_dht_routing_table_size 7\n");
    expect(text).toMatch(/^parsec_durations_count\{type="provide_duration",success="true",scheduler="unknown"\} \d+$/m);
  });
});
