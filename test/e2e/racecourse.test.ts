import { copyFile, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, KubeConfig, NetworkingV1Api } from "@kubernetes/client-node";
import type { Browser } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { forwardPort } from "../../engine/network/cluster/forward.ts";
import { createRpcProvider, readRaceState } from "../../nodes/racecourse/contract.ts";
import { browser } from "../support/browser.ts";
import { QuorumNodes } from "../support/chains/quorum-nodes.ts";
import { betAs, openRacecourse, outcomeOf, readyAs } from "../support/chains/racecourse.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/**
 * Runs examples/quorum.yaml and checks the chain, private transactions, and the racecourse page through the ingress.
 * The page's Deployment has two replicas here, so that the test can replace its pods.
 */
const name = `race-${process.pid}`;
const namespace = `orrery-${name}`;
const nodes = [0, 1, 2, 3, 4];

const openedSchema = z.object({ url: z.url() });
const stateSchema = z.object({
  contract: z.string(),
  horses: z.array(z.string()),
  nodes: z.array(
    z.object({ name: z.string(), up: z.boolean(), role: z.string().optional(), peers: z.number().optional() }),
  ),
});

describe.skipIf(!cluster.available || !browser.available)("the quorum example", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let chromium: Browser;
  let url: string;
  let chain: QuorumNodes;
  let run: Run;
  const config = new KubeConfig();

  beforeAll(async () => {
    env = cluster.environment();
    config.loadFromFile(cluster.kubeconfig());
    folder = await mkdtemp(join(tmpdir(), "orrery-race-"));
    file = join(folder, "experiment.yaml");
    const example = await readFile("examples/quorum.yaml", "utf8");
    await writeFile(
      file,
      example.replace(/^name: .*$/m, `name: ${name}`).replace("racecourse: {}", "racecourse: {replicas: 2}"),
    );
    chain = new QuorumNodes(config, namespace);
    run = await runExperiment([file, "--results", join(folder, "results")], env);
    chromium = await browser.start();
  }, 3_600_000); // With an empty cache, GoQuorum is compiled first.

  afterAll(async () => {
    await chromium?.close();
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  /** Returns a private transaction from the latest block that has one. The signature's `v` marks it as private. */
  const lastPrivate = async (): Promise<{ readonly input: string }> => {
    for (let number = await chain.height(0); number > 0; number -= 1) {
      const block = await chain.call(0, "eth_getBlockByNumber", `0x${number.toString(16)}`, true);
      const { transactions } = block as { readonly transactions: { readonly v: string; readonly input: string }[] };
      const found = transactions.find(({ v }) => v === "0x25" || v === "0x26");
      if (found !== undefined) return found;
    }
    throw new Error("no block has a private transaction");
  };
  const state = async () => stateSchema.parse(await (await fetch(`${url}api/state`)).json());

  test("the run passes, and every type of operation succeeds at least once", () => {
    expectVerdict(run, "pass");
    const { summary } = run;
    expect(Object.keys(summary.operations).sort()).toEqual([
      "contract_call",
      "contract_read",
      "private_transfer",
      "transfer",
    ]);
    for (const [operation, { count, errors, errors_by_code }] of Object.entries(summary.operations)) {
      expect(count - errors, `${operation}: ${JSON.stringify(errors_by_code)}`).toBeGreaterThan(0);
    }
  });

  test("each of the five nodes has the other four as peers and has the same blocks", async () => {
    await expect
      .poll(() => Promise.all(nodes.map((node) => chain.peers(node))), { timeout: 120_000, interval: 2_000 })
      .toEqual([4, 4, 4, 4, 4]);
    const height = Math.min(...(await Promise.all(nodes.map((node) => chain.height(node)))));
    const hashes = await Promise.all(nodes.map(async (node) => (await chain.block(node, height)).hash));
    expect(new Set(hashes).size).toBe(1);
  });

  test("a private transaction is readable by its two parties only", async () => {
    const { input } = await lastPrivate();
    const payloads = await Promise.all(nodes.map((node) => chain.call(node, "eth_getQuorumPayload", input)));
    const readable = payloads.filter((payload) => payload !== "0x");
    expect(readable).toHaveLength(2);
    expect(readable[0]).toBe(readable[1]);
  });

  test("`orrery open` prints the ingress URL of the racecourse page", async () => {
    const ingresses = config.makeApiClient(NetworkingV1Api);
    await expect
      .poll(
        async () => {
          const { status } = await ingresses.readNamespacedIngress({ name: "racecourse", namespace });
          return (await fetch(`http://${status?.loadBalancer?.ingress?.[0]?.ip}/readyz`)).status;
        },
        { timeout: 120_000, interval: 2_000 },
      )
      .toBe(200);
    const outcome = await orrery(["open", "racecourse", name, "--no-browser", "--json"], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    url = openedSchema.parse(JSON.parse(outcome.stdout)).url;
    expect(new URL(url).hostname).not.toBe("127.0.0.1");
  });

  test("two visitors play a race, and the page shows the winner that the nodes recorded", async () => {
    const first = await openRacecourse(chromium, url);
    const second = await openRacecourse(chromium, url);
    await betAs(first.page, 0, 1, 120);
    await betAs(second.page, 1, 3, 250);
    await first.page.locator("#players tr:nth-child(2):has-text('250 on Night Transit')").waitFor();
    await readyAs(first.page, 0);
    await readyAs(second.page, 1);
    await first.page.locator(".lane.running").first().waitFor();
    await first.page.waitForTimeout(3_000); // Waits until the middle of the race.
    const table = await first.page.locator("#nodes").boundingBox();
    const clip = { x: 0, y: 0, width: 1_100, height: Math.ceil((table?.y ?? 800) + (table?.height ?? 0) + 24) };
    const results = join(folder, "results");
    const path = join(results, name, run.summary.run, "racecourse.png");
    await first.page.screenshot({ path, fullPage: true, clip });
    const report = await orrery(["report", name, "--results", results, "--format", "html"], env);
    expect(report.stdout).toMatch(/<img src="data:image\/png;base64,[^"]+" alt="racecourse">/);
    if (process.env.ORRERY_SCREENSHOTS !== undefined) {
      await copyFile(path, join(process.env.ORRERY_SCREENSHOTS, "racecourse.png"));
    }
    const outcomeText = await outcomeOf(first.page, 1);
    expect(await outcomeOf(second.page, 1)).toBe(outcomeText);
    const { contract, horses } = await state();
    for (const pod of ["quorum-0", "quorum-4"]) {
      const forwarding = await forwardPort(config, { namespace, pod, port: 8545 }, 0, () => {});
      try {
        const raceState = await readRaceState(createRpcProvider(forwarding.url, 20_000), contract);
        expect(raceState).toMatchObject({ race: 1, finished: true, bets: [{ amount: 120 }, { amount: 250 }] });
        expect(outcomeText).toContain(`${horses[raceState.winner]} wins race 1`);
      } finally {
        await forwarding.close();
      }
    }
    for (const { errors, externalRequests, close } of [first, second]) {
      expect({ errors, externalRequests }).toEqual({ errors: [], externalRequests: [] });
      await close();
    }
  });

  test("the API reports the name, status, role and peer count of each node", async () => {
    await expect
      .poll(async () => (await state()).nodes, { timeout: 60_000, interval: 2_000 })
      .toEqual(nodes.map((node) => ({ name: `quorum-${node}`, up: true, role: "validator", peers: 4 })));
  });

  test("an open page keeps working after its server pods are replaced, and uses the same contract", async () => {
    const { page, close } = await openRacecourse(chromium, url);
    const { contract } = await state();
    const core = config.makeApiClient(CoreV1Api);
    const labelSelector = "app.kubernetes.io/name=racecourse";
    const ready = async () =>
      (await core.listNamespacedPod({ namespace, labelSelector })).items
        .filter(({ status }) =>
          status?.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True"),
        )
        .map(({ metadata }) => metadata?.name ?? "");
    const before = await ready();
    expect(before).toHaveLength(2);
    await core.deleteCollectionNamespacedPod({ namespace, labelSelector });
    await expect
      .poll(async () => (await ready()).filter((pod) => !before.includes(pod)).length, {
        timeout: 180_000,
        interval: 2_000,
      })
      .toBe(2);
    await page.locator("#state:has-text('Live')").waitFor();
    await betAs(page, 2, 4, 10); // This bet uses the new connection.
    await expect.poll(async () => (await state()).contract, { timeout: 120_000, interval: 2_000 }).toBe(contract);
    await close();
  });
});
