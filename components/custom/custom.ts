import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import type { ExperimentOf } from "../../schema/experiment.ts";
import type { PlannedUpgrade } from "../../schema/run/spec.ts";
import { type FileContent, isExecutableContent } from "../../schema/systems/custom-files.ts";
import { cpuLimitOf, podVariables, portOf, secretsOf } from "../../schema/systems/custom-pods.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { copySecret } from "../kubernetes/copy-secret.ts";
import { ipRange, pods, tcp, toDns, udp } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  memberPodOf,
  podNameVariable,
  readinessPeriod,
  resources,
  restrictedPod,
  secretVariable,
  servicePorts,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { headless, type Program } from "../kubernetes/program.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { ProgramPlace } from "../network-component.ts";
import type { NetworkArgs, NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import { networkProgram } from "../network-program.ts";
import { type CustomNetworkSection, endpointsOf, type GroupPlan, planGroups, planSetup } from "./custom-plan.ts";
import { extractLongValues, longValuesConfigMapName, longValueVariables } from "./long-values.ts";
import { createSetup, type GroupPod, ordinalVariable, startedConfigMapName, withStartContainer } from "./setup.ts";

/**
 * A network whose members run a user-supplied image, with optional groups of supporting pods.
 *
 * It creates a NetworkPolicy and, for each group, a StatefulSet, a headless Service, a PodDisruptionBudget, and a
 * ConfigMap if the group has files. With `setup`, it also creates a Job that runs the setup command.
 * Cost per pod: the CPU, memory and storage in the experiment's `network` section.
 */
export class CustomNetwork extends pulumi.ComponentResource {
  readonly handle: NetworkHandle;

  constructor(name: string, args: NetworkArgs<"custom">, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:custom:CustomNetwork", name, {}, opts);
    const { experiment, namespace, target, callers } = args;
    const program = networkProgram(name, "custom", args, this);
    const groups = planGroups(experiment.network, namespace.name, target.images);
    const [members] = groups as [GroupPlan];
    const secrets = new Map<string, pulumi.Output<string>>();
    for (const [path, copyName] of secretCopies(experiment)) {
      const copy = copySecret(path, `${name}-${secrets.size}`, program.metadata(copyName), this);
      secrets.set(path, copy.metadata.name);
    }
    const files = groups.map((group) => createFiles(program, group));
    const setup = planSetup(experiment.network, namespace.name);
    const record =
      setup &&
      createSetup(`${name}-setup`, args, setup, {
        pod: groupPod(members, userVariables(setup.env, secrets), `${members.set}-files`),
        needs: files.flatMap((one) => one ?? []),
        parent: this,
      });
    const startsTogether = setup !== undefined || experiment.network.chain !== undefined;
    const versions = versionsOf(experiment).flatMap((section) => planGroups(section, namespace.name, String));
    const texts = Object.assign({}, ...versions.map((group) => extractLongValues(group).texts));
    const needed = [
      record,
      Object.keys(texts).length > 0 && program.configMap("texts", longValuesConfigMapName, texts),
    ];
    const dependsOn = needed.flatMap((resource) => resource || []);
    const sets = groups.map((group, index) => {
      const short = extractLongValues(group);
      const pod = groupPod(short, environmentOf(short, secrets), files[index]?.metadata.name ?? "");
      const started = startsTogether ? withStartContainer(pod, group, groups, setup, target) : pod;
      return createGroup(program, group, started, target, { dependsOn });
    });
    const started = startsTogether
      ? [program.configMap("started", startedConfigMapName, { started: "" }, { dependsOn: sets })]
      : [];

    const numbers = (field: "ports" | "udpPorts") => new Set(groups.flatMap((group) => Object.values(group[field])));
    const tcpPorts = tcp(...numbers("ports"));
    const udpPorts = udp(...numbers("udpPorts"));
    const network = pods(program.selector);
    program.allow("traffic", {
      ingress: [
        { from: [network, ...callers.map(pods), ipRange(target.apiServerCidr)], ports: tcpPorts },
        ...(udpPorts.length === 0 ? [] : [{ from: [network], ports: udpPorts }]),
      ],
      egress: [toDns, { to: [network], ports: [...tcpPorts, ...udpPorts] }],
    });

    this.handle = {
      system: "custom",
      namespace: namespace.created,
      endpoints: pulumi.output(endpointsOf(members, experiment.network)),
      podSelector: program.selector,
      servicePorts: Object.values(members.ports),
      scrapeTargets: groups.flatMap((group) => scrapeTargetOf(program, group)),
      ready: [...sets, ...started],
    };
    this.registerOutputs({ endpoints: this.handle.endpoints });
  }
}

/**
 * Maps the path of each Secret that any version of the pods reads to the name of its copy in the experiment's
 * namespace.
 */
function secretCopies(experiment: ExperimentOf<"custom">): ReadonlyMap<string, string> {
  const needed = versionsOf(experiment).flatMap((section) => secretsOf([section, ...Object.values(section.groups)]));
  return new Map([...new Set(needed.map(({ path }) => path))].map((path, index) => [path, `secret-${index}`]));
}

/**
 * Returns the container patch that upgrades a member to another `network` section. It replaces the image, command,
 * arguments and environment completely.
 */
export function customUpgradePatch(
  experiment: ExperimentOf<"custom">,
  network: CustomNetworkSection,
  { namespace, images }: ProgramPlace,
): PlannedUpgrade["program"] {
  const [planned] = planGroups(network, namespace, images) as [GroupPlan];
  const members = extractLongValues(planned);
  const { image, command = null, args = null } = members;
  return { image, command, args, env: [{ $patch: "replace" }, ...environmentOf(members, secretCopies(experiment))] };
}

/** Returns the Prometheus scrape target of a group, or an empty list if the group exposes no metrics. */
function scrapeTargetOf(network: Program, { group, set, ports, metrics }: GroupPlan): ScrapeTarget[] {
  if (metrics === undefined) return [];
  const { port: portName = Object.keys(ports)[0] ?? "", path } = metrics;
  const port = portOf(ports, portName) ?? 0;
  return [{ selector: network.only(groupLabel(group)).selector, service: set, portName, port, path }];
}

const groupLabel = (group: string) => ({ "orrery.dev/group": group });

/** Maps the path of each user Secret to the name of its copy. */
type SecretCopyNames = ReadonlyMap<string, pulumi.Input<string>>;

const mountedFiles = ({ files }: GroupPlan): MountedFile[] =>
  Object.entries(files).map(([path, content], index) => ({ path, key: `file-${index}`, content }));

function createFiles(network: Program, group: GroupPlan): k8s.core.v1.ConfigMap | undefined {
  const name = `${group.set}-files`;
  const mounted = mountedFiles(group);
  return mounted.length === 0
    ? undefined
    : network.only(groupLabel(group.group)).files(name, name, configMapDataOf(mounted));
}

/**
 * Returns the security context, volumes and main container of a group's pod.
 *
 * @param configMap The name of the ConfigMap with the group's files, if it has any
 */
function groupPod(group: GroupPlan, env: Environment, configMap: pulumi.Input<string>): GroupPod {
  const { runAsUser } = group;
  const mounted = mountedFiles(group);
  const security = runAsUser === undefined ? {} : { runAsUser, runAsNonRoot: runAsUser !== 0 };
  return {
    securityContext: { ...restrictedPod, ...security },
    volumes: [
      { name: "tmp", emptyDir: {} },
      ...(mounted.length === 0 ? [] : [{ name: "files", configMap: { name: configMap, ...fileModesOf(mounted) } }]),
    ],
    container: containerFor(group, mounted, env),
  };
}

const overUdp = <Port>(ports: readonly Port[]) => ports.map((port) => ({ ...port, protocol: "UDP" }));

function createGroup(
  network: Program,
  group: GroupPlan,
  { container, ...spec }: GroupPod,
  target: ClusterTarget,
  opts?: pulumi.CustomResourceOptions,
): k8s.apps.v1.StatefulSet {
  const { set, files, volume } = group;
  const program = network.only(groupLabel(group.group));
  const pod = { ...spec, topologySpreadConstraints: spreadOverNodes(program.selector), containers: [container] };
  const ports = [...servicePorts(group.ports), ...overUdp(servicePorts(group.udpPorts))];
  const members = program.members(
    set,
    set,
    {
      service: program.service(`${set}-service`, set, { ...headless, ports }),
      replicas: group.replicas,
      volumes: volume === undefined ? [] : [{ name: dataVolume, size: volume.size, storageClass: target.storageClass }],
      pod: memberPodOf(pod, target),
      // Running pods do not see updated files, so this hash restarts them when a file changes.
      ...(Object.keys(files).length > 0 && { annotations: { "orrery.dev/configuration": shortHash(files, 12) } }),
    },
    opts,
  );
  program.disruptionBudget(`${set}-budget`, set, { maxUnavailable: 1 });
  return members;
}

/** A file that is mounted into a group's pods, and its key in their ConfigMap. */
interface MountedFile {
  readonly path: string;
  readonly key: string;
  readonly content: FileContent;
}

function configMapDataOf(files: readonly MountedFile[]) {
  const texts = new Map<string, string>();
  const others = new Map<string, string>();
  for (const { key, content } of files) {
    if (typeof content === "string") texts.set(key, content);
    else others.set(key, content.base64);
  }
  return { data: Object.fromEntries(texts), ...(others.size > 0 && { binaryData: Object.fromEntries(others) }) };
}

/**
 * Returns the ConfigMap volume `items` that give executable files mode 0555, or an empty object if no file is
 * executable.
 */
function fileModesOf(files: readonly MountedFile[]) {
  if (!files.some(({ content }) => isExecutableContent(content))) return {};
  return {
    items: files.map(({ key, content }) => ({ key, path: key, ...(isExecutableContent(content) && { mode: 0o555 }) })),
  };
}

type Environment = k8s.types.input.core.v1.EnvVar[];

const userVariables = (env: GroupPlan["env"], secrets: SecretCopyNames) =>
  Object.entries(env).map(([name, value]) =>
    typeof value === "string" ? { name, value } : secretVariable(name, secrets.get(value.secret) ?? "", value.key),
  );

const environmentOf = ({ env, domain, texts }: ReturnType<typeof extractLongValues>, secrets: SecretCopyNames) => [
  podNameVariable(podVariables.name),
  ordinalVariable,
  ...variables({ [podVariables.host]: `$(${podVariables.name}).${domain}` }),
  ...longValueVariables(texts),
  ...userVariables(env, secrets),
];

function containerFor(group: GroupPlan, files: readonly MountedFile[], env: Environment): GroupPod["container"] {
  const { command, args, ports, ready, volume, readOnlyRootFilesystem } = group;
  const port = portOf(ports, ready?.port);
  const container = containerOf({
    name: group.group,
    image: group.image,
    ...(command === undefined ? {} : { command }),
    ...(args === undefined ? {} : { args }),
    env,
    ports: [...containerPorts(ports), ...overUdp(containerPorts(group.udpPorts))],
    resources: resources(group.cpu, group.memory, cpuLimitOf(group)),
    // A group with only UDP ports is ready as soon as its program runs.
    ...(port !== undefined && {
      readinessProbe: {
        ...(ready === undefined ? { tcpSocket: { port } } : { httpGet: { path: ready.get, port } }),
        periodSeconds: readinessPeriod(group.replicas),
        timeoutSeconds: 2,
      },
    }),
  });
  const volumeMounts = [
    { name: "tmp", mountPath: "/tmp" },
    ...(volume === undefined ? [] : [{ name: dataVolume, mountPath: volume.path }]),
    ...files.map(({ key, path }) => ({ name: "files", mountPath: path, subPath: key, readOnly: true })),
  ];
  return { ...container, volumeMounts, securityContext: { ...container.securityContext, readOnlyRootFilesystem } };
}
