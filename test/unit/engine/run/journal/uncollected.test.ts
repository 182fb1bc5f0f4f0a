import { createHash } from "node:crypto";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { runFolders, uncollectedRuns } from "../../../../../analysis/results/run-folders.ts";
import { collectRun } from "../../../../../engine/run/collect-run.ts";
import { markedExperiment, markUncollected, unmarkUncollected } from "../../../../../engine/run/journal/uncollected.ts";
import { ConductorClient } from "../../../../../engine/run/load/conductor-client.ts";
import { hasResults, mayHaveResults } from "../../../../../engine/run/load/failed-run.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import type { RunStatus } from "../../../../../schema/run/conductor-api.ts";
import { unfiltered } from "../../../../support/results/file-filter.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { stubApiServer } from "../../../../support/stubs/https-server.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

test("a started run keeps its experiment until it is collected, and an error lists the uncollected runs", async () => {
  const results = await fakeHome();
  vi.stubEnv("KUBECONFIG", await writeKubeconfig(join(results, "kubeconfig"), "it", await stubCluster()));
  const collect = (run: string) => collectRun(run, { results, context: "it" }, {} as never);
  const loaded = await loadExperiment("examples/kv.yaml", { "network.replicas": "5" });
  await markUncollected(results, loaded, "20260115-120000");
  await markUncollected(results, loaded, "20260115-130000");
  expect(await runFolders(results, "kv")).toEqual([]);
  expect((await markedExperiment(results, "kv", "20260115-130000"))?.experiment).toEqual(loaded.experiment);
  await unmarkUncollected(results, loaded, "20260115-130000");
  await expect(collect("kv/20260115-130000")).rejects.toThrow("There are 20260115-120000");
  await rm(join(results, "kv/20260115-120000.incomplete/experiment.yaml")); // Older releases lack this file.
  await expect(collect("kv")).rejects.toThrow(/is missing. Restore the experiment file.*: cp <file> .*yaml$/);
});

test("a run remains listed as uncollected during its collection and after a failed collection", async () => {
  const results = await mkdtemp(join(tmpdir(), "orrery-uncollected-test-"));
  onTestFinished(() => rm(results, { recursive: true }));
  const loaded = await loadExperiment("examples/kv.yaml");
  await markUncollected(results, loaded, "r1");
  const files = ["spec.json", "conductor.json"];
  const found: string[] = [];
  let isHealthy = false;
  const sha256 = createHash("sha256").update("{}").digest("hex");
  const config = await stubApiServer(async ({ url = "" }, response) => {
    found.push(String((await markedExperiment(results, "kv", "r1"))?.source));
    if (url.endsWith("/files"))
      response.end(JSON.stringify({ files: files.map((path) => ({ path, bytes: 2, sha256 })) }));
    else if (isHealthy || url.endsWith(files[0] ?? "")) response.end("{}");
    else response.writeHead(403).end();
  });
  const address = { namespace: "orrery-kv", kind: "services", name: "conductor", port: 8080 } as const;
  const client = new ConductorClient(config, address, { id: "r1", token: "token" });
  const folder = join(results, "kv/r1");
  const retryOptions = { signal: new AbortController().signal, warn: () => {} };
  const collect = () => client.collect(folder, { "experiment.yaml": loaded.source }, retryOptions, unfiltered);

  await expect(collect()).rejects.toThrow("403");
  expect(await runFolders(results, "kv")).toEqual([]);
  expect(await uncollectedRuns(results, "kv")).toEqual(["r1"]);
  isHealthy = true;
  await collect();
  expect(found).toEqual(Array(6).fill(loaded.source));
  expect((await readdir(folder)).sort()).toEqual(["conductor.json", "experiment.yaml", "spec.json", "tables.sha256"]);
  expect(await readdir(join(results, "kv"))).toEqual(["r1"]);
});

test("treats a run as having no results only if the cluster confirms it, not after a 503 response", async () => {
  const status: RunStatus = { run: "r", state: "complete", startAtMs: 1, nowMs: 2, workers: [], faults: [] };
  expect(hasResults(status)).toBe(true);
  expect([undefined, { ...status, startAtMs: null }, { ...status, problem: "broken off" }].map(hasResults)).toEqual([
    false,
    false,
    false,
  ]);
  const client = async (code: number) =>
    new ConductorClient(
      await stubApiServer((_request, response) => response.writeHead(code).end("{}")),
      { namespace: "orrery-kv", kind: "services", name: "conductor", port: 8080 },
      { id: "r", token: "token" },
    );
  expect(await mayHaveResults(await client(404))).toBe(false);
  expect(await mayHaveResults(await client(503))).toBe(true);
});
