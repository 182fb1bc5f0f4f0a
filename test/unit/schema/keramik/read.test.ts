import { readdirSync, readFileSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { inSlot } from "../../../../engine/studies/slots/slot-names.ts";
import { formatProblem, InputError, type Problem } from "../../../../schema/errors.ts";
import { readDocuments } from "../../../../schema/files/yaml-documents.ts";
import { isNetworkField } from "../../../../schema/keramik/overrides.ts";
import { readKeramik as readResources } from "../../../../schema/keramik/read.ts";
import { isKeramik, resourcesIn } from "../../../../schema/keramik/resources.ts";
import { type Changes, loadExperiment, parseExperiment } from "../../../../schema/load.ts";
import { ceramicScenarios } from "../../../../schema/systems/ceramic-workload.ts";

const folder = "test/fixtures/keramik";
const files = readdirSync(folder).filter((name) => name.endsWith(".yaml"));
const fixture = (name: string): string => readFileSync(`${folder}/${name}`, "utf8");
const small = fixture("small.yaml");
const basic = fixture("basic.yaml");
const joined = (...documents: string[]): string =>
  documents.map((text) => `---\n${text.replace(/^---\n/, "")}`).join("");

const readKeramik = (text: string, file: string) => readResources(resourcesIn(readDocuments(text, file)));

function problemsOf(text: string): string {
  try {
    readKeramik(text, "k.yaml");
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    return (error as InputError).message;
  }
  return "";
}

/** Keramik's defaults for a group of peers with no explicit settings. */
const defaultGroup = {
  resources: { cpu: "250m", cpuLimit: "250m", memory: "1Gi", ephemeralStorage: "1Gi" },
  storage: "10Gi",
  ipfs: {
    kind: "go",
    resources: { cpu: "250m", cpuLimit: "250m", memory: "512Mi", ephemeralStorage: "1Gi" },
    storage: "10Gi",
  },
  pulledIpfs: {
    kind: "rust",
    resources: { cpu: "1", cpuLimit: "1", memory: "1Gi", ephemeralStorage: "1Gi" },
    storage: "10Gi",
  },
};

describe("reading Keramik resources", () => {
  test("distinguishes Keramik resources from Orrery experiments", () => {
    expect(files.every((name) => resourcesIn(readDocuments(fixture(name), name)).every(isKeramik))).toBe(true);
    expect(resourcesIn(readDocuments(readFileSync("examples/kv.yaml", "utf8"), "kv.yaml")).some(isKeramik)).toBe(false);
  });

  test("in Keramik's current format, `users` is per peer, `throttleRequests` is a rate, and `successRequestTarget` applies to each peer", () => {
    const { written } = readKeramik(joined(small, fixture("today-simulation.yaml")), "k.yaml");
    expect(written).toMatchObject({
      workload: { arrival: { rate: "50/s" }, workers: 1, phases: { measure: "2m" }, parameters: { authors: 4 } },
      objectives: [{ metric: "member_rate", min: "20/s" }],
    });
  });

  test("converts limits, volumes and PostgreSQL settings, and warns about unsupported fields", () => {
    const { written, warnings } = readKeramik(
      `${small}  datadog: {enabled: true}
  networkType: local
  casApiUrl: http://cas:8081
  privateKeySecret: mine
  ceramic:
    - weight: 2
      initImageName: some/cli
      resourceLimits: {cpu: 1, memory: 1073741824}
      storage: {size: 2Gi, class: fast}
      postgresResourceLimits: {cpu: 1}
      postgresStorage: {size: 3Gi}
      ipfs: {go: {storageClass: slow, commands: ["ipfs config A b"]}}
`,
      "k.yaml",
    );
    expect(written.network).toEqual({
      system: "ceramic",
      replicas: 2,
      networkType: "local",
      privateKeySecret: "keramik/mine",
      groups: [
        {
          weight: 2,
          resources: { cpu: "1", cpuLimit: "1", memory: "1073741824B", ephemeralStorage: "1Gi", defaults: false },
          storage: "2Gi",
          storageClass: "fast",
          index: "postgres",
          postgres: {
            resources: { cpu: "1", cpuLimit: "1", ephemeralStorage: "1Gi", defaults: false },
            storage: "3Gi",
          },
          ipfs: { ...defaultGroup.ipfs, storageClass: "slow", commands: ["ipfs config A b"] },
        },
      ],
    });
    expect(warnings.map(({ at, path }) => `${at} ${path}`)).toEqual([
      "k.yaml:7 spec.datadog",
      "k.yaml:11 spec.ceramic",
      "k.yaml:1 ",
    ]);
  });

  test("ignores ttlSeconds, with a warning that explains how to destroy the network", () => {
    const { warnings } = readKeramik(joined(`${small}  ttlSeconds: 3600\n`, basic), "k.yaml");
    expect(warnings.map(({ rule }) => rule)).toContainEqual(expect.stringMatching(/stays until `orrery destroy`/));
  });

  test("uses a Simulation's nonce as the seed", () => {
    const text = joined(small, `${basic}status: {name: sim-a1b2c3, nonce: 4294967295}\n`);
    expect(parseExperiment(text, "k.yaml").experiment.seed).toBe(4_294_967_295);
  });

  test("creates one worker per peer for 100 peers", () => {
    const text = joined(small.replace("replicas: 2", "replicas: 100"), basic.replace("users: 10", "users: 100"));
    expect(parseExperiment(text, "k.yaml").experiment.workload.workers).toBe(100);
  });

  test("`monitoring.namespaced` enables Prometheus, traces and Keramik's metrics, and `podMonitor` causes a warning", () => {
    const monitored = `${small}  monitoring: {namespaced: true, podMonitor: {enabled: true}}\n`;
    const { experiment, warnings } = parseExperiment(joined(monitored, basic), "k.yaml");
    expect(experiment.observe).toMatchObject({
      prometheus: true,
      traces: { sample: 0.01 },
      goose: true,
      replication: { deadline: 30_000 },
    });
    expect(warnings.map(({ path }) => path)).toContain("spec.monitoring.podMonitor");
    const off = parseExperiment(joined(`${small}  monitoring: {namespaced: false}\n`, basic), "k.yaml");
    expect(off.experiment.observe).toMatchObject({ prometheus: false, goose: false });
  });

  test.each([
    ["anchorWaitTime", "ceramic-simple does not check anchors"],
    ["successRequestTarget", "ceramic-simple has no target to reach"],
  ])("warns about %s if the scenario does not use it", (field, reason) => {
    const { warnings } = readKeramik(joined(small, `${basic}  ${field}: 5\n`), "k.yaml");
    expect(warnings.find(({ path }) => path === `spec.${field}`)?.rule).toContain(reason);
  });

  test.each(Object.keys(ceramicScenarios))("supports the scenario %s", (scenario) => {
    const kind = scenario === "recon-event-sync" ? "rust" : "go";
    const network = `${small}  ceramic: [{ipfs: {${kind}: {}}}]\n`;
    const simulation = `${basic.replace("ceramic-simple", scenario)}  anchorWaitTime: 90\n`;
    const { written } = readKeramik(joined(network, simulation), "k.yaml");
    expect(written.workload).toMatchObject({ operations: { ...ceramicScenarios[scenario as "ipfs-rpc"].operations } });
  });

  test.each([
    [
      "an unknown Network field",
      small.replace("replicas: 2", "replicas: 2\n  replica: 3"),
      /k\.yaml:7 spec\.replica: unknown key "replica"\. Write one of replicas, bootstrap/,
    ],
    [
      "an unknown nested field",
      `${small}  ceramic:\n    ipfs:\n      kind: go\n      imagge: x\n`,
      /k\.yaml:10 spec\.ceramic\.ipfs\.imagge: unknown key "imagge"/,
    ],
    ["zero replicas", small.replace("2", "0"), /k\.yaml:6 spec\.replicas: 0/],
    [
      "an unknown kind of IPFS",
      `${small}  ceramic: {ipfs: {kind: java}}\n`,
      /k\.yaml:7 spec\.ceramic\.ipfs\.kind: .*rust.*go/,
    ],
    [
      "an unknown scenario",
      joined(small, basic.replace("ceramic-simple", "ceramic-hard")),
      /k\.yaml:15 spec\.scenario: there is no scenario "ceramic-hard"; there are ceramic-simple/,
    ],
    ["a missing run time", joined(small, basic.replace(/ {2}run_time: 4\n/, "")), /give the run time once/],
    [
      "a user count that is not a multiple of the peer count",
      joined(small, basic.replace("users: 10", "users: 9")),
      /k\.yaml:16 spec\.users: 9 users cannot be divided evenly among 2 peers/,
    ],
    [
      "a Simulation in another network's namespace",
      joined(small, basic.replace("keramik-small", "keramik-big")),
      /k\.yaml:13 metadata\.namespace: "keramik-big" is not/,
    ],
    ["two Networks", joined(small, small), /k\.yaml:9: it is a second Network/],
    ["a file with only a LoadGenerator", small.replace("kind: Network", "kind: LoadGenerator"), /no Network/],
    ["files joined without ---", small + basic.replace(/^---\n/, ""), /k\.yaml:7: .*Put a line of --- before/],
    [
      "Recon over kubo",
      joined(`${small}  ceramic: [{ipfs: {go: {}}}]\n`, basic.replace("ceramic-simple", "recon-event-sync")),
      /needs ceramic-one/,
    ],
    [
      "an anchoring benchmark without anchorWaitTime",
      joined(small, basic.replace("ceramic-simple", "ceramic-anchoring-benchmark")),
      /spec\.anchorWaitTime: it is missing/,
    ],
    [
      "an anchoring benchmark without an anchor service",
      joined(
        `${small}  networkType: inmemory\n`,
        `${basic.replace("ceramic-simple", "ceramic-anchoring-benchmark")}  anchorWaitTime: 1\n`,
      ),
      /no anchors/,
    ],
  ])("rejects %s", (_, text, message) => {
    expect(problemsOf(text)).toMatch(message);
  });
});

describe("syntax variants of Keramik resources", () => {
  const plain = parseExperiment(joined(small, basic), "k.yaml").experiment;
  const [network, simulation] = [small, basic].map((text) => parse(text) as Record<string, unknown>);
  const withServerFields = (resource: object | undefined) => ({
    ...resource,
    metadata: { ...(resource as { metadata: object }).metadata, uid: "1b6a", managedFields: [{ manager: "kubectl" }] },
    status: { replicas: 2, peers: [], expirationTime: null },
  });

  test.each([
    ["JSON", `${JSON.stringify(network, null, "\t")}\n---\n${JSON.stringify(simulation)}`],
    ["quoted keys", joined(small, basic).replaceAll(/^( *)(\w+):/gm, "$1'$2':")],
    ["indented documents", joined(small, basic).replaceAll(/^(?!---)/gm, "   ")],
    ["an additional kind Cluster document", joined(fixture("kind.yaml"), small, basic)],
    ["fields without a value", joined(`${small}  ceramic:\n  ttlSeconds: ~\n`, basic)],
    [
      "resources with server-generated fields",
      joined(stringify(withServerFields(network)), stringify(withServerFields(simulation))),
    ],
    [
      "a Kubernetes List",
      stringify({ apiVersion: "v1", kind: "List", items: [network, simulation].map(withServerFields) }),
    ],
  ])("produces the same experiment from %s", (_, text) => {
    expect(parseExperiment(text, "k.yaml").experiment).toEqual(plain);
  });

  test("reads a YAML number as a quantity in resource limits, but keeps its exact text in an environment variable", () => {
    const text = `${small}  ceramic:
    - env: {RELEASE: 1.10, LEVEL: 007, STRICT: false, NONE: , NAME: a}
      resourceLimits: {cpu: 1.5, memory: 1073741824}
      ipfs: {rust: {image: a, env: {DEPTH: 3}}}
`;
    const { network } = parseExperiment(text, "k.yaml").experiment;
    expect(network).toMatchObject({
      groups: [
        {
          env: { RELEASE: "1.10", LEVEL: "007", STRICT: "false", NONE: "", NAME: "a" },
          resources: { cpu: 1.5, memory: 2 ** 30 },
          ipfs: { env: { DEPTH: "3" } },
        },
      ],
    });
  });
});

describe("overriding Keramik fields with --set", () => {
  const load = async (changes: Changes) =>
    await loadExperiment([`${folder}/small.yaml`, `${folder}/basic.yaml`], changes);

  test("applies each override to the Network or the Simulation, whichever has the field", async () => {
    const changes = {
      "spec.replicas": "4",
      "spec.users": "8",
      "metadata.name": "other",
      "metadata.namespace": "keramik-other",
    };
    const { experiment, source } = await load(changes);
    expect(experiment).toMatchObject({
      name: "other",
      network: { replicas: 4 },
      workload: { workers: 4, arrival: { users: 8 }, parameters: { authors: 2 } },
    });
    // The analysis later parses `source`, so it must include the overrides.
    expect(parseExperiment(source, "experiment.yaml").experiment).toEqual(experiment);
  });

  test("applies the fields of an experiment after the conversion, and its source reproduces the result", async () => {
    const { experiment, source } = await load({
      name: "other",
      "observe.prometheus": "true",
      "workload.phases.measure": "40s",
      "network.env.VERSION": "1.10",
      faults: "[{at: 10s, kind: kill, target: {ordinals: [0]}}]",
      "spec.users": "4",
    });
    expect(experiment).toMatchObject({
      name: "other",
      network: { groups: [{ env: { VERSION: "1.10" } }] },
      observe: { prometheus: true, replication: { deadline: 30_000 } },
      workload: { arrival: { users: 4 }, phases: { warmup: 10_000, measure: 40_000 } },
      faults: [{ kind: "kill" }],
    });
    expect(parseExperiment(source, "experiment.yaml", { recorded: true }).experiment).toEqual(experiment);
  });

  test("network.replicas gives every peer a worker, and keeps the total number of users", async () => {
    const { experiment } = await load({ "network.replicas": "3" });
    expect(experiment).toMatchObject({ network: { replicas: 3 }, workload: { workers: 3, arrival: { users: 10 } } });
    expect((await load({ "network.replicas": "5" })).experiment).toEqual(
      (await load({ "spec.replicas": "5" })).experiment,
    );
  });

  test("an overridden field no longer yields to its deployed value", async () => {
    const { assumed = {} } = await load({ "network.groups[0].storage": "20Gi" });
    expect(Object.values(assumed)).toContain("network.groups.0.ipfs.storage");
    expect(Object.values(assumed)).not.toContain("network.groups.0.storage");
  });

  test("the settings of a slot's stack reproduce its copy, although the Simulation names the original namespace", async () => {
    const copy = inSlot(await load({ "spec.replicas": "5" }), 2);
    expect((await loadExperiment(copy.files, copy.changes)).experiment).toEqual(copy.experiment);
  });

  test("another Simulation keeps the overrides of the network, but not those of the run", () => {
    const kept = ["spec.replicas", "name", "network.replicas", "observe.prometheus"];
    expect([...kept, "spec.users", "workload.workers", "faults"].filter(isNetworkField)).toEqual(kept);
  });

  test("monitoring.namespaced enables Prometheus, Jaeger and Keramik's metrics", async () => {
    const { experiment } = await load({ "spec.monitoring.namespaced": "true" });
    expect(experiment.observe).toMatchObject({ prometheus: true, traces: {}, goose: true });
  });

  test.each<[Changes, RegExp]>([
    [{ "network.replicas": "0" }, /^--set network\.replicas: 0 is out of range/],
    [{ "workload.phases.measure": "soon" }, /^--set workload\.phases\.measure: /],
    [{ "network.size.large": "1" }, / network\.size: unknown key/],
    [
      { "nonsense.there": "1" },
      /^--set nonsense\.there: neither a Network nor a Simulation has this field\. There are spec\.replicas/,
    ],
    [{ "spec.replica": "1" }, /neither a Network nor a Simulation has this field/],
    [{ "metadata.labels": "{a: b}" }, /neither a Network nor a Simulation has this field/],
    [{ "spec.ceramic": "{imagee: a}" }, /^--set spec\.ceramic\.imagee: unknown key/],
  ])("rejects %j", async (changes, message) => {
    await expect(load(changes)).rejects.toThrow(message);
  });

  test("rejects a Simulation field if there is no Simulation", async () => {
    await expect(loadExperiment(`${folder}/small.yaml`, { "spec.users": "4" })).rejects.toThrow(
      /no Simulation to set it on/,
    );
  });
});

describe("Keramik resources in several files", () => {
  test("a Simulation in a separate file replaces the Simulation in the Network's file, with a warning", async () => {
    const file = join(await mkdtemp(join(tmpdir(), "orrery-keramik-")), "both.yaml");
    onTestFinished(() => rm(dirname(file), { recursive: true }));
    await writeFile(file, stringify({ kind: "List", items: [parse(small), parse(basic)] }));
    const { experiment, source, warnings } = await loadExperiment([file, `${folder}/today-simulation.yaml`]);
    expect(experiment.workload.phases.measure).toBe(120_000);
    expect(warnings.map(({ rule }) => rule)).toContainEqual(
      expect.stringMatching(/run uses the Simulation in .*today-/),
    );
    expect(parseExperiment(source, "experiment.yaml").experiment).toEqual(experiment);
  });
});

describe("converting Keramik resources to experiments", () => {
  const warningsOf = (text: string): string[] => parseExperiment(text, "k.yaml").warnings.map(({ rule }) => rule);

  test.each(files.filter((name) => fixture(name).includes("kind: Network")))("converts %s", async (name) => {
    expect(parseExperiment(fixture(name), name).experiment.network.system).toBe("ceramic");
    const { written } = readKeramik(fixture(name), name);
    await expect(stringify(written)).toMatchFileSnapshot(name);
  });

  test("converts small.yaml and basic.yaml into one experiment", async () => {
    const text = joined(small, basic);
    expect(parseExperiment(text, "k.yaml").experiment).toMatchObject({ name: "small", workload: { workers: 2 } });
    await expect(stringify(readKeramik(text, "k.yaml").written)).toMatchFileSnapshot("small-basic.yaml");
  });

  test("warns about the defaults that apply to a Network without a Simulation", () => {
    expect(warningsOf(small)).toEqual([
      expect.stringMatching(/ipfs is not set: peers run ceramic-one.*kubo otherwise/),
      expect.stringMatching(/there is no Simulation/),
    ]);
  });

  test.each([
    [
      "an anchor service without its chain",
      '  networkType: dev-unstable\n  casApiUrl: https://cas.example\n  ethRpcUrl: ""\n',
    ],
    ["the public anchor service", "  networkType: dev-unstable\n"],
    ["both Rust and Go IPFS peers", "  ceramic: [{ipfs: {rust: {}}}, {ipfs: {go: {}}}]\n"],
    ["an additional Secret", "---\napiVersion: v1\nkind: Secret\nmetadata: {name: mine}\nstringData: {key: a}\n"],
    ["a resource of another tool", "---\napiVersion: datadoghq.com/v2alpha1\nkind: DatadogAgent\nspec: {}\n"],
  ])("accepts a network with %s, with a warning", (_, extraLines) => {
    const plain = warningsOf(`${small}  networkType: inmemory\n  ceramic: [{ipfs: {go: {}}}]\n`);
    expect(warningsOf(`${small}${extraLines}`).length).toBeGreaterThan(plain.length);
  });

  test.each([
    ["  networkType: inmemory\n  casApiUrl: https://cas.example\n", "spec.casApiUrl"],
    ["  ethRpcUrl: https://chain.example\n", "spec.ethRpcUrl"],
    ["  casApiUrl: https://cas.example\n", "spec.casApiUrl"],
    ["  ceramic: [{}, {weight: 900}]\n", "spec.ceramic[0].weight"],
    ["  ceramic: {weight: 0}\n", "spec.ceramic.weight"],
    ["  ceramic: [{ipfs: {rust: {}}}, {ipfs: {go: {}}}]\n", "spec.ceramic"],
    ["  networkType: mainnet\n", "spec.networkType"],
    ["  bootstrap: {enabled: false}\n", "spec.bootstrap.enabled"],
  ])("names only Keramik's fields, not Orrery's, in the messages for %j", (extraLines, path) => {
    let problems: readonly Problem[] = [];
    try {
      problems = parseExperiment(small + extraLines, "k.yaml").warnings;
    } catch (error) {
      problems = (error as InputError).problems;
    }
    expect(problems.map((problem) => problem.path)).toContain(path);
    expect(problems.map(formatProblem).join("\n")).not.toMatch(/\b(network|workload|groups)[.[]|kind: (go|rust)/);
  });

  test.each([
    ["weight", `${small}  ceramic:\n    - weight: 0\n`, /k\.yaml:8 spec\.ceramic\[0\]\.weight: /],
    [
      "volumes",
      `${small}  ceramic:\n    - storage: {size: 1Mi}\n`,
      /k\.yaml:8 spec\.ceramic\[0\]\.storage: .*out of range/,
    ],
    [
      "commands",
      `${small}  ceramic:\n    - ipfs: {go: {commands: [rm]}}\n`,
      /k\.yaml:8 spec\.ceramic\[0\]\.ipfs: .*ipfs config/,
    ],
    ["peers", small.replace("2", "900"), /k\.yaml:6 spec\.replicas: 900/],
    ["users", joined(small, basic.replace("users: 10", "users: 20002")), /k\.yaml:16 spec\.users: /],
  ])("reports invalid %s at the path of the Keramik field", (_, text, message) => {
    expect(() => parseExperiment(text, "k.yaml")).toThrow(message);
  });
});
