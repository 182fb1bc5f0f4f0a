import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Each of the two members has its own genesis and is its only validator, so they always build different chains. */
const forked = `schema: orrery/v1
name: forked
network:
  system: custom
  image: {go: github.com/cometbft/cometbft/cmd/cometbft@v0.38.21}
  replicas: 2
  setup: {command: [sh, -c, "cometbft init --home /setup/0 && cometbft init --home /setup/1"], copyTo: /data}
  command: [cometbft, node, --home=/data, --proxy_app=kvstore, "--rpc.laddr=tcp://0.0.0.0:26657"]
  ports: {rpc: 26657}
  volume: {path: /data}
  chain:
    head: {get: /status, height: json.result.sync_info.latest_block_height}
    block: {get: "/block?height={height}", hash: json.result.block_id.hash}
    final: head
  operations: {health: {get: /health}}
workload: {operations: {health: 1}, arrival: {rate: 5/s}, phases: {warmup: 1s, measure: 5s}}
objectives: [{metric: success_ratio, min: 0.9}]
`;

describe.skipIf(!cluster.available)("blockchains defined in an experiment file", () => {
  let folder: string;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-chain-"));
  });
  afterAll(async () => {
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  /** Runs an experiment under a unique name. Offline mode makes every machine build the image from Go source. */
  const run = (file: string, name: string, ...settings: string[]) =>
    runExperiment(
      [
        file,
        "--results",
        join(folder, "results"),
        "--destroy",
        ...[`name=${name}-${process.pid}`, ...settings].flatMap((setting) => ["--set", setting]),
      ],
      {
        ...cluster.environment(),
        ORRERY_OFFLINE: "1",
      },
    );

  test("the experiment that `orrery new cometbft` writes passes with a validator down and with a temporary partition", async () => {
    const written = await execute(process.execPath, [resolve("cli/orrery.js"), "new", "cometbft"], { cwd: folder });
    expect(written.code, written.stderr).toBe(0);
    const outcome = await run(join(folder, "cometbft.yaml"), "cometbft");
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults).toMatchObject([
      { kind: "kill", applied: true },
      { kind: "partition", applied: true },
    ]);
    expect(outcome.summary.objectives[0]).toMatchObject({ metric: "lost_transactions", met: true });
    const chainProperties = outcome.summary.properties?.filter(({ checker }) => checker === "chain");
    expect(chainProperties?.map(({ state }) => state)).toEqual(Array(8).fill("held"));
    expect(chainProperties?.find(({ name }) => name === "participation")?.text).toContain("4 validators");
    expect(outcome.summary.properties?.filter(({ checker }) => checker === "state")).toMatchObject([
      { name: "state", state: "held", text: expect.stringContaining("after 1 of 1 restart") },
      { name: "answers", state: "held" },
    ]);
  });

  test("a fork fails the run even if all objectives are met, and the report gives the fork as the reason", async () => {
    await writeFile(join(folder, "forked.yaml"), forked);
    const outcome = await run(join(folder, "forked.yaml"), "forked");
    expectVerdict(outcome, "fail");
    const { experiment, run: id, objectives } = outcome.summary;
    expect(objectives.filter(({ met }) => !met)).toMatchObject([{ metric: "forked_heights", implied: true }]);
    const report = await readFile(join(folder, "results", experiment, id, "report.html"), "utf8");
    expect(report).toMatch(/he run failed because the chain forked at (or before )?height \d+[.,]/);
    expect(report).toContain("The final blocks of each branch");
    const query =
      "SELECT max(hashes)::INT AS most FROM (SELECT count(DISTINCT hash) AS hashes FROM chain_blocks GROUP BY height)";
    const sql = await orrery(
      ["sql", experiment, query, "--results", join(folder, "results"), "--json"],
      cluster.environment(),
    );
    expect(JSON.parse(sql.stdout), sql.stderr).toEqual([{ most: 2 }]);
  });

  /**
   * Writes a copy of the CometBFT example that has twins (second pods that use a validator's signing key). Its only
   * fault is a partition that separates each twin from its validator.
   */
  async function writeWithTwins(of: string) {
    const example = await readFile("examples/cometbft.yaml", "utf8");
    const text = example
      .replace("network:\n", `network:\n  twins: {of: ${of}, share: [config/priv_validator_key.json]}\n`)
      .replace(/^faults:\n( {2}- .*\n)+/m, "faults:\n  - {at: {blocks: 2}, for: 20s, kind: partition, links: twins}\n");
    const file = join(folder, "twins.yaml");
    await cp("examples/setup", join(folder, "setup"), { recursive: true });
    await writeFile(file, text);
    return { file, addedLines: text.split("\n").filter((line) => !example.split("\n").includes(line)) };
  }

  /**
   * Runs an experiment that has twins. If a twin stalls before the partition starts, Orrery correctly reports that the
   * twin "tested nothing". In that case this function retries on a new network, at most twice.
   */
  async function runTwins(file: string, ...settings: string[]) {
    for (let attempt = 1; ; attempt += 1) {
      const outcome = await run(file, "twins", ...settings);
      const { reasons, warnings, metrics } = outcome.summary;
      const stalled = [...reasons, ...warnings].find(({ text }) => text.includes("tested nothing"));
      if (stalled === undefined || (metrics.forked_heights ?? 0) > 0 || attempt === 3) return outcome;
      console.warn(`Repeating a run with a stalled twin: ${stalled.text}`);
    }
  }

  describeExtended("CometBFT with twins", () => {
    test("adding two lines to the CometBFT example runs two validators twice with the same keys, which forks the chain", async () => {
      const { file, addedLines } = await writeWithTwins("[0, 1]");
      expect(addedLines).toHaveLength(2);
      // These settings only shorten the run.
      const shorter = ["workload.phases={warmup: 1s, measure: 30s}", "workload.timeout=5s", "network.chain.settle=5s"];
      const outcome = await runTwins(file, ...shorter);
      expectVerdict(outcome, "fail");
      const { checkers = [] } = outcome.summary;
      const fork = checkers.flatMap(({ violations }) => violations).find(({ kind }) => kind === "forked-chain");
      expect(fork?.text).toMatch(/^the chain forked at .*twins have 50 % of the voting weight, more than a third/);
      expect(fork?.proof?.heads.toSorted()).toEqual(["height", "member-2", "member-3"]);
    });

    test("one validator that runs twice with the same key does not fork the chain", async () => {
      const { file } = await writeWithTwins("[0]");
      expectVerdict(
        await runTwins(file, "workload.phases.measure=40s", "objectives=[{metric: lost_transactions, max: 0}]"),
        "pass",
      );
    });
  });

  describeExtended("a chain with empty slots", () => {
    const file = "test/e2e/slot-chain.yaml";

    test("a run passes if a member is paused temporarily", async () => {
      const pause = "faults=[{at: 4s, for: 3s, kind: pause, target: {ordinals: [1]}}]";
      expectVerdict(await run(file, "slots", pause), "pass");
    });

    test("a run fails if both sides of a partition finalize different blocks, even though they use different slots", async () => {
      const links = "{between: [{ordinals: [0, 2]}, {ordinals: [1, 3]}]}";
      const outcome = await run(file, "slots", `faults=[{at: 2s, for: 12s, kind: partition, links: ${links}}]`);
      expectVerdict(outcome, "fail");
      const violated = outcome.summary.properties?.filter(({ state }) => state === "violated");
      expect(violated?.map(({ name }) => name)).toEqual(["agreement", "retention"]);
    });
  });

  describeExtended("geth with Clique", () => {
    test("a partition causes a chain reorganization, but no finalized block changes", async () => {
      const outcome = await run("examples/geth-clique.yaml", "geth-clique");
      expectVerdict(outcome, "pass");
      expect(outcome.summary.metrics.reorg_depth).toBeGreaterThan(0);
    });
  });
});
