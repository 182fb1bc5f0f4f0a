import { BlockList } from "node:net";
import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { validatorFields } from "../../schema/network/validators.ts";
import {
  hasBootnode,
  type QuorumSection,
  quorumSize,
  usesTessera,
  validatorCount,
} from "../../schema/systems/quorum-network.ts";
import { validatorsIn } from "../../schema/systems/quorum-twins.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import { nothingDeployed } from "../kubernetes/deployed.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { ipRange, pods, tcp, toDns, udp } from "../kubernetes/network-policy.ts";
import { servicePorts } from "../kubernetes/pod.ts";
import { headless } from "../kubernetes/program.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { bootnodeSelector, createBootnode } from "./bootnode.ts";
import { buildGroupKeys, deterministicRoot } from "./keys.ts";
import { createNodes } from "./nodes.ts";
import {
  buildNetworkFiles,
  chainHashOf,
  enodeOf,
  findDeployedChainHash,
  genesisName,
  managerUrl,
  membersOf,
  networkConfigMapName,
  nodeService,
  ports,
  type QuorumNetworkFiles,
  setName,
} from "./quorum-plan.ts";
import { createRacecourse } from "./racecourse.ts";
import type { QuorumScope } from "./scope.ts";
import { tesseraDocument } from "./tessera.ts";

/**
 * An Ethereum network: consensus nodes, a bootnode and optional private transaction managers.
 *
 * It creates about twenty objects, regardless of size: a StatefulSet with a volume per node, its headless Service, a
 * Service for all nodes, ConfigMaps with the network files and the genesis block, Secrets for nodes, managers and
 * drivers, a PodDisruptionBudget that keeps a quorum of validators, a NetworkPolicy, and the objects of the bootnode
 * and the web app.
 * Cost per node: the CPU, memory and storage in the experiment's `network` section. Private transactions add 50m CPU
 * and 160Mi per node (512Mi with Tessera). The bootnode needs 20m and 64Mi.
 *
 * ```ts
 * const network = new QuorumNetwork("network", {experiment, target, namespace, rootSecret,
 *   callers: [driverLabels]}, {provider: target.provider});
 * network.handle.endpoints.apply((members) => members.map((member) => member.url));
 * ```
 */
export class QuorumNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"quorum">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:quorum:QuorumNetwork", name, {}, opts);
    const nodes = networkProgram(name, "quorum", args, this);
    checkServiceAddresses(name, args);
    const { network } = args.experiment;
    const members = membersOf(network, args.namespace.name);
    const tessera = usesTessera(network, args.target.pullsImages);
    const scope: QuorumScope = { name, args, network, members, keys: keysOf(args), nodes, tessera, parent: this };
    const documents = pulumi.output(scope.keys).apply((keys) => buildNetworkFiles(network, args.namespace.name, keys));

    const secret = (kind: string, values: Record<string, pulumi.Input<string>>) =>
      nodes.secret(kind, `${setName}-${kind}`, pulumi.secret(values));
    const identity = secret("identity", { "group-key": scope.keys.node });
    const managerIdentity =
      network.privacy === "none" ? undefined : secret("ptm-identity", { "group-key": scope.keys.ptm });
    const accounts = { "accounts-key": scope.keys.account, accounts: String(network.accounts) };
    const credentials = secret("credentials", accounts);
    const document = createNetworkConfigMap(scope, documents);
    const genesis = createGenesis(scope, documents);
    const service = createServices(scope);
    if (hasBootnode(network)) createBootnode(scope);
    const sets = createNodes(scope, { identity, managerIdentity, network: document, genesis, service });
    // The budget uses `maxUnavailable`, because `minAvailable` would count observers, which do not contribute to the
    // quorum.
    const validators = validatorCount(network);
    nodes.disruptionBudget("quorum", setName, {
      maxUnavailable: validators - quorumSize(network.consensus, validators),
    });
    allowTraffic(scope);
    const pages = network.racecourse === undefined ? [] : [createRacecourse(scope, network.racecourse)];

    this.handle = {
      system: "quorum",
      namespace: args.namespace.created,
      // The endpoints contain only public keys.
      endpoints: pulumi.unsecret(documents).apply((publicFiles) => endpointsOf(network, publicFiles)),
      podSelector: nodes.selector,
      credentials: credentials.metadata.name,
      servicePorts: [ports.rpc, ports.ws, ...(managerIdentity === undefined ? [] : [ports.ptmClient])],
      scrapeTargets: [
        {
          selector: nodes.selector,
          service: setName,
          portName: "metrics",
          port: ports.metrics,
          path: "/debug/metrics/prometheus",
        },
      ],
      exposed: pages.map(({ exposed }) => exposed),
      ready: [...sets, ...pages.map(({ deployment }) => deployment)],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}

/**
 * Checks that fixed Service addresses are in the cluster's Service range. Kubernetes would reject them too, but only
 * after most of the network is deployed.
 */
function checkServiceAddresses(name: string, { experiment: { network }, target }: NetworkArgs<"quorum">): void {
  const [range = "", bits] = target.serviceCidr.split("/");
  const services = new BlockList();
  services.addSubnet(range, Number(bits), range.includes(":") ? "ipv6" : "ipv4");
  for (const [key, address] of Object.entries(network.addresses)) {
    if (address === undefined || services.check(address)) continue;
    const rule = `Services of this cluster have addresses in ${target.serviceCidr}.`;
    throw new ConfigError(
      name,
      `network.addresses.${key}`,
      address,
      rule,
      "Choose an address in this range, or remove the field.",
    );
  }
}

function keysOf({ experiment: { network, seed }, rootSecret }: NetworkArgs<"quorum">): QuorumScope["keys"] {
  const root = network.deterministic ? pulumi.secret(deterministicRoot(seed)) : rootSecret;
  return buildGroupKeys((group) => pulumi.secret(root.apply((secret) => groupKey(secret, "quorum", group))));
}

const endpointsOf = (network: QuorumSection, { members }: QuorumNetworkFiles) =>
  members.map((member) => ({
    group: member.validator ? "validator" : "observer",
    ordinal: member.ordinal,
    pod: member.pod,
    url: `http://${member.host}:${ports.rpc}`,
    ...validatorFields(member.ordinal, validatorsIn(network)),
    attributes: {
      ws: `ws://${member.host}:${ports.ws}`,
      address: member.address,
      enode: enodeOf(network.consensus, member),
      consensus: network.consensus,
      ...(network.privacy !== "none" && {
        ptm: Buffer.from(member.managerKey, "hex").toString("base64"),
        ptmUrl: `http://${member.host}:${ports.ptmClient}`,
      }),
    },
  }));

/**
 * Creates the ConfigMap with the network files. It has a fixed name and is updated in place. Nodes reload it, so adding
 * nodes restarts no pods.
 */
function createNetworkConfigMap(
  { network, members, nodes, tessera }: QuorumScope,
  documents: pulumi.Output<QuorumNetworkFiles>,
): k8s.core.v1.ConfigMap {
  const publicFiles = pulumi.unsecret(documents); // The files contain only public keys.
  return nodes.configMap("document", networkConfigMapName, {
    "network.json": publicFiles.network,
    ...(network.privacy === "none" ? {} : { "ptm.json": publicFiles.managers }),
    ...(tessera ? { "tessera.json": tesseraDocument(members.map(managerUrl)) } : {}),
  });
}

/**
 * Creates the genesis ConfigMap. It is never updated, because nodes that join later need the same genesis block. A
 * different chain gets a different name.
 */
function createGenesis(
  { args, nodes }: QuorumScope,
  documents: pulumi.Output<QuorumNetworkFiles>,
): k8s.core.v1.ConfigMap {
  const { experiment, deployed = nothingDeployed } = args;
  const { network, seed } = experiment;
  const chain = findDeployedChainHash(deployed, network, seed) ?? chainHashOf(network, seed);
  const publicFiles = pulumi.unsecret(documents); // The genesis files contain only public addresses.
  const data = { "genesis.json": publicFiles.genesis, "origin.json": publicFiles.origin };
  return nodes.configMap(`genesis-${chain}`, genesisName(chain), data, { ignoreChanges: ["data"] });
}

/**
 * Creates a Service that balances across all ready nodes, and returns the headless Service that gives each node a DNS
 * name.
 */
function createServices({ network, nodes }: QuorumScope): k8s.core.v1.Service {
  const { rpc, ws, p2p, metrics, agent } = ports;
  const address = network.addresses.nodes;
  nodes.service("node-service", nodeService, {
    ...(address === undefined ? {} : { clusterIP: address }),
    ports: servicePorts({ rpc, ws, p2p }),
  });
  return nodes.service("service", setName, { ...headless, ports: servicePorts({ rpc, ws, p2p, metrics, agent }) });
}

function allowTraffic({ args, network, nodes }: QuorumScope): void {
  const managed = network.privacy !== "none";
  const amongNodes = [
    ...tcp(ports.p2p, ports.rpc, ...(network.consensus === "raft" ? [ports.raft] : [])),
    ...(managed ? tcp(ports.ptmPeer) : []),
    ...udp(ports.p2p),
  ];
  const bootnodes = hasBootnode(network) ? [pods(bootnodeSelector(args.experiment.name))] : [];
  nodes.allow("traffic", {
    ingress: [
      { from: [pods(nodes.selector)], ports: amongNodes },
      { from: args.callers.map(pods), ports: tcp(ports.rpc, ports.ws, ...(managed ? [ports.ptmClient] : [])) },
      ...bootnodes.map((bootnode) => ({ from: [bootnode], ports: udp(ports.p2p) })),
      {
        from: [ipRange(args.target.apiServerCidr)], // The API server's service proxy, and health probes.
        ports: tcp(ports.agent, ports.rpc, ...(managed ? [ports.ptmClient] : [])),
      },
    ],
    egress: [
      toDns,
      { to: [pods(nodes.selector)], ports: amongNodes },
      ...bootnodes.map((bootnode) => ({ to: [bootnode], ports: udp(ports.discovery) })),
    ],
  });
}
