import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { conclusion } from "../../analysis/report/conclusion.ts";
import type { Verdict } from "../../schema/results/summary.ts";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const file = join(import.meta.dirname, "planned-restarts.yaml");
type Settings = Readonly<Record<string, unknown>>;

describe.skipIf(!cluster.available)("planned restarts", () => {
  let folder = "";
  const reset = () => removeStack(file, cluster.environment());
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-planned-restarts-"));
  });
  afterAll(async () => {
    await reset();
    await rm(folder, { recursive: true, force: true });
  });

  /** Runs the experiment on a new network. */
  async function run(verdict: Verdict, settings: Settings = {}) {
    await reset();
    const sets = Object.entries(settings).flatMap(([path, value]) => ["--set", `${path}=${JSON.stringify(value)}`]);
    const result = await runExperiment([file, "--results", folder, ...sets], cluster.environment(), reset);
    expectVerdict(result, verdict);
    return { ...result.summary, headline: conclusion(result.summary) };
  }

  const withFault = (fault: Settings, measure: string, more: Settings = {}): Settings => ({
    faults: [{ at: "5s", ...fault }],
    "workload.phases.measure": measure,
    objectives: [{ metric: "success_ratio", min: 0 }],
    ...more,
  });

  test("a sound store passes an eviction, a rolling restart and a stop, each of which runs its hook", async () => {
    const { faults, caveats, metrics, properties } = await run("pass");
    expect(caveats).toBeUndefined();
    const [evict, rollout, stop] = faults;
    // The budget allows one eviction at a time.
    expect(evict?.members.filter(({ refusal }) => refusal !== undefined)).toHaveLength(1);
    const [first, second, last] = rollout?.members ?? [];
    expect(second?.goneAtMs).toBeGreaterThanOrEqual(Number(last?.readyAtMs));
    expect(first?.goneAtMs).toBeGreaterThanOrEqual(Number(second?.readyAtMs));
    expect(first?.programs).toEqual([{ container: "member", name: "python3", handlesSigterm: true }]);
    expect(stop?.members[0]?.down?.untilMs).toBeGreaterThanOrEqual(Number(stop?.members[0]?.down?.fromMs) + 2_000);
    expect(metrics).toMatchObject({ stop_time: expect.any(Number), rollout_time: expect.any(Number) });
    const own = properties?.filter(({ checker }) => checker === "planned-restarts");
    expect(own?.map(({ state }) => state)).toEqual(["held", "held", "held"]);
  });

  describeExtended("crashes", () => {
    test("no crash runs the preStop hook", async () => {
      const target = (ordinal: number) => ({ ordinals: [ordinal] });
      const { faults } = await run("pass", {
        "workload.phases.measure": "48s",
        // The hook calls a peer, because a mark on the volume would not outlive a wipe or a power failure.
        "network.preStop": [
          "python3",
          "-c",
          "import http.client as c; c.HTTPConnection('member-1.member', 8080).request('GET', '/hook')",
        ],
        faults: [
          { at: "1s", kind: "wipe", target: target(2) },
          { at: "9s", kind: "kill", target: target(0) },
          { at: "15s", kind: "power", target: target(2) },
          { at: "22s", kind: "corrupt", damage: "truncate", fromEnd: "1B", target: target(0) },
          { at: "29s", kind: "kill", for: "2s", container: "member", target: target(2) },
          { at: "38s", kind: "stop", target: target(0) }, // This one proves that the hook would be seen.
        ],
        objectives: [{ log: "a peer ran its hook", min: 1, max: 1 }],
      });
      expect(faults.filter(({ applied }) => !applied)).toEqual([]);
    });
  });

  describeExtended("planted defects", () => {
    const store = "python3 -u /store.py {ordinal} {members.map(m, m.host).join(',')}";
    const stopOne = { kind: "stop", target: { ordinals: [1] } };

    test("a wrapper without a handler is named, although the shared process namespace lets SIGTERM end it", async () => {
      const { headline } = await run(
        "pass",
        withFault(stopOne, "15s", { "network.command": ["sh", "-c", `${store}; true`] }),
      );
      expect(headline).toMatch(
        /^the run passed, but member-1 did not shut down on SIGTERM.* sh does not pass it on to python3/,
      );
    });

    test("a wrapper that swallows SIGTERM misses an objective on forced_stops", async () => {
      const { headline } = await run(
        "fail",
        withFault(stopOne, "20s", {
          "network.command": ["sh", "-c", `trap : TERM; ${store}`],
          objectives: [{ metric: "forced_stops", max: 0 }],
        }),
      );
      expect(headline).toContain(
        "member-1 did not stop on SIGTERM, and had to be killed after the grace period of 5 s",
      );
    });

    test("a store that loses data in a clean shutdown fails a stop, and passes a crash", async () => {
      const all = { target: { share: 1 } };
      const defect = { "network.env.DEFECT": "bad-compaction" };
      const { headline } = await run("fail", withFault({ kind: "stop", for: "2s", ...all }, "25s", defect));
      expect(headline).toMatch(/lost.*clean shutdown/);
      await run("pass", withFault({ kind: "kill", ...all }, "25s", defect));
      expect((await run("pass", withFault({ kind: "stop", for: "2s", ...all }, "25s"))).caveats).toBeUndefined();
    });

    test("a member that is ready before it has rejoined is named as the cause of a halt", async () => {
      const slow = withFault({ kind: "rolling-restart" }, "55s", { "network.env.REJOIN_SECONDS": "8" });
      const { headline } = await run("pass", { ...slow, "network.env.DEFECT": "ready-early" });
      expect(headline).toMatch(
        /^the run passed, but no write succeeded .* because member-2 was ready before it had rejoined/,
      );
      expect((await run("pass", slow)).caveats).toBeUndefined();
    });

    test("a restart by a liveness probe is named with the probe and its message", async () => {
      const isolated = withFault({ kind: "partition", for: "15s", links: { isolate: { ordinals: [2] } } }, "35s");
      const { headline } = await run("fail", { ...isolated, "network.env.DEFECT": "live-needs-quorum" });
      expect(headline).toContain(
        'member-2 was restarted by its liveness probe (GET /live), which failed with "HTTP probe failed with statuscode: 503"',
      );
      expect((await run("pass", isolated)).caveats).toBeUndefined();
    });

    test("a rollout that never ends says what it waits for", async () => {
      const stuck = withFault({ kind: "rolling-restart" }, "15s", { "network.env.DEFECT": "no-second-start" });
      const { headline } = await run("fail", stuck);
      expect(headline).toMatch(/never ended: it waited .* for member-2 to become ready, whose readiness probe failed/);
    });
  });
});
