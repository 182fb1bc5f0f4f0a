import type { Problem } from "../errors.ts";
import { type CeramicScenario, type CeramicScenarioName, ceramicScenarios } from "../systems/ceramic-workload.ts";
import type { KeramikGroup, KeramikNetwork } from "./network.ts";
import type { KeramikSimulation } from "./simulation.ts";

/** The result of converting Keramik resources to an experiment in its input form. */
export interface ConvertedExperiment {
  readonly written: Readonly<Record<string, unknown>>;
  readonly assumed: AssumedFields;
  /** Warnings about Keramik fields that Orrery ignores or interprets differently. */
  readonly warnings: readonly KeramikProblem[];
  /** Problems that involve several fields. */
  readonly problems: readonly KeramikProblem[];
}

/**
 * The fields that the file does not set. They keep their deployed values, because an earlier version may have had other
 * defaults. Maps the name of each field in the stored-data record to its path in the experiment.
 */
export type AssumedFields = Readonly<Record<string, string>>;

export interface KeramikProblem extends Problem {
  readonly document: "network" | "simulation";
}

type Fields = Readonly<Record<string, unknown>>;

/** The warm-up duration. Keramik ramps up its users over the same period. */
const warmup = "10s";
/** The request timeout. */
const timeout = "30s";
/** The time within which a write must be visible on every peer. */
const replicationDeadline = "30s";
/** Keramik's defaults that differ from those of an experiment file. */
const defaults = { networkType: "local", storage: "10Gi", ephemeralStorage: "1Gi" };
/** The default resource limits of each container. */
const limits = {
  ceramic: { cpu: "250m", memory: "1Gi" },
  postgres: { cpu: "250m", memory: "1Gi" },
  rust: { cpu: "1", memory: "1Gi" },
  go: { cpu: "250m", memory: "512Mi" },
} as const;

/**
 * Converts a Keramik Network and an optional Simulation to an experiment for the `ceramic` system.
 *
 * The experiment takes the Network's name, so that several Simulations can run on one deployed network. `users` is a
 * count per peer if the Simulation uses `runTime`, and a total for all peers if it uses the legacy `run_time`.
 *
 * @param peers The number of peers that receive load, if an override of the experiment will change it
 */
export function convertKeramik(
  network: KeramikNetwork,
  simulation: KeramikSimulation | undefined,
  peers = network.spec.replicas,
): ConvertedExperiment {
  const defaultIpfs = chooseDefaultIpfs(network.spec, simulation);
  const load = simulation === undefined ? defaultLoad() : loadOf(simulation, peers);
  const observe = { ...load.observe, ...observeSettingsOf(network.spec) };
  return {
    written: {
      schema: "orrery/v1",
      name: network.metadata.name,
      ...(simulation?.status?.nonce === undefined ? {} : { seed: simulation.status.nonce }),
      network: networkOf(network.spec, defaultIpfs),
      ...load.sections,
      ...(Object.keys(observe).length === 0 ? {} : { observe }),
    },
    assumed: findAssumedFields(network.spec, defaultIpfs),
    warnings: [
      ...networkWarnings(network.spec, defaultIpfs),
      ...(simulation === undefined ? [noSimulationWarning] : simulationWarnings(simulation.spec)),
    ],
    problems: simulation === undefined ? [] : compatibilityProblems(network, simulation),
  };
}

/** Returns the peer groups of a network, or one default group if the network specifies none. */
function groupsIn({ ceramic }: KeramikNetwork["spec"]): readonly KeramikGroup[] {
  const written = [ceramic ?? []].flat();
  return written.length === 0 ? [{}] : written;
}

function findAssumedFields(spec: KeramikNetwork["spec"], defaultIpfs: DefaultIpfs): AssumedFields {
  const sizes = groupsIn(spec).flatMap(({ storage, ipfs, postgresStorage }, index) => {
    const blocks = (ipfs?.rust ?? ipfs?.go ?? ipfs)?.storage;
    const open = [
      ...(storage?.size === undefined ? ["storage"] : []),
      ...(blocks?.size === undefined ? ["ipfs.storage"] : []),
      ...(postgresStorage?.size === undefined ? ["postgres.storage"] : []),
    ];
    const group = `network.groups.ceramic-${index}`;
    return [
      ...open.map((field) => [`${group}.${field}`, `network.groups.${index}.${field}`]),
      ...(ipfs === undefined && defaultIpfs === "either"
        ? [[`${group}.ipfs.kind`, `network.groups.${index}.pulledIpfs.kind`]]
        : []),
    ];
  });
  const type = "network.networkType";
  return Object.fromEntries([...(spec.networkType === undefined ? [[type, type]] : []), ...sizes]);
}

function networkOf(spec: KeramikNetwork["spec"], defaultIpfs: DefaultIpfs): Fields {
  const { replicas, networkType = defaults.networkType, privateKeySecret, devMode, debugMode } = spec;
  const { percent: _, ...bootstrap } = spec.bootstrap ?? {};
  const external = (url: string | undefined, own: string) =>
    url === "" || (networkType === "local" && url === own) ? undefined : url;
  return {
    system: "ceramic",
    replicas,
    networkType,
    groups: groupsIn(spec).map((group) => groupOf(group, devMode === true, defaultIpfs)),
    bootstrap: spec.bootstrap && bootstrap,
    privateKeySecret: privateKeySecret && `keramik/${privateKeySecret}`,
    casApiUrl: external(spec.casApiUrl, "http://cas:8081"),
    ethRpcUrl: external(spec.ethRpcUrl, "http://ganache:8545"),
    devMode,
    debugMode,
    nodeSelectorTerms: spec.nodeSelectorTerms,
  };
}

function groupOf(group: KeramikGroup, devMode: boolean, defaultIpfs: DefaultIpfs): Fields {
  const { weight, image, imagePullPolicy, env, postgresResourceLimits, postgresStorage } = group;
  const postgres = { resourceLimits: postgresResourceLimits, storage: postgresStorage };
  const hasPostgres = (postgresResourceLimits ?? postgresStorage) !== undefined;
  const limitOf = (part: keyof typeof limits) => (devMode ? undefined : limits[part]);
  const ipfsOf = (written: NonNullable<KeramikGroup["ipfs"]>): Fields => {
    const { kind: _, rust, go, ...legacyFields } = written;
    const { resourceLimits, storage, storageClass, migrationCmd, ...own } = { ...legacyFields, ...go, ...rust };
    const kind = ipfsKindOf(written);
    const resources = resourcesOf({ resourceLimits, storage, storageClass }, limitOf(kind));
    return { kind, ...own, ...resources, ...(migrationCmd && { migrationCommand: migrationCmd }) };
  };
  return {
    weight,
    image,
    imagePullPolicy,
    ...resourcesOf(group, limitOf("ceramic")),
    env,
    ...(hasPostgres ? { index: "postgres", postgres: resourcesOf(postgres, limitOf("postgres")) } : {}),
    ipfs: ipfsOf(group.ipfs ?? (defaultIpfs === "rust" ? { rust: {} } : {})),
    pulledIpfs: group.ipfs === undefined && defaultIpfs === "either" ? ipfsOf({ rust: {} }) : undefined,
  };
}

type GroupResources = Pick<NonNullable<KeramikGroup["ipfs"]>, "resourceLimits" | "storage" | "storageClass">;

/** @param limit The default limits, used if the resource specifies none. Undefined means no limit. */
function resourcesOf(
  { resourceLimits, storage, storageClass }: GroupResources,
  limit?: (typeof limits)[keyof typeof limits],
): Fields {
  const ephemeralStorage = bytesOf(resourceLimits?.storage) ?? defaults.ephemeralStorage;
  const cpu = resourceLimits?.cpu?.toString();
  return {
    resources:
      resourceLimits === undefined
        ? { cpu: limit?.cpu, cpuLimit: limit?.cpu, memory: limit?.memory, ephemeralStorage }
        : { cpu, cpuLimit: cpu, memory: bytesOf(resourceLimits.memory), ephemeralStorage, defaults: false },
    storage: bytesOf(storage?.size) ?? defaults.storage,
    storageClass: storage?.class ?? storageClass,
  };
}

/** Adds the unit `B` to a quantity that has no unit. */
function bytesOf(quantity: string | number | undefined): string | undefined {
  return quantity === undefined ? undefined : /^[\d.]+$/.test(String(quantity)) ? `${quantity}B` : String(quantity);
}

/**
 * Returns the `observe` settings that replace Keramik's Prometheus, Jaeger, collector and runner metrics, if the
 * network enables monitoring.
 */
function observeSettingsOf({ monitoring }: KeramikNetwork["spec"]): Fields {
  return monitoring?.namespaced === true ? { prometheus: true, traces: {}, goose: true } : {};
}

interface Load {
  readonly sections: Fields;
  readonly observe: Fields;
}

/** Returns the default load for a Network without a Simulation. */
function defaultLoad(): Load {
  const { operations, parameters } = ceramicScenarios["ceramic-simple"];
  return {
    sections: {
      workload: {
        operations,
        arrival: { users: 1 },
        phases: { warmup, measure: "60s" },
        timeout,
        parameters: { ...parameters, authors: 1 },
      },
    },
    observe: { replication: { deadline: replicationDeadline } },
  };
}

function loadOf({ spec }: KeramikSimulation, peers: number): Load {
  const scenario: CeramicScenario = ceramicScenarios[spec.scenario as CeramicScenarioName];
  const workers = scenario.lead === true ? 1 : peers;
  const users = spec.runTime === undefined ? spec.users / peers : spec.users;
  const rate = spec.successRequestTarget ?? scenario.target;
  const judged = scenario.target !== undefined && rate !== undefined && rate > 0;
  const { throttleRequests, anchorWaitTime } = spec;
  return {
    sections: {
      workload: {
        operations: scenario.operations,
        arrival:
          throttleRequests === undefined
            ? { users: Math.max(workers, Math.round(users * workers)) }
            : { rate: `${throttleRequests * workers}/s` },
        phases: { warmup, measure: `${spec.runTime ?? spec.run_time}m`, cooldown: "5s" },
        workers,
        timeout,
        parameters: {
          ...scenario.parameters,
          authors: Math.max(1, Math.floor(users)),
          ...(checksAnchors(spec) && anchorWaitTime !== undefined ? { anchors: { wait: anchorWaitTime } } : {}),
        },
      },
      objectives: [
        ...(judged ? [{ metric: "member_rate", min: `${rate}/s` }] : []),
        ...(checksAnchors(spec) ? [{ metric: "bad_anchors", max: 0 }] : []),
      ],
    },
    observe: hasFeed(scenario) ? { replication: { deadline: replicationDeadline } } : {},
  };
}

const checksAnchors = (spec: KeramikSimulation["spec"]): boolean => spec.scenario === "ceramic-anchoring-benchmark";

/**
 * Returns true if a scenario writes documents, which appear in js-ceramic's feed. Writes that go only to IPFS have no
 * feed.
 */
const hasFeed = ({ operations }: CeramicScenario): boolean =>
  operations.create !== undefined || operations.update !== undefined;

/** Returns the problems that prevent the Simulation from running on the Network. */
function compatibilityProblems(
  { metadata, spec: network }: KeramikNetwork,
  simulation: KeramikSimulation,
): KeramikProblem[] {
  const { metadata: own, spec } = simulation;
  const { replicas } = network;
  const isKubo = groupsIn(network).some(({ ipfs }) => ipfs !== undefined && ipfsKindOf(ipfs) === "go");
  const problems: (false | Problem)[] = [
    own.namespace !== undefined &&
      own.namespace !== `keramik-${metadata.name}` && {
        path: "metadata.namespace",
        rule: `"${own.namespace}" is not the namespace of the network ${metadata.name}.`,
        fix: `Write keramik-${metadata.name}.`,
      },
    spec.runTime === undefined &&
      spec.users % replicas !== 0 && {
        path: "spec.users",
        rule: `${spec.users} users cannot be divided evenly among ${replicas} peers.`,
        fix: `Write a multiple of ${replicas}, or use runTime instead of run_time, which makes users a count per peer.`,
      },
    spec.scenario === "recon-event-sync" &&
      isKubo && {
        path: "spec.scenario",
        rule: "recon-event-sync needs ceramic-one, and peers run kubo.",
        fix: "Write ipfs: {rust: {}} in all groups.",
      },
    checksAnchors(spec) &&
      spec.anchorWaitTime === undefined && {
        path: "spec.anchorWaitTime",
        rule: "it is missing, and the scenario waits for anchors.",
        fix: "Write it, in seconds.",
      },
    checksAnchors(spec) &&
      network.networkType === "inmemory" && {
        path: "spec.scenario",
        rule: "an inmemory network has no anchors.",
        fix: "Set networkType to local.",
      },
  ];
  return problems.flatMap((problem) => (problem ? { document: "simulation", ...problem } : []));
}

const noSimulationWarning: KeramikProblem = {
  document: "network",
  path: "",
  rule: "there is no Simulation, so a run has one user that updates and reads for a minute.",
  fix: "Add a Simulation as another YAML document.",
};

/** Returns a warning, with its reason, for each ignored field that is set. */
const ignoredFieldWarnings = (
  document: KeramikProblem["document"],
  fields: readonly (readonly [path: string, value: unknown, why: string])[],
): KeramikProblem[] =>
  fields
    .filter(([, value]) => value !== undefined && value !== false)
    .map(([path, , why]) => ({ document, path, rule: `it is ignored: ${why}.` }));

function networkWarnings(spec: KeramikNetwork["spec"], defaultIpfs: DefaultIpfs): KeramikProblem[] {
  const groups = groupsIn(spec);
  const isPrepared = groups.some(({ initConfigMap, initImageName }) => (initConfigMap ?? initImageName) !== undefined);
  const warnings = ignoredFieldWarnings("network", [
    [
      "spec.datadog",
      spec.datadog,
      "Datadog is not supported; see `observe` in an experiment file for the alternatives",
    ],
    ["spec.cas", spec.cas, "the anchor service of a local network has its own settings"],
    [
      "spec.ttlSeconds",
      spec.ttlSeconds,
      "the network stays until `orrery destroy`, or until its run is over with `orrery run --destroy`",
    ],
    ["spec.ceramic", isPrepared, "peers are prepared by a program in the ceramic image"],
    [
      "spec.monitoring.podMonitor",
      spec.monitoring?.podMonitor?.enabled,
      "no PodMonitors are created; `observe.prometheus` in an experiment file scrapes the peers",
    ],
    ["spec.bootstrap.percent", spec.bootstrap?.percent, "peers are connected as soon as they are available"],
  ]);
  if (defaultIpfs !== "either" || groups.every(({ ipfs }) => ipfs !== undefined)) return warnings;
  const rule =
    "ipfs is not set: peers run ceramic-one, as in Keramik, if the cluster can pull images, and kubo otherwise.";
  const fix = "Write ipfs: {go: {}} or ipfs: {rust: {}} to run the same on every cluster.";
  return [...warnings, { document: "network", path: "spec.ceramic", rule, fix }];
}

function simulationWarnings(spec: KeramikSimulation["spec"]): KeramikProblem[] {
  const { target }: CeramicScenario = ceramicScenarios[spec.scenario as CeramicScenarioName];
  const { image, imagePullPolicy, devMode, logLevel, casNetwork, casController } = spec;
  const waits = !checksAnchors(spec) && spec.anchorWaitTime;
  return ignoredFieldWarnings("simulation", [
    ["spec.image", image, "drivers run the image `driver`; `--image driver=<reference>` replaces it"],
    ["spec.imagePullPolicy", imagePullPolicy, "drivers run the image `driver`"],
    ["spec.devMode", devMode, "it configures Redis, which Orrery does not use"],
    ["spec.logLevel", logLevel, "driver logging is not configurable"],
    ["spec.casNetwork", casNetwork, "the network determines the anchor service"],
    ["spec.casController", casController, "the network determines the anchor service"],
    ["spec.anchorWaitTime", waits, `${spec.scenario} does not check anchors`],
    [
      "spec.successRequestTarget",
      target === undefined && spec.successRequestTarget,
      `${spec.scenario} has no target to reach`,
    ],
  ]);
}

/** Returns the implementation that a group's `ipfs` field selects, in either the legacy or the current format. */
export const ipfsKindOf = ({ kind, rust }: NonNullable<KeramikGroup["ipfs"]>) =>
  kind ?? (rust === undefined ? "go" : "rust");

/**
 * The IPFS implementation for groups that specify none. `either` means ceramic-one, as in Keramik, or kubo if the
 * cluster cannot pull images.
 */
export type DefaultIpfs = "rust" | "go" | "either";

/**
 * Chooses the IPFS implementation for groups that specify none. Block scenarios need kubo and event scenarios need
 * ceramic-one. The two cannot be mixed, because their peers would not exchange data.
 */
export function chooseDefaultIpfs(
  { ceramic }: KeramikNetwork["spec"],
  simulation: KeramikSimulation | undefined,
): DefaultIpfs {
  const scenario: CeramicScenario | undefined = ceramicScenarios[simulation?.spec.scenario as CeramicScenarioName];
  if (scenario?.operations.recon_event !== undefined) return "rust";
  const isKubo = [ceramic ?? []].flat().some(({ ipfs }) => ipfs !== undefined && ipfsKindOf(ipfs) === "go");
  return isKubo || scenario?.operations.ipfs_put !== undefined ? "go" : "either";
}
