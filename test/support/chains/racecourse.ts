import type { Browser, Page } from "playwright-core";
import { openServed, type ServedPage, type ServedPageOptions } from "../served-page.ts";

/** Opens the Racecourse page and waits until it shows a race. */
export async function openRacecourse(
  browser: Browser,
  url: string,
  options: ServedPageOptions = {},
): Promise<ServedPage> {
  const opened = await openServed(browser, url, "", options);
  await opened.page.locator("#race:not(:text-is('–'))").waitFor();
  return opened;
}

/** Places a bet for a player and waits until the chain has recorded it. */
export async function betAs(page: Page, player: number, horse: number, points: number): Promise<void> {
  await page.locator("#player").selectOption(`${player}`);
  await page.locator(`.lane input[value="${horse}"]`).check({ force: true });
  await page.locator("#amount").fill(`${points}`);
  await page.locator("#bet:enabled").click();
  await page.locator("#ready:enabled").waitFor();
}

/** Marks a player as ready and waits until the chain has recorded it. */
export async function readyAs(page: Page, player: number): Promise<void> {
  await page.locator("#player").selectOption(`${player}`);
  await page.locator("#ready:enabled").click();
  await page.locator("#answer:has-text('Ready in block')").waitFor();
}

/** Reads the result of a finished race from the page. */
export async function outcomeOf(page: Page, race: number): Promise<string> {
  const result = page.locator(`#result:has-text("wins race ${race}")`);
  await result.waitFor();
  return (await result.textContent()) ?? "";
}
