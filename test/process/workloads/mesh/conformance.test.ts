import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Endpoint, RunSpec } from "../../../../schema/run/spec.ts";
import { checkServer } from "../../../../workloads/mesh/conformance.ts";
import { connect } from "../../../../workloads/mesh/connector.ts";
import { freePort, until } from "../../../support/process-harness.ts";

/** The processes of a custom peer implementation, as `network.image` would run it: three peers and a coordinator. */
const children: ChildProcess[] = [];
let folder: string;
let endpoints: readonly Endpoint[];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-mesh-"));
  const licence = join(folder, "licence");
  await writeFile(licence, "a licence\n");
  const start = async (role: string, extraEnv: Readonly<Record<string, string>>) => {
    const http = await freePort();
    const peer = await freePort();
    const env = { MESH_LICENCE: licence, MESH_HTTP_PORT: String(http), MESH_PEER_PORT: String(peer), ...extraEnv };
    children.push(spawn(process.execPath, ["test/fixtures/mesh-peer/peer.js", role], { env, stdio: "inherit" }));
    return { http, peer };
  };
  const { peer: coordinator } = await start("coordinator", {});
  const starting = [0, 1, 2].map(async (ordinal) => {
    const pod = `mesh-${ordinal}`;
    const { http } = await start("peer", { MESH_NAME: pod, MESH_COORDINATOR: `127.0.0.1:${coordinator}` });
    return { group: "peer", ordinal, pod, url: `http://127.0.0.1:${http}` };
  });
  endpoints = await Promise.all(starting);
  for (const { url } of endpoints) await until(async () => (await fetch(`${url}/readyz`)).ok, undefined, 60_000);
});

afterAll(async () => {
  for (const child of children) {
    child.kill();
    if (child.exitCode === null && child.signalCode === null) await once(child, "exit");
  }
  await rm(folder, { recursive: true, force: true });
});

test("a custom peer implementation passes the conformance checks", async () => {
  const findings = await checkServer(endpoints[1]?.url ?? "");
  expect(findings.filter(({ problem }) => problem !== undefined)).toEqual([]);
  expect(findings.length).toBeGreaterThan(5);
});

test("the connector measures a delivered ratio of 100 % with a custom peer implementation", async () => {
  const phases = { warmupMs: 0, measureMs: 1_000, cooldownMs: 0 };
  const parameters = { interval: 100, valueSize: 64, entries: 2 };
  const arrival = { kind: "open", ratePerSecond: 10 };
  const spec = { run: "r1", seed: 1, arrival, endpoints, phases, parameters, faults: [] } as unknown as RunSpec;
  const connector = await connect(spec, { worker: 0 });
  onTestFinished(() => connector.close());
  const signal = new AbortController().signal;
  await connector.measureBefore?.(signal);
  const fromMs = Date.now() + 5_000;
  await connector.measureDuring?.({ fromMs, toMs: fromMs + 1_000, begun: Promise.resolve(), ended: Promise.resolve() });
  await until(
    async () => {
      const { delivered_ratio } = (await connector.measureAfter?.(signal, async () => [])) ?? {};
      const { part = 0, of = 0 } = { ...delivered_ratio } as { part?: number; of?: number };
      return Date.now() > fromMs + 1_000 && of > 0 && part === of;
    },
    undefined,
    60_000,
  );
});

test("reports each violated conformance rule with the actual response", async () => {
  const server = createServer((_, response) => response.end("{}")).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => {
    server.close();
  });
  const findings = await checkServer(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const problems = findings.flatMap(({ problem }) => problem ?? []);
  expect(problems).toEqual([
    expect.stringMatching(/neighbours/),
    "status 200 instead of 404",
    expect.stringMatching(/^GET gives "{}" after PUT/),
    expect.stringMatching(/^GET \/plan has {}, not the plan/),
    expect.stringMatching(/^GET \/plan has {}, not the plan/),
  ]);
});
