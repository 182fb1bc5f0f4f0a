import { type Browser, chromium } from "playwright-core";
import { summarySchema } from "../schema/results/summary.ts";
import { execute, orrery } from "../test/support/cli.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { resolveTools } from "../toolchain/toolchain.ts";

/**
 * Runs an experiment alternately with and without the web UI open in a browser, and prints the result of `orrery
 * compare`: `node scripts/benchmark-watched.ts <runs per side> <experiment> [--set …]`. The browser runs on this
 * machine. The runs are kept in `results/`.
 */
const [count = "", ...experiment] = process.argv.slice(2);
if (!(Number(count) > 0) || experiment.length === 0) throw new Error("name the runs a side, then the experiment");
const tools = await resolveTools(OrreryHome.fromEnvironment(), ["chromium"]);
const browser = await chromium.launch({ executablePath: tools.path("chromium"), args: ["--no-sandbox"] });

/** Performs one run and returns its name. If a browser is given, it watches the run in the web UI. */
async function run(watcher?: Browser): Promise<string> {
  const page = await watcher?.newPage();
  const address = Promise.withResolvers<string>();
  const args = ["cli/orrery.js", "run", ...experiment, "--json", ...(page ? ["--ui"] : [])];
  const [{ stdout, stderr }] = await Promise.all([
    execute(process.execPath, args, {
      onStderr: (text) => /watched at (\S+)/.exec(text)?.slice(1).forEach(address.resolve),
    }),
    page &&
      address.promise.then(async (url) => {
        await page.goto(url);
        // Wait until the page has actually rendered the run.
        await page.locator("#time-part svg.wide").first().waitFor({ timeout: 600_000 });
      }),
  ]);
  await page?.close();
  if (stdout === "") throw new Error(stderr);
  const summary = summarySchema.parse(JSON.parse(stdout));
  console.error(`${page ? "watched" : "unwatched"}: ${summary.run}, ${summary.verdict}`);
  return `${summary.experiment}/${summary.run}`;
}

try {
  await run(); // The first run deploys the network and is not compared.
  const unwatched: string[] = [];
  const watched: string[] = [];
  for (let turn = 0; turn < 2 * Number(count); turn += 1) {
    // The ABBA order keeps drift in the machine's speed from favoring either side.
    const isWatched = turn % 4 === 1 || turn % 4 === 2;
    (isWatched ? watched : unwatched).push(await run(isWatched ? browser : undefined));
  }
  const sides = [unwatched.join(), watched.join()];
  const { stdout, stderr } = await orrery(["compare", ...sides, "--exclude-invalid"]);
  console.log(stdout || stderr);
} finally {
  await browser.close();
  console.error((await orrery(["destroy", ...experiment.slice(0, 1)])).stderr);
}
