import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const example = "examples/geth-clique.yaml";
const overrides = (...settings: string[]) => settings.flatMap((setting) => ["--set", setting]);
const statesOf = ({ summary }: Run) =>
  Object.fromEntries(
    summary.properties?.filter(({ checker }) => checker === "state").map(({ name, state }) => [name, state]) ?? [],
  );
const allHeld = { balances: "held", receipts: "held", tokens: "held", answers: "held", tags: "held" };

describe.skipIf(!cluster.available)("the evm preset on geth with Clique", () => {
  // Offline mode makes every machine test the image that is built from Go source, instead of a downloaded image.
  const environment = () => ({ ...cluster.environment(), ORRERY_OFFLINE: "1" });
  let results: string;
  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-evm-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });
  const run = (...args: string[]) => runExperiment([example, "--results", results, ...args], environment());

  test("every account can send transactions again after a kill, a power failure and a partition that causes a reorg", async () => {
    const faults = [
      { at: "4s", kind: "kill", target: { ordinals: [1] } },
      { at: "20s", kind: "power", target: { ordinals: [3] } },
      { at: "60s", for: "10s", kind: "partition", links: { between: [{ ordinals: [0, 2] }, { ordinals: [1, 3, 4] }] } },
    ];
    // The second load stage starts five blocks after the partition has healed.
    const stages = "[{rate: 20/s, for: 80s}, {name: recovered, rate: 20/s, for: 20s}]";
    const outcome = await run(
      "--destroy",
      ...overrides(
        `name=evm-faults-${process.pid}`,
        `faults=${JSON.stringify(faults)}`,
        `workload.arrival={stages: ${stages}}`,
        "workload.phases.measure=100s",
        "workload.workers=2",
        "workload.timeout=8s",
        "objectives=[{metric: lost_transactions, max: 0}, {metric: reorg_depth, min: 1}, {metric: success_ratio, during: recovered, min: 0.99}]",
      ),
    );
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults.map(({ applied }) => applied)).toEqual([true, true, true]);
    expect(statesOf(outcome)).toEqual(allHeld);
  });

  describe("with a proxy that serves wrong state at member 0", () => {
    const name = `name=evm-proxy-${process.pid}`;
    afterAll(async () => {
      const destroyed = await orrery(["destroy", example, ...overrides(name), "--remove"], environment());
      expect(destroyed.code, destroyed.stderr).toBe(0);
    });

    async function runThrough(port: "proxy" | "rpc", defect: string) {
      const proxy = {
        image: { packages: ["python3"] },
        command: ["python3", "/proxy.py"],
        files: { "/proxy.py": await readFile("test/e2e/evm-proxy.py", "utf8") },
        ports: { proxy: 8546 },
        cpu: "50m",
        cpuLimit: "500m",
      };
      return await run(
        ...overrides(
          name,
          "network.replicas=3",
          `network.containers=${JSON.stringify({ proxy })}`,
          `network.prepare={post: /defect/${defect}, port: proxy}`,
          `network.chain={preset: evm, final: {depth: 3}, port: ${port}}`,
          "workload.phases={warmup: 2s, measure: 10s}",
          "faults=[]",
        ),
      );
    }

    test.each([
      [
        "stale-balance",
        "balances",
        /member-0 served \d+ as the balance of 0x\w{40}, but .* first differ at height \d+/,
      ],
      ["receipt", "receipts", /member-0 served 0 as the status in the receipt of 0x\w{64}/],
      ["token-balance", "tokens", /member-0 served \d+ as the token balance of 0x\w{40}/],
    ])("the run fails and names the member if the proxy injects the defect %s", async (defect, property, text) => {
      const outcome = await runThrough("proxy", defect);
      expectVerdict(outcome, "fail");
      expect(statesOf(outcome)[property]).toBe("violated");
      expect(outcome.summary.checkers?.flatMap(({ violations }) => violations)[0]).toMatchObject({
        cause: expect.stringMatching(/^member-0 served wrong/),
        text: expect.stringMatching(text),
      });
    });

    test("the same run passes without the proxy", async () => {
      const outcome = await runThrough("rpc", "stale-balance");
      expectVerdict(outcome, "pass");
      expect(statesOf(outcome)).toEqual(allHeld);
    });
  });

  describe("with geth 1.10.7 and 1.10.8", () => {
    const runSplit = (...settings: string[]) =>
      runExperiment(
        ["examples/geth-split.yaml", "--results", results, "--destroy", ...overrides(...settings)],
        environment(),
      );

    test("unusual transactions split the chain, and the violation names the transaction", async () => {
      const outcome = await runSplit();
      expectVerdict(outcome, "fail");
      const texts = outcome.summary.checkers?.flatMap(({ violations }) => violations.map(({ text }) => text));
      expect(texts).toContainEqual(expect.stringMatching(/0x\w{64}.*eth_call/s));
    });

    test.each(["actions=[]", "workload.operations={transfer: 1}"])("the run passes with %s", async (setting) => {
      expectVerdict(await runSplit(setting), "pass");
    });
  });
});
