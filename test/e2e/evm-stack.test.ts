import { once } from "node:events";
import { mkdir, mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { WebSocket } from "ws";
import { grafanaFiles } from "../../components/observability/dashboards.ts";
import { createTelemetryClient } from "../../engine/run/collect/telemetry.ts";
import { namespaceUid } from "../../targets/kube-client.ts";
import { browser } from "../support/browser.ts";
import { betAs, openRacecourse } from "../support/chains/racecourse.ts";
import { cluster } from "../support/cluster.ts";
import { packOrrery, withoutNpmVariables } from "../support/packed-package.ts";
import { codeBlocksOf } from "../support/page-blocks.ts";
import { openShell, removeStack, type Shell } from "../support/shell.ts";

const namespace = "orrery-evm-stack";
const finalityDepth = 4;

interface Series {
  readonly metric: Record<string, string>;
  readonly values: [seconds: number, value: string][];
}

/** Runs the commands of the Pulumi tutorial in order, with the packed checkout for GitHub and the stack `local` for `kind`. */
describe.skipIf(!cluster.available || !browser.available)("the Pulumi tutorial", () => {
  const blocks = codeBlocksOf("docs/getting-started/first-stack.md", "sh");
  let folder: string;
  let archive: string;
  let inShell: Shell;
  let url: string;
  const updateSeconds = { start: 0, end: 0 };

  const runNextBlock = () =>
    inShell((blocks.shift() ?? "false").replace("github:OWNER/orrery", archive).replace("init kind", "init local"));

  async function seriesOfRun(query: string): Promise<Series[]> {
    const range = { query, start: `${updateSeconds.start}`, end: `${updateSeconds.end}`, step: "5" };
    const ask = createTelemetryClient(cluster.config(), namespace);
    const answer = await ask("prometheus", `api/v1/query_range?${new URLSearchParams(range)}`);
    return (answer as { data: { result: Series[] } }).data.result;
  }

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-tutorial-"));
    await mkdir(join(folder, "project"));
    const env = withoutNpmVariables(cluster.environment());
    inShell = openShell(join(folder, "project"), join(folder, "variables"), env);
    archive = await packOrrery(folder, env);
  });

  afterAll(async () => {
    await inShell(removeStack);
    await rm(folder, { recursive: true, force: true });
  }, 600_000);

  test("creates a project whose preview lists the whole stack", async () => {
    await runNextBlock();
    const preview = await runNextBlock();
    for (const part of ["member-boot", "member-rpc", "member-web", "ingress-web-http", "prometheus", "sends no load"])
      expect(preview).toContain(part);
    expect(await namespaceUid(cluster.config(), namespace)).toBeUndefined();
  });

  test("passes through `pulumi up`, and has the web app's URL as an output", async () => {
    updateSeconds.start = Date.now() / 1000;
    expect(await runNextBlock()).toMatch(/PASS[:,] /);
    updateSeconds.end = Date.now() / 1000;
    const [verdict, report = "", urls = ""] = (await runNextBlock()).split("\n");
    expect(verdict).toBe("pass");
    expect(JSON.parse(await readFile(join(dirname(report), "summary.json"), "utf8")).metrics.lost_transactions).toBe(0);
    url = JSON.parse(urls)["web-http"];
    expect((await inShell("npx orrery open web-http evm-stack --no-browser")).trim()).toBe(url);
    expect(await runNextBlock()).toContain("geth");
  }, 3_600_000); // With an empty cache, geth is compiled first.

  test("has data for every query of the chain's dashboard, which shows the halt during the partition", async () => {
    const dashboard = JSON.parse(grafanaFiles("")["dashboards/orrery-chain.json"] ?? "");
    const panels: { title: string; targets: { expr: string }[] }[] = dashboard.panels;
    const found = new Map<string, Series[]>();
    for (const { title, targets } of panels) {
      for (const { expr } of targets) found.set(title, await seriesOfRun(expr));
      expect(found.get(title)?.length, title).toBeGreaterThan(0);
    }
    const numbers = (title: string) => found.get(title)?.[0]?.values.map(([, value]) => Number(value)) ?? [];
    expect(found.get("Head height")?.map(({ metric }) => metric.member)).toEqual([
      "member-0",
      "member-1",
      "member-2",
      "member-rpc-0",
    ]);
    expect(numbers("Transactions per second").filter((rate) => rate > 6 && rate < 12).length).toBeGreaterThan(2);

    const [partition, ...others] = await seriesOfRun(dashboard.annotations.list[0].expr);
    expect({ kind: partition?.metric.kind, others }).toEqual({ kind: "partition", others: [] });
    const marked = partition?.values.map(([seconds]) => seconds) ?? [];
    expect(marked.length).toBeLessThanOrEqual(4);
    const intervals = found.get("Block interval, or time since the last block")?.[0]?.values ?? [];
    const [haltAt = 0, halt] = intervals.reduce((most, one) => (Number(one[1]) > Number(most[1]) ? one : most));
    expect(Number(halt)).toBeGreaterThan(6); // A block takes 2 s.
    expect(haltAt - (marked[0] ?? 0)).toSatisfy((seconds: number) => seconds > 0 && seconds <= 30);
    expect(Number(intervals.at(-1)?.[1])).toBeLessThan(5);
  });

  test("shows a browser a bet that becomes final, through the Ingress and its WebSocket", async () => {
    const chromium = await browser.start();
    try {
      const { page, errors } = await openRacecourse(chromium, url);
      await betAs(page, 0, 1, 120);
      const answer = page.locator("#answer:has-text('in block')");
      const block = Number(/block (\d+)/.exec((await answer.textContent()) ?? "")?.[1]);
      const shownHeight = async () => Number(await page.locator("#height").textContent());
      await expect.poll(shownHeight, { timeout: 60_000 }).toBeGreaterThanOrEqual(block + finalityDepth);
      expect(await page.locator("#players").textContent()).toContain("120 on Copper Comet");
      if (process.env.ORRERY_SCREENSHOTS !== undefined)
        await page.screenshot({ path: join(process.env.ORRERY_SCREENSHOTS, "evm-stack.png"), fullPage: true });
      expect(errors).toEqual([]);
    } finally {
      await chromium.close();
    }
  });

  test("fails the update after an objective is added, and serves a further port under its host", async () => {
    const exposed = "rpc: { ingress: { rpc: { host: rpc.testnet.test } },";
    await inShell(`sed -i 's/^    rpc: {/    ${exposed}/' evm-stack.yaml`);
    expect(await runNextBlock()).toMatch(/the update failed\n.*failed because transfer\.latency\.max/s);
    const urls = JSON.parse(await inShell("pulumi stack output urls"));
    expect(urls).toEqual({ "rpc-rpc": "http://rpc.testnet.test/", "web-http": url });
    const address = new URL(url).host;
    expect((await inShell("pulumi stack output ingressAddress")).trim()).toBe(address);

    const socket = new WebSocket(url.replace("http", "ws"), { headers: { host: "rpc.testnet.test" } });
    await once(socket, "open");
    socket.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method: "eth_chainId", params: [] }));
    const [answer] = await once(socket, "message");
    socket.close();
    expect(Number(JSON.parse(String(answer)).result)).toBe(1337);
  });

  test("deletes the network", async () => {
    await runNextBlock();
    expect(await namespaceUid(cluster.config(), namespace)).toBeUndefined();
    expect(blocks).toEqual([]);
  });
});
