import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { formatBytes } from "../../schema/units.ts";
import { groupKey } from "../kubernetes/identity.ts";
import { ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  httpProbes,
  memberPodOf,
  nodeNameVariable,
  podNameVariable,
  podOf,
  readinessPeriod,
  readOnlyMounts,
  resources,
  secretVariable,
  secretVolume,
  servicePorts,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { postgresContainer, postgresPort } from "../kubernetes/postgres.ts";
import { headless } from "../kubernetes/program.ts";
import type { NetworkArgs, NetworkHandle } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { dhtBootstrapName, dhtDatabaseName, dhtServiceName, fleetSetName, membersOf, ports } from "./dht-plan.ts";

type Fleet = NetworkArgs<"dht">["experiment"]["network"]["fleets"][number];

const keyPath = "/run/orrery/identity";
const mebi = 2 ** 20;
/** The minimum memory for js-libp2p members, which use about 140 MB. */
const minJsMemoryBytes = 192 * mebi;

/**
 * A Kademlia DHT over libp2p: fleets of members in one network, a bootstrap node, and a database that records the
 * members and the measurements.
 *
 * It creates a StatefulSet for each fleet, for the bootstrap node and for PostgreSQL (with a volume), their headless
 * Services, a PodDisruptionBudget for each fleet, the identity Secret, a Secret with the database URL for drivers, and
 * NetworkPolicies.
 * Cost: per member, the CPU and memory in the experiment's `network` section; 0.1 cores and 256 MiB for the database.
 *
 * ```ts
 * const network = new DhtNetwork("network", {experiment, target, namespace, rootSecret, callers: [driverLabels],
 *   telemetry: undefined}, {provider: target.provider});
 * ```
 */
export class DhtNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"dht">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:dht:DhtNetwork", name, {}, opts);
    const { experiment, namespace, target, rootSecret, callers } = args;
    const { network } = experiment;
    const members = networkProgram(name, "dht", args, this);
    const bootstrapProgram = networkProgram(`${name}-bootstrap`, dhtBootstrapName, args, this);
    const store = networkProgram(`${name}-database`, dhtDatabaseName, args, this);

    const key = (group: string) => pulumi.secret(rootSecret.apply((root) => groupKey(root, "dht", group)));
    const identity = members.secret("identity", "dht-identity", { "group-key": key("member") });
    const password = key("database");
    const host = `${dhtDatabaseName}.${namespace.name}.svc.cluster.local`;
    const credentials = store.secret("credentials", `${dhtDatabaseName}-credentials`, {
      password,
      url: pulumi.interpolate`postgres://parsec:${password}@${host}:${postgresPort}/parsec`,
    });
    const parts: MemberParts = { args, identity, credentials, host };

    const headlessPorts = { ...headless, ports: servicePorts(ports) };
    const memberService = members.service("service", dhtServiceName, headlessPorts);
    const sets = network.fleets.map((fleet) => {
      const fleetProgram = members.only({ "orrery.dev/fleet": fleet.name });
      const pod = memberPod(parts, fleet, fleetProgram.selector);
      if (fleet.count > 1)
        fleetProgram.disruptionBudget(`${fleet.name}-budget`, fleetSetName(fleet.name), { maxUnavailable: 1 });
      return fleetProgram.members(fleet.name, fleetSetName(fleet.name), {
        service: memberService,
        replicas: fleet.count,
        pod,
      });
    });
    const bootstrapService = bootstrapProgram.service("service", dhtBootstrapName, headlessPorts);
    const pod = memberPod(parts, undefined, bootstrapProgram.selector);
    const bootstrapSet = bootstrapProgram.single("node", dhtBootstrapName, { service: bootstrapService, pod });
    const storage = store.single("store", dhtDatabaseName, {
      service: store.service("service", dhtDatabaseName, {
        ...headless,
        ports: servicePorts({ postgres: postgresPort }),
      }),
      pod: databasePod(args, credentials.metadata.name),
      volumes: [{ name: dataVolume, size: formatBytes(network.storage), storageClass: target.storageClass }],
    });

    const peers = [pods(members.selector), pods(bootstrapProgram.selector)];
    for (const nodes of [members, bootstrapProgram]) {
      nodes.allow("traffic", {
        ingress: [
          { from: peers, ports: tcp(ports.peer) },
          { from: callers.map(pods), ports: tcp(ports.http) },
          // The API server's service proxy, and health probes.
          { from: [ipRange(target.apiServerCidr)], ports: tcp(ports.http) },
        ],
        egress: [
          toDns,
          { to: peers, ports: tcp(ports.peer) },
          { to: [pods(store.selector)], ports: tcp(postgresPort) },
        ],
      });
    }
    store.allow("traffic", {
      ingress: [{ from: [...peers, ...callers.map(pods)], ports: tcp(postgresPort) }],
      egress: [],
    });

    this.handle = {
      system: "dht",
      namespace: namespace.created,
      endpoints: pulumi.output(membersOf(network, namespace.name)),
      podSelector: members.selector,
      credentials: credentials.metadata.name,
      servicePorts: [ports.http],
      database: { selector: store.selector, port: postgresPort },
      scrapeTargets: [
        { selector: members.selector, service: dhtServiceName, portName: "http", port: ports.http, path: "/metrics" },
      ],
      ready: [...sets, bootstrapSet, storage],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}

interface MemberParts {
  readonly args: NetworkArgs<"dht">;
  readonly identity: k8s.core.v1.Secret;
  readonly credentials: k8s.core.v1.Secret;
  /** The host name of the database. */
  readonly host: string;
}

/** Returns the pod spec of a fleet member, or of the bootstrap node if `fleet` is undefined. */
function memberPod(
  { args, identity, credentials, host }: MemberParts,
  fleet: Fleet | undefined,
  selector: Readonly<Record<string, string>>,
): k8s.types.input.core.v1.PodSpec {
  const { experiment, namespace, target } = args;
  const { network } = experiment;
  const isJs = fleet?.client === "js";
  const memory = isJs ? Math.max(network.memory, minJsMemoryBytes) : network.memory;
  const member = containerOf({
    name: "dht",
    image: isJs ? target.images("dht-js") : (network.image ?? target.images("dht")),
    env: [
      podNameVariable("DHT_POD_NAME"),
      { name: "DHT_POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      nodeNameVariable("AWS_REGION"), // Pods cannot read their region, so the node name serves as one.
      ...variables({
        DHT_GROUP_KEY_FILE: `${keyPath}/group-key`,
        DHT_PROTOCOL_PREFIX: `/orrery/${experiment.name}`,
        DHT_BUCKET_SIZE: String(network.bucketSize),
        DHT_CONCURRENCY: String(network.concurrency),
        DHT_HTTP_PORT: String(ports.http),
        DHT_PEER_PORT: String(ports.peer),
        DHT_CPU: String(network.cpu),
        DHT_MEMORY: String(memory),
        ...(isJs ? {} : { GOMEMLIMIT: String(Math.floor(memory * 0.8)) }),
        ...(fleet === undefined
          ? { DHT_FLEET: "bootstrap", DHT_READY_PEERS: "0" }
          : {
              DHT_FLEET: fleet.name,
              DHT_CLIENT: fleet.client,
              DHT_BOOTSTRAP: `${dhtBootstrapName}-0@${dhtBootstrapName}.${namespace.name}.svc.cluster.local:${ports.peer}`,
              PARSEC_DATABASE_HOST: host,
              PARSEC_DATABASE_PORT: String(postgresPort),
              PARSEC_DATABASE_NAME: "parsec",
              PARSEC_DATABASE_USER: "parsec",
            }),
      }),
      ...(fleet === undefined
        ? []
        : [secretVariable("PARSEC_DATABASE_PASSWORD", credentials.metadata.name, "password")]),
    ],
    ports: containerPorts(ports),
    resources: resources(network.cpu, memory, Math.max(1, network.cpu)),
    ...httpProbes,
    readinessProbe: { ...httpProbes.readinessProbe, periodSeconds: readinessPeriod(fleet?.count ?? 1) },
    volumeMounts: readOnlyMounts({ identity: keyPath }),
  });
  return memberPodOf(
    {
      terminationGracePeriodSeconds: 10,
      topologySpreadConstraints: spreadOverNodes(selector),
      containers: [member],
      volumes: [secretVolume("identity", identity.metadata.name)],
    },
    target,
  );
}

function databasePod({ target }: NetworkArgs<"dht">, credentials: pulumi.Input<string>) {
  return podOf({
    terminationGracePeriodSeconds: 30,
    containers: [
      postgresContainer({
        image: target.images("postgres"),
        database: "parsec",
        password: secretVariable("POSTGRES_PASSWORD", credentials, "password"),
        resources: resources(0.1, 256 * mebi, 1),
        volume: dataVolume,
      }),
    ],
    volumes: [
      { name: "postgres-run", emptyDir: { sizeLimit: "1Mi" } },
      { name: "tmp", emptyDir: { sizeLimit: "64Mi" } },
    ],
  });
}
