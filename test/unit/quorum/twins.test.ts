import { afterEach, describe, expect, test } from "vitest";
import { groupKey } from "../../../components/kubernetes/identity.ts";
import { buildDataRecord, dataChangesOf } from "../../../components/kubernetes/stored-data.ts";
import { buildGroupKeys } from "../../../components/quorum/keys.ts";
import { buildNetworkFiles } from "../../../components/quorum/quorum-plan.ts";
import { storedData } from "../../../components/systems.ts";
import type { ExperimentOf, WrittenExperiment } from "../../../schema/experiment.ts";
import { defineExperiment } from "../../../schema/load.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { UnreadableResponseError } from "../../../workloads/core/connector.ts";
import { blocks } from "../../../workloads/quorum/chain.ts";
import { StubChain, type StubNode } from "../../support/chains/quorum-stub.ts";
import { objectsOf } from "../../support/graph.ts";

const experimentWith = (network: object, ...faults: object[]) =>
  defineExperiment({
    schema: "orrery/v1",
    name: "x",
    faults,
    network: { system: "quorum", accounts: 1, ...network },
    workload: { operations: { transfer: 1 }, arrival: { rate: "5/s" }, phases: { measure: "60s" } },
  } as WrittenExperiment) as ExperimentOf<"quorum">;

const keys = buildGroupKeys((group) => groupKey("01".repeat(32), "quorum", group));
const documents = (network: object) => buildNetworkFiles(experimentWith(network).network, "ns", keys);
const kill = (target: object) => ({ at: "5s", kind: "kill", target });
const oneTwin = { twins: { of: [1] } };

describe("the plan", () => {
  test("gives a twin the key of its member, and leaves the genesis as it is", () => {
    const { network, genesis } = documents({ ...oneTwin, nodes: 5, validators: 4 });
    const { members, bootnode } = JSON.parse(network);
    const { publicKey, address } = members[1];
    expect(members[5]).toMatchObject({ ordinal: 5, twin: 1, validator: true, publicKey, address });
    expect(members[4]).toMatchObject({ validator: false });
    expect(bootnode).toBeUndefined();
    expect(genesis).toBe(documents({ nodes: 5, validators: 4 }).genesis);
  });

  test.each([[oneTwin], [{ twins: { of: [0, 1] } }], [{ ...oneTwin, nodes: 7, validators: 5 }]])(
    "in %j, the nodes know the sides that `links: twins` separates",
    (network) => {
      const members: { ordinal: number; side: number }[] = JSON.parse(documents(network).network).members;
      const sides = [0, 1].map((one) => members.filter(({ side }) => side === one).map(({ ordinal }) => ordinal));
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
  ])("in %j, the target %j is %j", (network, target, resolved) => {
    expect(experimentWith(network, kill(target)).faults).toMatchObject([{ target: resolved }]);
  });

  test.each<[object, RegExp]>([
    [{ ...oneTwin, consensus: "raft" }, /raft does not tolerate Byzantine members/],
    [{ ...oneTwin, privacy: "constellation" }, /twins do not support private transactions/],
    [{ ...oneTwin, bootnode: true }, /wrong copy/],
    [{ twins: { of: [4] }, nodes: 5, validators: 4 }, /distinct members from 0 to 3/],
    [{ twins: { of: [0, 0] } }, /distinct members/],
    [{ twins: { of: [0, 1] }, nodes: 5, validators: 3 }, /two honest members/],
  ])("refuses %j", (network, message) => {
    expect(() => experimentWith(network)).toThrow(message);
  });

  test("gives a twin its own set and volume, and keeps the web app away from both copies", async () => {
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

describe("a deployed network", () => {
  const dataOf = (network: object) => storedData(experimentWith(network), { pullsImages: false });

  test.each([
    [{}, oneTwin, ["network.twins"]],
    [oneTwin, {}, ["network.twins"]],
    [oneTwin, { twins: { of: [1, 2] } }, ["network.twins"]],
    [oneTwin, { ...oneTwin, nodes: 5, validators: 4 }, ["network.nodes"]],
    [oneTwin, { ...oneTwin, validators: 3 }, ["network.validators"]],
    [oneTwin, oneTwin, []],
    [{}, { nodes: 5 }, []],
  ])("that changes from %j to %j would lose its data because of %j", (before, after, fields) => {
    const changes = dataChangesOf(buildDataRecord(dataOf(before)), dataOf(after));
    expect(changes.map(({ field, outcome }) => [field, outcome])).toEqual(fields.map((field) => [field, "lost"]));
  });

  test("is not needed to deploy twins", () => expect(dataChangesOf({}, dataOf(oneTwin))).toEqual([]));
});

describe("the height of a twin", () => {
  let chain: StubChain;
  afterEach(() => chain.close());

  async function headOf(consensus: string, results: object, fields: object = { twin: 4 }) {
    chain = await StubChain.create(1);
    const node = chain.nodes[0] as StubNode;
    const list = consensus === "clique" ? "clique_getSigners" : "istanbul_getValidators";
    Object.assign(node.results, { eth_mining: true, eth_coinbase: "0xab", [list]: ["0xcd", "0xab"] }, results);
    return await blocks().head({ ...node.endpoint, ...fields, attributes: { address: "0xAB", consensus } });
  }

  test.each(["qbft", "clique"])("is read while it signs with %s", async (consensus) => {
    expect(await headOf(consensus, {})).toBe(0);
  });

  test.each([
    [{ eth_mining: false }, "it does not sign blocks (eth_mining is false)"],
    [{ eth_coinbase: "0xcd" }, "it signs as 0xcd, not as 0xAB"],
    [{ istanbul_getValidators: ["0xcd"] }, "0xAB is not a validator"],
  ])("is unreadable with %j", async (results, message) => {
    await expect(headOf("qbft", results)).rejects.toStrictEqual(new UnreadableResponseError(message));
  });

  test("is the only one that needs a signer", async () => {
    expect(await headOf("qbft", { eth_mining: false }, {})).toBe(0);
  });
});
