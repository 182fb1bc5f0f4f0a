import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { decodeRlp } from "ethers";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { z } from "zod";
import { groupKey } from "../../../../components/kubernetes/identity.ts";
import { extraData } from "../../../../components/quorum/genesis.ts";
import { buildGroupKeys } from "../../../../components/quorum/keys.ts";
import { buildNetworkFiles, enodeOf } from "../../../../components/quorum/quorum-plan.ts";
import { InputError } from "../../../../schema/errors.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { quorum } from "../../../../schema/systems/quorum.ts";
import { type QuorumSection, quorumSize, weiOf } from "../../../../schema/systems/quorum-network.ts";

type NetworkInput = Omit<z.input<typeof quorum.network>, "system">;

const root = "01".repeat(32);
const keys = buildGroupKeys((group) => groupKey(root, "quorum", group));
const section = (input: NetworkInput = {}): QuorumSection => quorum.network.parse({ system: "quorum", ...input });
const networkFiles = (network: QuorumSection) => buildNetworkFiles(network, "ns", keys);
const validators = ["0x00000000000000000000000000000000000000Bb", "0x00000000000000000000000000000000000000aA"];

describe("extraData", () => {
  const sorted = [...validators].map((address) => address.toLowerCase()).sort();

  test("for qbft is one RLP list: vanity, sorted validators, no vote, round 0, no seals", () => {
    expect(decodeRlp(extraData("qbft", validators))).toEqual([`0x${"00".repeat(32)}`, sorted, [], "0x", []]);
  });

  test("for ibft is the vanity followed by an RLP list: sorted validators, no seal, no committed seals", () => {
    const data = extraData("ibft", validators);
    expect(data.slice(0, 66)).toBe(`0x${"00".repeat(32)}`);
    expect(decodeRlp(`0x${data.slice(66)}`)).toEqual([sorted, "0x", []]);
  });

  test("for clique is the vanity, the sorted signers and an empty seal, as EIP-225 specifies", () => {
    const bare = sorted.map((address) => address.slice(2)).join("");
    expect(extraData("clique", validators)).toBe(`0x${"00".repeat(32)}${bare}${"00".repeat(65)}`);
  });
});

describe("the network plan", () => {
  test("is deterministic, gives each member a unique host, and contains no private key", () => {
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 6 }), (nodes) => {
        const network = section({ nodes, accounts: 2 });
        const serialized = JSON.stringify(networkFiles(network));
        expect(JSON.stringify(networkFiles(network))).toBe(serialized);
        expect(new Set(networkFiles(network).members.map(({ host }) => host)).size).toBe(nodes);
        for (const key of Object.values(keys)) expect(serialized).not.toContain(key);
      }),
      { numRuns: 6 },
    );
  });

  test("keeps the genesis block when observers are added", () => {
    const before = networkFiles(section({ nodes: 4, validators: 4 }));
    const after = networkFiles(section({ nodes: 7, validators: 4 }));
    expect(after.genesis).toBe(before.genesis);
    expect(after.members.slice(0, 4)).toEqual(before.members);
  });

  test.each([
    ["qbft", 4, 3],
    ["ibft", 7, 5],
    ["qbft", 3, 2],
    ["raft", 5, 3],
    ["clique", 4, 3],
  ] as const)("for %s with %i validators, requires a quorum of %i", (consensus, nodes, needed) => {
    expect(quorumSize(consensus, nodes)).toBe(needed);
  });

  test("funds every account and every allocation in the genesis block", () => {
    const address = "0x00000000000000000000000000000000000000AA";
    const { genesis } = networkFiles(section({ accounts: 3, allocations: [{ address, balance: "5 ether" }] }));
    const { alloc } = JSON.parse(genesis) as { alloc: Record<string, { balance: string }> };
    expect(Object.keys(alloc)).toHaveLength(4);
    expect(alloc[address.toLowerCase()]).toEqual({ balance: "0x4563918244f40000" });
    expect(weiOf("7")).toBe(7n);
  });

  test("uses DNS names in enode URLs, and for raft adds the raft port and disables discovery", () => {
    const url = (network: QuorumSection): URL => {
      const [member] = networkFiles(network).members;
      if (member === undefined) throw new Error("no member");
      return new URL(enodeOf(network.consensus, member));
    };
    expect(url(section({ consensus: "raft" })).search).toBe("?discport=0&raftport=50400");
    expect(url(section()).search).toBe("?discport=30303");
    expect(url(section()).host).toBe("quorum-0.quorum.ns.svc.cluster.local:30303");
  });
});

describe("validation of a quorum network", () => {
  const problems = (input: NetworkInput) => quorum.problems(section(input)).map(({ path, rule }) => `${path}: ${rule}`);

  test.each([
    [{}, []],
    [{ consensus: "ibft", privacy: "tessera" }, []],
    [{ client: "geth", consensus: "clique" }, []],
    [{ consensus: "raft", blockPeriod: "50ms" }, []],
    [{ client: "geth" }, ["network.consensus: geth does not support qbft."]],
    [{ client: "geth", consensus: "raft" }, ["network.consensus: geth does not support raft."]],
    [
      { client: "geth", consensus: "clique", privacy: "constellation" },
      ["network.privacy: geth with clique does not support private transactions."],
    ],
    [
      { consensus: "clique", privacy: "tessera" },
      ["network.privacy: goquorum with clique does not support private transactions."],
    ],
    [
      { consensus: "raft", nodes: 4, validators: 3 },
      ["network.validators: every node of a raft network takes part in consensus; observers are not supported."],
    ],
    [
      { nodes: 3, validators: 4 },
      ["network.validators: 4 validators are more than the 3 nodes, so they could never form a majority."],
    ],
    [
      { privacy: "constellation", manager: "tessera" },
      ["network.manager: Tessera does not support private transactions with privacy: constellation."],
    ],
    [
      { nodes: 1, privacy: "constellation" },
      ["network.privacy: a private transaction has at least two parties, and there is 1 node."],
    ],
    [{ layout: "set-per-node", nodes: 16 }, []],
    [{ layout: "set-per-node", nodes: 17 }, ["network.layout: 17 nodes would need as many StatefulSets and claims."]],
    [{ chainId: 1 }, ["network.chainId: goquorum treats every transaction signed for chain 1 as private."]],
    [{ client: "geth", consensus: "clique", chainId: 1 }, []],
    [{ blockPeriod: "1500ms" }, ["network.blockPeriod: qbft needs whole seconds, not 1500 ms."]],
  ] as const)("reports the expected problems, if any, for %j", (input, expected) => {
    expect(problems(input)).toEqual(expected);
  });

  test("rejects local volumes without layout set-per-node", () => {
    const volumes = { path: "/data", hosts: ["minikube"] };
    expect(problems({ volumes, layout: "set-per-node" })).toEqual([]);
    expect(problems({ volumes })).toEqual([
      "network.volumes: a single StatefulSet for all nodes can only use the cluster's storage.",
    ]);
  });

  test("reports all problems at load time, each with its line and path", async () => {
    const folder = await mkdtemp(join(tmpdir(), "orrery-quorum-"));
    const file = join(folder, "bad.yaml");
    const text = await readFile("examples/quorum.yaml", "utf8");
    const invalidFields =
      "consensus: raft\n  validators: 2\n  blockPeriod: 50ms\n  addresses: {bootnode: 198.19.0.9, nodes: 198.19.0.9}";
    const bad = text.replace("consensus: qbft", invalidFields).replace("privacy: constellation", "privacy: none");
    await writeFile(file, bad);
    const failed = await loadExperiment(file).catch((error: unknown) => error);
    await rm(folder, { recursive: true });
    expect(failed).toBeInstanceOf(InputError);
    const lineOf = (word: string): number => bad.split("\n").findIndex((line) => line.includes(word)) + 1;
    expect((failed as InputError).problems.map(({ at, path }) => `${at} ${path}`)).toEqual([
      `${file}:${lineOf("validators")} network.validators`,
      `${file}:${lineOf("addresses")} network.addresses.nodes`,
      `${file}:${lineOf("private_transfer")} workload.operations.private_transfer`,
    ]);
  });

  test("rejects two allocations for the same address", () => {
    const address = "0x00000000000000000000000000000000000000AA";
    const duplicates = [
      { address, balance: "1" },
      { address: address.toLowerCase(), balance: "2" },
    ];
    expect(problems({ allocations: duplicates })).toEqual([
      `network.allocations[1].address: ${address.toLowerCase()} has a balance already.`,
    ]);
  });

  test.each([
    [{ chainId: 0 }, /expected number to be >=1/],
    [{ allocations: [{ address: "0x12", balance: "1" }] }, /"0x12" is not an address/],
    [{ allocations: [{ address: validators[0], balance: "-1" }] }, /"-1" is not a balance/],
    [{ allocations: [{ address: validators[0], balance: "9".repeat(78) }] }, /at most 256 bits/],
    [{ validators: 0 }, /expected number to be >=1/],
  ])("rejects %j", (input, message) => {
    const parsed = quorum.network.safeParse({ system: "quorum", ...input });
    expect(parsed.error?.issues.map((issue) => issue.message).join()).toMatch(message);
  });

  test.each([
    ["qbft", 5, { nodes: 3 }, /5 validators are deployed, and with only 3 of them .*halt/],
    ["qbft", 5, { nodes: 4 }, undefined],
    ["qbft", 3, { nodes: 2 }, undefined],
    ["qbft", 2, { nodes: 1 }, /with only 1/],
    ["raft", 5, { nodes: 3 }, undefined],
    ["raft", 4, { nodes: 2 }, /with only 2/],
    ["qbft", 5, { nodes: 5, validators: 1 }, undefined],
    ["qbft", 5, { nodes: 8 }, undefined],
    ["raft", 0, {}, undefined],
  ] as const)(
    "for %s with %i deployed validators, allows changing the settings to %j only if enough validators remain for a quorum",
    (consensus, count, to, rule) => {
      const member = { pod: "", url: "" };
      const validators = Array.from({ length: count }, (_, ordinal) => ({ ...member, group: "validator", ordinal }));
      const observer = { ...member, group: "observer", ordinal: count };
      const [problem] = quorum.changeProblems?.(section({ consensus, ...to }), [...validators, observer]) ?? [];
      if (rule === undefined) expect(problem).toBeUndefined();
      else expect(problem?.rule).toMatch(rule);
    },
  );

  test("warns if no validator may fail, if keys are deterministic, or if the block period is as long as the request timeout", () => {
    const workload = { operations: { transfer: 1 }, arrival: { users: 1 }, phases: { warmup: 0, measure: 1_000 } };
    const load = { ...workload, workers: 1, timeout: 5_000, parameters: quorum.parameters.parse({}) };
    const paths = (input: NetworkInput) => quorum.warnings(section(input), load).map(({ path }) => path);
    expect(paths({})).toEqual([]);
    expect(paths({ nodes: 3 })).toEqual([]);
    expect(paths({ nodes: 2 })).toEqual(["network.nodes"]);
    expect(paths({ nodes: 5, validators: 2, consensus: "clique" })).toEqual(["network.validators"]);
    expect(paths({ deterministic: true })).toEqual(["network.deterministic"]);
    expect(paths({ blockPeriod: "5s" })).toEqual(["workload.timeout"]);
  });
});
