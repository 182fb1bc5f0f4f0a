import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { afterEach, expect, test } from "vitest";
import type { PeerReport } from "../../../../checkers/delivery/reports.ts";
import type { Endpoint, FaultEvidence, RunSpec } from "../../../../schema/run/spec.ts";
import type { Connector, Outcome } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { connect, role } from "../../../../workloads/mesh/connector.ts";

/** Stub peers that are connected in a line and share their entries. They implement the API in nodes/mesh/README.md. */
class Mesh {
  readonly entries = new Map<string, string>();
  readonly down = new Set<number>();
  readonly reports = new Map<number, Partial<PeerReport>>();
  readonly reportUrls = new Set<string>();
  hasEntries = true;
  plan: Record<string, unknown> | undefined;
  readonly #servers: Server[] = [];

  async start(size: number): Promise<Endpoint[]> {
    return await Promise.all(
      Array.from({ length: size }, async (_, ordinal) => {
        const server = createServer(async (request, response) => {
          if (this.down.has(ordinal)) return request.socket.destroy();
          const body = await text(request);
          const { url = "", method } = request;
          if (url.startsWith("/entries/")) {
            if (!this.hasEntries) return response.writeHead(404).end("no route");
            if (method === "PUT") this.entries.set(url, body);
            const found = this.entries.get(url);
            response.statusCode = method === "PUT" ? 204 : found === undefined ? 404 : 200;
            return response.end(method === "PUT" ? "" : found);
          }
          if (url === "/plan" && method === "PUT") this.plan = JSON.parse(body).plan;
          if (url === "/plan") return response.end(JSON.stringify(this.plan ?? null));
          if (!url.startsWith("/report")) return response.end();
          this.reportUrls.add(url);
          return response.end(JSON.stringify(this.#report(ordinal, size)));
        });
        this.#servers.push(server);
        await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
        const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
        return { group: "peer", ordinal, pod: `mesh-${ordinal}`, url };
      }),
    );
  }

  #report(ordinal: number, size: number): PeerReport {
    const others = Array.from({ length: size }, (_, other) => other).filter((other) => other !== ordinal);
    const ms = (other: number) => 10_000 * Math.abs(other - ordinal);
    return {
      name: `mesh-${ordinal}`,
      plan: "r1",
      restarted: false,
      written: 4,
      longestGapMs: 1_010,
      timeline: [],
      outages: [],
      links: [],
      neighbours: others.filter((other) => Math.abs(other - ordinal) === 1).map((other) => `mesh-${other}`),
      received: others.map((other) => ({ writer: `mesh-${other}`, latency: [[ms(other), 4]] })),
      catchUps: [],
      ...this.reports.get(ordinal),
    };
  }

  stop(): void {
    for (const server of this.#servers) server.close().closeAllConnections();
  }
}

let mesh: Mesh;
let connector: Connector;
afterEach(async () => {
  await connector.close();
  mesh.stop();
});

async function startMesh(faults: RunSpec["faults"] = [], size = 3): Promise<readonly Endpoint[]> {
  mesh = new Mesh();
  const endpoints = await mesh.start(size);
  const phases = { warmupMs: 0, measureMs: 60_000, cooldownMs: 0 };
  const parameters = { interval: 1_000, valueSize: 64, entries: 2 };
  const arrival = { kind: "open", ratePerSecond: 10 };
  const spec = { run: "r1", seed: 1, workers: 1, arrival, endpoints, phases, parameters, faults } as unknown as RunSpec;
  connector = await connect(spec, { worker: 0 });
  return endpoints;
}

let sequence = 0;
const perform = (operation: string): Promise<Outcome> =>
  (connector.operations[operation] ?? expect.fail())({
    sequence: sequence++,
    random: seededRandom(sequence),
    headers: {},
    remainingMs: () => 2_000,
  });

const signal = new AbortController().signal;
/** Sends the write schedule to the peers. Returns the metrics of a 60 s measure phase that starts at `fromMs`. */
async function measure(fromMs = Date.now() + 30_000, faults: readonly Partial<FaultEvidence>[] = []) {
  await connector.measureBefore?.(signal);
  const phase = { fromMs, toMs: fromMs + 60_000, begun: Promise.resolve(), ended: Promise.resolve() };
  await connector.measureDuring?.(phase);
  return await connector.measureAfter?.(signal, async () => faults as readonly FaultEvidence[]);
}

test("sends operations to the peers round-robin, and fails only the operations sent to a peer that is down", async () => {
  await startMesh();
  mesh.down.add(1);
  const outcomes = await Promise.all(["write", "write", "write"].map(perform));
  expect(outcomes.map(({ endpoint, ok }) => [endpoint, ok])).toEqual([
    [0, true],
    [1, false],
    [2, true],
  ]);
  const { key = "", value } = outcomes[2]?.write ?? {};
  expect(await connector.readBackAt?.(key, 0)).toBe(value);
  expect(await connector.readBackAt?.("w0-0", 1).catch(String)).toMatch(/mesh-1/);
});

test("tells the peers to start writing before the measure phase begins, and to measure only that phase", async () => {
  await startMesh();
  const fromMs = Date.now() + 30_000;
  await measure(fromMs);
  expect(mesh.plan).toMatchObject({
    id: "r1",
    peers: 3,
    intervalMs: 1_000,
    measure: { fromMs, toMs: fromMs + 60_000 },
  });
  expect(mesh.plan?.startAtMs).toBeLessThan(fromMs);
});

test("aggregates message latency over all pairs of peers and over neighbors", async () => {
  await startMesh();
  expect(await measure()).toMatchObject({
    message_latency: { value: 10 },
    message_latency_p99: { value: 20 },
    neighbour_latency: { value: 10 },
    "message_latency.0.2": { value: 20 },
    delivered_ratio: { part: 24, of: 24 },
    write_gap: { value: 1_010 },
  });
  expect([...mesh.reportUrls]).toEqual(["/report"]);
  const { pairs } = (await connector.tables?.()) ?? {};
  expect(pairs?.rows).toContainEqual({
    writer: 0,
    reader: 2,
    hops: 2,
    written: 4,
    received: 4,
    p50_ms: 20,
    p99_ms: 20,
    max_ms: 20,
  });
});

test("in a large network, computes the delivered ratio from a sample of writers, and includes a peer that received nothing", async () => {
  const writers = (await startMesh([], 202)).filter(({ ordinal }) => ordinal % 2 === 0).map(({ pod }) => pod);
  mesh.reports.set(1, { received: [] });
  const { delivered_ratio } = (await measure()) ?? {};
  expect([...mesh.reportUrls]).toEqual([`/report?writers=${writers.join(",")}`]);
  expect(delivered_ratio).toEqual({
    part: 101 * 200 * 4,
    of: 101 * 201 * 4,
    note: "a sample: the writes of 101 of 202 peers, followed to every peer",
  });
});

test("measures resync time from the observed end of a fault, and omits restarted peers from the delivered ratio", async () => {
  await startMesh([{ index: 0, kind: "partition", atMs: 10_000, forMs: 5_000 }] as unknown as RunSpec["faults"]);
  const fromMs = Date.now() + 30_000;
  const outage = (from: number, until: number) => ({ fromMs: fromMs + from, untilMs: fromMs + until });
  const update = { neighbour: "mesh-1", sentBytes: 100, wholeBytes: 1_000 };
  mesh.reports.set(0, {
    outages: [outage(2_000, 4_000), outage(10_100, 15_900)],
    catchUps: [5_000, 15_700].map((atMs) => ({ ...update, atMs: fromMs + atMs })),
  });
  mesh.reports.set(1, { restarted: true, outages: [outage(20_000, 20_200)] });
  const partitionedAtMs = fromMs + 10_000;
  const killedAtMs = fromMs + 19_000;
  const measured = await measure(fromMs, [
    { kind: "partition", actedAtMs: partitionedAtMs, healedAtMs: fromMs + 15_600, links: [], members: [] },
    { kind: "kill", actedAtMs: killedAtMs, members: [{ ordinal: 1, readyAtMs: fromMs + 20_100 }] as never },
  ]);
  expect(measured?.resync_time).toMatchObject({ value: expect.closeTo(300, 1), note: "2 peers were behind" });
  expect(measured?.resync_bytes_ratio).toMatchObject({ part: 200, of: 2_000 });
  expect(measured?.delivered_ratio).toEqual({ part: 16, of: 16 });
  expect((await connector.tables?.())?.resyncs?.rows).toMatchObject([
    { fault: 1, peers: 1, last_ms: expect.closeTo(300, 1), sent: 100, whole: 1_000 },
    { fault: 2, peers: 1, last_ms: expect.closeTo(200, 1), sent: 0, whole: 0 },
  ]);
});

test("records a resync time of 0 ms for a peer that catches up before the end of the fault is confirmed", async () => {
  await startMesh([{ index: 0, kind: "partition", atMs: 10_000, forMs: 5_000 }] as unknown as RunSpec["faults"]);
  const fromMs = Date.now() + 30_000;
  for (const [peer, untilMs] of [15_020, 15_100, 14_000].entries())
    mesh.reports.set(peer, { outages: [{ fromMs: fromMs + 10_100, untilMs: fromMs + untilMs }] });
  const times = { actedAtMs: fromMs + 10_000, forMs: 5_000, healedAtMs: fromMs + 15_050 };
  await measure(fromMs, [{ kind: "partition", ...times, links: [], members: [] }]);
  expect((await connector.tables?.())?.resyncs?.rows).toMatchObject([
    { peers: 2, p50_ms: 0, last_ms: expect.closeTo(50, 1) },
  ]);
});

test("reports no resync time if a peer still lacks writes, and no delivered ratio if a peer restarted unexpectedly", async () => {
  await startMesh([{ index: 0, kind: "partition", atMs: 10_000, forMs: 5_000 }] as unknown as RunSpec["faults"]);
  const fromMs = Date.now() + 30_000;
  const partition = {
    kind: "partition",
    actedAtMs: fromMs + 10_000,
    healedAtMs: fromMs + 15_000,
    links: [],
    members: [],
  };
  mesh.reports.set(0, { received: [{ writer: "mesh-1", latency: [[1_000, 4]] }] });
  expect(await measure(fromMs, [partition as Partial<FaultEvidence>])).toMatchObject({
    delivered_ratio: { part: 20, of: 24 },
    resync_time: { problem: "mesh-0 still lacked writes of mesh-2 at the end" },
  });
  mesh.reports.set(2, { restarted: true });
  expect((await measure(fromMs))?.delivered_ratio).toEqual({
    problem: expect.stringMatching(/^mesh-2 restarted unexpectedly/),
  });
});

test("returns the role of a peer only while the peer responds", async () => {
  const [endpoint = expect.fail()] = await startMesh();
  await expect.poll(() => role(endpoint)).toEqual({ pod: "mesh-0", ordinal: 0, role: "peer" });
  mesh.down.add(0);
  expect(await role(endpoint)).toBeUndefined();
});

test("treats status 404 as a failed write", async () => {
  await startMesh();
  mesh.hasEntries = false;
  expect(await perform("write")).toMatchObject({ ok: false, code: "http_404", answer: "no route" });
});

test("does not require a peer with a delayed start to have received the write schedule when the load starts", async () => {
  await startMesh([{ index: 0, kind: "start", atMs: 5_000, target: { ordinals: [2] } }]);
  await connector.measureBefore?.(signal);
  mesh.down.add(2);
  const fromMs = Date.now() + 10_000;
  await connector.measureDuring?.({
    fromMs,
    toMs: fromMs + 60_000,
    begun: Promise.resolve(),
    ended: Promise.resolve(),
  });
  mesh.down.delete(2);
  mesh.reports.set(2, { restarted: true });
  const started = { kind: "start", members: [{ ordinal: 2, readyAtMs: null }] } as FaultEvidence;
  expect((await connector.measureAfter?.(signal, async () => [started]))?.delivered_ratio).toEqual({
    part: 16,
    of: 16,
  });
});
