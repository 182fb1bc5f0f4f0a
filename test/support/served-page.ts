import type { Browser, Page } from "playwright-core";

/** A page from a local server, with the errors and the forbidden requests that it caused. */
export interface ServedPage {
  readonly page: Page;
  /** Console errors, console warnings and uncaught script errors. */
  readonly errors: string[];
  /** Requests to other hosts. */
  readonly externalRequests: string[];
  close(): Promise<void>;
}

export interface ServedPageOptions {
  readonly scheme?: "light" | "dark";
  readonly width?: number;
  /** Emulates the reduced-motion preference. */
  readonly reducedMotion?: boolean;
  /** Bypasses the page's Content Security Policy, so that a test can inject scripts. */
  readonly instrumented?: boolean;
}

/** Opens a page in a new browser context. */
export async function openServed(
  browser: Browser,
  host: string,
  path: string,
  options: ServedPageOptions = {},
): Promise<ServedPage> {
  const context = await browser.newContext({
    colorScheme: options.scheme ?? "light",
    viewport: { width: options.width ?? 1_100, height: 900 },
    reducedMotion: options.reducedMotion === true ? "reduce" : "no-preference",
    bypassCSP: options.instrumented === true,
  });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  const errors: string[] = [];
  const externalRequests: string[] = [];
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") errors.push(message.text());
  });
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("request", (request) => {
    if (new URL(request.url()).host !== new URL(host).host) externalRequests.push(request.url());
  });
  await page.goto(new URL(path, host).href, { waitUntil: "load" });
  return { page, errors, externalRequests, close: () => context.close() };
}
