import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BatchV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sendProxiedRequest } from "../../engine/network/cluster/proxied-request.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const file = "test/e2e/custom-start.yaml";
const name = `start-${process.pid}`;
const namespace = `orrery-${name}`;
const set = (...values: string[]) => [`name=${name}`, ...values].flatMap((value) => ["--set", value]);

interface State {
  readonly address: string;
  readonly startTime: string;
  /** The number of requests that the pod has received from the `afterStart` command. */
  readonly deployed: number;
  /** The source addresses of the peers that have contacted the pod. */
  readonly sources: string[];
  /** The sequence numbers of replies from a peer, which sends ten per second from its stable IP address. */
  readonly heard: number[];
  readonly files: Record<string, string>;
}

async function stateOf(pod: string): Promise<State> {
  const target = { namespace, kind: "pods", name: pod, port: 8080 } as const;
  return JSON.parse((await sendProxiedRequest(cluster.config(), target, { path: "/state" })).body.toString());
}

describe.skipIf(!cluster.available)("startup of a custom network", () => {
  let results: string;
  let env: NodeJS.ProcessEnv;
  const up = (...values: string[]) => orrery(["up", file, "--discard-data", ...set(...values)], env);
  beforeAll(async () => {
    env = cluster.environment();
    results = await mkdtemp(join(tmpdir(), "orrery-start-"));
  });
  afterAll(async () => {
    await removeStack(file, env, ...set());
    await rm(results, { recursive: true, force: true });
  });

  test.each(["on the first attempt", "on a retry"])(
    "`up` fails %s if the pods start later than `setup.startsIn` allows",
    async () => {
      const { code, stderr } = await up("network.setup.startsIn=1s");
      expect(stderr).toMatch(/3 pods missed the start time.* started \d+ s late\. Raise network\.setup\.startsIn/);
      expect(code).toBe(4);
    },
  );

  test("`up` shows the output of a failed `afterStart` command; pods get separate setup folders and the same start time", async () => {
    const { code, stderr } = await up('network.env.FAIL="yes"');
    expect(stderr).toMatch(/network\.afterStart failed: .* exit code 1\.\s+\| the contract was rejected/);
    expect(code).toBe(4);
    const boot = await stateOf("member-boot-0");
    const shared = { "/setup/shared/genesis": `${boot.startTime} ${boot.address}` };
    expect(boot.files).toEqual({ ...shared, "/setup/member/key": "member-boot-0", "/data/key": "member-boot-0" });
    expect((await stateOf("member-1")).files).toEqual({ ...shared, "/setup/member/key": "member-1" });
  });

  test("`up` fails if the `afterStart` command exceeds its timeout", async () => {
    const command = "network.afterStart.command=[sh, -c, 'echo still waiting; sleep 600']";
    const { code, stderr } = await up('network.env.FAIL="yes"', command, "network.afterStart.timeout=15s");
    expect(stderr).toMatch(/network\.afterStart failed: .* did not finish in 15 s\.\s+\| still waiting/);
    expect(code).toBe(4);
  });

  test("once fixed, the `afterStart` command runs before the load; a partition also blocks replies from a pod's stable IP", async () => {
    const before = await stateOf("member-0");
    const outcome = await runExperiment([file, "--results", results, ...set()], env);
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults).toMatchObject([{ applied: true }]);

    // The pods have been replaced since `before` was read, because this run no longer sets the FAIL variable.
    const { heard, sources, ...state } = await stateOf("member-0");
    expect(state).toMatchObject({ address: before.address, startTime: before.startTime, deployed: 1 });
    const peer = await coreApi(cluster.config()).readNamespacedPod({ namespace, name: "member-1" });
    expect(sources).toContain(peer.status?.podIP);
    const gaps = heard.slice(1).map((number, index) => number - (heard[index] ?? 0));
    expect(Math.max(...gaps)).toBeGreaterThan(20);
  });

  test("does not repeat setup or afterStart on a deployed network, even if a Job was deleted", async () => {
    const batch = cluster.config().makeApiClient(BatchV1Api);
    await batch.deleteNamespacedJob({ namespace, name: "after-start", propagationPolicy: "Background" });
    const script = `eval "$("$0" cli/orrery.js env)" && pulumi refresh --yes --skip-preview --stack ${name}-local`;
    const refreshed = await execute("sh", ["-c", script, process.execPath], { env });
    expect(refreshed.code, refreshed.stderr).toBe(0);
    const before = await stateOf("member-boot-0");
    const { code, stderr } = await up();
    expect(code, stderr).toBe(0);
    expect(await stateOf("member-boot-0")).toMatchObject({ startTime: before.startTime, deployed: 1 });
    expect((await batch.readNamespacedJob({ namespace, name: "after-start" })).status?.succeeded).toBe(1);
  });
});
