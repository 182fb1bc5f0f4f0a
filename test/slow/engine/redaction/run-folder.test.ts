import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { expect, test } from "vitest";
import { originalSummaryFile } from "../../../../analysis/stored-summary.ts";
import { type Analysis, analyseRun } from "../../../../analysis/summary.ts";
import { Redactor } from "../../../../engine/redaction/redactor.ts";
import { RunFolderRedactor } from "../../../../engine/redaction/run-folder.ts";
import { judgeRun } from "../../../../engine/run/judge/judge.ts";
import { ConductorClient } from "../../../../engine/run/load/conductor-client.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { analyseSimulatedRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { analyseCrashedRun, exitAt, lineAt, measureFromMs } from "../../../support/results/crashed-run.ts";
import { environment, type RunOptions } from "../../../support/results/results.ts";
import { counters, durability, firstWorker } from "../../../support/results/run-edits.ts";
import { stubApiServer } from "../../../support/stubs/https-server.ts";

async function filesIn(folder: string): Promise<Map<string, Buffer>> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  return new Map(await Promise.all(paths.map(async (path) => [relative(folder, path), await readFile(path)] as const)));
}

/** Downloads a run from a stub conductor into a new folder, with the given secret values, and judges it there. */
async function collectAndJudge({ data }: Analysis, secrets: readonly string[]) {
  const originals = await filesIn(data.folder);
  const files = [...originals].map(([path, body]) => ({ path, bytes: body.length, sha256: hash("sha256", body) }));
  const config = await stubApiServer(({ url = "" }, response) =>
    response.end(originals.get(url.split("/files/")[1] ?? "") ?? JSON.stringify({ files })),
  );
  const address = { namespace: "orrery-kv", kind: "services", name: "conductor", port: 8080 } as const;
  const redactor = new Redactor();
  redactor.add(secrets);
  const patterns = data.experiment?.objectives.flatMap(({ log }) => log ?? []) ?? [];
  const folder = await temporaryFolder();
  const retry = { signal: new AbortController().signal, warn: () => {} };
  const client = new ConductorClient(config, address, { id: "r1", token: "token" });
  await client.collect(folder, {}, retry, new RunFolderRedactor(redactor, { patterns }));
  return await judgeRun(folder);
}

async function filesWith(folder: string, pattern: RegExp): Promise<string[]> {
  return [...(await filesIn(folder))].filter(([, body]) => pattern.test(body.toString("latin1"))).map(([path]) => path);
}

async function judgeFromScratch(folder: string) {
  await rm(join(folder, "summary.json"));
  return (await analyseRun(folder)).summary;
}

test("a forbidden line counts although a secret is part of it, also when the stored run is judged again", async () => {
  const objectives = [{ log: "Validator \\d signed twice", max: 0 }];
  const original = await analyseCrashedRun([], [lineAt(6_000, "Validator 3 signed twice")], { objectives });
  const { summary, recomputed, folder } = await collectAndJudge(original, ["validator"]);
  expect(summary.verdict).toBe("fail");
  expect(summary.damage?.[0]?.text).toContain('logged "5ec2e75ec 3 signed twice"');
  expect(recomputed).toBe(summary);
  expect(await filesWith(folder, /Validator 3/)).toEqual([]);
  expect(await judgeFromScratch(folder)).toEqual(summary);
  expect(existsSync(join(folder, originalSummaryFile))).toBe(false);
});

test("a replacement does not match a pattern that the original line did not match", async () => {
  const objectives = [{ log: "[0-9a-f]{12}", max: 0 }];
  const original = await analyseCrashedRun([], [lineAt(6_000, "using Canary-wren-71")], { objectives });
  const { summary, folder } = await collectAndJudge(original, ["Canary-wren-71"]);
  expect(summary.verdict).toBe("pass");
  expect(await judgeFromScratch(folder)).toEqual(summary);
});

test("no file has a secret from a driver's failures or lost writes, even if the driver has cut it off", async () => {
  const url = "https://rpc.example.org/v2/CanaryError-lark-52";
  const failures = [{ code: "http_400", count: 1, message: `Post ${url}: reset`, example: `${url.slice(0, -5)}…` }];
  const examples = [{ key: "CanaryKey-1", expected: ["CanaryValue-1"], found: "CanaryValue-2" }];
  const lose = durability({ lost: 1, examples });
  const editWorker = firstWorker((worker) => counters(() => ({ failures }))(lose(worker) as WorkerResult));
  const original = await analyseSimulatedRun({ editWorker });
  expect(JSON.stringify(original.summary)).toContain(url);
  const { summary, folder } = await collectAndJudge(original, [url, "CanaryKey-1", "CanaryValue-1", "CanaryValue-2"]);
  expect(summary.verdict).toBe("fail");
  expect(summary.metrics).toEqual(original.summary.metrics);
  expect(await filesWith(folder, /Canary/i)).toEqual([]);
});

test("keys that equal secrets are replaced in the tables, and stay different keys", async () => {
  const secrets = Array.from({ length: 20 }, (_, index) => `Canary-${100 + index}`);
  const editEvents: RunOptions["editEvents"] = (operations, worker) =>
    operations.map((operation, index) => {
      const key = worker === 0 ? secrets[index] : undefined;
      return key && operation.access ? { ...operation, access: { ...operation.access, key } } : operation;
    });
  const original = await analyseSimulatedRun({ editEvents });
  const { summary, folder } = await collectAndJudge(original, secrets);
  const rowsIn = async (run: string) =>
    await parquetReadObjects({ file: await asyncBufferFromFile(join(run, "workers/0/events.parquet")) });
  const [before, after] = await Promise.all([rowsIn(original.data.folder), rowsIn(folder)]);
  expect(before[0]?.key).toBe(secrets[0]);
  expect(after).toEqual(
    before.map((row) => (secrets.includes(row.key) ? { ...row, key: expect.stringMatching(/^5ec2e7/) } : row)),
  );
  expect(new Set(after.map(({ key }) => key)).size).toBe(new Set(before.map(({ key }) => key)).size);
  expect(await filesWith(folder, /Canary/)).toEqual([]);
  expect(summary).toEqual(original.summary);
});

test("secrets that equal Orrery's own words or the images' registry change no result", async () => {
  const original = await analyseSimulatedRun();
  const words = ["measure", "warmup", "worker", "leader", "latency", "20260115", environment.images[0]?.image ?? ""];
  const { summary, folder } = await collectAndJudge(original, words);
  expect(summary).toEqual(original.summary);
  expect(existsSync(join(folder, originalSummaryFile))).toBe(false);
});

/** A member that restarts after a kill may panic if its line mentions a failed connection. */
function analyseToleratedPanic(): Promise<Analysis> {
  let line = "";
  const editConductor: RunOptions["editConductor"] = (conductor) => {
    const [killed] = conductor.faults.flatMap(({ members }) => members);
    const exitMs = (killed?.readyAtMs ?? 0) - measureFromMs - 100;
    line = `${JSON.stringify(lineAt(exitMs - 10, "panic: connection refused", killed?.pod))}\n`;
    const pods = conductor.members?.pods.map((pod) =>
      pod.uid === killed?.replacementUid ? { ...pod, ends: [exitAt(exitMs)] } : pod,
    );
    return { ...conductor, logs: {}, members: { pods } };
  };
  return analyseSimulatedRun({ editConductor }, (folder) => writeFile(join(folder, "logs.jsonl"), line));
}

test("the verdict is that of the original text if the redacted text would get another one", async () => {
  const original = await analyseToleratedPanic();
  const { summary, recomputed, folder } = await collectAndJudge(original, ["connection"]);
  expect(summary.verdict).toBe("pass");
  expect(recomputed).toBe(summary);
  expect(await filesWith(folder, /connection refused/)).toEqual([]);
  expect(await judgeFromScratch(folder)).toEqual(summary);
  await rm(join(folder, originalSummaryFile));
  expect((await analyseRun(folder)).summary.verdict).toBe("fail");
});

test("such a run gets no verdict for other objectives, because its evidence is gone", async () => {
  const { folder } = await collectAndJudge(await analyseToleratedPanic(), ["connection"]);
  const file = join(folder, "experiment.yaml");
  await writeFile(file, (await readFile(file, "utf8")).replace("min: 0.9", "min: 0.8"));
  expect(await judgeFromScratch(folder)).toMatchObject({
    verdict: "invalid",
    reasons: [{ check: "results-mismatch" }],
  });
});
