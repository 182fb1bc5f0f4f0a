import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clusterPaths } from "../../../local/cluster/paths.ts";
import { type HealthSnapshot, waitForRecovery } from "../../../local/cluster/recovery.ts";
import { serviceProcesses } from "../../../local/cluster/status.ts";

const limits = { deadMs: 100, steadyMs: 40, hangMs: 600_000 };
const alive = { isAlive: true, isHealthy: false };

/** Answers with the conditions one after the other, the last one again and again, and counts. */
function cluster(condition: (look: number) => HealthSnapshot) {
  const looks = { count: 0 };
  const look = async () => condition(looks.count++);
  return { looks, look };
}

test("a cluster whose processes are all there is waited for, with one note, until it answers", async () => {
  const { look } = cluster((count) => ({ ...alive, isHealthy: count === 60, processes: "etcd 12" }));
  let notes = 0;
  // 60 looks take several times what a dead service is given.
  expect(await waitForRecovery(look, { limits, intervalMs: 10, onBusy: () => notes++ })).toBe(true);
  expect(notes).toBe(1);
});

test("a service that ended once and is there again does not count against the cluster", async () => {
  const { look } = cluster((count) => ({
    ...alive,
    isHealthy: count === 60,
    processes: count === 3 ? undefined : `etcd ${count < 3 ? 12 : 40}`,
  }));
  expect(await waitForRecovery(look, { limits, intervalMs: 10 })).toBe(true);
});

test.each([
  ["lacks a process", () => undefined],
  ["has one that ends again and again", (count: number) => `etcd ${count}`],
])("a cluster that %s is given up soon", async (_what, processes) => {
  const { look } = cluster((count) => ({ ...alive, processes: processes(count) }));
  expect(await waitForRecovery(look, { limits, intervalMs: 10 })).toBe(false);
});

test("one whose process 1 is gone is given up at once, and one that hangs in the end", async () => {
  const gone = cluster(() => ({ isAlive: false, isHealthy: false, processes: undefined }));
  expect(await waitForRecovery(gone.look, { limits })).toBe(false);
  expect(gone.looks.count).toBe(1);
  const hanging = cluster(() => ({ ...alive, processes: "etcd 12" }));
  expect(await waitForRecovery(hanging.look, { limits: { ...limits, hangMs: 200 }, intervalMs: 10 })).toBe(false);
});

test("the supervisor's records tell whether every service has its process", async () => {
  const root = await mkdtemp(join(tmpdir(), "orrery-services-"));
  onTestFinished(() => rm(root, { recursive: true, force: true }));
  const paths = clusterPaths({ clusters: root, locks: root });
  const record = async (name: string, pid: number) => {
    const status = Buffer.alloc(35);
    status.writeBigUInt64BE(BigInt(pid), 24);
    await mkdir(join(paths.services, name, "supervise"), { recursive: true });
    await writeFile(join(paths.services, name, "supervise/status"), status);
  };
  await record("etcd", 12);
  expect(await serviceProcesses(paths)).toBeUndefined(); // the boot was cut off
  await record("network-policy", 40);
  const before = await serviceProcesses(paths);
  expect(before).toBeDefined();
  await record("etcd", 0);
  expect(await serviceProcesses(paths)).toBeUndefined();
  await record("etcd", 41);
  expect([undefined, before]).not.toContain(await serviceProcesses(paths));
});
