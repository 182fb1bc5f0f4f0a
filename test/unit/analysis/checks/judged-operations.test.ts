import fc from "fast-check";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { InputError } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { parseMetric } from "../../../../schema/objectives/metrics.ts";
import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import { type AnySystem, type SystemName, systemNames, systems } from "../../../../schema/systems/index.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { caseCount } from "../../../support/slice.ts";

/** The write operations that each system's connector reads back. This mirrors the code in workloads/. */
const readBack: Readonly<Record<SystemName, readonly string[]>> = {
  ceramic: ["create", "update", "ipfs_put"],
  custom: [],
  dht: [],
  kv: ["put", "delete"],
  mesh: ["write"],
  quorum: ["contract_call"],
};

/** Returns the metric names of a system, with one example for each family, such as latency percentiles. */
function metricsOf(system: AnySystem): string[] {
  const ofOperations = system.operations.flatMap((name) => [
    ...["success_ratio", "rate", "latency.p50"].map((metric) => `${name}.${metric}`),
    ...Object.keys(system.times).map((time) => `${name}.${time}.p50`),
  ]);
  const ofWrites = ["rate", "success_ratio", "persisted_ratio", "latency.p50"].map((metric) => `writes.${metric}`);
  const ofRun = ["success_ratio", "achieved_ratio", "lost_writes", "linearizable", "failover", "gap", "halt"];
  const ofReplication = ["persisted_ratio", "replicated_ratio", "replication.p50", "replication.majority.max"];
  return [...ofRun, ...ofReplication, ...ofWrites, ...ofOperations, ...Object.keys(system.metrics)].filter(
    (metric) => parseMetric(metric, system)?.kind !== undefined,
  );
}

/** Returns an objective limit that is so generous that every value of the metric meets it. */
const boundOf = (metric: string, system: AnySystem) =>
  ({ duration: { max: "24h" }, rate: { max: "100000/s" }, ratio: { max: 1 }, count: { max: 1_000_000 }, value: {} })[
    parseMetric(metric, system)?.kind ?? "count"
  ];

const outcomes = ["served", "refused", "never drawn"] as const;

/** The systems with built-in operations. For other systems, the experiment defines the operations. */
const withOperations = systemNames().filter((name) => systems[name].operations.length > 0);

const runs = fc.constantFrom(...withOperations).chain((name) => {
  const system = systems[name] as AnySystem;
  return fc.record({
    name: fc.constant(name),
    metric: fc.constantFrom(...metricsOf(system)),
    fates: fc
      .subarray([...system.operations], { minLength: 1 })
      .chain((sent) =>
        fc.record(Object.fromEntries(sent.map((operation) => [operation, fc.constantFrom(...outcomes)]))),
      ),
    isMeasured: fc.boolean(),
  });
});
type Run = typeof runs extends fc.Arbitrary<infer One> ? One : never;

/** Returns the operations of a run that provide evidence for its metric, according to the metric's definition. */
function evidenceFor({ name, metric, fates, isMeasured }: Run): readonly string[] {
  const system = systems[name] as AnySystem;
  const withOutcome = (...wanted: readonly string[]) =>
    Object.keys(fates).filter((operation) => wanted.includes(fates[operation] ?? ""));
  const answered = withOutcome("served", "refused");
  const served = withOutcome("served");
  const writes = (candidates: readonly string[]) => candidates.filter((operation) => system.writes.includes(operation));
  const [family = ""] = metric.split(".");
  if (Object.hasOwn(system.metrics, family)) return isMeasured ? answered : [];
  if (metric === "lost_writes") return served.filter((operation) => readBack[name].includes(operation));
  if (metric === "linearizable") return served.filter((operation) => operation === "get");
  if (metric === "halt" || metric === "failover")
    return writes(Object.keys(fates)).length > 0 ? writes(answered) : answered;
  if (family === "writes") return writes(answered);
  if (/^(persisted_ratio|replicated_ratio|replication)/.test(metric)) return writes(served);
  return system.operations.includes(family) ? answered.filter((operation) => operation === family) : answered;
}

/** Simulates the driver's results for a run, and returns the summary and the experiment file. */
async function simulateRun(run: Run) {
  const { name, metric, fates, isMeasured } = run;
  const system = systems[name] as AnySystem;
  const operations = Object.fromEntries(Object.keys(fates).map((operation) => [operation, 1]));
  const isOfFaults = metric === "failover" || metric === "gap";
  const measured = Object.fromEntries(Object.keys(system.metrics).map((metricName) => [metricName, { value: 0 }]));
  const editWorker = (worker: WorkerResult): WorkerResult => {
    const acknowledged = readBack[name]
      .flatMap((operation) => worker.operations[operation]?.intervals ?? [])
      .reduce((sum, { completed, failed }) => sum + completed - failed, 0);
    const durability = { acknowledged, keysChecked: acknowledged, keysUnread: 0, lost: 0, examples: [] };
    return { ...worker, durability, ...(isMeasured ? { own: measured } : {}) };
  };
  const objectives = [
    { metric, ...boundOf(metric, system) },
    { metric: "success_ratio", min: 0 }, // This disables the implied objective on the success ratio.
  ];
  const experimentWith = (experiment: object) => ({
    ...experiment,
    network: { system: name },
    workload: {
      operations,
      arrival: name === "dht" ? { users: 1 } : { rate: "100/s" },
      phases: { warmup: "1s", measure: "6s" },
    },
    faults: isOfFaults ? [{ at: "2s", kind: "kill", target: { ordinals: [0] } }] : [],
    objectives,
  });
  const { summary } = await analyseSimulatedRun({
    operations,
    objectives,
    ratePerSecond: 60,
    warmupMs: 1_000,
    measureMs: 6_000,
    killAtMs: isOfFaults ? 2_000 : null,
    replication: { deadlineMs: 1_000, delayMs: () => 5 },
    editSpec: (spec) => ({ ...spec, system: name, arrival: { kind: "closed", users: 4, thinkTimeMs: 0 } }),
    editOperations: (all) =>
      all.flatMap((entry) => {
        const outcome = fates[entry.operation];
        const hasKey = entry.operation === "get" || readBack[name].includes(entry.operation);
        const logged = hasKey ? entry : { ...entry, access: null };
        return outcome === "never drawn" ? [] : outcome === "refused" ? { ...logged, outcome: "refused" } : logged;
      }),
    editExperiment: (experiment) => experimentWith({ ...experiment, observe: { replication: {} } }),
    editWorker,
  });
  const isObserved = /^(persisted|replicat|writes)/.test(metric);
  return {
    summary,
    file: stringify(
      experimentWith({ schema: "orrery/v1", name: "x", ...(isObserved && { observe: { replication: {} } }) }),
    ),
  };
}

function isAccepted(file: string): boolean {
  try {
    parseExperiment(file, "x.yaml");
    return true;
  } catch (error) {
    if (error instanceof InputError) return false;
    throw error;
  }
}

test("an objective never passes if no operation provides data for it, and validation rejects it if no operation ever could", async () => {
  const numRuns = caseCount({ full: 120, slice: 24 });
  let passed = 0;
  await fc.assert(
    fc.asyncProperty(runs, async (run) => {
      const { summary, file } = await simulateRun(run);
      const evidence = evidenceFor(run);
      passed += summary.verdict === "pass" ? 1 : 0;
      expect(summary.verdict === "pass" && evidence.length === 0, JSON.stringify(summary.objectives)).toBe(false);
      const isAsPlanned = run.isMeasured && Object.values(run.fates).every((outcome) => outcome === "served");
      if (isAsPlanned && evidence.length === 0) expect(isAccepted(file), file).toBe(false);
    }),
    { numRuns, seed: 26 },
  );
  expect(passed).toBeGreaterThan(numRuns / 6);
}, 300_000);
