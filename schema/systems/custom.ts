import { z } from "zod";
import { createUpgradeSchema } from "../actions/upgrades.ts";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { manualRolloutProblems } from "../charts/manual-rollouts.ts";
import { hasHelmRelease, releaseChangeFields } from "../charts/releases.ts";
import { chartFields } from "../charts/sections.ts";
import { commonFaultKinds, volumeFaultKinds } from "../faults/faults.ts";
import { networkLinks } from "../links/profiles.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { weightsSchema } from "../network/validators.ts";
import { presetNamed } from "../presets/registry.ts";
import { protocolVersion } from "../run/connector-protocol.ts";
import { savedNetworkField } from "../saved/fields.ts";
import { valueSizeSchema } from "../workload/value-sizes.ts";
import {
  connectorImageName,
  connectorProblems,
  connectorProgramOf,
  connectorProgramSchema,
} from "./connector-program.ts";
import { chainRequestsIn, groupChainSchema } from "./custom-chain.ts";
import { createChainSchema, presetProblems } from "./custom-chain-section.ts";
import {
  containerImagesIn,
  containerNamesIn,
  containerProblems,
  containersIn,
  containersOf,
  containerWarnings,
  memberGroup,
  neededSecretsIn,
  podPortsOf,
} from "./custom-containers.ts";
import { missingVolumeProblems } from "./custom-fault-problems.ts";
import { connectorUdpPorts, groupProblems, groupRequestsIn, podGroupsOf, readDestinationsOf } from "./custom-groups.ts";
import { exposedPortProblems } from "./custom-ingress.ts";
import { customLayout } from "./custom-layout.ts";
import { builtImageName, cpuLimitOf, environment, image, podFields, portsFor, programFields } from "./custom-pods.ts";
import { accountProblems, presetClientOf, presetOf, presetOperationsIn } from "./custom-preset.ts";
import { operationSchema, prepareSchema, type Request, roleSchema } from "./custom-requests.ts";
import { afterStartSchema, setupImagesIn, setupProblems, setupSchema } from "./custom-setup.ts";
import { membersSchema, twinProblems, twinsSchema, validatorsIn } from "./custom-twins.ts";
import { hasWholeAnswers, wholeAnswersOf } from "./custom-whole-answers.ts";
import { defineSystem, keyDistribution, nodeSelectorTerms, secretPath } from "./system.ts";

const operationName = z.string().regex(/^[a-z][a-z0-9_]{0,31}$/, {
  error: "a name is lower-case letters, digits and _, and begins with a letter",
});
const groupName = z.string().regex(/^(?!member$)[a-z]([a-z0-9-]{0,28}[a-z0-9])?$/, {
  error: "a name is lower-case letters, digits and dashes, begins with a letter, and is not member",
});
const replicas = z.int().min(1).max(maxMemberPods).default(1).meta({ description: "Pods.", unit: "pods" });
const relays = z
  .boolean()
  .optional()
  .meta({
    description:
      "Whether the group carries traffic between other pods. If true, link faults include its pods. Unless false, a partition that leaves one of them on neither side is not proved.",
    examples: [false],
  });

/** Returns the schema of the `network` section. It depends on the registered presets. */
export const createNetworkSchema = () =>
  z
    .strictObject({
      system: z.literal("custom"),
      ...podFields,
      image: image.optional().pipe(image), // With `deploy`, it is taken from the releases before validation.
      ...chartFields,
      pullSecret: secretPath.optional().meta({
        description: "Secret with registry credentials, as <namespace>/<name>, for all pods that run your images.",
        examples: ["default/registry"],
      }),
      replicas: membersSchema,
      stableAddresses: z.boolean().optional().meta({
        description:
          "Gives every pod an IP address that outlives it, for programs that accept no host names: {address}, and `address` in lists of pods.",
      }),
      waitForPeers: z.boolean().optional().meta({
        description:
          "Starts the programs only when the host names of all pods resolve, for programs that look up their peers once. Networks with `setup` or `chain` always wait.",
      }),
      from: savedNetworkField,
      setup: setupSchema.optional(),
      afterStart: afterStartSchema.optional(),
      weights: weightsSchema.optional(),
      twins: twinsSchema.optional(),
      groups: z
        .record(
          groupName,
          z.strictObject({
            ...podFields,
            image: image.optional(),
            replicas,
            relays,
            chain: groupChainSchema.optional(),
          }),
        )
        .default({})
        .meta({
          description:
            "Pods that are not members, such as bootnodes, sentries and full nodes. They use the members' image by default.",
          examples: [{ bootnode: { replicas: 1, args: ["--bootnode"], ports: { peer: 9000 } } }],
        }),
      prepare: prepareSchema.optional().meta({
        description:
          "Request that member 0 receives before the load of every run, for example to create a topic or a table. It is retried for 45 s and must be idempotent.",
        examples: [{ put: "/topics/load" }],
      }),
      role: roleSchema.optional().meta({
        description: "Request that identifies the leader; without it, the network has no leader.",
        examples: [{ get: "/status", leader: "json.isLeader" }],
      }),
      chain: createChainSchema().optional(),
      connector: z
        .union([z.string().min(1), connectorProgramSchema], {
          error:
            "a connector is a module, !file redis.ts, a module with its packages and files, {module: ./sdk.ts}, or a program, {image: {go: ./connector}, command: [connector]}",
        })
        .optional()
        .meta({
          description:
            "Client that calls members over their own protocol: the source of a JavaScript or TypeScript module, which `connector: !file redis.ts` reads from a file relative to the experiment, or a program. See docs/guides/connectors.md.",
        }),
      operations: z
        .record(operationName, operationSchema)
        .default({})
        .meta({
          description:
            "Operations that users can send to the network, by name. Required unless `chain.preset` supplies some.",
          examples: [{ get: { get: "/kv/{key}", reads: "body" } }],
        }),
      nodeSelectorTerms,
      links: networkLinks,
    })
    .meta({ description: "Members that run your own image." });

type Section = z.output<ReturnType<typeof createNetworkSchema>>;

/** Returns the number of members, including twins. */
export const podCount = ({ replicas, twins }: Section): number => replicas + (twins?.of.length ?? 0);

const faultKinds = [...commonFaultKinds, ...volumeFaultKinds];

/**
 * The system for any containerized program. The experiment file itself defines the network, its operations and its
 * roles.
 */
export const custom = defineSystem({
  system: "custom",
  title: "Custom network",
  roles: ["leader", "follower", "member"],
  operations: [],
  writes: [],
  validators: { weights: [], twins: [] },
  described: (section) => {
    const { operations, chain } = section;
    const names = (does: (operation: Partial<Section["operations"][string]>) => unknown): string[] =>
      Object.entries((operations ?? {}) as Section["operations"]).flatMap(([name, one]) =>
        does(one ?? {}) ? [name] : [],
      );
    const writes = names(({ writes, deletes }) => writes ?? deletes);
    const reads = names(({ reads }) => reads !== undefined);
    const latest = names(({ reads, mayBeStale }) => reads !== undefined && mayBeStale !== true);
    const signed = presetOperationsIn(section);
    const { preset: name, state, archive, replay } = (chain ?? {}) as Partial<NonNullable<Section["chain"]>>;
    const preset = presetNamed(name);
    const hasRequest = state !== undefined || preset?.supplied.includes("state") === true;
    return {
      operations: [...signed, ...names(() => true)],
      validators: { ...validatorsIn(section), ...(preset?.readsValidatorSet && { isReadFromChain: true }) },
      ...(preset?.haltLine && { haltLine: preset.haltLine }),
      writes: [...signed, ...names(({ writes, deletes, transaction }) => writes ?? deletes ?? transaction)],
      judged: {
        lost_writes: reads.length > 0 ? writes : [],
        linearizable: latest,
        replication: [],
        lost_transactions: [...signed, ...names(({ transaction }) => transaction)],
        ...((chain as Partial<Section["chain"]>)?.block?.entry !== undefined && {
          lost_entries: names(({ transaction }) => transaction),
        }),
      },
      ...(hasHelmRelease(section) && { faults: [...faultKinds, "chart-upgrade"] }),
      ...(chain !== undefined && { hasBlocks: true }),
      ...(replay && { replaysHistory: true }),
      ...((hasRequest || preset !== undefined) && {
        servesState: {
          hasRequest,
          ...(hasWholeAnswers(section as Partial<Section>) && { hasWholeAnswers: true }),
          ...(archive === true && { isArchive: true }),
          ...(preset?.hasStateRules && { hasStateRules: true }),
          ...(preset?.hasLatestState && { hasLatestState: true }),
          ledgerOperations: (preset?.hasStateRules ?? preset?.tokenOperations) ? signed : [],
          tokenOperations: signed.filter((one) => preset?.tokenOperations?.includes(one)),
        },
      }),
      ...(latest.length > 0 && writes.length > 0 ? { linearizable: true } : {}),
    };
  },
  upgrade: createUpgradeSchema({
    group: z.string().min(1).optional().meta({
      description: "Group whose pods are upgraded instead of the members. `members` then selects among its pods.",
    }),
    container: z
      .string()
      .min(1)
      .optional()
      .meta({
        description: "Container of the members that gets the new version. Default: the first.",
        examples: ["consensus"],
      }),
    ...programFields,
    image: image.optional(),
    env: environment.optional().meta({
      description: "Environment variables that extend or override those of the section.",
      examples: [{ LOG_LEVEL: "debug" }],
    }),
    ...releaseChangeFields,
  }),
  faults: faultKinds,
  faultProblems: (section, faults) => [
    ...(section.volume === undefined ? missingVolumeProblems(section, faults) : []),
    ...manualRolloutProblems(section, faults),
  ],
  network: createNetworkSchema(),
  parameters: z
    .strictObject({
      keys: z.int().min(1).max(1_000_000).default(100).meta({
        description: "Number of distinct keys per worker; workers never share keys.",
        unit: "keys",
      }),
      valueSize: valueSizeSchema("32B"),
      distribution: keyDistribution,
    })
    .prefault({})
    .meta({ description: "The keys and values that operations use." }),
  client: ({ operations, ports, containers, ready, role, connector, chain, groups, prepare }) => ({
    operations,
    ports: portsFor("TCP", podPortsOf({ ports, containers })),
    ...connectorUdpPorts({ ports, containers }, connector),
    ready,
    role,
    connector: typeof connector === "object" ? { protocol: protocolVersion } : connector,
    ...(prepare && { prepare }),
    ...(chain && {
      chain: {
        head: chain.head,
        block: chain.block,
        final: chain.final,
        ...(chain.state && { state: chain.state }),
        ...(chain.validator && { validator: chain.validator }),
      },
    }),
    ...(presetOf(chain)?.preset.operations && { preset: presetClientOf(chain) }),
    ...(hasWholeAnswers({ chain, groups }) && { wholeAnswers: wholeAnswersOf({ chain, groups }) }),
  }),
  captures: ({ chain }) => {
    const use = presetOf(chain);
    return use?.preset.captures?.(use.settings);
  },
  finality: ({ chain }) => ({
    depth: typeof chain?.final === "object" && "depth" in chain.final ? chain.final.depth : 0,
    settle: chain?.settle,
    quorumRule: chain?.quorum ?? (chain?.block.entry === undefined ? undefined : "over 1/2"),
    namesValidators: (chain?.block.proposer ?? chain?.block.signers) !== undefined,
    hasEvidence: chain?.block.evidence !== undefined,
    isArchive: chain?.archive,
    replay: typeof chain?.replay === "object" ? chain.replay : {},
  }),
  savedLayout: (section) => customLayout(section, podCount(section)),
  members: podCount,
  groups: podGroupsOf,
  readBackFrom: readDestinationsOf,
  holders: (section) =>
    section.role === undefined ? { member: podCount(section) } : { leader: 1, follower: podCount(section) - 1 },
  containers: containerNamesIn,
  cpuLimit: (section) => Math.max(...containersOf(section, memberGroup).map(cpuLimitOf)),
  secrets: (section) => {
    const { preset, settings = {} } = presetOf(section.chain) ?? {};
    return [...neededSecretsIn(section), ...(preset?.secrets?.(settings) ?? [])];
  },
  images: (section) => {
    const ofReleases = Object.values(section.images ?? {}).map((substitute) => substitute.image);
    const ofPods = [...containerImagesIn(section), ...setupImagesIn(section), ...ofReleases];
    const program = connectorProgramOf(section);
    const names = [
      ...ofPods.map((one) => (typeof one === "object" ? builtImageName(one) : undefined)),
      program && connectorImageName(program),
    ];
    return [...new Set(names.flatMap((name) => name ?? []))];
  },
  problems: (section) => [
    ...operationProblems(section),
    ...portProblems(section),
    ...callProblems(section),
    ...connectorProblems(section),
    ...transactionProblems(section),
    ...presetProblems(section.chain),
    ...twinProblems(section),
    ...groupProblems(section),
    ...setupProblems(section, containersIn(section)),
    ...containerProblems(section),
    ...exposedPortProblems(section),
  ],
  loadProblems: ({ chain }, load) => accountProblems(chain, load),
  warnings: (section) => [...containerWarnings(section), ...roundingWarnings(section)],
});

/** The CEL library's own `bytes.json()` uses `JSON.parse`, and cannot be replaced. */
const roundingWarnings = (section: Section): ValidationFinding[] =>
  requestsIn(section)
    .filter(([, request]) => /\bbytes\([^"]*\)\.json\(\)/.test(JSON.stringify(request ?? {})))
    .map(([place]) => ({
      path: `network.${place}`,
      rule: "bytes(text).json() rounds integers above 2^53.",
      fix: "Write text.json(), which keeps them exact.",
    }));

/** Returns every request that the `network` section defines, with its path and the group that receives it, if any. */
const requestsIn = (
  section: Section,
): (readonly [path: string, request?: Request | undefined, group?: string | undefined])[] => [
  ["prepare", section.prepare],
  ["role", section.role],
  ...chainRequestsIn(section.chain),
  ...groupRequestsIn(section),
  ...Object.entries(section.operations).map(([name, one]) => [`operations.${name}`, one, one.to] as const),
];

const operationProblems = (section: Section): ValidationFinding[] =>
  collectFindings(
    Object.keys(section.operations).length + presetOperationsIn(section).length === 0 && {
      path: "network.operations",
      rule: "describe at least one operation.",
      fix: { "network.operations": { get: { get: "/kv/{key}", reads: "body" } } },
    },
  );

/** Finds requests, probes and metrics that have no TCP port. */
function portProblems(section: Section): ValidationFinding[] {
  const { chain } = section;
  // The requests of a preset inherit `chain.port`, so a mistake there is reported only once.
  const own = requestsIn(section).filter(
    ([place, one]) => !place.startsWith("chain.") || !chain?.port || one?.port !== chain.port,
  );
  const ofPreset = chain?.preset
    ? [...new Set([undefined, chain.to])].map((group) => ["chain", chain, group] as const)
    : [];
  const named = [
    ...containersIn(section).flatMap(({ place, ready, live, metrics, ports }) => [
      [`${place}.ready`, ready, ports] as const,
      [`${place}.live`, live, ports] as const,
      [`${place}.metrics`, metrics, ports] as const,
    ]),
    ...[...own, ...ofPreset].flatMap(([place, request, group]) => {
      const pods = group === undefined ? section : section.groups[group];
      return pods === undefined ? [] : [[`network.${place}`, request, podPortsOf(pods)] as const];
    }),
  ];
  return named.flatMap(([place, one, ports]): ValidationFinding[] => {
    const names = Object.keys(portsFor("TCP", ports));
    if (one === undefined || names.includes(one.port ?? names[0] ?? "")) return [];
    if (names.length === 0) {
      const found = Object.keys(ports).length === 0 ? "the container has no ports" : "all ports are UDP";
      return [{ path: place, rule: `it needs a TCP port, and ${found}.`, fix: "Add a TCP port to `ports`." }];
    }
    const rule = Object.hasOwn(ports, one.port ?? "")
      ? `"${one.port}" is a UDP port, and a TCP port is required.`
      : `there is no port "${one.port}".`;
    return [{ path: `${place}.port`, rule, fix: names.map((name) => ({ [`${place}.port`]: name })) }];
  });
}

/** Returns a problem for each transaction that cannot be looked up in blocks. */
const transactionProblems = ({ operations, chain }: Section): ValidationFinding[] =>
  Object.entries(operations)
    .filter(
      ([, { transaction }]) =>
        transaction !== undefined && (chain?.block.transactions ?? chain?.block.entry) === undefined,
    )
    .map(([name]) => ({
      path: `network.operations.${name}.transaction`,
      rule: "the transaction cannot be looked up, because network.chain.block.transactions is not set.",
      fix: [{ [`network.operations.${name}.transaction`]: null }, "describe the transactions of a block"],
    }));

/** Returns a problem for each request that calls a function although the network has no connector. */
const callProblems = (section: Section): ValidationFinding[] =>
  requestsIn(section)
    .filter(([, one]) => one?.call !== undefined && section.connector === undefined)
    .map(([place]) => ({
      path: `network.${place}.call`,
      rule: "no connector provides this function.",
      fix: "Add connector: !file <module> to the network section.",
    }));
