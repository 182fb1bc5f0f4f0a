import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { overlayOfRuns, writeIndex, writeReports } from "../../analysis/report/write-reports.ts";
import { studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import { analyse, analyseRun } from "../../analysis/summary.ts";
import { browser, seriousFindings, visit } from "../support/browser.ts";
import { startAtMs } from "../support/results/operation-results.ts";
import { type SimulatedPeers, writePeerTables } from "../support/results/peer-results.ts";
import { makeRunFolder, type RunOptions } from "../support/results/results.ts";
import { simulatedStudy } from "../support/results/studies.ts";
import { tracesOf } from "../support/results/traces.ts";
import { sliceOf } from "../support/slice.ts";

const short: RunOptions = { ratePerSecond: 100, warmupMs: 2_000, measureMs: 10_000, killAtMs: 4_000 };
const outage = { fromMs: 4_002, forMs: 900, manner: "refused" } as const;
const endpointCount = 100;
const peers: SimulatedPeers = {
  peers: 20,
  measureFromMs: startAtMs + 2_000,
  measureToMs: startAtMs + 12_000,
  cut: { fromMs: startAtMs + 6_000, toMs: startAtMs + 9_000 },
};

/** Run options for each type of report, by name. */
const variants: Readonly<Record<string, RunOptions>> = {
  pass: { ...short, outage },
  fail: { ...short, outage, objectives: [{ metric: "get.latency.p50", max: "2ms" }] },
  violated: {
    ...short,
    editWorker: (worker) => ({
      ...worker,
      durability: { ...worker.durability, lost: 1, examples: [{ key: "w0-7", expected: ["a1"], found: null }] },
    }),
  },
  invalid: { ...short, latenessMs: (random) => random() * 40 },
  damaged: { ...short, editWorker: () => ({}) },
  traced: { ...short, outage },
  replicated: { ...short, replication: { deadlineMs: 5_000, delayMs: (write, member) => (write % 40) * (member + 1) } },
  links: {
    ...short,
    killAtMs: null,
    members: 20,
    links: { profile: "world", faults: [{ at: "4s", for: "3s", kind: "partition", links: "halves" }] },
  },
  long: {
    ...short,
    measureMs: 1_200_000,
    ratePerSecond: 10,
    killAtMs: 600_000,
    editOperations: (operations) =>
      operations.map((operation, index) => ({ ...operation, endpoint: index % endpointCount })),
    editSpec: (spec) => ({
      ...spec,
      endpoints: Array.from({ length: endpointCount }, (_, ordinal) => ({
        group: "replica",
        ordinal,
        pod: `kv-${ordinal}`,
        url: "http://kv.example:8080",
      })),
    }),
  },
};

const studies: Readonly<Record<string, string>> = { study: "study-kv.yaml", search: "capacity-kv.yaml" };

const backgroundColorScript = "getComputedStyle(document.documentElement).backgroundColor";

let chromium: Browser;
let folder: string;
const files = new Map<string, string>();
const fileOf = (name: string): string => files.get(name) ?? "";

describe.skipIf(!browser.available)("the HTML report in a browser", () => {
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-browser-test-"));
    for (const [name, options] of Object.entries(variants)) {
      const run = join(folder, "kv", name);
      await makeRunFolder(run, { ...options, run: `run-${name}` });
      if (name === "links") await writePeerTables(run, peers);
      if (name === "traced") {
        const traces = tracesOf({ put: [4, 9, 30], get: [1, 2, 8] }, startAtMs + 3_000);
        await writeFile(join(run, "traces.json"), JSON.stringify(traces));
      }
      const overlay = name === "traced" ? await overlayOfRuns("baseline", [join(folder, "kv", "pass")]) : null;
      files.set(name, (await writeReports(run, await analyseRun(run), overlay)).html);
    }
    const runs = Object.keys(variants).map((name) => join(folder, "kv", name));
    for (const run of runs) {
      await analyse(run);
    }
    files.set("index", await writeIndex(join(folder, "kv"), runs));
    for (const [name, file] of Object.entries(studies)) {
      const record = await simulatedStudy(file, { capacity: 420, noise: 0.1, invalid: (run) => run === 4 });
      const study = studyFolder(folder, record);
      await writeStudy(study, record);
      await writeStudyReports(study, record);
      files.set(name, join(study, "study.html"));
    }
    chromium = await browser.start();
  });
  afterAll(async () => {
    await chromium?.close();
    await rm(folder, { recursive: true, force: true });
  });

  describe.each(sliceOf([...Object.keys(variants), "index", ...Object.keys(studies)], 4))("%s", (name) => {
    test.each(["light", "dark"] as const)(
      "loads without errors or network requests in the %s theme",
      async (scheme) => {
        const { page, errors, requests, bytes, close } = await visit(chromium, fileOf(name), { scheme });
        expect(await page.locator("h1").count()).toBe(1);
        const background = await page.evaluate(backgroundColorScript);
        expect(background).toBe(scheme === "light" ? "rgb(255, 255, 255)" : "rgb(19, 21, 24)");
        expect({ errors, requests }).toEqual({ errors: [], requests: [] });
        expect(bytes).toBeLessThanOrEqual(2 * 1024 * 1024);
        await close();
      },
    );

    test.each(["light", "dark"] as const)(
      "has no serious axe accessibility violations in the %s theme",
      async (scheme) => {
        const { page, close } = await visit(chromium, fileOf(name), { scheme, instrumented: true });
        await page.evaluate("for (const one of document.querySelectorAll('details')) one.open = true");
        expect(await seriousFindings(page)).toEqual([]);
        await close();
      },
    );

    test("fits a phone screen and prints without clipped charts", async () => {
      const { page, close } = await visit(chromium, fileOf(name), { width: 360 });
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(360);
      const pdf = await page.pdf({ format: "A4" });
      expect(pdf.subarray(0, 5).toString()).toBe("%PDF-");
      await page.emulateMedia({ media: "print" });
      const clippedCharts = await page.evaluate(
        "[...document.querySelectorAll('svg')].filter((one) => one.getBoundingClientRect().right > innerWidth + 1).length",
      );
      expect(clippedCharts).toBe(0);
      await close();
    });
  });

  test("can be navigated with only the keyboard", async () => {
    const { page, close } = await visit(chromium, fileOf("pass"));
    const reached: string[] = [];
    const total = await page.locator("summary").count();
    for (let step = 0; step < 80; step += 1) {
      await page.keyboard.press("Tab");
      reached.push(
        await page
          .locator(":focus")
          .evaluateAll(([at]) => `${at?.nodeName ?? ""} ${at?.textContent?.slice(0, 40) ?? ""}`),
      );
    }
    expect(reached[0]).toBe("A Skip to the report");
    expect(total).toBeGreaterThan(4);
    const summaries = reached.filter((element) => element.startsWith("SUMMARY"));
    expect(new Set(summaries).size).toBe(total);
    await page.locator("summary").first().focus();
    await page.keyboard.press("Enter");
    expect(await page.locator("details").first().getAttribute("open")).not.toBeNull();
    await close();
  });

  test("switches to the color theme that the reader selects, without JavaScript", async () => {
    const { page, close } = await visit(chromium, fileOf("pass"), { scheme: "light" });
    const background = () => page.evaluate(backgroundColorScript);
    await page.locator("#theme-dark").check();
    expect(await background()).toBe("rgb(19, 21, 24)");
    await page.locator("#theme-light").check();
    expect(await background()).toBe("rgb(255, 255, 255)");
    await close();
  });

  test("comes with a JUnit file that is well-formed XML", async () => {
    const { page, close } = await visit(chromium, fileOf("fail"), { instrumented: true });
    for (const name of Object.keys(variants)) {
      const xml = await readFile(join(folder, "kv", name, "junit.xml"), "utf8");
      const parsed = `new DOMParser().parseFromString(${JSON.stringify(xml)}, "application/xml")`;
      const found = await page.evaluate(
        `(({documentElement: root}) => ({root: root.tagName, errors: root.querySelectorAll("parsererror").length}))(${parsed})`,
      );
      expect(found).toEqual({ root: "testsuites", errors: 0 });
    }
    await close();
  });

  test("the test helpers detect network requests, script errors and accessibility violations in a faulty page", async () => {
    const bad = join(folder, "bad.html");
    await writeFile(
      bad,
      `<!doctype html><html><head><title>x</title></head><body><img src="http://127.0.0.1:9/x.png"><script>throw new Error("oops")</script><p style="color:#ddd">pale</p></body></html>`,
    );
    const { page, errors, requests, close } = await visit(chromium, bad, { instrumented: true });
    expect(requests).toEqual(["http://127.0.0.1:9/x.png"]);
    expect(errors.join()).toContain("oops");
    const findings = (await seriousFindings(page)).join("\n");
    expect(findings).toContain("image-alt");
    expect(findings).toContain("color-contrast");
    await close();
  });
});
