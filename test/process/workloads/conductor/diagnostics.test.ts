import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { diagnosticsSchema } from "../../../../schema/results/diagnostics.ts";
import type { Progress } from "../../../../schema/run/conductor-api.ts";
import { RunDiagnostics } from "../../../../workloads/conductor/diagnostics.ts";
import { initialRunState, RunStore } from "../../../../workloads/conductor/result-store.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

const nowMs = Date.parse("2026-01-01T00:00:10Z");
const progress: Progress = {
  phase: "measure",
  offered: 0,
  completed: 0,
  failed: 0,
  inFlight: 0,
  ratePerSecond: 0,
  p99Ms: null,
};
const responses: Readonly<Record<string, string>> = {
  "/status": '{"leader":0}',
  "/large": "a".repeat(5_000),
  "/refused": '{"jsonrpc":"2.0","id":1,"error":{"code":-32601,"message":"no such method"}}',
};

/** Starts a member that never answers an unknown path. */
async function startMember(): Promise<string> {
  const server = createServer(({ url = "" }, response) => url in responses && response.end(responses[url]));
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Starts the diagnostics of a run with one member, whose Go program prints its stacks when any command runs. */
async function startRun(changes: Readonly<Record<string, string>> = {}, logError?: string) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-diagnostics-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const { experiment } = await loadExperiment("examples/kv.yaml", changes);
  const endpoints = [{ group: "replica", ordinal: 0, pod: "kv-0", url: await startMember() }];
  const spec = planRun(experiment, "one", {
    namespace: "kv",
    podSelector: {},
    conductorUrl: "http://conductor",
    endpoints,
  });
  const record = podRecord("kv-0", { containers: [{ name: "kv", image: "", digest: "sha", endedBefore: 0 }] });
  const state = { ...initialRunState(spec), startAtMs: nowMs, pods: [record] };
  const store = new RunStore(folder, "one");
  await store.saveState(state);
  const logged = ["serving"];
  const kubernetes = {
    pod: async () => ({ uid: record.uid }) as never,
    async exec() {
      logged.push("SIGQUIT: quit", "goroutine 1 [sync.Mutex.Lock]:");
      return { output: "0\nkv" };
    },
    async *logLines() {
      if (logError !== undefined) throw new Error(logError);
      yield* logged.map((text) => ({ at: "2026-01-01T00:00:11.000000000Z", text }));
    },
  };
  const start = () => {
    const diagnostics = new RunDiagnostics(spec, state, store, { kubernetes, now: () => nowMs });
    diagnostics.start(nowMs, () => undefined);
    return { diagnostics, end: async () => (await diagnostics.endLogs())() };
  };
  const read = async (path: string) => (await store.readFile(path))?.toString();
  const captures = async () => diagnosticsSchema.parse(JSON.parse((await read("diagnostics.json")) ?? "")).captures;
  return { ...start(), start, record, read, captures };
}

test("a run without damage stores the logs and captures nothing", async () => {
  const { diagnostics, end, read, captures } = await startRun();
  diagnostics.observe(progress);
  expect(await end()).toEqual({ fromMs: nowMs });
  expect(await read("logs.jsonl")).toContain("serving");
  expect(await captures()).toEqual([]);
});

test("`observe.logs: false` stores no logs", async () => {
  const { end, read } = await startRun({ "observe.logs": "false" });
  expect(await end()).toBeUndefined();
  expect(await read("logs.jsonl")).toBeUndefined();
});

test("a run ends normally if it may not read the logs", async () => {
  const { end } = await startRun({}, "the API server returned 403");
  expect((await end())?.problem).toContain("403");
});

test("a restarted conductor reads the logs again, and reports that lines may be missing", async () => {
  const { end, start, read } = await startRun();
  await end();
  expect((await start().end())?.problem).toBe("the conductor restarted during the run");
  expect((await read("logs.jsonl"))?.match(/serving/g)).toHaveLength(1);
});

test.each<[string, Partial<Progress>, number]>([
  ["a violation", { violation: true }, 0],
  ["a missed recovery", { recovery: { isViolated: true } }, 0],
  ["a crash", {}, 1],
])("%s starts one capture", async (_, report, exits) => {
  const { diagnostics, record, end, read, captures } = await startRun();
  record.ends = Array(exits).fill({ container: "kv", atMs: nowMs, exitCode: 2, reason: "Error" });
  diagnostics.observe({ ...progress, ...report });
  diagnostics.observe({ ...progress, ...report });
  await end();
  expect(await captures()).toMatchObject([{ occasion: "violation", pod: "kv-0", item: "status" }]);
  expect(await read("captures/violation/kv-0/status.json")).toBe(responses["/status"]);
});

test("each item that fails or exceeds a limit is reported, and the others are saved", async () => {
  const requests = "{hangs: {get: /hangs}, large: {get: /large}, refused: {get: /refused}}";
  const { diagnostics, end, captures } = await startRun({
    capture: `{requests: ${requests}, maxSize: 1Ki, timeout: 2s}`,
  });
  await end();
  await diagnostics.afterVerdict({ momentsMs: [], isDestroyed: false });
  expect((await captures()).map(({ file, problem }) => [file, problem])).toEqual([
    ["captures/end/kv-0/status.json", undefined],
    [undefined, "it did not finish within 2000 ms"],
    ["captures/end/kv-0/large.txt", "it was cut off after 1024 bytes by capture.maxSize"],
    ["captures/end/kv-0/refused.json", expect.stringContaining("no such method")],
  ]);
});

test.each([
  { capture: "{}", isDestroyed: true, hasStacks: true },
  { capture: "{}", isDestroyed: false, hasStacks: false },
  { capture: "{goroutines: true}", isDestroyed: false, hasStacks: true },
  { capture: "{goroutines: false}", isDestroyed: true, hasStacks: false },
])(
  "with $capture and isDestroyed $isDestroyed, hasStacks is $hasStacks",
  async ({ capture, isDestroyed, hasStacks }) => {
    const { diagnostics, end, read } = await startRun({ capture });
    await end();
    await diagnostics.afterVerdict({ momentsMs: [], isDestroyed });
    const stacks = await read("captures/end/kv-0/goroutines.txt");
    expect(stacks).toEqual(hasStacks ? expect.stringContaining("\n\nSIGQUIT: quit\ngoroutine 1") : undefined);
    expect(await read("logs.jsonl")).not.toContain("SIGQUIT");
  },
);
