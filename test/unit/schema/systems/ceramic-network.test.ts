import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { splitByWeight } from "../../../../schema/network/split-by-weight.ts";
import { parseKuboSetting, splitShellWords } from "../../../../schema/systems/ceramic-group.ts";
import { ceramicGroups } from "../../../../schema/systems/ceramic-network.ts";
import { systems } from "../../../../schema/systems/index.ts";

const { ceramic } = systems;
const parse = (section: object) => ceramic.network.parse({ system: "ceramic", ...section });
const workload = { operations: { create: 1 }, arrival: { users: 1 }, phases: { warmup: 0, measure: 1_000 } };
const load = { ...workload, workers: 1, timeout: 5_000, parameters: ceramic.parameters.parse({}) };
const warnings = (section: object) => ceramic.warnings(parse(section), load);
const problems = (section: object) => ceramic.problems(parse(section)).map(({ path, rule }) => `${path}: ${rule}`);

describe("splitByWeight", () => {
  test.each([
    [5, [1, 1], [3, 2]],
    [3, [2, 1], [2, 1]],
    [24, [3, 1], [18, 6]],
    [16, [4, 2, 1], [10, 4, 2]],
  ])("splits %i replicas by the weights %j as Keramik does", (replicas, weights, shares) => {
    expect(splitByWeight(replicas, weights)).toEqual(shares);
  });

  test("gives each of two groups as many replicas as its weight if the weights add up to the number of replicas", () => {
    for (let replicas = 2; replicas <= 100; replicas += 1) {
      for (let first = 1; first < replicas; first += 1) {
        expect(splitByWeight(replicas, [first, replicas - first])).toEqual([first, replicas - first]);
      }
    }
  });

  test("assigns every replica for any weights", () => {
    const weights = fc.array(fc.integer({ min: 1, max: 1000 }), { minLength: 1, maxLength: 10 });
    fc.assert(
      fc.property(fc.integer({ min: 1, max: 100 }), weights, (replicas, list) => {
        expect(splitByWeight(replicas, list).reduce((sum, share) => sum + share, 0)).toBe(replicas);
      }),
    );
  });
});

describe("the Ceramic network section", () => {
  test("defaults to three peers with kubo and no anchor service", () => {
    const network = parse({});
    expect(network).toMatchObject({ replicas: 3, networkType: "inmemory", bootstrap: { method: "sentinel", n: 3 } });
    expect(ceramicGroups(network)).toMatchObject([{ name: "ceramic-0", replicas: 3, ipfs: { kind: "go" } }]);
    expect(ceramic.images(network, false)).toEqual(["ceramic", "kubo"]);
    expect(problems({})).toEqual([]);
  });

  test.each([
    [{ replicas: 0 }, /expected number to be >=1/],
    [{ groups: [{ ipfs: { kind: "js" } }] }, /kind/],
    [{ groups: [] }, />=1 items/],
    [{ groups: Array.from({ length: 11 }, () => ({})) }, /<=10 items/],
    [{ networkType: "clay" }, /networkType/],
    [{ privateKeySecret: "admin" }, /<namespace>\/<name>/],
    [{ casApiUrl: "cas:8081" }, /http/],
    [{ bootstrap: { method: "star" } }, /method/],
    [{ groups: [{ ipfs: { kind: "go", commands: ["rm -rf /data"] } }] }, /there is no shell/],
    [{ groups: [{ ipfs: { kind: "go", rustLog: "debug" } }] }, /rustLog/],
  ])("rejects %j", (section, message) => {
    expect(() => parse(section)).toThrow(message);
  });

  test.each([
    [{ groups: [{ name: "a" }, { name: "a" }] }, "network.groups[1].name: two groups are named a."],
    [{ groups: [{}, { name: "ceramic-0" }] }, "network.groups[1].name: two groups are named ceramic-0."],
    [{ replicas: 1, groups: [{}, {}] }, "network.groups[1].weight: ceramic-1 gets none of the 1 replicas."],
    [
      { networkType: "local", cas: { enabled: false } },
      "network.cas.enabled: a local network needs an anchor service, and its own is disabled.",
    ],
    [
      { cas: { service: "ceramic-anchor-service" } },
      "network.cas.service: the network has no anchor service of its own.",
    ],
    [
      { networkType: "local", casApiUrl: "http://cas:8081" },
      "network.casApiUrl: peers of a local network do not start without the chain that this service writes to.",
    ],
    [
      { networkType: "local", ethRpcUrl: "https://eth.example" },
      "network.ethRpcUrl: the network's anchor service writes to its own chain, but anchors would be verified against another.",
    ],
    [
      { casApiUrl: "http://cas:8081" },
      "network.casApiUrl: an inmemory network has no anchors, so the anchor service would not be used.",
    ],
  ])("reports exactly one error for %j", (section, problem) => expect(problems(section)).toEqual([problem]));

  test.each([
    [{ groups: [{}, { ipfs: { kind: "rust" } }] }, "network.groups"],
    [{ networkType: "mainnet" }, "network.networkType"],
    [{ networkType: "mainnet", casApiUrl: "https://cas.example" }, "network.casApiUrl"],
  ])("accepts %j with a warning", (section, path) => {
    expect(problems(section)).toEqual([]);
    expect(warnings(section).map(({ path }) => path)).toEqual([path]);
  });

  test("rejects a CPU limit below the CPU request", () => {
    const groups = [{ resources: { cpu: "500m", cpuLimit: "100m" } }];
    expect(() => parse({ groups })).toThrow(/less than the CPU that is requested/);
    expect(() => parse({ groups: [{ resources: { cpu: "100m", cpuLimit: "100m" } }] })).not.toThrow();
  });

  test("lists the images that its pods need", () => {
    const images = (section: object) => ceramic.images(parse(section), false);
    expect(images({ groups: [{ ipfs: { kind: "go", image: "ipfs/kubo:v0.38.0" } }] })).toEqual(["ceramic"]);
    expect(images({ groups: [{ ipfs: { kind: "rust" } }] })).toEqual(["ceramic", "ceramic-one"]);
    expect(images({ groups: [{ index: "postgres" }] })).toEqual(["ceramic", "kubo", "postgres"]);
  });
});

describe("a line in the kubo `commands` field", () => {
  test.each([
    ["ipfs config Routing.Type none", { path: ["Routing", "Type"], value: "none" }],
    ["ipfs config --json Swarm.RelayClient.Enabled false", { path: ["Swarm", "RelayClient", "Enabled"], value: false }],
    [`ipfs config --json Swarm.ConnMgr '{"LowWater": 1}'`, { path: ["Swarm", "ConnMgr"], value: { LowWater: 1 } }],
    ["ipfs config --bool Pubsub.Enabled true", { path: ["Pubsub", "Enabled"], value: true }],
  ])("is parsed as a setting: %s", (line, setting) => expect(parseKuboSetting(line)).toEqual(setting));

  test.each([
    "ipfs pin add x",
    "ipfs config Routing.Type",
    "ipfs config --json A {",
    "sh -c x",
    "",
    "ipfs config a b c",
  ])("is not parsed as a setting: %s", (line) => expect(parseKuboSetting(line)).toBeUndefined());

  test("is split into words with shell quoting rules", () => {
    expect(splitShellWords(`a 'b c' "d \\"e\\"" f`)).toEqual(["a", "b c", 'd "e"', "f"]);
  });
});
