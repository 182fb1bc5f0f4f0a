import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { peakMemberCount } from "../../schema/actions/actions.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import { formatBytes } from "../../schema/units.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  httpProbes,
  memberPodOf,
  podNameVariable,
  readOnlyMounts,
  resources,
  secretVolume,
  servicePorts,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { headless } from "../kubernetes/program.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { telemetryVariables, toCollector } from "../telemetry.ts";
import { groupName, httpPort, kvScalingInfo, peerPort, peersDocument, setName } from "./kv-plan.ts";

const identityPath = "/run/orrery/identity";
const peersPath = "/etc/orrery";
const dataPath = "/data";

/**
 * A replicated key-value store: one consensus group that runs OmniPaxos.
 *
 * It creates seven objects, regardless of size: a StatefulSet with a volume per member, its headless Service, the peer
 * list, a ConfigMap for the current membership, the group's identity Secret, a PodDisruptionBudget that keeps a
 * majority available, and a NetworkPolicy.
 * Cost per member: the CPU, memory and storage in the experiment's `network` section.
 *
 * ```ts
 * const network = new KvNetwork("network", {experiment, target, namespace, rootSecret,
 *   callers: [driverLabels]}, {provider: target.provider});
 * network.handle.endpoints.apply((members) => members.map((member) => member.url));
 * ```
 */
export class KvNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"kv">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:kv:KvNetwork", name, {}, opts);
    const { network, actions } = args.experiment;
    const resizable = kvScalingInfo(args.namespace.name);
    const program = networkProgram(name, "kv", args, this);
    const { selector } = program;

    const key = args.rootSecret.apply((root) => groupKey(root, "kv", groupName));
    const identity = program.secret("identity", `${setName}-identity`, { "group-key": pulumi.secret(key) });
    const list = `${setName}-peers`;
    const maxMemberCount = peakMemberCount(network.replicas, actions);
    const before = (args.deployed?.configMaps[list] ?? savedNetworkOf(network)?.manifest.configMaps[list])?.[
      "peers.json"
    ];
    // The peer list contains only public keys.
    const document = pulumi.unsecret(
      key.apply((hex) => peersDocument(resizable, hex, network.replicas, maxMemberCount, before)),
    );
    const peers = program.configMap("peers", list, { "peers.json": document });
    program.configMap("config", resizable.record, {}); // The conductor records the current membership here.
    const ports = { http: httpPort, peer: peerPort };
    const members = program.members("members", setName, {
      service: program.service("service", setName, { ...headless, ports: servicePorts(ports) }),
      replicas: network.replicas,
      isScaled: true,
      volumes: [{ name: dataVolume, size: formatBytes(network.storage), storageClass: args.target.storageClass }],
      pod: memberPodOf(
        {
          terminationGracePeriodSeconds: 5,
          topologySpreadConstraints: spreadOverNodes(selector),
          containers: [memberContainer(args, ports)],
          volumes: [
            secretVolume("identity", identity.metadata.name),
            { name: "peers", configMap: { name: peers.metadata.name } },
          ],
        },
        args.target,
      ),
    });
    program.disruptionBudget("quorum", setName, { minAvailable: "51%" }); // Rounded up, 51% is a majority for any size.
    program.allow("traffic", {
      ingress: [
        { from: [pods(selector)], ports: tcp(peerPort) },
        { from: args.callers.map(pods), ports: tcp(httpPort) },
        // The API server's service proxy, and health probes.
        { from: [ipRange(args.target.apiServerCidr)], ports: tcp(httpPort) },
      ],
      egress: [toDns, { to: [pods(selector)], ports: tcp(peerPort) }, ...toCollector(args.telemetry)],
    });

    this.handle = {
      system: "kv",
      namespace: args.namespace.created,
      endpoints: pulumi.output(resizable.endpoints.slice(0, network.replicas)),
      resizable,
      podSelector: selector,
      servicePorts: [httpPort],
      scrapeTargets: [{ selector: selector, service: setName, portName: "http", port: httpPort, path: "/metrics" }],
      ready: [members],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}

function memberContainer(
  { experiment: { network }, target, telemetry }: NetworkArgs<"kv">,
  ports: Readonly<Record<string, number>>,
): k8s.types.input.core.v1.Container {
  return containerOf({
    name: "kv",
    image: network.image ?? target.images("kv"),
    env: [
      podNameVariable("KV_POD_NAME"),
      ...variables({
        KV_DATA_DIR: dataPath,
        KV_PEERS_FILE: `${peersPath}/peers.json`,
        KV_GROUP_KEY_FILE: `${identityPath}/group-key`,
        KV_ELECTION_TIMEOUT_MS: String(Math.round(network.electionTimeout)),
        KV_SNAPSHOT_EVERY: String(network.snapshotEvery),
        KV_MEMORY: String(network.memory),
        KV_STORAGE: String(network.storage),
        KV_HTTP_ADDR: `0.0.0.0:${httpPort}`,
        KV_PEER_ADDR: `0.0.0.0:${peerPort}`,
      }),
      ...telemetryVariables(telemetry, "orrery-kv"),
    ],
    ports: containerPorts(ports),
    resources: resources(network.cpu, network.memory),
    ...httpProbes,
    volumeMounts: [
      { name: dataVolume, mountPath: dataPath },
      ...readOnlyMounts({ identity: identityPath, peers: peersPath }),
    ],
  });
}
