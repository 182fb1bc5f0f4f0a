import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { deriveAccounts } from "../../nodes/racecourse/accounts.ts";
import { RaceController, type Snapshot } from "../../nodes/racecourse/course.ts";
import { type RunningServer, startServer } from "../../nodes/racecourse/server.ts";
import { browser, seriousFindings } from "../support/browser.ts";
import { type Chain, startChain } from "../support/chains/anvil.ts";
import { betAs, openRacecourse, outcomeOf, readyAs } from "../support/chains/racecourse.ts";

describe.skipIf(!browser.available)("the racecourse page in a browser", () => {
  let chromium: Browser;
  let chain: Chain;
  let course: RaceController;
  let server: RunningServer;
  let url: string;

  beforeAll(async () => {
    chain = await startChain();
    course = new RaceController({ nodes: [chain.url], accounts: deriveAccounts("ef".repeat(32), 3), pollMs: 100 });
    course.start();
    server = await startServer(course, 0);
    url = `http://127.0.0.1:${server.port}/`;
    chromium = await browser.start();
  });
  afterAll(async () => {
    await chromium?.close();
    await Promise.all([server?.close(), course?.stop()]);
    await chain?.stop();
  });

  const currentRace = () => (JSON.parse(course.text) as Snapshot).race;
  const nextRace = () => (currentRace()?.race ?? 0) + 1;

  test("shows the same race to two visitors, from the first bet to the winner recorded on the chain", async () => {
    const first = await openRacecourse(chromium, url);
    const second = await openRacecourse(chromium, url, { reducedMotion: true });
    const race = nextRace();
    await betAs(first.page, 0, 1, 120);
    await betAs(second.page, 1, 3, 250);
    await first.page.locator("#players tr:nth-child(2):has-text('250 on Night Transit')").waitFor();
    await readyAs(first.page, 0);
    await second.page.locator("#players tr:nth-child(1):has-text('ready')").waitFor();
    await readyAs(second.page, 1);
    await first.page.locator(".lane.running").first().waitFor();
    const outcomes = await Promise.all([first.page, second.page].map((page) => outcomeOf(page, race)));
    const { winner = -1 } = currentRace() ?? {};
    const name = (JSON.parse(course.text) as Snapshot).horses[winner] ?? "nobody";
    expect(outcomes[0]).toContain(`${name} wins race ${race}`);
    expect(outcomes[1]).toBe(outcomes[0]);
    const marked = await first.page.locator(".lane.winner strong").allTextContents();
    expect(marked).toEqual([name]);
    expect(await second.page.locator(".lane.running").count()).toBe(0);
    for (const { errors, externalRequests, close } of [first, second]) {
      expect({ errors, externalRequests }).toEqual({ errors: [], externalRequests: [] });
      await close();
    }
  });

  test("can be played with only the keyboard", async () => {
    const { page, close } = await openRacecourse(chromium, url, { reducedMotion: true });
    const race = nextRace();
    const focus = () => page.evaluate("document.activeElement.id || document.activeElement.name");
    const tabTo = async (name: string) => {
      for (let step = 0; step < 30 && (await focus()) !== name; step += 1) await page.keyboard.press("Tab");
      expect(await focus()).toBe(name);
    };
    await tabTo("horse");
    await page.keyboard.press("ArrowDown");
    await page.keyboard.press("ArrowDown");
    await tabTo("amount");
    await page.keyboard.press("Control+A");
    await page.keyboard.type("33");
    await page.keyboard.press("Enter");
    await page.locator("#players tr:has-text('33 on Slow Syzygy')").waitFor();
    await page.locator("#ready:enabled").waitFor();
    await tabTo("ready");
    await page.keyboard.press("Space");
    expect(await outcomeOf(page, race)).toContain("wins race");
    await close();
  });

  test("shows an error for a bet that the chain rejects and for an invalid amount", async () => {
    const { page, close } = await openRacecourse(chromium, url);
    await page.locator("#amount").fill("1000000");
    await page.locator("#bet:enabled").click();
    await page.locator("#answer.bad:has-text('The bet is 1000000 points')").waitFor();
    await page.locator("#amount").fill("0");
    await page.locator("#bet:enabled").click();
    await page.locator("#answer.bad:has-text('whole number')").waitFor();
    await close();
  });

  test.each(["light", "dark"] as const)(
    "has no serious axe accessibility violations in the %s theme",
    async (scheme) => {
      const { page, close } = await openRacecourse(chromium, url, { scheme, instrumented: true });
      expect(await seriousFindings(page)).toEqual([]);
      await close();
    },
  );

  test("fits a phone screen without horizontal scrolling", async () => {
    const { page, close } = await openRacecourse(chromium, url, { width: 360 });
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(360);
    await close();
  });

  test("reports when the nodes or the server are down, and reconnects automatically", async () => {
    const { page, close } = await openRacecourse(chromium, url);
    const { port } = new URL(chain.url);
    await chain.stop();
    await page.locator("#problem:has-text('No node of the network answers')").waitFor();
    expect(await page.locator("#bet").isDisabled()).toBe(true);
    chain = await startChain({ port: Number(port) });
    await page.locator("#problem").waitFor({ state: "hidden" });
    await server.close();
    await page.locator("#state:has-text('Connection lost')").waitFor();
    server = await startServer(course, server.port);
    await page.locator("#state:has-text('Live')").waitFor();
    await close();
  });
});
