import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { sendProxiedRequest } from "../../engine/network/cluster/proxied-request.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const file = "test/e2e/custom-setup.yaml";
const name = `setup-${process.pid}`;
const namespace = `orrery-${name}`;
const set = (...values: string[]) => [`name=${name}`, ...values].flatMap((value) => ["--set", value]);

/** Returns a member's files, as `<mode> <content>`, and the sequence numbers of the UDP packets that it received. */
async function stateOf(ordinal: number): Promise<{ files: Record<string, string>; heard: number[] }> {
  const pod = { namespace, kind: "pods", name: `member-${ordinal}`, port: 8080 } as const;
  return JSON.parse((await sendProxiedRequest(cluster.config(), pod, { path: "/state" })).body.toString());
}
const filesOfMembers = () => Promise.all([0, 1].map(async (ordinal) => (await stateOf(ordinal)).files));

async function readAllFiles(folder: string): Promise<string> {
  const files = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  return (await Promise.all(files.map((entry) => readFile(join(entry.parentPath, entry.name), "latin1")))).join("\n");
}

describe.skipIf(!cluster.available)("a custom network with a setup command", () => {
  let results: string;
  let env: NodeJS.ProcessEnv;
  let first: Record<string, string>[];
  const up = (...values: string[]) => orrery(["up", file, ...set(...values)], env);
  beforeAll(async () => {
    env = cluster.environment();
    results = await mkdtemp(join(tmpdir(), "orrery-setup-"));
  });
  afterAll(async () => {
    await removeStack(file, env, ...set());
    await rm(results, { recursive: true, force: true });
  });

  describeExtended("when the setup command fails", () => {
    test("shows the command's output", async () => {
      const { code, stderr } = await up('network.env.FAIL="yes"');
      expect(stderr).toMatch(/network\.setup failed: .* exit code 1\.\s+\| the genesis template is broken/);
      expect(code).toBe(4);
    });
  });

  test("each member sees the shared folder and only its own keys, and starts after all host names resolve", async () => {
    const { code, stderr } = await up();
    expect(code, stderr).toBe(0);
    first = await filesOfMembers();
    for (const [ordinal, files] of first.entries()) {
      expect(files).toEqual({
        "/setup/shared/genesis": first[0]?.["/setup/shared/genesis"],
        "/setup/member/config/key": expect.stringMatching(`^600 member-${ordinal}:[0-9a-f]{32}$`),
        "/data/config/key": files["/setup/member/config/key"],
      });
      expect(files["/setup/shared/genesis"]).toMatch(/^644 4200000 /);
    }
    const { items } = await coreApi(cluster.config()).listNamespacedPod({
      namespace,
      labelSelector: "orrery.dev/group",
    });
    expect(items.map(({ status }) => status?.containerStatuses?.[0]?.restartCount)).toEqual([0, 0]);
  });

  test("`up` rejects a change to settings that the setup command of the deployed network has already used", async () => {
    const { code, stderr } = await up("network.replicas=3", "network.env.FAIL=never");
    expect(stderr).toMatch(/network\.env\.FAIL.*network\.replicas.*--discard-data/s);
    expect(code).toBe(3);
  });

  test("a partition drops UDP packets; generated keys survive a volume wipe and appear in neither Pulumi's state nor the results", async () => {
    const outcome = await runExperiment([file, "--results", results, ...set()], env);
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults).toMatchObject([{ applied: true }, { applied: true }]);
    await expect.poll(filesOfMembers, { timeout: 120_000, interval: 1_000 }).toEqual(first); // Waits for the restart.

    const { heard } = await stateOf(0);
    const gaps = heard.slice(1).map((number, index) => number - (heard[index] ?? 0));
    expect(Math.max(...gaps)).toBeGreaterThan(5);

    const state = await readAllFiles(join(cluster.home(), "state"));
    expect(state).toContain(`${namespace}/stored-setup`);
    expect(state).not.toContain(`${namespace}/setup-0`);
    const allOutput = state + (await readAllFiles(results)) + outcome.stdout + outcome.stderr;
    for (const files of first) expect(allOutput).not.toContain(files["/data/config/key"]?.split(":")[1]);
  });

  describeExtended("after a change to the members' CPU, files and environment", () => {
    test("the setup command does not run again", async () => {
      const setupPods = async () => {
        const labelSelector = "app.kubernetes.io/name=setup";
        const { items } = await coreApi(cluster.config()).listNamespacedPod({ namespace, labelSelector });
        return items.map(({ metadata }) => metadata?.uid);
      };
      const before = await setupPods();
      const { code, stderr } = await up("network.cpu=600m", "network.files./extra=text", "network.env.LOG=debug");
      expect(code, stderr).toBe(0);
      expect(await filesOfMembers()).toEqual(first);
      expect(await setupPods()).toEqual([before[0]]);
    });
  });
});
