import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { conclusion } from "../../analysis/report/conclusion.ts";
import type { Verdict } from "../../schema/results/summary.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { copyExampleChart, edits, expectGatedChart } from "../support/example-chart.ts";
import { describeExtended } from "../support/extended.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { temporaryFolder } from "../support/toolchain.ts";
import { expectVerdict } from "../support/verdict.ts";

type Settings = Readonly<Record<string, unknown>>;

/** Returns the arguments for an experiment whose network is removed after the test. */
async function argumentsFor(file: string, settings: Settings = {}): Promise<string[]> {
  onTestFinished(() => removeStack(file, cluster.environment()), 300_000);
  const sets = Object.entries(settings).flatMap(([path, value]) => ["--set", `${path}=${JSON.stringify(value)}`]);
  return [file, "--results", await temporaryFolder(), ...sets];
}

async function run(verdict: Verdict, file: string, settings?: Settings) {
  const reset = () => removeStack(file, cluster.environment());
  const result = await runExperiment(await argumentsFor(file, settings), cluster.environment(), reset);
  expectVerdict(result, verdict);
  return { ...result.summary, headline: conclusion(result.summary) };
}

const withFault = (fault: Settings, measure = "20s"): Settings => ({
  faults: [{ at: "5s", ...fault }],
  actions: [],
  objectives: [],
  "workload.phases": { warmup: "2s", measure },
  "workload.timeout": "10s",
});

describe.skipIf(!cluster.available)("a network from a Helm chart", () => {
  test("the example passes a crash and an upgrade, and its report lists the changes", async () => {
    const { faults, properties, release_changes } = await run("pass", await copyExampleChart());
    expect(faults.map(({ kind, applied, members }) => [kind, applied, members.length])).toEqual([
      ["kill", true, 1],
      ["chart-upgrade", true, 4],
    ]);
    expect(properties?.find(({ name }) => name === "rollout")?.state).toBe("held");
    expect(release_changes?.join()).toMatch(/the hook Job\/net-keys is kept.*sidecar shell/);
  });

  test("a wrapper that keeps SIGTERM from the validator fails", async () => {
    const { headline } = await run("fail", await copyExampleChart(edits.wrapperKeepsSignal), {
      ...withFault({ kind: "stop", target: { ordinals: [1] } }),
      objectives: [{ metric: "forced_stops", max: 0 }],
    });
    expect(headline).toContain("net-1 did not stop on SIGTERM");
  });

  describeExtended("further defects", () => {
    const one = { target: { ordinals: [3] } };
    test.for([
      ["keyChangesOnRestart", withFault({ kind: "kill", ...one }), /net-3 changed its validator address/],
      ["chainOutsideVolume", withFault({ kind: "kill", target: { share: 1 } }, "30s"), /final block/],
      [
        "livenessNeedsPeer",
        withFault({ kind: "kill", for: "25s", target: { ordinals: [0] } }, "45s"),
        /was restarted by its liveness probe/,
      ],
      ["budgetSelectsJob", withFault({ kind: "evict", ...one }, "30s"), /the eviction of net-3 was never allowed/],
      ["regeneratedSecret", withFault({ kind: "chart-upgrade" }, "45s"), /regenerated cookie in Secret cookie/],
    ] as const)("%s fails with its cause", async ([edit, settings, cause]) => {
      expect((await run("fail", await copyExampleChart(edits[edit]), settings)).headline).toMatch(cause);
    });

    test.for([
      ["orderedReady", "net-0 waits for a peer, but OrderedReady will not create net-1, net-2, net-3"],
      ["hiddenPeers", "waits for a peer, but Service net gives only ready pods a DNS name"],
    ] as const)("%s ends the deployment with its cause", async ([edit, cause]) => {
      const args = await argumentsFor(await copyExampleChart(edits[edit]));
      const { code, stderr } = await orrery(["run", ...args], cluster.environment());
      expect([code, stderr]).toEqual([expect.toSatisfy((value) => value !== 0), expect.stringContaining(cause)]);
    });
  });

  describeExtended("the gate", () => {
    test("releases the sound chart, and holds back one that regenerates a Secret", async () => {
      await expectGatedChart("local", { ...cluster.environment(), KUBECONFIG: cluster.kubeconfig() });
    });
  });
});

/** Returns a StatefulSet of the store in planned-store.py, whose members are named in `hosts`. */
function storeSet(name: string, ordinal: string, hosts: readonly string[], spec: Settings) {
  const labels = { app: "store", set: name };
  const container = {
    name: "store",
    image: "example/store:1",
    command: ["sh", "-c", `exec python3 -u /code/store.py ${ordinal} ${hosts.map((host) => `${host}.store`).join()}`],
    readinessProbe: { httpGet: { path: "/ready", port: 8080 }, periodSeconds: 1 },
    volumeMounts: ["data", "code"].map((volume) => ({ name: volume, mountPath: `/${volume}` })),
  };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "64Mi" } } };
  const volumes = [{ name: "code", configMap: { name: "code" } }];
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name },
    spec: {
      ...spec,
      serviceName: "store",
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { securityContext: { fsGroup: 65_532 }, containers: [container], volumes },
      },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    },
  };
}

const storeService = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "store" },
  spec: { clusterIP: "None", publishNotReadyAddresses: true, selector: { app: "store" } },
};

/** Writes files into the folder `k8s` beside an experiment, and returns the experiment's path. */
async function writeStore(files: Settings, network: Settings): Promise<string> {
  const folder = await temporaryFolder();
  await mkdir(join(folder, "k8s"));
  for (const [name, content] of Object.entries(files))
    await writeFile(join(folder, "k8s", name), typeof content === "string" ? content : stringify(content));
  const text = await readFile(resolve("test/e2e/planned-restarts.yaml"), "utf8");
  const { network: described, workload } = parse(text, { logLevel: "silent" });
  const { system, ports, role, operations, image } = described;
  const own = { system, ports, role, operations, images: { "example/store": image }, ...network };
  await writeFile(
    join(folder, "store.yaml"),
    stringify({ schema: "orrery/v1", name: "own-objects", network: own, workload }),
  );
  return join(folder, "store.yaml");
}

describeExtended("a network from plain objects", () => {
  const code = () => readFile("test/e2e/planned-store.py", "utf8");

  test.skipIf(!cluster.available)("manifests with a StatefulSet for each member restart in turn", async () => {
    const names = ["first", "second", "third"];
    const sets = names.map((name, ordinal) =>
      storeSet(
        name,
        String(ordinal),
        names.map((one) => `${one}-0`),
        {},
      ),
    );
    const configMap = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "code" },
      data: { "store.py": await code() },
    };
    const file = await writeStore(
      {
        "sets.yaml": { apiVersion: "v1", kind: "List", items: sets },
        "service.yml": storeService,
        "code.yaml": configMap,
      },
      { deploy: [{ manifests: "./k8s" }], members: names },
    );
    const { caveats, faults } = await run("pass", file, withFault({ kind: "rolling-restart" }, "30s"));
    expect(caveats).toBeUndefined();
    expect(faults[0]?.members[1]?.goneAtMs).toBeGreaterThanOrEqual(Number(faults[0]?.members[0]?.readyAtMs));
  });

  test.skipIf(!cluster.available)("a Kustomize folder passes a partition", async () => {
    const hosts = ["store-0", "store-1", "store-2"];
    const set = storeSet("store", "$(hostname | tr -dc 0-9)", hosts, { podManagementPolicy: "Parallel" });
    const kustomization = {
      namespace: "production",
      resources: ["set.yaml", "service.yaml"],
      replicas: [{ name: "store", count: 3 }],
      configMapGenerator: [{ name: "code", files: ["store.py"] }],
    };
    const file = await writeStore(
      {
        "kustomization.yaml": kustomization,
        "set.yaml": { ...set, spec: { ...set.spec, replicas: 1 } },
        "service.yaml": storeService,
        "store.py": await code(),
      },
      { deploy: [{ kustomize: "./k8s" }] },
    );
    const partition = { kind: "partition", for: "6s", links: { isolate: { ordinals: [2] } } };
    const { release_changes } = await run("pass", file, withFault(partition));
    expect(release_changes).toContain("the objects of the namespace production are in the network's namespace");
  });
});
