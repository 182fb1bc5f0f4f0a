import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

describe.skipIf(!cluster.available)("CometBFT validators behind sentries, with the load on a full node", () => {
  let results: string;
  beforeAll(async () => {
    results = await mkdtemp(join(tmpdir(), "orrery-groups-"));
  });
  afterAll(async () => {
    if (results !== undefined) await rm(results, { recursive: true, force: true });
  });

  /** Runs the example with changed fields. Offline mode makes every machine build the image from Go source. */
  const run = (name: string, changes: Readonly<Record<string, unknown>> = {}) =>
    runExperiment(
      [
        "examples/cometbft-sentries.yaml",
        "--results",
        results,
        "--destroy",
        ...Object.entries({ name: `${name}-${process.pid}`, ...changes }).flatMap(([path, value]) => [
          "--set",
          `${path}=${JSON.stringify(value)}`,
        ]),
      ],
      { ...cluster.environment(), ORRERY_OFFLINE: "1" },
    );

  test("the example passes, and reports an outage while both sentries are down", async () => {
    const outcome = await run("sentries");
    expectVerdict(outcome, "pass");
    const { experiment, run: id, faults, properties = [] } = outcome.summary;
    expect(faults).toMatchObject([
      { applied: true, members: [{ role: "sentry" }] },
      { applied: true, members: [{ pod: "member-sentry-0" }, { pod: "member-sentry-1" }] },
    ]);
    expect(faults[1]?.failover_ms).toBeGreaterThan(faults[1]?.forMs ?? Number.POSITIVE_INFINITY);
    expect(properties.find(({ name }) => name === "agreement")?.text).toContain("4 members and 3 other pods");

    const query = "SELECT DISTINCT endpoint::INT AS ordinal FROM events";
    const sql = await orrery(["sql", experiment, query, "--results", results, "--json"], cluster.environment());
    expect(JSON.parse(sql.stdout), sql.stderr).toEqual([{ ordinal: 6 }]);
    const report = await readFile(join(results, experiment, id, "report.html"), "utf8");
    expect(report).toMatch(/Fault 1: sentry member-sentry-\d was killed for 5 s/);
    expect(report).toContain("Fault 2: 2 pods of group sentry were killed for 10 s");
    expect(report).toContain("4 × member, 2 × sentry, 1 × rpc");
  });

  test("the run fails and names a full node that has no peers, while the pods of other groups recover from their faults", async () => {
    const start = "cometbft init && cp /setup/shared/genesis.json /tmp/node/config && exec cometbft node";
    const outcome = await run("stuck", {
      "network.replicas": 1,
      "network.setup.command": [
        "sh",
        "-c",
        "sh /validators.sh && sh /sentries.sh && cp /setup/0/config/genesis.json /setup/shared",
      ],
      "network.groups.archive": {
        command: ["sh", "-c", `${start} --proxy_app=kvstore --rpc.laddr=tcp://0.0.0.0:26657`],
        env: { CMTHOME: "/tmp/node" },
        cpu: "50m",
        ports: { rpc: 26657 },
        chain: true,
        relays: false,
      },
      "network.chain.settle": "15s",
      "workload.phases": { warmup: "5s", measure: "50s" },
      placement: { zones: { edge: [{ group: "rpc" }] } },
      faults: [
        { at: "3s", kind: "start", target: { group: "sentry", ordinals: [1] } },
        { at: "12s", for: "3s", kind: "pause", target: { zone: "edge" } },
        {
          at: "22s",
          for: "5s",
          kind: "partition",
          links: { isolate: [{ ordinals: [0] }, { group: "sentry", ordinals: [0] }] },
        },
      ],
    });
    expectVerdict(outcome, "fail");
    const { faults, properties = [] } = outcome.summary;
    expect(faults).toMatchObject([
      { applied: true, members: [{ pod: "member-sentry-1" }] },
      { applied: true, members: [{ pod: "member-rpc-0" }] },
      {
        applied: true,
        linkGroups: {
          from: ["member-0", "member-sentry-0"],
          to: ["member-sentry-1", "member-rpc-0", "member-archive-0"],
        },
      },
    ]);
    expect(properties.filter(({ state }) => state === "violated")).toMatchObject([
      { name: "catch-up", text: expect.stringMatching(/^member-archive-0 never caught up/) },
    ]);
  });
});
