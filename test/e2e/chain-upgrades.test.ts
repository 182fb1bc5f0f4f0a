import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const smallChain = "test/e2e/upgrade-chain.yaml";
const hardFork = "examples/geth-hard-fork.yaml";

function resultOf({ summary }: Run, property: string): string {
  const { state, text } = summary.properties?.find(({ name }) => name === property) ?? {};
  return `${state}: ${text}`;
}

describe.skipIf(!cluster.available)("upgrades of chains", () => {
  let results: string;
  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-upgrades-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });
  const run = (file: string, ...settings: string[]) =>
    runExperiment(
      [file, "--results", results, "--destroy", ...settings.flatMap((setting) => ["--set", setting])],
      cluster.environment(),
    );

  test("a halt height that is set before the load, a switch at a log line and a late member pass, with a replay", async () => {
    const late = [{ members: { ordinals: [1] }, delay: "8s" }];
    const actions = [
      { at: "start", upgrade: { env: { HALT_HEIGHT: "20" } } },
      { at: { height: 20 }, upgrade: { env: { VERSION: "2" }, switch: { log: "UPGRADE NEEDED" }, late } },
    ];
    const outcome = await run(smallChain, "network.env.HALT_HEIGHT=0", `actions=${JSON.stringify(actions)}`);
    expectVerdict(outcome, "pass");
    expect(resultOf(outcome, "replay")).toMatch(/^held: .* from height 20/);
    const report = await readFile(join(results, "upgrade-chain", outcome.summary.run, "report.html"), "utf8");
    expect(report).toContain("upgrade height 20");
  });

  test("a version that starts only on an empty volume fails the run", async () => {
    const outcome = await run(smallChain, "network.env.BUG=format");
    expectVerdict(outcome, "fail");
    expect(resultOf(outcome, "upgrade")).toMatch(/^violated: .* started on an empty volume: .*cannot migrate/);
  });

  test.each([
    ["unclean", "kill", "fail"],
    ["unclean", "graceful", "pass"],
    ["none", "kill", "pass"],
  ] as const)("with the bug %s, `stop: %s` gives the verdict %s", async (bug, stop, verdict) => {
    const actions = [{ at: { blocks: 5 }, upgrade: { env: { VERSION: "2" }, switch: "height", stop } }];
    const settings = ["network.env.HALT_HEIGHT=0", "network.chain.replay=false", `network.env.BUG=${bug}`];
    const outcome = await run(smallChain, ...settings, `actions=${JSON.stringify(actions)}`);
    expectVerdict(outcome, verdict);
    expect(resultOf(outcome, "upgrade")).toMatch(verdict === "fail" ? /^violated: .*was not closed/ : /^held/);
  });

  test("a version that starts only once on the migrated data fails the run", async () => {
    const outcome = await run(smallChain, "network.env.BUG=restart", "network.chain.replay=false");
    expectVerdict(outcome, "fail");
    expect(resultOf(outcome, "upgrade")).toMatch(/^violated: .* did not start a second time .* migration exists/);
  });

  test("a hard fork of geth passes if all members are upgraded in time", async () => {
    const outcome = await run(hardFork);
    expectVerdict(outcome, "pass");
    expect(resultOf(outcome, "upgrade")).toMatch(/^held: 5 pods .* passed height/);
    expect(resultOf(outcome, "replay")).toMatch(/^held/);
  });

  test("a hard fork of geth fails and names the member that is left behind", async () => {
    const outcome = await run(hardFork, "actions[0].upgrade.members=4", "network.chain.replay=false");
    expectVerdict(outcome, "fail");
    expect(resultOf(outcome, "catch-up")).toMatch(/^violated: member-0 never caught up/);
  });
});
