import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Resizable } from "../../schema/actions/membership-api.ts";
import { dataRecordName } from "../../schema/actions/upgrades.ts";
import { deployedKinds } from "../../schema/charts/objects.ts";
import { holdName, replayClaimName } from "../../schema/run/spec.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { replacedOnChange } from "../kubernetes/await.ts";
import { grantInCluster } from "../kubernetes/cluster-role.ts";
import { conductorKey } from "../kubernetes/identity.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import type { NamespaceHandle } from "../kubernetes/namespace.ts";
import { ipRange, type PodTraffic, pods, tcp, toApiServer, toDns } from "../kubernetes/network-policy.ts";
import {
  claimSpec,
  containerPorts,
  httpProbes,
  nodeNameVariable,
  podNameVariable,
  readOnlyMounts,
  resources,
  secretVolume,
  variables,
} from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { conductorName, conductorPort, credentialsPath } from "../names.ts";
import type { NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import { conductorCpu } from "./cpu-requests.ts";
import { type DriverContainer, driverPodOf, driverVolumes, toNetwork } from "./driver-pod.ts";

export interface ConductorArgs {
  /** The name of the experiment, which is used as the instance label. */
  readonly experiment: string;
  readonly namespace: NamespaceHandle;
  readonly target: ClusterTarget;
  /** The network under test. The conductor queries its members for their roles and scales it. */
  readonly network: NetworkHandle;
  /** The number of members. The conductor needs more CPU and memory for large networks. */
  readonly members: number;
  /** The stack's root secret, 32 bytes in hex. */
  readonly rootSecret: pulumi.Output<string>;
  /** True if the conductor collects member logs. @default false */
  readonly keepsLogs?: boolean;
  /** True if the conductor may delete member volumes. @default false */
  readonly wipes?: boolean;
  /** True if the conductor may prevent stopped members from restarting. @default false */
  readonly holds?: boolean;
  /** True if the conductor may keep a single container down, which it does by patching the pod. @default false */
  readonly holdsContainers?: boolean;
  /** True if the conductor may start a rollout, which it does by patching a StatefulSet. @default false */
  readonly rollsOut?: boolean;
  /** True if the conductor may evict pods. @default false */
  readonly evicts?: boolean;
  /** True if the conductor may upgrade members to another version. @default false */
  readonly upgrades?: boolean;
  /** True if the conductor may change the objects of Helm releases. @default false */
  readonly upgradesCharts?: boolean;
  /** True if the conductor proposes upgrades, for which it needs the network's credentials. @default false */
  readonly proposes?: boolean;
  /** True if the conductor may start a pod on an empty volume to replay the history. @default false */
  readonly replays?: boolean;
  /** True if the conductor reads the nodes' zone labels, which requires a ClusterRole. @default false */
  readonly readsNodes?: boolean;
}

const keyPath = "/run/orrery/conductor";
const dataPath = "/data";

/** Returns the labels that select the conductor's pod, for the NetworkPolicies of the pods that it connects to. */
export const conductorSelector = (experiment: string) =>
  selectorOf({ instance: experiment, name: "conductor", component: "conductor" });

/**
 * The controller of a run. It starts the drivers together, injects the faults, and stores the results until they are
 * collected.
 *
 * It creates nine objects: a single-pod Deployment with a volume, its Service and Secret, two NetworkPolicies, and a
 * ServiceAccount that may read, watch, change, delete and exec into the pods of its namespace.
 * Cost: 0.05 cores per 20 members, 192 MiB, and a 1 GiB volume. Beyond 100 members, each hundred adds 0.05 cores and 75
 * MiB.
 *
 * ```ts
 * const args = {experiment: "kv", namespace, target, network, members: 3, rootSecret};
 * const conductor = new Conductor("conductor", args, {provider});
 * conductor.url; // http://conductor.orrery-kv.svc.cluster.local:8070
 * ```
 */
export class Conductor extends pulumi.ComponentResource {
  /** Base URL inside the cluster. */
  readonly url: string;
  /** The key from which run tokens are derived, as a Pulumi secret. */
  readonly key: pulumi.Output<string>;
  /** The name of the conductor's ServiceAccount, so that other components can grant it permissions. */
  readonly account: pulumi.Output<string>;
  /** The scrape target for the conductor's metrics. */
  readonly scrapeTarget: ScrapeTarget;
  /** The resource that must be ready before a run starts. */
  readonly ready: pulumi.Resource;
  readonly #program: Program;

  constructor(name: string, args: ConductorArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:workload:Conductor", name, {}, opts);
    const owner = { instance: args.experiment, name: conductorName, component: "conductor" };
    const program = new Program({ name, owner, namespace: args.namespace, opts: { parent: this } });
    this.#program = program;

    this.url = `http://${conductorName}.${args.namespace.name}.svc.cluster.local:${conductorPort}`;
    this.key = pulumi.secret(args.rootSecret.apply(conductorKey));
    const secret = program.secret("key", conductorName, { "run-key": this.key });
    const account = new k8s.core.v1.ServiceAccount(
      `${name}-account`,
      { metadata: program.metadata(conductorName), automountServiceAccountToken: false },
      { parent: this },
    );
    this.account = account.metadata.name;
    const { resizable } = args.network;
    const rules = [
      ...faultRules,
      ...(resizable === undefined ? [] : scalingRules(resizable)),
      ...(args.wipes === true
        ? [{ apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["get", "delete"] }, dataRecordRule]
        : []),
      ...(args.holds === true
        ? [{ apiGroups: [""], resources: ["configmaps"], resourceNames: [holdName], verbs: ["patch"] }]
        : []),
      ...(args.holdsContainers === true ? [{ apiGroups: [""], resources: ["pods"], verbs: ["patch"] }] : []),
      ...(args.rollsOut === true ? [statefulSetRule] : []),
      ...(args.evicts === true ? [{ apiGroups: [""], resources: ["pods/eviction"], verbs: ["create"] }] : []),
      ...(args.upgrades === true || args.replays === true ? upgradeRules : []),
      ...(args.upgradesCharts === true ? chartRules : []),
      ...(args.replays === true ? [replayRule] : []),
      ...(args.keepsLogs === true ? [{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }] : []),
    ];
    const binding = grantInNamespace(name, program.metadata(conductorName), rules, this.account, { parent: this });
    const nodeRights = args.readsNodes
      ? grantInCluster(
          `${name}-zones`,
          { name: `${args.namespace.name}-zones`, labels: program.labels },
          { apiGroups: [""], resources: ["nodes"], verbs: ["list"] },
          { name: this.account, namespace: args.namespace.created },
          { parent: this },
        )
      : [];
    const volume = new k8s.core.v1.PersistentVolumeClaim(
      `${name}-results`,
      { metadata: program.metadata(`${conductorName}-results`), spec: claimSpec("1Gi", args.target.storageClass) },
      {
        parent: this,
        // Deleting the claim separately would wait for pods that Pulumi may not manage.
        deletedWith: args.namespace.resource,
        ignoreChanges: ["spec.storageClassName"], // Setting the default class explicitly must not replace the claim.
      },
    );
    program.service("service", conductorName, {
      ports: [{ name: "http", port: conductorPort, targetPort: "http" }],
    });
    const { apiServerCidr } = args.target;
    const policy = program.allow("traffic", {
      ingress: [{ from: [pods(driverSelector(args.experiment)), ipRange(apiServerCidr)], ports: tcp(conductorPort) }],
      egress: [toDns, ...toApiServer(args.target)],
    });
    this.allow("to-network", [toNetwork(args.network)]);
    const credentials = args.proposes === true ? args.network.credentials : undefined;
    this.ready = program.deployment(
      "deployment",
      conductorName,
      {
        replicas: 1,
        strategy: { type: "Recreate" }, // Only one pod at a time can use the volume.
        pod: driverPodOf(
          {
            serviceAccountName: this.account,
            automountServiceAccountToken: true,
            terminationGracePeriodSeconds: 5,
            container: container(args, credentials !== undefined),
            volumes: [
              { name: "results", persistentVolumeClaim: { claimName: volume.metadata.name } },
              secretVolume("key", secret.metadata.name),
              ...(credentials === undefined ? [] : [secretVolume("credentials", credentials)]),
              ...driverVolumes(args.network).volumes,
            ],
          },
          args.network,
        ),
      },
      {
        dependsOn: [binding, policy, nodeRights, args.network.connectorPod ? args.network.ready : []].flat(),
        ...replacedOnChange,
      },
    );
    this.scrapeTarget = {
      selector: program.selector,
      service: conductorName,
      portName: "http",
      port: conductorPort,
      path: "/metrics",
    };
    this.registerOutputs({ url: this.url });
  }

  /** Allows additional egress traffic from the conductor's pod. */
  allow(resource: string, egress: PodTraffic["egress"]): void {
    this.#program.allow(resource, { ingress: [], egress });
  }
}

/** Returns the permissions to scale a network and to record its membership. */
const scalingRules = ({ set, record }: Resizable): k8s.types.input.rbac.v1.PolicyRule[] => [
  { apiGroups: ["apps"], resources: ["statefulsets/scale"], resourceNames: [set], verbs: ["get", "patch"] },
  { apiGroups: [""], resources: ["configmaps"], resourceNames: [record], verbs: ["patch"] },
];

const dataRecordRule = {
  apiGroups: [""],
  resources: ["configmaps"],
  resourceNames: [dataRecordName],
  verbs: ["patch"],
};

const statefulSetRule = { apiGroups: ["apps"], resources: ["statefulsets"], verbs: ["get", "patch"] };

/**
 * The permissions to change the pod templates of the namespace's StatefulSets, and to record which versions can no
 * longer read the data.
 */
const upgradeRules: k8s.types.input.rbac.v1.PolicyRule[] = [
  statefulSetRule,
  dataRecordRule,
  { apiGroups: [""], resources: ["pods"], verbs: ["patch"] }, // A new pod waits until its scheduling gate is removed.
  { apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }, // Logs signal a planned stop, and explain a crash.
];

/** A chart can have Roles, which only a subject with `escalate` and `bind` can change freely. */
const chartRules = Object.values(deployedKinds).map(({ apiVersion, resource }) => ({
  apiGroups: [apiVersion.replace(/\/?v1$/, "")],
  resources: [resource],
  verbs: ["get", "create", "update", "delete", ...(resource === "roles" ? ["escalate", "bind"] : [])],
}));

const replayRule: k8s.types.input.rbac.v1.PolicyRule = {
  apiGroups: [""],
  resources: ["persistentvolumeclaims"],
  resourceNames: [replayClaimName],
  verbs: ["get", "create", "patch", "delete"],
};

/** The permissions to watch the namespace's pods and to inject faults into them. */
const faultRules: k8s.types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "watch", "delete"] },
  { apiGroups: [""], resources: ["pods/exec"], verbs: ["create", "get"] }, // Crash faults run a command in the pod.
  { apiGroups: [""], resources: ["pods/resize"], verbs: ["patch"] }, // Slowdown faults lower the CPU limit.
  { apiGroups: [""], resources: ["configmaps"], verbs: ["get"] },
  { apiGroups: [""], resources: ["events"], verbs: ["watch"] }, // Only events show that a probe restarted a container.
];

/** Grants a ServiceAccount permissions in its namespace by creating a Role and a RoleBinding. */
export function grantInNamespace(
  name: string,
  metadata: ReturnType<Program["metadata"]>,
  rules: k8s.types.input.rbac.v1.PolicyRule[],
  account: pulumi.Output<string>,
  opts: pulumi.CustomResourceOptions,
): k8s.rbac.v1.RoleBinding {
  const role = new k8s.rbac.v1.Role(`${name}-role`, { metadata, rules }, opts);
  return new k8s.rbac.v1.RoleBinding(
    `${name}-binding`,
    {
      metadata,
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: role.metadata.name },
      subjects: [{ kind: "ServiceAccount", name: account, namespace: metadata.namespace }],
    },
    opts,
  );
}

/** Returns the labels that select the driver pods. */
export const driverSelector = (experiment: string) =>
  selectorOf({ instance: experiment, name: "driver", component: "workload" });

function conductorResources(members: number) {
  const more = Math.max(0, members - 100);
  return resources(conductorCpu(members), (192 + Math.ceil(0.75 * more)) * 2 ** 20, 1);
}

const container = (
  { target, namespace, members, network }: ConductorArgs,
  hasCredentials: boolean,
): DriverContainer => ({
  name: conductorName,
  image: target.images("driver"),
  args: ["workloads/conductor.ts"],
  env: [
    ...variables({
      ORRERY_DATA_DIR: dataPath,
      ORRERY_RUN_KEY_FILE: `${keyPath}/run-key`,
      ORRERY_NAMESPACE: namespace.name,
      ORRERY_HTTP_PORT: String(conductorPort),
      ...(hasCredentials && { ORRERY_CREDENTIALS: credentialsPath }),
      ...(network.resizable === undefined ? {} : { ORRERY_MEMBERS: JSON.stringify(network.resizable) }),
    }),
    podNameVariable("POD_NAME"),
    nodeNameVariable("NODE_NAME"),
  ],
  ports: containerPorts({ http: conductorPort }),
  resources: conductorResources(members),
  ...httpProbes,
  volumeMounts: [
    { name: "results", mountPath: dataPath },
    ...readOnlyMounts({ key: keyPath, ...(hasCredentials && { credentials: credentialsPath }) }),
    ...driverVolumes(network).volumeMounts,
  ],
});
