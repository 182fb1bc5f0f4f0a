/**
 * Creates the screenshots in docs/ from the runs of this version in `results/`. That of the README needs a run of its
 * experiment `testnet`, and the others need two runs of `examples/kv.yaml`. The racecourse screenshot is created by its test: `ORRERY_SCREENSHOTS=docs npm run
 * test:all -- quorum-variants`.
 */

import { basename, resolve } from "node:path";
import { chromium, type Locator } from "playwright-core";
import { runFolders } from "../analysis/results/run-folders.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { serveUi } from "../cli/ui/server.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { lineProgress } from "../toolchain/progress.ts";
import { resolveTools } from "../toolchain/toolchain.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

const write = (line: string): void => void process.stderr.write(`${line}\n`);
const [results = "results"] = process.argv.slice(2);
const [before, last] = (await runFolders(resolve(results), "kv")).slice(-2).map((folder) => basename(folder));
const testnet = (await runFolders(resolve(results), "testnet")).at(-1);
if (last === undefined && testnet === undefined)
  throw new Error(`${results} has neither two runs of kv nor one of testnet`);
const tools = await resolveTools(OrreryHome.fromEnvironment(), ["chromium"], { progress: lineProgress(write) });
const served = await serveUi({ results: resolve(results), warn: write });
const browser = await chromium.launch({ executablePath: tools.path("chromium"), args: ["--no-sandbox"] });
try {
  const page = await browser.newPage({ viewport: { width: 1_100, height: 900 } });
  const body = page.locator("body");
  /** Takes a screenshot of the area from the top of one element to the bottom of another. */
  const capture = async (name: string, from: Locator, to: Locator): Promise<void> => {
    const start = await from.boundingBox();
    const end = await to.boundingBox();
    if (start === null || end === null) throw new Error(`${name}: what it is to show is not on the page`);
    const y = Math.max(0, start.y - 24);
    const clip = { x: 0, y, width: 1_100, height: end.y + end.height + 20 - y };
    await page.screenshot({ path: `docs/images/${name}.png`, fullPage: true, clip });
    write(`docs/images/${name}.png`);
  };

  if (testnet !== undefined) {
    await page.goto(served.url + served.links.report("testnet", basename(testnet)));
    await capture("report", body, page.locator("figure").first());
  }
  if (last !== undefined) {
    await page.goto(`${served.url}${served.links.compare}?run=kv/${before}&run=kv/${last}`);
    await capture("ui", body, page.locator("#curves figure").nth(1));
    await page.goto(served.url + served.links.report("kv", last));
    await page.emulateMedia({ colorScheme: "dark" });
    await capture("report-members", page.locator("#members"), page.locator("#members figure").last());
  }
} finally {
  await browser.close();
  await served.close();
}
