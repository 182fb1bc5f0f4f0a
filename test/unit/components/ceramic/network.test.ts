import { createHash } from "node:crypto";
import { describe, expect, test } from "vitest";
import { planCeramic } from "../../../../components/ceramic/ceramic-plan.ts";
import { didOfSeed, peerIdentity } from "../../../../components/ceramic/identity.ts";
import { libp2pPrivateKey, openSshPrivateKey, peerKey } from "../../../../nodes/ceramic/identity.ts";
import type { ExperimentOf } from "../../../../schema/experiment.ts";
import { systems } from "../../../../schema/systems/index.ts";
import { manifests } from "../../../../stacks/manifests.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

const experiment = await loadExample("ceramic", "ceramic.yaml");
const withNetwork = (section: object): ExperimentOf<"ceramic"> => ({
  ...experiment,
  network: systems.ceramic.network.parse({ system: "ceramic", ...section }),
});
const graphOf = async (section: object, options = {}) => objectsOf(await sampleGraph(withNetwork(section), options));

interface PodObject {
  readonly spec: {
    readonly replicas?: number;
    readonly selector: { readonly matchLabels: object };
    readonly template: { readonly metadata: object; readonly spec: Record<string, never> };
    readonly volumeClaimTemplates: readonly object[];
  };
}
interface Container {
  readonly name: string;
  readonly image: string;
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly resources: Record<string, Record<string, string>>;
  readonly volumeMounts: readonly { readonly name: string }[];
}

async function podOf(section: object, name = "ceramic-0") {
  const graph = await graphOf(section);
  const set = graph.get(`StatefulSet ${name}`) as unknown as PodObject;
  const { containers, initContainers } = set.spec.template.spec as unknown as {
    readonly containers: readonly Container[];
    readonly initContainers: readonly Container[];
  };
  const containerNamed = (container: string): Container => {
    const found = [...initContainers, ...containers].find((one) => one.name === container);
    if (found === undefined) throw new Error(`no container ${container}`);
    return found;
  };
  const variable = (container: string, key: string) =>
    containerNamed(container).env.find((one) => one.name === key)?.value;
  return { graph, set, containerNamed, variable, names: [...initContainers, ...containers].map((one) => one.name) };
}

describe("peer identities", () => {
  test("match the keys that the pod derives at startup", () => {
    const groupKey = "0b".repeat(32);
    const identity = peerIdentity(groupKey, "ceramic-0", 2);
    expect(peerKey(groupKey, "ceramic-0", 2, "ipfs").publicKey.toString("hex")).toBe(identity.ipfsKey);
    expect(peerKey(groupKey, "ceramic-0", 2, "did").publicKey.toString("hex")).toBe(identity.didKey);
    expect(identity.ipfsKey).not.toBe(identity.didKey);
    expect(peerIdentity(groupKey, "ceramic-0", 1).peerId).not.toBe(identity.peerId);
  });

  test("are encoded in the did:key, libp2p and OpenSSH formats", () => {
    // This is the key from RFC 8032, section 7.1, test 1.
    const seed = "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60";
    expect(didOfSeed(seed)).toBe("did:key:z6MktwupdmLXVVqTzCw4i46r4uGyosGXRnR3XjN4Zq7oMMsw");
    const publicKey = Buffer.from("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a", "hex");
    expect(libp2pPrivateKey({ seed: Buffer.from(seed, "hex"), publicKey })).toMatch(/^CAESQJ1hsZ3v/);
    const file = openSshPrivateKey({ seed: Buffer.from(seed, "hex"), publicKey });
    expect(createHash("sha256").update(file).digest("hex")).toBe(
      // This is the hash of a file from which `ssh-keygen -y` reads the expected public key.
      "8e310429d76cb6a28646a554c6f7d4dddaa2fec92836527c4aa0186fcc76830a",
    );
  });
});

describe("planCeramic", () => {
  test("numbers peers across all groups, and names each pod by its group and its index in the group", () => {
    const { network } = withNetwork({ replicas: 5, groups: [{ name: "a" }, { name: "b" }] });
    const { peers } = planCeramic(network, 1, "ns");
    expect(peers.map(({ ordinal, pod }) => `${ordinal} ${pod}`)).toEqual(["0 a-0", "1 a-1", "2 a-2", "3 b-0", "4 b-1"]);
    expect(peers[3]?.host).toBe("b-0.b.ns.svc.cluster.local");
  });

  test("renames the bootstrap Job if the peer count, method or seed changes, and omits the Job for a single peer", () => {
    const name = (section: object, seed = 1) => planCeramic(withNetwork(section).network, seed, "ns").bootstrap?.name;
    const names = [
      name({ replicas: 2 }),
      name({ replicas: 3 }),
      name({ replicas: 3, bootstrap: { method: "ring" } }),
      name({ replicas: 3, bootstrap: { n: 1 } }),
      name({ replicas: 3 }, 2),
    ];
    expect(new Set(names).size).toBe(names.length);
    expect(name({ replicas: 3 })).toBe(names[1]);
    expect(name({ replicas: 1 })).toBeUndefined();
    expect(name({ replicas: 3, bootstrap: { enabled: false } })).toBeUndefined();
    expect(name({ replicas: 3, groups: [{ ipfs: { kind: "rust" } }] })).toBe(name({ replicas: 3 }));
  });
});

describe("the resource graph", () => {
  test("grows with the number of groups, not with the number of peers", async () => {
    const keys = async (section: object) =>
      [...(await graphOf(section)).keys()].filter((key) => !key.startsWith("Job"));
    expect(await keys({ replicas: 100 })).toEqual(await keys({ replicas: 2 }));
    expect((await keys({ replicas: 4, groups: [{}, {}] })).length - (await keys({ replicas: 4 })).length).toBe(4);
  });

  test("uses the same resource names and peer list format as Keramik", async () => {
    const graph = await graphOf({ replicas: 3 });
    for (const key of [
      "Secret ceramic-admin",
      "ConfigMap keramik-peers",
      "Service ceramic-0",
      "StatefulSet ceramic-0",
    ]) {
      expect([...graph.keys()]).toContain(key);
    }
    const { data } = graph.get("ConfigMap keramik-peers") as { readonly data: Record<string, string> };
    const list = JSON.parse(data["peers.json"] ?? "") as { readonly ceramic: Record<string, unknown> }[];
    expect(list).toHaveLength(3);
    expect(list[1]?.ceramic).toMatchObject({
      ceramicAddr: "http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:7007",
      ipfsRpcAddr: "http://ceramic-0-1.ceramic-0.orrery-ceramic.svc.cluster.local:5101",
      peerId: expect.stringMatching(/^12D3KooW[1-9A-HJ-NP-Za-km-z]{44}$/),
      did: expect.stringMatching(/^did:key:z6Mk[1-9A-HJ-NP-Za-km-z]{44}$/),
    });
  });

  test("gives the Service and StatefulSet of each group a distinct selector", async () => {
    const graph = await graphOf({ replicas: 4, groups: [{ name: "a" }, { name: "b" }] });
    const selectors = ["a", "b"].flatMap((name) => {
      const service = graph.get(`Service ${name}`) as unknown as { readonly spec: { readonly selector: object } };
      const set = graph.get(`StatefulSet ${name}`) as unknown as PodObject;
      expect(service.spec.selector).toEqual(set.spec.selector.matchLabels);
      return [JSON.stringify(service.spec.selector)];
    });
    expect(new Set(selectors).size).toBe(2);
  });

  test("is rendered with a placeholder key if the private key is in a user's Secret, and does not include that Secret", async () => {
    const graph = await sampleGraph(withNetwork({ privateKeySecret: "keramik/admin" }));
    const text = manifests(graph);
    expect(text).not.toContain("__pulumiUnknown");
    expect(text).toMatch(/"admin-dids": \[\s+"did:key:z6Mk/);
    expect(graph.map(({ name }) => name)).not.toContain("network-private-key");
    const withoutSecret = await sampleGraph(withNetwork({}));
    expect(graph.map(({ name }) => name)).toEqual(withoutSecret.map(({ name }) => name));
  });

  test("passes the admin key and the peers' IPFS addresses to the driver", async () => {
    const graph = await graphOf({ replicas: 2 }, { run: "a" });
    const { data } = graph.get("ConfigMap run-a") as { readonly data: Record<string, string> };
    const spec = JSON.parse(data["spec.json"] ?? "") as {
      readonly endpoints: readonly { readonly attributes: object }[];
    };
    expect(spec.endpoints[1]).toMatchObject({
      ordinal: 1,
      attributes: { ipfs: expect.stringMatching(/:5101$/), ipfsKind: "go", network: "inmemory" },
    });
    expect(JSON.stringify(graph.get("Job run-a"))).toContain("ceramic-admin");
  });
});

describe("pod settings", () => {
  const podsOf = (graph: ReadonlyMap<string, object>) =>
    [...graph].flatMap(([key, object]) => {
      const { spec } = object as { readonly spec?: Partial<PodObject["spec"]> };
      return spec?.template === undefined ? [] : [{ key, spec: spec.template.spec }];
    });

  test("the configured node selector terms apply to every pod of the experiment", async () => {
    const terms = [{ matchExpressions: [{ key: "pool", operator: "In", values: ["sim"] }] }];
    const graph = await graphOf({ networkType: "local", nodeSelectorTerms: terms }, { run: "a" });
    const pods = podsOf(graph);
    expect(pods.map(({ key }) => key.replace(/bootstrap-.*/, "bootstrap")).sort()).toEqual([
      "Deployment conductor",
      "Job bootstrap",
      "Job run-a",
      "StatefulSet cas",
      "StatefulSet ceramic-0",
      "StatefulSet ganache",
    ]);
    for (const { key, spec } of pods) expect(JSON.stringify(spec), key).toContain(JSON.stringify(terms));
  });

  test("in devMode, the network's pods get no default CPU or memory settings", async () => {
    const network = podsOf(await graphOf({ networkType: "local", devMode: true })).filter(
      ({ key }) => key !== "Deployment conductor",
    );
    expect(network).toHaveLength(4);
    for (const { key, spec } of network) {
      const { containers = [] } = spec as { readonly containers?: readonly { readonly name: string }[] };
      const withoutShell = { ...spec, containers: containers.filter(({ name }) => name !== "shell") };
      expect(JSON.stringify(withoutShell), key).not.toMatch(/"(cpu|memory)":/);
    }
  });
});

describe("a local network", () => {
  test("deploys its own chain and anchor service, and configures the peers with their URLs", async () => {
    const graph = await graphOf({ networkType: "local", cas: { batchLinger: 3 } });
    for (const key of ["StatefulSet cas", "StatefulSet ganache", "Service cas", "Service ganache"]) {
      expect([...graph.keys()]).toContain(key);
    }
    expect(JSON.stringify(graph.get("StatefulSet cas"))).toContain('{"name":"CAS_BATCH_LINGER_MS","value":"3000"}');
    const { data } = graph.get("ConfigMap ceramic-0-settings") as { readonly data: Record<string, string> };
    expect(JSON.parse(data["daemon-config.json"] ?? "")).toMatchObject({
      anchor: {
        "anchor-service-url": "http://cas:8081",
        "ethereum-rpc-url": "http://ganache:8545",
        "auth-method": "did",
      },
      network: { name: "local", "pubsub-topic": "/ceramic/local-0" },
    });
  });

  test("deploys no anchor service if an external one is configured, or if the network type is inmemory instead", async () => {
    const external = { networkType: "local", casApiUrl: "http://cas.example:80", ethRpcUrl: "https://eth.example" };
    for (const section of [external, {}]) expect((await graphOf(section)).has("StatefulSet cas")).toBe(false);
    const { data } = (await graphOf(external)).get("ConfigMap ceramic-0-settings") as { readonly data: object };
    expect(JSON.stringify(data)).toContain("cas.example");
  });
});

describe("a peer's pod", () => {
  test("runs the prepare, ipfs, ceramic and shell containers in that order, with two volumes", async () => {
    const { names, set } = await podOf({});
    expect(names).toEqual(["prepare", "ipfs", "ceramic", "shell"]);
    expect(set.spec.volumeClaimTemplates).toHaveLength(2);
  });

  test("lets a group's `env` override the defaults, and applies the values to the daemon configuration", async () => {
    const { graph, variable } = await podOf({ groups: [{ env: { CERAMIC_LOG_LEVEL: "1", EXTRA: "x" } }] });
    expect(variable("ceramic", "CERAMIC_LOG_LEVEL")).toBe("1");
    expect(variable("ceramic", "EXTRA")).toBe("x");
    const { data } = graph.get("ConfigMap ceramic-0-settings") as { readonly data: Record<string, string> };
    expect(JSON.parse(data["daemon-config.json"] ?? "")).toMatchObject({
      logger: { "log-level": 1 },
      network: { name: "inmemory", "pubsub-topic": "/ceramic/local-0" },
      node: {},
    });
  });

  test("applies `commands` to the kubo configuration, and enables DHT routing if requested", async () => {
    const commands = ["ipfs config --json Swarm.ConnMgr.LowWater 7"];
    const { graph, variable } = await podOf({ routing: "dht", groups: [{ ipfs: { kind: "go", commands } }] });
    const { data } = graph.get("ConfigMap ceramic-0-settings") as { readonly data: Record<string, string> };
    expect(JSON.parse(data["kubo-config.json"] ?? "")).toMatchObject({
      Routing: { Type: "dhtserver" },
      Provide: { Enabled: true },
      Swarm: { ConnMgr: { LowWater: 7 }, DisableNatPortMap: true },
    });
    expect(variable("prepare", "CERAMIC_PEERING")).toBe("bootstrap");
    expect((await podOf({})).variable("prepare", "CERAMIC_PEERING")).toBe("all");
  });

  test("uses the configured CPU and memory settings, and adds defaults unless devMode or `defaults: false` is set", async () => {
    const groups = [{ resources: { cpu: "100m", cpuLimit: "100m" } }];
    expect((await podOf({ groups })).containerNamed("ceramic").resources).toEqual({
      requests: { cpu: "100m", memory: "512Mi" },
      limits: { cpu: "100m", memory: "512Mi" },
    });
    const slow = await podOf({ groups: [{ resources: { cpuLimit: "150m" } }] });
    expect(slow.containerNamed("ceramic").resources).toMatchObject({
      requests: { cpu: "150m" },
      limits: { cpu: "150m" },
    });
    const withoutDefaults = await podOf({ groups: [{ resources: { cpu: "100m", defaults: false } }] });
    expect(withoutDefaults.containerNamed("ceramic").resources).toEqual({
      requests: { cpu: "100m" },
      limits: { cpu: "1000m" },
    });
    const dev = await podOf({ groups, devMode: true });
    expect(dev.containerNamed("ceramic").resources).toEqual({ requests: { cpu: "100m" }, limits: { cpu: "100m" } });
    expect(dev.containerNamed("ipfs").resources).toEqual({ requests: {}, limits: {} });
  });

  test("runs ceramic-one, PostgreSQL and a debugger if they are configured", async () => {
    const { names, containerNamed, variable, set } = await podOf({
      debugMode: true,
      groups: [
        { index: "postgres", ipfs: { kind: "rust", image: "ceramic-one:dev", migrationCommand: ["from-ipfs"] } },
      ],
    });
    expect(names).toEqual(["prepare", "ipfs-migration", "ipfs", "postgres", "ceramic", "shell"]);
    expect(containerNamed("ipfs").image).toBe("ceramic-one:dev");
    expect(variable("ceramic", "NODE_OPTIONS")).toBe("--inspect=127.0.0.1:9229");
    const { volumes } = set.spec.template.spec as unknown as { readonly volumes: readonly { readonly name: string }[] };
    const claims = set.spec.volumeClaimTemplates as unknown as readonly {
      readonly metadata: { readonly name: string };
    }[];
    expect(claims).toHaveLength(3);
    const volumeNames = [...volumes.map(({ name }) => name), ...claims.map(({ metadata }) => metadata.name)];
    for (const name of names)
      for (const mount of containerNamed(name).volumeMounts ?? []) expect(volumeNames).toContain(mount.name);
  });

  test("passes the Ethereum RPC URL to ceramic-one, and exposes its Flight SQL port to the driver", async () => {
    const groups = [{ ipfs: { kind: "rust" } }];
    const { graph, variable } = await podOf({ groups, networkType: "local" });
    expect(variable("ipfs", "CERAMIC_ONE_ETHEREUM_RPC_URLS")).toBe("http://ganache:8545");
    expect(variable("ipfs", "CERAMIC_ONE_FLIGHT_SQL_BIND_ADDRESS")).toBe("0.0.0.0:5102");
    const policy = [...graph].find(([name]) => name.startsWith("NetworkPolicy") && name.endsWith(" ceramic-traffic"));
    expect(JSON.stringify(policy?.[1] ?? [...graph.values()])).toContain("5102");
    const chain = { networkType: "testnet-clay", ethRpcUrl: "http://chain.example:8545" };
    const withRpcUrl = await podOf({ groups, ...chain });
    expect(withRpcUrl.variable("ipfs", "CERAMIC_ONE_ETHEREUM_RPC_URLS")).toBe("http://chain.example:8545");
    const withoutRpcUrl = await podOf({ groups, networkType: "testnet-clay" });
    // Without this variable, ceramic-one uses public RPC URLs.
    expect(withoutRpcUrl.variable("ipfs", "CERAMIC_ONE_ETHEREUM_RPC_URLS")).toBeUndefined();
  });
});
