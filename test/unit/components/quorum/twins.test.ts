import { afterEach, describe, expect, test } from "vitest";
import { groupKey } from "../../../../components/kubernetes/identity.ts";
import { buildDataRecord, dataChangesOf } from "../../../../components/kubernetes/stored-data.ts";
import { buildGroupKeys } from "../../../../components/quorum/keys.ts";
import { buildNetworkFiles } from "../../../../components/quorum/quorum-plan.ts";
import { storedData } from "../../../../components/systems.ts";
import type { ExperimentOf, WrittenExperiment } from "../../../../schema/experiment.ts";
import { defineExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { UnreadableResponseError } from "../../../../workloads/core/connector.ts";
import { blocks } from "../../../../workloads/quorum/chain.ts";
import { StubChain, type StubNode } from "../../../support/chains/quorum-stub.ts";
import { objectsOf } from "../../../support/graph.ts";

const experimentWith = (network: object, ...faults: object[]) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    faults,
    network: { system: "quorum", accounts: 1, ...network },
    workload: { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases: { measure: "60s" } },
  } as WrittenExperiment) as ExperimentOf<"quorum">;

const keys = buildGroupKeys((group) => groupKey("01".repeat(32), "quorum", group));
const networkFiles = (network: object) => buildNetworkFiles(experimentWith(network).network, "ns", keys);
const kill = (target: object) => ({ at: "5s", kind: "kill", target });
const oneTwin = { twins: { of: [1] } };

describe("the plan of a network with twins", () => {
  test("gives a twin the key of the member that it duplicates, and does not change the genesis block", () => {
    const { network, genesis } = networkFiles({ ...oneTwin, nodes: 5, validators: 4 });
    const { members, bootnode } = JSON.parse(network);
    const { publicKey, address } = members[1];
    expect(members[5]).toMatchObject({ ordinal: 5, twin: 1, validator: true, publicKey, address });
    expect(members[4]).toMatchObject({ validator: false });
    expect(bootnode).toBeUndefined();
    expect(genesis).toBe(networkFiles({ nodes: 5, validators: 4 }).genesis);
  });

  test.each([[oneTwin], [{ twins: { of: [0, 1] } }], [{ ...oneTwin, nodes: 7, validators: 5 }]])(
    "with the settings %j, splits the nodes into the same two sides as a `links: twins` partition",
    (network) => {
      const members: { ordinal: number; side: number }[] = JSON.parse(networkFiles(network).network).members;
      const sides = [0, 1].map((index) => members.filter(({ side }) => side === index).map(({ ordinal }) => ordinal));
      const [fault] = experimentWith(network, { at: "5s", for: "5s", kind: "partition", links: "twins" }).faults;
      const { between } = (fault as unknown as { links: { between: { ordinals: number[] }[] } }).links;
      expect(between.map(({ ordinals }) => ordinals.toSorted())).toEqual(sides);
    },
  );

  test.each([
    [oneTwin, { role: "twin", count: 2 }, { ordinals: [4, 1] }],
    [oneTwin, { role: "honest", count: 3 }, { ordinals: [0, 2, 3] }],
    [oneTwin, { role: "validator", count: 5 }, { role: "validator", count: 5 }],
    [{ twins: { of: [0] } }, { weight: "under 1/3" }, { ordinals: [0, 4] }],
    [{ nodes: 9, validators: 4 }, { weight: "over 1/3" }, { ordinals: [2, 3] }],
  ])("with the settings %j, resolves the fault target %j to %j", (network, target, resolved) => {
    expect(experimentWith(network, kill(target)).faults).toMatchObject([{ target: resolved }]);
  });

  test.each<[object, RegExp]>([
    [{ ...oneTwin, consensus: "raft" }, /raft does not tolerate Byzantine members/],
    [{ ...oneTwin, privacy: "constellation" }, /twins do not support private transactions/],
    [{ ...oneTwin, bootnode: true }, /wrong copy/],
    [{ twins: { of: [4] }, nodes: 5, validators: 4 }, /distinct members from 0 to 3/],
    [{ twins: { of: [0, 0] } }, /distinct members/],
    [{ twins: { of: [0, 1] }, nodes: 5, validators: 3 }, /two honest members/],
  ])("rejects %j", (network, message) => {
    expect(() => experimentWith(network)).toThrow(message);
  });

  test("gives a twin its own StatefulSet and volume, and connects the web app to neither the twin nor the original member", async () => {
    const volumes = { path: "/data", hosts: ["one"] };
    const graph = await sampleGraph(experimentWith({ ...oneTwin, layout: "set-per-node", volumes, racecourse: {} }));
    const objects = objectsOf(graph);
    expect([...objects.keys()]).toEqual(
      expect.arrayContaining(["StatefulSet node-set-5", "PersistentVolume orrery-x-qdata-5"]),
    );
    const hosts = JSON.stringify(objects.get("Deployment racecourse")).match(/node-set-\d/g);
    expect(hosts).toEqual(["node-set-1", "node-set-3", "node-set-4"]);
  });
});

describe("the stored-data check", () => {
  const dataOf = (network: object) => storedData(experimentWith(network), { pullsImages: false });

  test.each([
    [{}, oneTwin, ["network.twins"]],
    [oneTwin, {}, ["network.twins"]],
    [oneTwin, { twins: { of: [1, 2] } }, ["network.twins"]],
    [oneTwin, { ...oneTwin, nodes: 5, validators: 4 }, ["network.nodes"]],
    [oneTwin, { ...oneTwin, validators: 3 }, ["network.validators"]],
    [oneTwin, oneTwin, []],
    [{}, { nodes: 5 }, []],
  ])("for a change from %j to %j, reports data loss caused by the fields %j", (before, after, fields) => {
    const changes = dataChangesOf(buildDataRecord(dataOf(before)), dataOf(after));
    expect(changes.map(({ field, outcome }) => [field, outcome])).toEqual(fields.map((field) => [field, "lost"]));
  });

  test("reports no changes when twins are deployed for the first time", () =>
    expect(dataChangesOf({}, dataOf(oneTwin))).toEqual([]));
});

describe("reading the block height", () => {
  let chain: StubChain;
  afterEach(() => chain.close());

  async function headOf(consensus: string, results: object, fields: object = { twin: 4 }) {
    chain = await StubChain.create(1);
    const node = chain.nodes[0] as StubNode;
    const list = consensus === "clique" ? "clique_getSigners" : "istanbul_getValidators";
    Object.assign(node.results, { eth_mining: true, eth_coinbase: "0xab", [list]: ["0xcd", "0xab"] }, results);
    return await blocks().head({ ...node.endpoint, ...fields, attributes: { address: "0xAB", consensus } });
  }

  test.each(["qbft", "clique"])("succeeds for a twin that signs blocks with %s", async (consensus) => {
    expect(await headOf(consensus, {})).toBe(0);
  });

  test.each([
    [{ eth_mining: false }, "it does not sign blocks (eth_mining is false)"],
    [{ eth_coinbase: "0xcd" }, "it signs as 0xcd, not as 0xAB"],
    [{ istanbul_getValidators: ["0xcd"] }, "0xAB is not a validator"],
  ])("fails for a twin whose RPC results are %j", async (results, message) => {
    await expect(headOf("qbft", results)).rejects.toStrictEqual(new UnreadableResponseError(message));
  });

  test("succeeds for a member without a twin even if the member does not sign blocks", async () => {
    expect(await headOf("qbft", { eth_mining: false }, {})).toBe(0);
  });
});
