import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Browser } from "playwright-core";
import { expect, onTestFinished, test } from "vitest";
import { serveUi } from "../../cli/ui/server.ts";
import { browser } from "../support/browser.ts";
import { execute, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { parseRun, type RunOutcome } from "../support/run-experiment.ts";
import { openServed } from "../support/served-page.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

const name = `ui-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
network: {system: kv, replicas: 2, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 1, get: 1}
  arrival: {rate: 50/s}
  phases: {warmup: 1s, measure: 12s, cooldown: 1s}
faults:
  - {at: 4s, for: 3s, kind: pause, target: {role: follower}}
objectives:
  - {metric: lost_writes, max: 0}
`;

/** Runs the experiment on a new network, and follows the run in the web UI from deployment to report. */
async function watchedRun(chromium: Browser): Promise<RunOutcome> {
  const env = cluster.environment();
  const folder = await mkdtemp(join(tmpdir(), "orrery-ui-"));
  const file = join(folder, "experiment.yaml");
  const results = join(folder, "results");
  await writeFile(file, experiment);
  const server = await serveUi({ results, warn: (text) => process.stderr.write(`${text}\n`) });
  const { page, errors, externalRequests } = await openServed(chromium, server.url, server.links.now());
  try {
    page.setDefaultTimeout(600_000); // The images may have to be built first.
    await page.locator("h1:has-text('No run in progress')").waitFor();

    const address = Promise.withResolvers<string>();
    const args = [resolve("cli/orrery.js"), "run", file, "--results", results, "--ui", "--json"];
    const command = execute(process.execPath, args, {
      env,
      onStderr: (text) => /watch the run at (\S+)/.exec(text)?.slice(1).forEach(address.resolve),
    });
    command.then(() => address.reject(new Error("the command printed no address")), address.reject);
    expect((await fetch(await address.promise)).status).toBe(200);
    await page.locator("h1:has-text('Deploying')").waitFor();
    await page.locator("#members-part").getByText("2 of 2 pods ready").waitFor();
    await page.locator("#time-part svg.wide").first().waitFor();
    await page.locator("#faults-part").getByText("proved").waitFor();
    const run = parseRun(await command);
    await page.locator(`h1:has-text("${run.summary.verdict}")`).waitFor();
    await page.getByText("Open the report").click();
    await page.locator("h2:has-text('Is this run valid?')").waitFor();
    expect({ errors, externalRequests }).toEqual({ errors: [], externalRequests: [] });
    return run;
  } finally {
    await page.close();
    await server.close();
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  }
}

test.skipIf(!cluster.available || !browser.available)(
  "the web UI shows a live run from deployment to verdict",
  async () => {
    const chromium = await browser.start();
    onTestFinished(() => chromium.close());
    expectVerdict(await measure(() => watchedRun(chromium)), "pass");
  },
);
