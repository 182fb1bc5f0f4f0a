import { createHash } from "node:crypto";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import type { Endpoint, RunSpec } from "../../../../schema/run/spec.ts";
import type { Connector, Outcome } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { connect, role } from "../../../../workloads/dht/connector.ts";

/** Stub members that share one set of records. A test can take members down or make them drop published records. */
class Network {
  readonly records = new Set<string>();
  readonly requests: string[] = [];
  readonly down = new Set<number>();
  dropsRecords = false;
  /** If true, members report a duration for each step of a request, as newer versions of the parsec DHT server do. */
  reportsSteps = false;
  readonly #servers: Server[] = [];

  async start(clients: readonly string[]): Promise<Endpoint[]> {
    return await Promise.all(
      clients.map(async (client, ordinal) => {
        const server = createServer(async (request, response) => {
          const body = await text(request);
          const { url = "" } = request;
          if (this.down.has(ordinal)) return request.socket.destroy();
          if (url === "/peer") return response.end(JSON.stringify({ id: `peer-${ordinal}` }));
          if (url === "/readiness") return response.end();
          this.requests.push(`${ordinal} ${url.split("/")[1]}`);
          const respond = (problem: string, fields: object = {}) => {
            const steps = { Measurements: [1e6, 2e6].map((Duration) => ({ Duration, Error: problem })) };
            const measured = this.reportsSteps ? steps : { Duration: 2e6, Error: problem };
            const answer = { ...measured, RoutingTableSize: 3 + ordinal, Hops: 1, PeersAsked: 2, ...fields };
            response.end(JSON.stringify(answer));
          };
          if (url === "/provide") {
            const cid = createHash("sha256").update(JSON.parse(body).Content).digest("hex");
            if (!this.dropsRecords) this.records.add(cid);
            return respond("", { CID: cid });
          }
          const found = this.records.has(url.split("/")[2] ?? "");
          return respond(found ? "" : "not found");
        });
        this.#servers.push(server);
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
        return { group: client, ordinal, pod: `dht-${ordinal}`, url, attributes: { client } };
      }),
    );
  }

  stop(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }
}

let network: Network;
let connector: Connector;
afterEach(async () => {
  await connector.close();
  network.stop();
});

async function startNetwork(): Promise<readonly Endpoint[]> {
  network = new Network();
  const endpoints = await network.start(["default", "default", "fullrt"]);
  connector = await connect(specOf("first", endpoints), { worker: 0 });
  return endpoints;
}

const specOf = (run: string, endpoints: readonly Endpoint[]) =>
  ({ run, seed: 1, endpoints, parameters: { valueSize: 64, settle: 5 } }) as unknown as RunSpec;

let sequence = 0;
const perform = (operation: string, subject?: unknown): Promise<Outcome> =>
  (connector.operations[operation] ?? expect.fail())({
    sequence: sequence++,
    random: seededRandom(sequence),
    headers: {},
    subject,
    remainingMs: () => 2_000,
  });

/** Publishes a record and looks it up from all other members, as the driver does. */
async function round(): Promise<{ readonly provided: Outcome; readonly found: readonly Outcome[] }> {
  const provided = await perform("provide");
  const { subjects = [] } = provided.next ?? {};
  return { provided, found: await Promise.all(subjects.map((subject) => perform("find", subject))) };
}

test("members take turns publishing a record, and all other members look it up", async () => {
  await startNetwork();
  const rounds = [await round(), await round(), await round()];
  expect(new Set(rounds.map(({ provided }) => provided.endpoint))).toEqual(new Set([0, 1, 2]));
  for (const { provided, found } of rounds) {
    expect(provided).toMatchObject({ ok: true, next: { afterMs: 5, operation: "find" } });
    expect(found.map(({ ok }) => ok)).toEqual([true, true]);
    expect(found.map(({ endpoint }) => endpoint)).not.toContain(provided.endpoint);
  }
  expect(await connector.measureAfter?.(new AbortController().signal, async () => [])).toMatchObject({
    provide_time: { value: 2 },
    "provide_time.fullrt": { value: 2 },
    found_ratio: { part: 6, of: 6 },
    "found_ratio.default.fullrt": { part: 2, of: 2 },
    hops: { part: 6, of: 6 },
    "routing_table_size.fullrt": { value: 5 },
  });
});

test("uses the last duration if a member reports one for each step of a request, because the durations are cumulative", async () => {
  await startNetwork();
  network.reportsSteps = true;
  expect((await round()).found.map(({ ok }) => ok)).toEqual([true, true]);
  network.dropsRecords = true;
  expect((await round()).found.map(({ code }) => code)).toEqual(["not_found", "not_found"]);
  expect(await connector.measureAfter?.(new AbortController().signal, async () => [])).toMatchObject({
    provide_time: { value: 2 },
    found_ratio: { part: 2, of: 4 },
  });
});

test("a second run on the same network publishes different records", async () => {
  const endpoints = await startNetwork();
  const operationContext = () => ({ sequence: 0, random: seededRandom(1), headers: {}, remainingMs: () => 2_000 });
  await connector.operations.provide?.(operationContext());
  await connector.close();
  connector = await connect(specOf("second", endpoints), { worker: 0 });
  await connector.operations.provide?.(operationContext());
  expect(network.records.size).toBe(2);
});

test("a lost record fails its lookups with not_found and lowers found_ratio", async () => {
  await startNetwork();
  network.dropsRecords = true;
  const { found } = await round();
  expect(found.map(({ code }) => code)).toEqual(["not_found", "not_found"]);
  expect(await connector.measureAfter?.(new AbortController().signal, async () => [])).toMatchObject({
    found_ratio: {
      part: 0,
      of: 2,
      note: expect.stringMatching(/^lookups that found nothing: 2; not found on retry.*: 2$/),
    },
  });
});

test("skips an unreachable member until it responds again", async () => {
  const endpoints = await startNetwork();
  network.down.add(1);
  for (let tries = 0; tries < 3; tries += 1) await round();
  network.requests.length = 0;
  const without = [await round(), await round()];
  expect(without.flatMap(({ found }) => found).map(({ ok }) => ok)).toEqual([true, true]);
  expect(network.requests.some((entry) => entry.startsWith("1 "))).toBe(false);
  expect(await role(endpoints[1] ?? expect.fail())).toBeUndefined();
  network.down.delete(1);
  while (!network.requests.some((entry) => entry.startsWith("1 "))) await round();
  expect(await role(endpoints[1] ?? expect.fail())).toEqual({ pod: "dht-1", ordinal: 1, role: "default" });
});
