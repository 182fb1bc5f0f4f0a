import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { writeReports } from "../../analysis/report/write-reports.ts";
import { studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import { analyse } from "../../analysis/summary.ts";
import { serveUi, type UiServer } from "../../cli/ui/server.ts";
import { browser, seriousFindings } from "../support/browser.ts";
import { linesUntil, writeJournal } from "../support/results/journals.ts";
import { makeRunFolder } from "../support/results/results.ts";
import { simulatedStudy } from "../support/results/studies.ts";
import { openServed } from "../support/served-page.ts";

describe.skipIf(!browser.available)("the pages of `orrery ui` in a browser", () => {
  let chromium: Browser;
  let results: string;
  let server: UiServer;

  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-ui-test-"));
    for (const [run, max] of [
      ["20260115-120000", "5s"],
      ["20260116-120000", "0.1ms"],
      ["20260117-120000", "5s"],
    ] as const) {
      const folder = join(results, "kv", run);
      const objectives = [{ metric: "get.latency.p50", max }];
      await makeRunFolder(folder, { run, killAtMs: 4_000, measureMs: 10_000, ratePerSecond: 100, objectives });
      await writeReports(folder, await analyse(folder));
    }
    const record = await simulatedStudy("study-kv.yaml", { capacity: 420, noise: 0.1 });
    await writeStudy(studyFolder(results, record), record);
    await writeStudyReports(studyFolder(results, record), record);
    await writeJournal(results, "20260118-120000", linesUntil(18));
    server = await serveUi({ results, warn: (text) => process.stderr.write(`${text}\n`) });
    chromium = await browser.start();
  });
  afterAll(async () => {
    await chromium?.close();
    await server?.close();
    await rm(results, { recursive: true, force: true });
  });

  const pages = () => ({
    runs: server.links.runs,
    now: server.links.now("kv", "20260118-120000"),
    compare: `${server.links.compare}?run=kv/20260115-120000&run=kv/20260116-120000&run=kv/20260117-120000`,
    experiment: server.links.experiment("kv", "20260116-120000"),
  });

  describe.each(["runs", "now", "compare", "experiment"] as const)("%s", (name) => {
    test.each(["light", "dark"] as const)(
      "has no serious axe accessibility violations in the %s theme",
      async (scheme) => {
        const { page, close } = await openServed(chromium, server.url, pages()[name], { scheme, instrumented: true });
        expect(await seriousFindings(page)).toEqual([]);
        await close();
      },
    );

    test("loads without errors or third-party requests, and fits a phone screen", async () => {
      const { page, errors, externalRequests, close } = await openServed(chromium, server.url, pages()[name], {
        width: 360,
      });
      expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(360);
      expect({ errors, externalRequests }).toEqual({ errors: [], externalRequests: [] });
      await close();
    });
  });

  const visibleRuns = (page: Page) => page.locator("tbody tr:visible a[href*='report.html']").allTextContents();

  test("runs can be filtered, selected and compared with only the keyboard", async () => {
    const { page, close } = await openServed(chromium, server.url, pages().runs);
    const focus = () => page.evaluate("document.activeElement.id || document.activeElement.value");
    const tabTo = async (wanted: string) => {
      for (let step = 0; step < 60 && (await focus()) !== wanted; step += 1) await page.keyboard.press("Tab");
      expect(await focus()).toBe(wanted);
    };
    await tabTo("search");
    await page.keyboard.type("fail latency");
    expect(await visibleRuns(page)).toEqual(["20260116-120000"]);
    await page.keyboard.press("Control+A");
    await page.keyboard.press("Delete");
    await tabTo("verdict");
    await page.keyboard.type("pass");
    expect(await visibleRuns(page)).toEqual(["20260117-120000", "20260115-120000"]);
    for (const run of ["kv/20260117-120000", "kv/20260115-120000"]) {
      await tabTo(run);
      await page.keyboard.press("Space");
    }
    await page.keyboard.press("Enter");
    await page.locator("h1:has-text('Inconclusive'), h1:has-text('Pass')").waitFor();
    expect(await page.locator("#curves figure").count()).toBeGreaterThanOrEqual(3);
    await close();
  });

  test("the live page shows the progress of a run to every viewer", async () => {
    // Appends a line to the run's journal, so that the UI treats the run as still in progress.
    await writeJournal(results, "20260118-120000", [{}]);
    const [first, second] = await Promise.all([
      openServed(chromium, server.url, pages().now),
      openServed(chromium, server.url, server.links.now(), { scheme: "dark" }),
    ]);
    for (const { page } of [first, second]) await page.locator("text=18 of 35 s").waitFor();
    await writeJournal(results, "20260118-120000", linesUntil(25).slice(-4));
    for (const { page } of [first, second]) await page.locator("text=25 of 35 s").waitFor();
    await first.close();
    await second.page.locator("#members-part td:has-text('kill at 10 s, not seen back')").waitFor();
    expect(second.errors).toEqual([]);
    await second.close();
  });
});
