import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  buildDataRecord,
  compareData,
  type DataRecord,
  dataChangesOf,
} from "../../../../components/kubernetes/stored-data.ts";
import { storedData } from "../../../../components/systems.ts";
import { incompatibleVersionsKey } from "../../../../schema/actions/upgrades.ts";
import { InputError } from "../../../../schema/errors.ts";
import type { Experiment, WrittenExperiment } from "../../../../schema/experiment.ts";
import { withDockerId } from "../../../../schema/images/pinned-reference.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { type GraphData, graphData, growth, losses } from "../../../support/graph-data.ts";

describe("compareData", () => {
  const deployed = {
    "network.replicas": "3",
    "network.storage": "1Gi",
    "network.groups": "a b",
    storageClass: "standard",
  };
  test.each([
    ["reports no change if no field is given", {}, []],
    ["reports no change for the same volume size", { "network.storage": "1Gi" }, []],
    ["reports a larger volume as growth", { "network.storage": "1536Mi" }, ["grows"]],
    ["reports a smaller volume as data loss", { "network.storage": "512Mi" }, ["lost"]],
    ["reports a different StorageClass as data loss", { storageClass: "fast" }, ["lost"]],
    ["reports a different replica count as data loss", { "network.replicas": "5" }, ["lost"]],
    ["allows adding a group to the list", { "network.groups": "a b c" }, []],
    ["allows removing a group from the list", { "network.groups": "b" }, []],
    ["reports replacing a group in the list as data loss", { "network.groups": "a c" }, ["lost"]],
  ])("%s", (_, changed, outcomes) => {
    expect(compareData(deployed, changed).map(({ outcome }) => outcome)).toEqual(outcomes);
  });
});

test("reports data loss for a rollback to a member version that can no longer read the data", () => {
  const dataOf = (image: string) => {
    const network = { system: "kv", image } as const;
    const workload = { operations: { put: 1 }, arrival: { rate: "1/s" }, phases: { measure: "5s" } };
    return storedData(defineExperiment({ schema: "orrery/v1", name: "x", network, workload }), { pullsImages: false });
  };
  const old = dataOf("kv:1");
  const next = dataOf("kv:2");
  const newest = dataOf("kv:3");
  const deployed = {
    ...buildDataRecord(old),
    [incompatibleVersionsKey]: JSON.stringify({ [old.version ?? ""]: next.version }),
  };
  expect([next, newest].flatMap((wanted) => dataChangesOf(deployed, wanted))).toEqual([]);
  const reason = "kv:2 changed the data on the volumes during a run, and kv:1 can no longer use it.";
  expect(dataChangesOf(deployed, old)).toMatchObject([{ field: "network.image", outcome: "lost", reason }]);

  const changesAfter = (older: string, newer: string, wanted: string) => {
    const versions = JSON.stringify({ [dataOf(older).version ?? ""]: dataOf(newer).version });
    return dataChangesOf({ ...deployed, [incompatibleVersionsKey]: versions }, dataOf(wanted)).length;
  };
  // Pinning neither hides a rollback nor turns the new version into one.
  expect(changesAfter("kv:1", "kv:2", "kv:1@sha256:aa")).toBe(1);
  expect(changesAfter("kv:1", "kv:2", withDockerId("kv:1", "a".repeat(64)))).toBe(1);
  expect(changesAfter("kv:1@sha256:aa", "kv:2@sha256:bb", "kv:1")).toBe(1);
  expect(changesAfter("kv:1", "kv:2", "kv:2@sha256:bb")).toBe(0);
  expect(changesAfter("kv:1", "kv:1@sha256:bb", "kv:1@sha256:bb")).toBe(0);
  expect(changesAfter("kv:1@sha256:aa", "kv:1@sha256:bb", "kv:1@sha256:cc")).toBe(0);
});

/** Generators for fields that can affect stored data, and for some fields that cannot. */
const size = fc.constantFrom("64Mi", "1Gi", "2Gi");
const storageClass = fc.option(fc.constantFrom("fast", "slow"), { nil: undefined });
const networks = {
  kv: fc.record({
    system: fc.constant("kv"),
    replicas: fc.integer({ min: 2, max: 4 }),
    storage: size,
    memory: fc.constantFrom("128Mi", "256Mi"),
    snapshotEvery: fc.constantFrom(100, 1000),
  }),
  quorum: fc.record({
    system: fc.constant("quorum"),
    client: fc.constantFrom("goquorum", "geth"),
    consensus: fc.constantFrom("qbft", "ibft", "raft", "clique"),
    nodes: fc.integer({ min: 2, max: 4 }),
    chainId: fc.constantFrom(1337, 4242),
    blockPeriod: fc.constantFrom("1s", "2s"),
    gasLimit: fc.constantFrom(10_000_000, 480_000_000),
    accounts: fc.constantFrom(8, 64),
    allocations: fc.constantFrom([], [{ address: `0x${"aa".repeat(20)}`, balance: "5 ether" }]),
    privacy: fc.constantFrom("none", "constellation", "tessera"),
    layout: fc.constantFrom("one-set", "set-per-node"),
    volumes: fc.constantFrom(undefined, { path: "/data", hosts: ["a"] }, { path: "/data", hosts: ["a", "b"] }),
    storage: size,
    deterministic: fc.boolean(),
    cpu: fc.constantFrom("50m", "100m"),
  }),
  ceramic: fc.record({
    system: fc.constant("ceramic"),
    replicas: fc.integer({ min: 2, max: 4 }),
    networkType: fc.constantFrom("inmemory", "local"),
    groups: fc.uniqueArray(
      fc.record({
        name: fc.constantFrom("one", "two", "three"),
        storage: size,
        storageClass,
        index: fc.constantFrom("sqlite", "postgres"),
        ipfs: fc.record({ kind: fc.constantFrom("go", "rust"), storage: size, storageClass }),
      }),
      { minLength: 1, maxLength: 2, selector: ({ name }) => name },
    ),
  }),
} as const;
const observe = fc.record({ prometheus: fc.boolean(), storage: fc.constantFrom("1Gi", "2Gi") });
const operations = { kv: "put", quorum: "transfer", ceramic: "create" } as const;

/** Generates valid experiments of one system that differ in a few network fields, the seed and `observe`. */
function variants(system: keyof typeof networks): fc.Arbitrary<Experiment> {
  return fc
    .tuple(networks[system], fc.array(fc.nat(), { maxLength: 2 }), observe, fc.constantFrom(1, 2))
    .map(([network, picks, observe, seed]) => {
      const keys = Object.keys(network);
      const changed = picks.map((pick) => keys[pick % keys.length] ?? "").map((key) => [key, network[key as never]]);
      return tryDefine(system, { network: { system, ...Object.fromEntries(changed) }, observe, seed });
    })
    .filter((experiment) => experiment !== undefined);
}

/** Returns the experiment, or undefined if it is invalid. */
function tryDefine(system: keyof typeof networks, parts: object): Experiment | undefined {
  const workload = {
    operations: { [operations[system]]: 1 },
    arrival: { rate: "1/s" },
    phases: { measure: "10s" },
  };
  try {
    return defineExperiment({ schema: "orrery/v1", name: "x", workload, ...parts } as unknown as WrittenExperiment);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

describe("the predicted data changes match the differences between the rendered resource graphs", () => {
  test.each(Object.keys(networks) as (keyof typeof networks)[])(
    "for the system %s",
    async (system) => {
      const experimentLists = fc.array(variants(system), { minLength: 10, maxLength: 10 });
      const check = async (experiments: readonly Experiment[]) => {
        const sides: Side[] = [];
        for (const experiment of experiments) sides.push(await sideOf(experiment));
        for (const before of sides) for (const after of sides) compareSides(before, after);
      };
      // Comparing each of the 10 experiments with all 10 covers 100 pairs.
      await fc.assert(fc.asyncProperty(experimentLists, check), { numRuns: 1, endOnFailure: true });
    },
    120_000,
  );
});

interface Side {
  readonly network: Experiment["network"];
  readonly record: DataRecord;
  readonly data: GraphData;
}

const target = { storageClass: "standard", pullsImages: false };

const sideOf = async (experiment: Experiment): Promise<Side> => ({
  network: experiment.network,
  record: buildDataRecord(storedData(experiment, target)),
  data: graphData(await sampleGraph(experiment, { target })),
});

function compareSides(before: Side, after: Side): void {
  const changes = compareData(before.record, after.record);
  const isLost = changes.some(({ outcome }) => outcome === "lost");
  const lost = losses(before.data, after.data);
  const pair = JSON.stringify({ before: before.network, after: after.network, changes, lost });
  expect(isLost, pair).toBe(lost.length > 0);
  if (!isLost) expect(changes.length > 0, pair).toBe(growth(before.data, after.data).length > 0);
}
