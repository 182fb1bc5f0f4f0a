import { cp, mkdir, mkdtemp, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { get, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { writeReports } from "../../../../analysis/report/write-reports.ts";
import { analyse } from "../../../../analysis/summary.ts";
import { createConsole } from "../../../../cli/terminal/console.ts";
import { RunList } from "../../../../cli/ui/run-list.ts";
import { serveRunPage } from "../../../../cli/ui/serve-run.ts";
import { serveUi, type UiServer } from "../../../../cli/ui/server.ts";
import { linesUntil, writeJournal } from "../../../support/results/journals.ts";
import { makeRunFolder } from "../../../support/results/results.ts";

const noSignals = { command: new AbortController().signal, children: new AbortController().signal };
let results: string;
let server: UiServer;
const warnings: string[] = [];

beforeAll(async () => {
  results = await mkdtemp(join(tmpdir(), "orrery-ui-test-"));
  for (const [run, max] of [
    ["20260115-120000", "5s"],
    ["20260116-120000", "0.1ms"],
  ] as const) {
    const folder = join(results, "kv", run);
    const objectives = [{ metric: "get.latency.p50", max }];
    await makeRunFolder(folder, {
      run,
      killAtMs: null,
      warmupMs: 2_000,
      measureMs: 10_000,
      ratePerSecond: 100,
      objectives,
    });
    await writeReports(folder, await analyse(folder));
  }
  await writeFile(join(results, "secret.txt"), "secret");
  server = await serveUi({ results, warn: (text) => void warnings.push(text) });
});
afterAll(async () => {
  await server?.close();
  await rm(results, { recursive: true, force: true });
});

async function send(path: string, headers: Record<string, string> = {}, method = "GET") {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${server.url}${path}`, { headers, method }, resolve).on("error", reject).end();
  });
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  return { status: response.statusCode, headers: response.headers, text: Buffer.concat(chunks).toString() };
}

const textOf = async (path: string): Promise<string> => (await send(path)).text;

test("requires the secret URL, and rejects requests with a foreign Host or Origin header", async () => {
  const { runs } = server.links;
  expect((await send(runs)).status).toBe(200);
  expect((await send(runs, { origin: server.url })).status).toBe(200);
  expect((await send(runs, { host: "localhost:9999" })).status).toBe(200); // A tunnel may use another port.
  const forbidden = [
    send("/"),
    send(runs.replace(/..$/, "xx")),
    send(runs, { host: "rebound.example" }),
    send(runs, { origin: "http://elsewhere.example" }),
    send(runs, { origin: "null" }),
  ];
  for (const { status, text } of await Promise.all(forbidden)) {
    expect(status).toBe(403);
    expect(text).not.toContain("20260115");
  }
  const { headers } = await send(runs);
  expect(headers["access-control-allow-origin"]).toBeUndefined();
  expect(headers["cross-origin-resource-policy"]).toBe("same-origin");
  expect(headers["content-security-policy"]).toBe("frame-ancestors 'none'");
  expect(headers["referrer-policy"]).toBe("no-referrer");
});

test("returns 404 for write methods, path traversal and files that are not pages of the UI", async () => {
  const { runs, report } = server.links;
  for (const method of ["POST", "PUT", "DELETE"]) expect((await send(runs, {}, method)).status).toBe(404);
  for (const path of [
    `${runs}/results/secret.txt`,
    `${runs}/results/kv/..%2F..%2Fsecret.txt`,
    `${runs}/results/..%2F/x/report.html`,
    `${runs}/experiment?run=../kv`,
    `${runs}/experiment?run=kv/..`,
    report("kv", "20990101-000000"),
  ]) {
    const { status, text } = await send(path);
    expect([status, text.includes("secret\n")]).toEqual([404, false]);
  }
});

test("lists runs with their verdicts, and serves each run's report and experiment file diff", async () => {
  const { text } = await send(server.links.runs);
  expect(text).toContain("2 runs");
  expect(text).toMatch(/20260116-120000<\/a>.*✕ fail<\/span> get\.latency\.p50/);
  expect(text).toMatch(/20260115-120000<\/a>.*✓ pass/);
  expect((await send(server.links.report("kv", "20260115-120000"))).text).toContain("<h1>");
  const file = await send(server.links.experiment("kv", "20260116-120000"));
  expect(file.text).toContain("<ins>+    max: 0.1ms");
  expect(file.text).toContain("<del>-    max: 5s");
});

test("the comparison page shows the outcome and charts, and requires at least two runs", async () => {
  const { text } = await send(`${server.links.compare}?run=kv/20260116-120000&run=kv/20260115-120000`);
  expect(text).toMatch(/<h1>(Inconclusive|Pass)<\/h1>/);
  expect(text).toContain("Baseline  1 run: kv/20260115-120000");
  expect(text).toContain("Successful operations per second");
  expect((await send(`${server.links.compare}?run=kv/20260116-120000`)).text).toContain("Select at least two");
});

test("shows the live state of a run in progress with HTML escaped, and flags a run that stops updating", async () => {
  const journal = await writeJournal(results, "20260117-120000", linesUntil(18));
  const { text } = await send(server.links.now());
  expect(text).toContain("<h1>Measure</h1>");
  expect(text).toContain("fault 1");
  expect(text).toContain("&lt;script&gt;alert(1)");
  expect(text).toContain("&lt;b&gt;Unschedulable");
  expect((await send(server.links.runs)).text).toContain("Run 20260117-120000 is in progress");
  const old = new Date(Date.now() - 60_000);
  await utimes(journal, old, old);
  await expect
    .poll(() => textOf(server.links.now("kv", "20260117-120000")), { timeout: 30_000 })
    .toContain("No recent updates");
  expect((await send(server.links.runs)).text).toContain("orrery collect kv/20260117-120000");
  await rm(join(journal, ".."), { recursive: true });
  expect((await send(server.links.now())).text).toContain("No run in progress");
});

test("streams page updates to connected clients as the journal grows", async () => {
  const journal = await writeJournal(results, "20260118-120000", linesUntil(3));
  const events = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${server.url}${server.links.now()}/events`, resolve).on("error", reject);
  });
  let received = "";
  events.on("data", (chunk: Buffer) => {
    received += chunk.toString();
  });
  await expect.poll(() => received).toContain("Warm-up");
  await writeJournal(results, "20260118-120000", linesUntil(18).slice(-10));
  await expect.poll(() => received, { timeout: 20_000 }).toContain("<h1>Measure");
  expect(received.match(/lines-part/g)?.length).toBeLessThanOrEqual(2);
  events.destroy();
  await rm(join(journal, ".."), { recursive: true });
});

test("caches a summary until its file changes, and warns about a corrupt summary", async () => {
  const many = join(results, "many");
  await mkdir(many);
  const summary = await readFile(join(results, "kv/20260115-120000/summary.json"), "utf8");
  for (const run of ["a", "b"]) {
    await cp(join(results, "kv/20260115-120000/summary.json"), join(many, "e", run, "summary.json"), {
      recursive: true,
    });
  }
  const summaryWarnings: string[] = [];
  const list = new RunList(many, (text) => void summaryWarnings.push(text));
  const first = await list.experiments();
  const again = await list.experiments();
  expect(first[0]?.runs.map(({ found }) => found?.verdict)).toEqual(["pass", "pass"]);
  expect(again[0]?.runs[0]?.found).toBe(first[0]?.runs[0]?.found);
  await writeFile(join(many, "e/a/summary.json"), summary.slice(0, 200));
  const [changed] = await list.experiments();
  expect(changed?.runs.map(({ found }) => found?.verdict)).toEqual(["pass", undefined]);
  expect(summaryWarnings.join()).toContain("summary.json cannot be read");
});

test("serveRunPage stops its server when closed; if the server fails, it warns and lets the run continue", async () => {
  const messages: string[] = [];
  const note = (text: string) => void messages.push(text);
  const console = { ...createConsole(true), terminal: false, info: note, warn: note };
  const session = { console, reporter: console, signals: noSignals };
  const close = serveRunPage(results, "kv/20260115-120000", session);
  await expect.poll(() => messages.join(), { timeout: 100_000 }).toContain("watch the run at http://127.0.0.1:");
  const url = /http\S+/.exec(messages.join())?.[0] ?? "";
  expect(await (await fetch(url)).text()).toContain("Open the report");
  await close(true);
  await expect(fetch(url)).rejects.toThrow();
  expect(messages).toHaveLength(1);

  const closeBroken = serveRunPage(results, "kv/20990101-000000", session);
  await expect.poll(() => messages.join(), { timeout: 100_000 }).toContain("the run continues");
  await closeBroken(true);
});
