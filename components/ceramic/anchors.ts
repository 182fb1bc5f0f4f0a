import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  type CeramicSection,
  deploysAnchorService,
  usesUpstreamAnchorService,
} from "../../schema/systems/ceramic-network.ts";
import { formatBytes } from "../../schema/units.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { ipRange, type PodTraffic, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  podOf,
  readOnlyMounts,
  secretVariable,
  servicePorts,
} from "../kubernetes/pod.ts";
import { networkProgram } from "../network-program.ts";
import { type AnchorProgram, anchorServiceProgram } from "./ceramic-anchor-service.ts";
import { derivePassword } from "./identity.ts";
import { resourcesOrDefaults } from "./pod.ts";
import { anchorSelector } from "./policies.ts";
import type { CeramicScope } from "./scope.ts";
import { anchorService } from "./settings.ts";

/** The chain ID and network ID of ganache. js-ceramic expects this ID on local networks. */
const chainId = "1337";
const mebi = 2 ** 20;
/**
 * A script that is preloaded into ganache to redact the wallet key. Ganache logs its account keys and has no option to
 * disable that.
 */
const redactKeyScript = `const print = console.log;
const hidden = (text) => String(text).split(process.env.WALLET_KEY).join("(hidden)");
console.log = (...texts) => print(...texts.map(hidden));
`;

/** The anchor service or the blockchain. Each has one pod, a volume and a Service with the same name. */
interface AnchorPart extends AnchorProgram {
  readonly name: string;
  readonly port: number;
  readonly callers: readonly Readonly<Record<string, string>>[];
  readonly egress: PodTraffic["egress"];
  readonly after: readonly pulumi.Resource[];
}

/**
 * Creates the anchor service and the blockchain of a local network. Creates nothing if the network does not host them
 * itself.
 *
 * @returns the resources that peers must wait for, because a peer exits immediately if it cannot reach them
 */
export function createAnchors(scope: CeramicScope): pulumi.Resource[] {
  const { args, peers } = scope;
  const { experiment, target } = args;
  const { network } = experiment;
  if (!deploysAnchorService(network)) return [];
  const upstream = usesUpstreamAnchorService(network, target.pullsImages);
  const { cas, casPort, chain, chainPort } = anchorService;
  const key = pulumi.secret(args.rootSecret.apply((root) => groupKey(root, "ceramic", "wallet")));
  const wallet = peers.secret("wallet", "ganache-wallet", {
    key,
    ...(upstream ? { password: key.apply((hex) => derivePassword(hex, "cas")) } : {}),
  });
  const preload = peers.configMap("preload", "ganache-preload", { "hide-key.js": redactKeyScript });
  const chainSet = createAnchorPart(scope, {
    name: chain,
    image: "ganache",
    port: chainPort,
    probe: { tcpSocket: { port: "http" } },
    args: [
      "--server.host",
      "0.0.0.0",
      "--server.port",
      String(chainPort),
      "--chain.chainId",
      chainId,
      "--chain.networkId",
      chainId,
      "--database.dbPath",
      "/data/chain",
      "--wallet.accounts",
      `0x$(WALLET_KEY),${10n ** 24n}`,
      // The anchor service waits for confirmation blocks after each transaction.
      ...(upstream ? ["--miner.blockTime", "1"] : []),
    ],
    env: [
      secretVariable("WALLET_KEY", wallet.metadata.name, "key"),
      { name: "NODE_OPTIONS", value: "--require /preload/hide-key.js" },
    ],
    volumes: [{ name: "preload", configMap: { name: preload.metadata.name } }],
    reads: { preload: "/preload" },
    dataPath: "/data",
    memory: 384 * mebi,
    callers: [peers.selector, anchorSelector(experiment.name, cas)],
    egress: [],
    after: [],
  });
  const chainUrl = `http://${chain}:${chainPort}`;
  const casSet = createAnchorPart(scope, {
    ...(upstream ? anchorServiceProgram(scope, chainUrl, wallet.metadata.name) : anchorStubProgram(network, chainUrl)),
    name: cas,
    port: casPort,
    callers: [peers.selector],
    egress: [toDns, { to: [pods(anchorSelector(experiment.name, chain))], ports: tcp(chainPort) }],
    after: [chainSet],
  });
  return [chainSet, casSet];
}

/** Returns the container settings of nodes/cas, the stub for ceramic-anchor-service. */
const anchorStubProgram = ({ cas }: CeramicSection, chainUrl: string): AnchorProgram => ({
  image: "cas",
  probe: { httpGet: { path: "/api/v0/healthcheck", port: "http" } },
  args: [],
  env: [
    { name: "CAS_BATCH_LINGER_MS", value: String(cas.batchLinger * 1_000) },
    { name: "CAS_DATA_DIR", value: "/data" },
    { name: "CAS_PORT", value: String(anchorService.casPort) },
    { name: "ETH_RPC_URL", value: chainUrl },
  ],
  dataPath: "/data",
  memory: 192 * mebi,
});

function createAnchorPart({ name, args, parent }: CeramicScope, part: AnchorPart): k8s.apps.v1.StatefulSet {
  const { experiment, target } = args;
  const program = networkProgram(`${name}-${part.name}`, part.name, args, parent);
  program.allow("traffic", {
    ingress: [
      { from: part.callers.map(pods), ports: tcp(part.port) },
      { from: [ipRange(target.apiServerCidr)], ports: tcp(part.port) }, // Health probes.
    ],
    egress: part.egress,
  });
  const pod = podOf({
    terminationGracePeriodSeconds: part.graceSeconds ?? 5,
    ...(part.sidecars === undefined ? {} : { initContainers: part.sidecars }),
    containers: [anchorContainer(target.images(part.image), part, experiment.network.devMode)],
    volumes: [{ name: "tmp", emptyDir: { sizeLimit: "64Mi" } }, ...(part.volumes ?? [])],
  });
  const service = program.service("service", part.name, { ports: servicePorts({ http: part.port }) });
  const volumes = [{ name: dataVolume, size: formatBytes(1024 * mebi), storageClass: target.storageClass }];
  return program.single("", part.name, { service, pod, volumes }, { dependsOn: [...part.after] });
}

function anchorContainer(
  image: pulumi.Input<string>,
  part: AnchorPart,
  devMode: boolean,
): k8s.types.input.core.v1.Container {
  return containerOf({
    name: part.name,
    image,
    ...(part.args.length === 0 ? {} : { args: [...part.args] }),
    env: part.env,
    ports: containerPorts({ http: part.port }),
    resources: resourcesOrDefaults({}, { cpu: 0.1, memory: part.memory }, devMode),
    readinessProbe: { ...part.probe, periodSeconds: 2, timeoutSeconds: 5 },
    // Startup is slow with little CPU.
    startupProbe: { ...part.probe, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 },
    livenessProbe: { ...part.probe, periodSeconds: 30, timeoutSeconds: 30 },
    volumeMounts: [
      ...(part.dataPath === undefined ? [] : [{ name: dataVolume, mountPath: part.dataPath }]),
      { name: "tmp", mountPath: "/tmp" },
      ...readOnlyMounts(part.reads ?? {}),
    ],
  });
}
