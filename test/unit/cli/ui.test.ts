import { cp, mkdir, mkdtemp, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { get, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { writeReports } from "../../../analysis/report/write-reports.ts";
import { analyse } from "../../../analysis/summary.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { RunList } from "../../../cli/ui/run-list.ts";
import { serveRunPage } from "../../../cli/ui/serve-run.ts";
import { serveUi, type UiServer } from "../../../cli/ui/server.ts";
import { linesUntil, writeJournal } from "../../support/results/journals.ts";
import { makeRunFolder } from "../../support/results/results.ts";

const noSignals = { command: new AbortController().signal, children: new AbortController().signal };
let results: string;
let page: UiServer;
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
  page = await serveUi({ results, warn: (text) => void warnings.push(text) });
});
afterAll(async () => {
  await page?.close();
  await rm(results, { recursive: true, force: true });
});

async function ask(path: string, headers: Record<string, string> = {}, method = "GET") {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(`${page.url}${path}`, { headers, method }, resolve).on("error", reject).end();
  });
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  return { status: response.statusCode, headers: response.headers, text: Buffer.concat(chunks).toString() };
}

const textOf = async (path: string): Promise<string> => (await ask(path)).text;

test("only those who have the address can read it, and no other web site", async () => {
  const { runs } = page.links;
  expect((await ask(runs)).status).toBe(200);
  expect((await ask(runs, { origin: page.url })).status).toBe(200);
  expect((await ask(runs, { host: "localhost:9999" })).status).toBe(200); // a tunnel
  const others = [
    ask("/"),
    ask(runs.replace(/..$/, "xx")),
    ask(runs, { host: "rebound.example" }),
    ask(runs, { origin: "http://elsewhere.example" }),
    ask(runs, { origin: "null" }),
  ];
  for (const { status, text } of await Promise.all(others)) {
    expect(status).toBe(403);
    expect(text).not.toContain("20260115");
  }
  const { headers } = await ask(runs);
  expect(headers["access-control-allow-origin"]).toBeUndefined();
  expect(headers["cross-origin-resource-policy"]).toBe("same-origin");
  expect(headers["content-security-policy"]).toBe("frame-ancestors 'none'");
  expect(headers["referrer-policy"]).toBe("no-referrer");
});

test("nothing can be changed by it, and nothing else be read", async () => {
  const { runs, report } = page.links;
  for (const method of ["POST", "PUT", "DELETE"]) expect((await ask(runs, {}, method)).status).toBe(404);
  for (const path of [
    `${runs}/results/secret.txt`,
    `${runs}/results/kv/..%2F..%2Fsecret.txt`,
    `${runs}/results/..%2F/x/report.html`,
    `${runs}/experiment?run=../kv`,
    `${runs}/experiment?run=kv/..`,
    report("kv", "20990101-000000"),
  ]) {
    const { status, text } = await ask(path);
    expect([status, text.includes("secret\n")]).toEqual([404, false]);
  }
});

test("runs are listed with verdict and figures; a click leads to the report and to the file", async () => {
  const { text } = await ask(page.links.runs);
  expect(text).toContain("2 runs");
  expect(text).toMatch(/20260116-120000<\/a>.*✕ fail<\/span> get\.latency\.p50/);
  expect(text).toMatch(/20260115-120000<\/a>.*✓ pass/);
  expect((await ask(page.links.report("kv", "20260115-120000"))).text).toContain("<h1>");
  const file = await ask(page.links.experiment("kv", "20260116-120000"));
  expect(file.text).toContain("<ins>+    max: 0.1ms");
  expect(file.text).toContain("<del>-    max: 5s");
});

test("runs beside each other have a verdict in words and curves", async () => {
  const { text } = await ask(`${page.links.compare}?run=kv/20260116-120000&run=kv/20260115-120000`);
  expect(text).toMatch(/<h1>(Inconclusive|Pass)<\/h1>/);
  expect(text).toContain("Baseline  1 run: kv/20260115-120000");
  expect(text).toContain("Successful operations per second");
  expect((await ask(`${page.links.compare}?run=kv/20260116-120000`)).text).toContain("Select at least two");
});

test("a run under way is shown with what there is, as text", async () => {
  const journal = await writeJournal(results, "20260117-120000", linesUntil(18));
  const { text } = await ask(page.links.now());
  expect(text).toContain("<h1>Measure</h1>");
  expect(text).toContain("fault 1");
  expect(text).toContain("&lt;script&gt;alert(1)");
  expect(text).toContain("&lt;b&gt;Unschedulable");
  expect((await ask(page.links.runs)).text).toContain("Run 20260117-120000 is in progress");
  const old = new Date(Date.now() - 60_000);
  await utimes(journal, old, old);
  await expect
    .poll(() => textOf(page.links.now("kv", "20260117-120000")), { timeout: 30_000 })
    .toContain("No recent updates");
  expect((await ask(page.links.runs)).text).toContain("orrery collect kv/20260117-120000");
  await rm(join(journal, ".."), { recursive: true });
  expect((await ask(page.links.now())).text).toContain("No run in progress");
});

test("those who watch are told what has changed", async () => {
  const journal = await writeJournal(results, "20260118-120000", linesUntil(3));
  const events = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`${page.url}${page.links.now()}/events`, resolve).on("error", reject);
  });
  let told = "";
  events.on("data", (chunk: Buffer) => {
    told += chunk.toString();
  });
  await expect.poll(() => told).toContain("Warm-up");
  await writeJournal(results, "20260118-120000", linesUntil(18).slice(-10));
  await expect.poll(() => told, { timeout: 20_000 }).toContain("<h1>Measure");
  expect(told.match(/lines-part/g)?.length).toBeLessThanOrEqual(2);
  events.destroy();
  await rm(join(journal, ".."), { recursive: true });
});

test("a summary is read once for as long as it stays, and a damaged one is told", async () => {
  const many = join(results, "many");
  await mkdir(many);
  const summary = await readFile(join(results, "kv/20260115-120000/summary.json"), "utf8");
  for (const run of ["a", "b"]) {
    await cp(join(results, "kv/20260115-120000/summary.json"), join(many, "e", run, "summary.json"), {
      recursive: true,
    });
  }
  const told: string[] = [];
  const list = new RunList(many, (text) => void told.push(text));
  const first = await list.experiments();
  const again = await list.experiments();
  expect(first[0]?.runs.map(({ found }) => found?.verdict)).toEqual(["pass", "pass"]);
  expect(again[0]?.runs[0]?.found).toBe(first[0]?.runs[0]?.found);
  await writeFile(join(many, "e/a/summary.json"), summary.slice(0, 200));
  const [changed] = await list.experiments();
  expect(changed?.runs.map(({ found }) => found?.verdict)).toEqual(["pass", undefined]);
  expect(told.join()).toContain("summary.json cannot be read");
});

test("the page of a run ends with it; should it end before, the run is told and goes on", async () => {
  const said: string[] = [];
  const note = (text: string) => void said.push(text);
  const session = { console: { ...createConsole(true), terminal: false, info: note, warn: note }, signals: noSignals };
  const close = serveRunPage(results, "kv/20260115-120000", session);
  await expect.poll(() => said.join(), { timeout: 100_000 }).toContain("watch the run at http://127.0.0.1:");
  const url = /http\S+/.exec(said.join())?.[0] ?? "";
  expect(await (await fetch(url)).text()).toContain("Open the report");
  await close(true);
  await expect(fetch(url)).rejects.toThrow();
  expect(said).toHaveLength(1);

  const closeBroken = serveRunPage(results, "kv/20990101-000000", session);
  await expect.poll(() => said.join(), { timeout: 100_000 }).toContain("the run continues");
  await closeBroken(true);
});
