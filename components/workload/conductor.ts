import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Resizable } from "../../schema/actions/membership-api.ts";
import { dataRecordName } from "../../schema/actions/upgrades.ts";
import { holdName } from "../../schema/run/spec.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { replacedOnChange } from "../kubernetes/await.ts";
import { grantInCluster } from "../kubernetes/cluster-role.ts";
import { conductorKey } from "../kubernetes/identity.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import type { NamespaceHandle } from "../kubernetes/namespace.ts";
import { addresses, type PodTraffic, pods, tcp, toApiServer, toDns } from "../kubernetes/network-policy.ts";
import {
  claimSpec,
  containerOf,
  containerPorts,
  httpProbes,
  nodeNameVariable,
  podNameVariable,
  podOf,
  readOnly,
  resources,
  secretVolume,
  variables,
} from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { conductorName, conductorPort } from "../names.ts";
import type { NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import { driverFiles } from "./packaged-connector.ts";

export interface ConductorArgs {
  /** Experiment it serves; its name is the instance label. */
  readonly experiment: string;
  readonly namespace: NamespaceHandle;
  readonly target: ClusterTarget;
  /** Network whose members it talks to: it asks them for their roles, and changes how many there are. */
  readonly network: NetworkHandle;
  /** Number of members: it needs more CPU and memory to watch many. */
  readonly members: number;
  /** The stack's root secret, 32 bytes in hex. */
  readonly rootSecret: pulumi.Output<string>;
  /** It keeps what members write. @default false */
  readonly keepsLogs?: boolean;
  /** It deletes members' volumes. @default false */
  readonly wipes?: boolean;
  /** It keeps members down. @default false */
  readonly holds?: boolean;
  /** It gives members another version. @default false */
  readonly upgrades?: boolean;
  /** It reads the zone labels of the nodes, which needs a ClusterRole. @default false */
  readonly readsNodes?: boolean;
}

const keyPath = "/run/orrery/conductor";
const dataPath = "/data";

/** Labels of the conductor's pod, for the policies of what it talks to. */
export const conductorSelector = (experiment: string) =>
  selectorOf({ instance: experiment, name: "conductor", component: "conductor" });

/**
 * The one program that acts at run time: it holds the drivers' barrier, carries out faults, and keeps results until
 * they are collected.
 *
 * It creates: a Deployment of one pod with a volume, its Service and Secret, a ServiceAccount that may read, watch,
 * change and delete pods of its own namespace and run commands in them, and two NetworkPolicies. Nine objects. Cost: 0.05
 * cores for each 20 members, 192 MiB, a volume of 1 GiB. Beyond 100 members, each hundred adds 0.05 cores and 75 MiB.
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
  /** Key that run tokens are made with; secret. */
  readonly key: pulumi.Output<string>;
  /** Its account, for rights that others want it to have. */
  readonly account: pulumi.Output<string>;
  /** Its own metrics. */
  readonly scrapeTarget: ScrapeTarget;
  /** Resource that has to serve before a run starts. */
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
    const { podSelector, servicePorts, resizable } = args.network;
    const rules = [
      ...faultRules,
      ...(resizable === undefined ? [] : scalingRules(resizable)),
      ...(args.wipes === true
        ? [{ apiGroups: [""], resources: ["persistentvolumeclaims"], verbs: ["get", "delete"] }]
        : []),
      ...(args.holds === true
        ? [{ apiGroups: [""], resources: ["configmaps"], resourceNames: [holdName], verbs: ["patch"] }]
        : []),
      ...(args.upgrades === true ? upgradeRules : []),
      ...(args.keepsLogs === true ? [{ apiGroups: [""], resources: ["pods/log"], verbs: ["get"] }] : []),
    ];
    const binding = grant(name, program.metadata(conductorName), rules, this.account, { parent: this });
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
        deletedWith: args.namespace.resource, // a claim alone would wait for pods that Pulumi may not know of
        ignoreChanges: ["spec.storageClassName"], // naming the default class must not replace it
      },
    );
    program.service("service", conductorName, {
      ports: [{ name: "http", port: conductorPort, targetPort: "http" }],
    });
    const { apiServerCidr } = args.target;
    const policy = program.allow("traffic", {
      ingress: [{ from: [pods(driverSelector(args.experiment)), addresses(apiServerCidr)], ports: tcp(conductorPort) }],
      egress: [toDns, ...toApiServer(args.target)],
    });
    this.allow("to-network", [{ to: [pods(podSelector)], ports: tcp(...servicePorts) }]);
    this.ready = program.deployment(
      "deployment",
      conductorName,
      {
        replicas: 1,
        strategy: { type: "Recreate" }, // its volume belongs to one pod at a time
        pod: podOf({
          serviceAccountName: this.account,
          automountServiceAccountToken: true,
          terminationGracePeriodSeconds: 5,
          containers: [container(args)],
          volumes: [
            { name: "results", persistentVolumeClaim: { claimName: volume.metadata.name } },
            secretVolume("key", secret.metadata.name),
            ...driverFiles(args.network).volumes,
          ],
        }),
      },
      { dependsOn: [binding, policy, nodeRights].flat(), ...replacedOnChange },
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

  /** Allows the conductor's pod to send more. */
  allow(resource: string, egress: PodTraffic["egress"]): void {
    this.#program.allow(resource, { ingress: [], egress });
  }
}

/** Rights to change the number of a network's pods, and to write down who its members are. */
const scalingRules = ({ set, record }: Resizable): k8s.types.input.rbac.v1.PolicyRule[] => [
  { apiGroups: ["apps"], resources: ["statefulsets/scale"], resourceNames: [set], verbs: ["get", "patch"] },
  { apiGroups: [""], resources: ["configmaps"], resourceNames: [record], verbs: ["patch"] },
];

/** Rights to change the pod templates of the namespace's StatefulSets, and to record which versions its data has outgrown. */
const upgradeRules: k8s.types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: ["apps"], resources: ["statefulsets"], verbs: ["get", "patch"] },
  { apiGroups: [""], resources: ["configmaps"], resourceNames: [dataRecordName], verbs: ["patch"] },
];

/** Rights to see the pods of the namespace, to delete them, and to do to them what faults do. */
const faultRules: k8s.types.input.rbac.v1.PolicyRule[] = [
  { apiGroups: [""], resources: ["pods"], verbs: ["get", "list", "watch", "delete"] },
  { apiGroups: [""], resources: ["pods/exec"], verbs: ["create", "get"] }, // a crash is a command in the pod
  { apiGroups: [""], resources: ["pods/resize"], verbs: ["patch"] }, // members are slowed by their CPU limit
  { apiGroups: [""], resources: ["configmaps"], verbs: ["get"] },
];

/** Gives an account of the namespace rights in it: a Role and its RoleBinding. */
export function grant(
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

/** Labels of the driver pods. */
export const driverSelector = (experiment: string) =>
  selectorOf({ instance: experiment, name: "driver", component: "workload" });

function conductorResources(members: number) {
  const few = Math.min(members, 100);
  const more = Math.max(0, members - 100);
  return resources(0.05 * (Math.ceil(few / 20) + Math.ceil(more / 100)), (192 + Math.ceil(0.75 * more)) * 2 ** 20, 1);
}

const container = ({ target, namespace, members, network }: ConductorArgs): k8s.types.input.core.v1.Container =>
  containerOf({
    name: conductorName,
    image: target.images("driver"),
    args: ["workloads/conductor.ts"],
    env: [
      ...variables({
        ORRERY_DATA_DIR: dataPath,
        ORRERY_RUN_KEY_FILE: `${keyPath}/run-key`,
        ORRERY_NAMESPACE: namespace.name,
        ORRERY_HTTP_PORT: String(conductorPort),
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
      ...readOnly({ key: keyPath }),
      ...driverFiles(network).volumeMounts,
    ],
  });
