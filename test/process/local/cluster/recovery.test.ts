import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { clusterPaths } from "../../../../local/cluster/paths.ts";
import { type HealthSnapshot, waitForRecovery } from "../../../../local/cluster/recovery.ts";
import { serviceProcesses } from "../../../../local/cluster/status.ts";

const limits = { deadMs: 100, steadyMs: 40, hangMs: 600_000 };
const alive = { isAlive: true, isHealthy: false };

/** Returns a stub health probe that counts its calls and returns `condition(n)` for call number n. */
function cluster(condition: (index: number) => HealthSnapshot) {
  const calls = { count: 0 };
  const probe = async () => condition(calls.count++);
  return { calls, probe };
}

test("waits for a cluster with all processes running to become healthy, and notifies the user once", async () => {
  const { probe } = cluster((count) => ({ ...alive, isHealthy: count === 60, processes: "etcd 12" }));
  let notes = 0;
  // 60 probes take several times longer than `deadMs`, the time limit for a dead service.
  expect(await waitForRecovery(probe, { limits, intervalMs: 10, onBusy: () => notes++ })).toBe(true);
  expect(notes).toBe(1);
});

test("keeps waiting for the cluster if a service exits once and restarts", async () => {
  const { probe } = cluster((count) => ({
    ...alive,
    isHealthy: count === 60,
    processes: count === 3 ? undefined : `etcd ${count < 3 ? 12 : 40}`,
  }));
  expect(await waitForRecovery(probe, { limits, intervalMs: 10 })).toBe(true);
});

test.each([
  ["is missing a process", () => undefined],
  ["has a process in a crash loop", (count: number) => `etcd ${count}`],
])("stops waiting early if the cluster %s", async (_label, processes) => {
  const { probe } = cluster((count) => ({ ...alive, processes: processes(count) }));
  expect(await waitForRecovery(probe, { limits, intervalMs: 10 })).toBe(false);
});

test("stops waiting immediately if PID 1 has exited, and after a timeout if the cluster hangs", async () => {
  const exited = cluster(() => ({ isAlive: false, isHealthy: false, processes: undefined }));
  expect(await waitForRecovery(exited.probe, { limits })).toBe(false);
  expect(exited.calls.count).toBe(1);
  const hanging = cluster(() => ({ ...alive, processes: "etcd 12" }));
  expect(await waitForRecovery(hanging.probe, { limits: { ...limits, hangMs: 200 }, intervalMs: 10 })).toBe(false);
});

test("reads from the supervisor's status files whether every service is running", async () => {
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
  expect(await serviceProcesses(paths)).toBeUndefined(); // The boot was interrupted.
  await record("network-policy", 40);
  const before = await serviceProcesses(paths);
  expect(before).toBeDefined();
  await record("etcd", 0);
  expect(await serviceProcesses(paths)).toBeUndefined();
  await record("etcd", 41);
  expect([undefined, before]).not.toContain(await serviceProcesses(paths));
});
