import { describe, expect, test } from "vitest";
import { planRun, runDeadlineSeconds } from "../../../components/workload/run-spec.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { referenceLimitMs, runSpecSchema } from "../../../schema/run/spec.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { runDeadlineMs } from "../../../workloads/conductor/run-times.ts";
import { loadExample } from "../../support/experiments.ts";
import { objectsOf } from "../../support/graph.ts";

const experiment = await loadExample("kv", "kv.yaml");
const withNetwork = (changes: Partial<typeof experiment.network>): typeof experiment => ({
  ...experiment,
  network: { ...experiment.network, ...changes },
});

describe("the resource graph of the kv example", () => {
  test("has the same number of objects for any number of members and workers", async () => {
    const small = await sampleGraph(withNetwork({ replicas: 2 }), { run: "a" });
    const large = await sampleGraph(
      { ...withNetwork({ replicas: 9 }), workload: { ...experiment.workload, workers: 64 } },
      { run: "a" },
    );
    expect(large.map((resource) => resource.urn)).toEqual(small.map((resource) => resource.urn));
    expect(small.length).toBeLessThanOrEqual(40);
  });

  test("omits the run's Job and token if there is no run, and is otherwise unchanged", async () => {
    const without = objectsOf(await sampleGraph(experiment));
    const withRun = objectsOf(await sampleGraph(experiment, { run: "r1" }));
    expect([...withRun.keys()].filter((key) => !without.has(key))).toEqual(
      ["ConfigMap run-r1", "Secret run-r1-token", "NetworkPolicy (auto-named)", "Job run-r1"].filter(
        (key) => !without.has(key),
      ),
    );
    expect(
      [...without].every(
        ([key, object]) =>
          key.startsWith("NetworkPolicy") || JSON.stringify(withRun.get(key)) === JSON.stringify(object),
      ),
    ).toBe(true);
  });

  test("is deterministic, and a different root secret changes only the resources that contain keys", async () => {
    const first = await sampleGraph(experiment, { run: "a" });
    expect(await sampleGraph(experiment, { run: "a" })).toEqual(first);
    const other = await sampleGraph(experiment, { run: "a", rootSecret: "77".repeat(32) });
    const changed = first.filter((resource, index) => JSON.stringify(resource) !== JSON.stringify(other[index]));
    expect(changed.map((resource) => resource.name).sort()).toEqual([
      "conductor-key",
      "network-identity",
      "network-peers",
      "run-token",
    ]);
  });

  test("denies all traffic by default and allows only the listed NetworkPolicies", async () => {
    const policies = (await sampleGraph(experiment, { run: "a" })).filter((resource) =>
      resource.type.endsWith(":NetworkPolicy"),
    );
    const [denyAll] = policies.filter((resource) => resource.name === "simulation-deny-all");
    expect(denyAll?.inputs.spec).toEqual({ podSelector: {}, policyTypes: ["Ingress", "Egress"] });
    expect(policies.map((resource) => resource.name).sort()).toEqual([
      "conductor-to-network",
      "conductor-traffic",
      "network-traffic",
      "run-traffic",
      "simulation-deny-all",
    ]);
  });

  test("has a PodDisruptionBudget that keeps a majority available for 2 to 9 members", async () => {
    const budget = objectsOf(await sampleGraph(experiment)).get("PodDisruptionBudget kv");
    const share = Number.parseInt((budget as { spec: { minAvailable: string } }).spec.minAvailable, 10) / 100;
    const sizes = Array.from({ length: 8 }, (_, index) => index + 2);
    expect(sizes.map((size) => Math.ceil(size * share))).toEqual(sizes.map((size) => Math.floor(size / 2) + 1));
  });

  test("scales to more replicas without changing the pod template of running members", async () => {
    const few = await sampleGraph(withNetwork({ replicas: 3 }));
    const many = await sampleGraph(withNetwork({ replicas: 5 }));
    const changed = many.filter(
      (resource, index) => JSON.stringify(resource.inputs) !== JSON.stringify(few[index]?.inputs),
    );
    // The peer list changes too, but the change affects only a network that starts from scratch.
    expect(changed.map(({ name }) => name)).toEqual(["network-peers", "network-members"]);
    const templateOf = (graph: typeof few) =>
      graph.find(({ name }) => name === "network-members")?.inputs.spec as { readonly template: object };
    expect(templateOf(many).template).toEqual(templateOf(few).template);
  });
});

test("the planned run spec passes schema validation unchanged and includes the planned faults", async () => {
  const spec = planRun(experiment, "r1", {
    namespace: "n",
    endpoints: [{ group: "replica", ordinal: 0, pod: "kv-0", url: "http://kv-0:8080" }],
    podSelector: { a: "b" },
    conductorUrl: "http://conductor:8070",
  });
  expect(runSpecSchema.parse(JSON.parse(JSON.stringify(spec)))).toEqual(spec);
  expect(spec.faults).toEqual([{ index: 0, kind: "kill", atMs: 15_000, target: { role: "leader", count: 1 } }]);
});

test("the deadlines of the Job and the conductor include the full time allowed for replication after the load", () => {
  const withReplication = { ...experiment, observe: { ...experiment.observe, replication: { deadline: 600_000 } } };
  const spec = planRun(withReplication, "r1", {
    namespace: "n",
    endpoints: [],
    podSelector: {},
    conductorUrl: "http://conductor:8070",
  });
  const { warmup, measure, cooldown } = experiment.workload.phases;
  const waitsUntilMs = warmup + measure + cooldown + 600_000;
  expect(runDeadlineSeconds(withReplication) * 1000).toBeGreaterThan(waitsUntilMs);
  expect(runDeadlineMs(spec, 5_000_000)).toBeGreaterThan(5_000_000 + waitsUntilMs);
});

test("the Job's deadline includes time for the optional benchmark that compares the driver with a minimal transaction sender", () => {
  const quorum = (parameters: object) => {
    const workload = { operations: { transfer: 1 }, arrival: { rate: "1/s" }, phases: { measure: "10s" }, parameters };
    const written = { schema: "orrery/v1", name: "q", seed: 1, network: { system: "quorum" }, workload };
    return parseExperiment(JSON.stringify(written), "q.yaml").experiment;
  };
  const plain = quorum({});
  const comparing = quorum({ reference: {} });
  expect(comparing.workload.parameters).toMatchObject({ reference: { transfers: 2_000, pairs: 4 } });
  expect(runDeadlineSeconds(comparing) - runDeadlineSeconds(plain)).toBe(referenceLimitMs / 1000);
});

test("the run spec has telemetry settings only if a collector is deployed", () => {
  const deployment = {
    namespace: "n",
    endpoints: [{ group: "replica", ordinal: 0, pod: "kv-0", url: "http://kv-0:8080" }],
    podSelector: { a: "b" },
    conductorUrl: "http://conductor:8070",
  };
  const telemetry = { endpoint: "http://otel-collector:4318", sampleRatio: 0.1 };
  const observe = { ...experiment.observe, goose: true };
  expect(planRun(experiment, "r1", deployment)).not.toHaveProperty("telemetry");
  const { telemetry: planned } = planRun({ ...experiment, observe }, "r1", { ...deployment, telemetry });
  expect(planned).toEqual({ ...telemetry, gooseMetrics: true });
});

test.each(["", "Upper", "a b", "-a", "x".repeat(49)])("rejects %j as a run ID", async (run) => {
  await expect(sampleGraph(experiment, { run })).rejects.toThrow(/not a run id/);
});
