import { spawn } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterDown, clusterReset, clusterStatus, clusterUp } from "../../../local/cluster/index.ts";
import { leftoversOf } from "../../../local/cluster/leftovers.ts";
import { clusterPaths } from "../../../local/cluster/paths.ts";
import { sendSignal } from "../../../local/cluster/processes.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import { cluster as shared } from "../../support/cluster.ts";
import { clusterProcesses } from "../../support/cluster-processes.ts";
import { create, restrictedNamespace, runScript, startCluster, until } from "./support.ts";

const project = join(import.meta.dirname, "../../..");
const leftovers = (home: OrreryHome) => leftoversOf(clusterPaths(home));

describe.skipIf(!shared.available)("local cluster lifecycle", () => {
  const { cache } = OrreryHome.fromEnvironment();
  let home: OrreryHome;

  beforeAll(async () => {
    home = new OrreryHome({ root: await mkdtemp(join(tmpdir(), "orrery-life-")), cache });
    await home.prepare();
  });

  afterAll(async () => {
    await clusterReset(home);
    await rm(home.root, { recursive: true, force: true });
  });

  test("up boots the cluster, and a second up finds all components running", async () => {
    const first = performance.now();
    expect((await clusterUp(home)).state).toBe("running");
    const bootMs = performance.now() - first;
    const second = performance.now();
    const again = await clusterUp(home);
    const againMs = performance.now() - second;
    process.stderr.write(`boot ${(bootMs / 1000).toFixed(1)} s, second up ${(againMs / 1000).toFixed(2)} s\n`);
    expect(again.state).toBe("running");
    expect(again.components.every(({ state }) => state === "up")).toBe(true);
  });

  test("up waits for a cluster that is too busy to respond, and does not restart it", async () => {
    const processes = (await leftovers(home)).filter(({ kind }) => kind === "process");
    const server = processes.find(({ what }) => what.includes("kube-apiserver"));
    const pid = Number(server?.what.split(" ")[0]);
    expect(pid).toBeGreaterThan(0);
    sendSignal(pid, "SIGSTOP"); // The process exists but does not respond, as under heavy load.
    const notes: string[] = [];
    try {
      const up = clusterUp(home, { progress: { ...silentProgress, note: (text) => notes.push(text) } });
      await until("the note that it is waited for", async () => notes.length > 0);
      await sleep(20_000); // This exceeds the timeout after which a service would normally be considered dead.
      sendSignal(pid, "SIGCONT");
      expect((await up).state).toBe("running");
    } finally {
      sendSignal(pid, "SIGCONT");
    }
    expect(notes).toEqual([expect.stringContaining("responds slowly")]);
    expect((await leftovers(home)).map(({ what }) => what)).toContain(server?.what);
  });

  test("a second cluster with the same name runs independently of the first", async () => {
    const other = new OrreryHome({ root: await mkdtemp(join(tmpdir(), "orrery-side-")), cache });
    try {
      const firstStatus = await clusterStatus(home);
      const secondStatus = await clusterUp(other);
      expect(secondStatus.nodeAddress).not.toBe(firstStatus.nodeAddress);
      const left = await startCluster(home);
      const right = await startCluster(other);
      await restrictedNamespace(left, "only-here");
      const names = (await right.core.listNamespace()).items.map((item) => item.metadata?.name);
      expect(names).not.toContain("only-here");
      await clusterDown(other);
      expect(await leftovers(other)).toEqual([]);
      expect((await clusterStatus(home)).state).toBe("running");
    } finally {
      await clusterReset(other);
      await rm(other.root, { recursive: true, force: true });
    }
  });

  test("objects, images and volumes survive SIGKILL of all cluster processes", async () => {
    const before = await startCluster(home);
    await restrictedNamespace(before, "kept");
    await create(before, {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data", namespace: "kept" },
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "16Mi" } } },
    });
    const write = 'require("node:fs").writeFileSync("/data/kept", "before")';
    await runScript(before, { name: "writer", namespace: "kept", script: write, claim: "data" });
    for (const { pid } of await clusterProcesses(home)) sendSignal(pid, "SIGKILL");
    await until("all processes are gone", async () => (await clusterProcesses(home)).length === 0);
    expect((await clusterStatus(home)).state).toBe("stopped");

    expect((await clusterUp(home)).state).toBe("running");
    const after = await startCluster(home);
    expect((await after.core.readNamespace({ name: "kept" })).metadata?.name).toBe("kept");
    const read = 'console.log(require("node:fs").readFileSync("/data/kept", "utf8"))';
    expect(await runScript(after, { name: "reader", namespace: "kept", script: read, claim: "data" })).toBe("before");
  });

  test("down releases all host resources and keeps the data", async () => {
    expect(await leftovers(home)).not.toEqual([]); // Confirms that the check detects a running cluster's resources.
    expect((await clusterDown(home)).state).toBe("stopped");
    expect(await leftovers(home)).toEqual([]);
    await clusterUp(home);
    const cluster = await startCluster(home);
    expect((await cluster.core.readNamespace({ name: "kept" })).metadata?.name).toBe("kept");
  });

  test("`down` cleans up after an `up` that was killed midway, and the next `up` succeeds", async () => {
    const crashed = new OrreryHome({ root: await mkdtemp(join(tmpdir(), "orrery-crash-")), cache });
    try {
      const script = `
        const { clusterUp } = await import("./local/cluster/index.ts");
        const { OrreryHome } = await import("./toolchain/home.ts");
        await clusterUp(new OrreryHome({ root: process.argv[1], cache: process.argv[2] }));
      `;
      const args = ["--input-type=module", "-e", script, crashed.root, cache];
      const child = spawn(process.execPath, args, { cwd: project, stdio: "ignore" });
      const log = join(crashed.clusters, "local", "logs", "kube-apiserver", "current");
      await until("the API server starts", async () => (await readFile(log, "utf8").catch(() => "")) !== "");
      child.kill("SIGKILL");
      expect(await leftovers(crashed)).not.toEqual([]);
      await clusterDown(crashed);
      expect(await leftovers(crashed)).toEqual([]);
      expect((await clusterUp(crashed)).state).toBe("running");
    } finally {
      await clusterReset(crashed);
      await rm(crashed.root, { recursive: true, force: true });
    }
  });
});
