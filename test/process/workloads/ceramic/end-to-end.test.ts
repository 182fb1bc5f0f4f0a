import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { sampleSize } from "../../../../workloads/ceramic/anchors.ts";
import { ProcessHarness } from "../../../support/process-harness.ts";
import { StubCeramicNetwork } from "../../../support/stubs/stub-ceramic.ts";

let stage: ProcessHarness;
let network: StubCeramicNetwork;

beforeEach(async () => {
  stage = await ProcessHarness.create();
  network = await new StubCeramicNetwork(2).listen();
  network.onWrite = (id) => {
    for (const peer of network.peers) {
      peer.show(id);
    }
  };
});

afterEach(async () => {
  await network.stop();
  await stage.destroy();
});

async function createCredentials(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-ceramic-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, "admin-seed"), "07".repeat(32));
  return folder;
}

const ceramicRun = {
  system: "ceramic",
  operations: { create: 1, update: 1, read: 1, query: 1 },
  arrival: { kind: "closed", users: 3, thinkTimeMs: 20 },
  timeoutMs: 10_000,
  parameters: { authors: 4, documents: 1, shapes: ["large"], anchors: { wait: 0 } },
  replication: { deadlineMs: 20_000 },
} satisfies Partial<RunSpec>;

test("a worker creates models and documents, tracks every write on both peers and reports how fast each peer stores documents", async () => {
  const conductor = await stage.startConductor();
  const spec = stage.publish({
    ...ceramicRun,
    endpoints: network.peers.map(({ endpoint }) => endpoint),
  });
  const driver = await stage.startDriver(spec, 0, undefined, { ORRERY_CREDENTIALS: await createCredentials() });
  await stage.untilComplete(spec.run, conductor);
  expect(await driver.exitCode(), driver.output).toBe(0);
  const result = await stage.workerResult(spec.run);
  for (const name of Object.keys(ceramicRun.operations)) {
    expect(result.operations[name]?.succeeded, name).toBeGreaterThan(0);
    expect(result.operations[name]?.errors, name).toEqual({});
  }
  const rows = await stage.rows(spec.run, "replication.parquet");
  expect(rows.length).toBe(2 * (result.replication?.events ?? 0));
  expect(new Set(rows.map(({ state }) => state))).toEqual(new Set(["seen"]));
  expect(result.durability).toMatchObject({ lost: 0, keysUnread: 0 });
  expect(result.durability?.keysChecked).toBeGreaterThan(0);
  const created = (await stage.events(spec.run)).filter((event) => event.operation === "create").length;
  const sampled = sampleSize(created);
  expect(result.own).toEqual({
    bad_anchors: { value: 0, note: expect.stringContaining(`${sampled} were pending`) },
    anchored_ratio: { part: 0, of: sampled },
    member_rate: { members: { 0: expect.any(Number), 1: expect.any(Number) } },
  });
  const { members = {} } = (result.own?.member_rate ?? {}) as { members?: Record<string, number> };
  for (const rate of Object.values(members)) expect(rate).toBeGreaterThan(0);
}, 60_000);

test("a worker exits with code 4 and an error message if the network provides no credentials", async () => {
  await stage.startConductor();
  const spec = stage.publish({ ...ceramicRun, endpoints: network.peers.map(({ endpoint }) => endpoint) });
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode()).toBe(4);
  expect(driver.output).toMatch(/provides no credentials; a Ceramic network must provide admin-seed/);
}, 60_000);
