import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { chartUpgradesKey, runSecretName } from "../../schema/charts/upgrade-steps.ts";
import { runToken } from "../../schema/derived-keys.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { ConfigError } from "../kubernetes/config-error.ts";
import type { NamespaceHandle } from "../kubernetes/namespace.ts";
import { networkPolicyOf, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import { nodeNameVariable, podNameVariable, readOnlyMounts, resources, secretVolume } from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { applyScheduling } from "../kubernetes/scheduling.ts";
import { conductorPort, credentialsPath } from "../names.ts";
import type { NetworkHandle } from "../network-handle.ts";
import { type TelemetryHandle, telemetryVariables, toCollector } from "../telemetry.ts";
import { type Conductor, conductorSelector } from "./conductor.ts";
import { driverCpu } from "./cpu-requests.ts";
import { type DriverContainer, driverPodOf, driverVolumes, toNetwork } from "./driver-pod.ts";
import type { FaultAgents, LinkFaultInjector } from "./fault-agents.ts";
import { driverMemory } from "./memory.ts";
import { allMembersDuringRun, planRun, type RunDeployment, runDeadlineSeconds } from "./run-spec.ts";

export interface WorkloadRunArgs {
  readonly experiment: Experiment;
  /** The run ID, which consists of lowercase letters, digits and dashes. */
  readonly run: string;
  /** The source code of the project's user-defined checkers, by file name. */
  readonly checkers?: Readonly<Record<string, string>> | undefined;
  readonly namespace: NamespaceHandle;
  readonly target: ClusterTarget;
  readonly network: NetworkHandle;
  readonly conductor: Conductor;
  /** The injector of link faults. Set if the experiment changes links. */
  readonly linkAgents: LinkFaultInjector | undefined;
  /** The fault agents. Set if the experiment has member faults that the agents inject. */
  readonly memberAgents?: FaultAgents | undefined;
  readonly programOf?: RunDeployment["programOf"];
  /**
   * The collector for the drivers' telemetry, if any, and the observability resources that must be ready before the
   * drivers start.
   */
  readonly watching: { readonly telemetry: TelemetryHandle | undefined; readonly ready: readonly pulumi.Resource[] };
}

export const workloadRunType = "orrery:workload:WorkloadRun";

const specPath = "/etc/orrery";
const tokenPath = "/run/orrery/token";

/**
 * One run of an experiment's workload: an Indexed Job whose workers start together and deliver their results to the
 * conductor. A new run id replaces these objects and nothing else. The Orrery CLI renders this component and creates
 * its objects without the Pulumi engine (engine/network/cluster/run-objects.ts).
 *
 * It creates: the run spec, the run token, a NetworkPolicy and the Job. Four objects for any number of workers.
 * Cost: per worker 0.2 cores requested, at most 2, and 512 MiB; more for long runs and many keys, see memory.ts.
 *
 * ```ts
 * new WorkloadRun("run", {experiment, run: "20261121-101500", namespace, target, network: network.handle, conductor});
 * ```
 */
export class WorkloadRun extends pulumi.ComponentResource {
  constructor(name: string, args: WorkloadRunArgs, opts?: pulumi.ComponentResourceOptions) {
    super(workloadRunType, name, {}, opts);
    if (!/^[a-z0-9]([a-z0-9-]{0,46}[a-z0-9])?$/.test(args.run)) {
      throw new ConfigError(
        name,
        "run",
        args.run,
        "not a run id.",
        "Use 1 to 48 lower-case letters, digits and dashes.",
      );
    }
    const inputs = workloadInputs(args);
    const spec = new k8s.core.v1.ConfigMap(`${name}-spec`, inputs.spec, { parent: this });
    const token = new k8s.core.v1.Secret(`${name}-token`, inputs.token, { parent: this });
    const policy = new k8s.networking.v1.NetworkPolicy(`${name}-traffic`, inputs.policy, { parent: this });
    const deadline = runDeadlineSeconds(args.experiment);
    new k8s.batch.v1.Job(`${name}-driver`, inputs.jobWith({ spec, token }), {
      parent: this,
      dependsOn: [
        policy,
        ...args.network.ready,
        args.conductor.ready,
        ...(args.linkAgents?.ready ?? []),
        ...(args.memberAgents?.ready ?? []),
        ...args.watching.ready,
      ],
      customTimeouts: { create: `${deadline + 60}s` },
      deleteBeforeReplace: true, // Drivers of an earlier run may still be running and would write the same keys.
    });
    this.registerOutputs({ run: args.run });
  }
}

function workloadInputs(args: WorkloadRunArgs) {
  const { experiment, run, namespace } = args;
  const owner = { instance: experiment.name, name: "driver", component: "workload" };
  const program = new Program({ name: "run", owner, run, namespace, opts: {} });
  const metadata = program.metadata(`run-${run}`);
  const { database, exposed = [] } = args.network;
  const egress = [
    toDns,
    toNetwork(args.network),
    ...(database === undefined ? [] : [{ to: [pods(database.selector)], ports: tcp(database.port) }]),
    ...exposed.map(({ selector, port }) => ({ to: [pods(selector)], ports: tcp(port) })),
    { to: [pods(conductorSelector(experiment.name))], ports: tcp(conductorPort) },
    ...toCollector(args.watching.telemetry),
  ];
  const token = pulumi.secret(args.conductor.key.apply((key) => runToken(key, run)));
  const upgrades = args.network.planChartUpgrades?.(experiment);
  const stringData = { token, ...(upgrades && { [chartUpgradesKey]: pulumi.secret(upgrades) }) };
  return {
    spec: { metadata, immutable: true, data: { "spec.json": specDocument(args), ...args.checkers } },
    token: { metadata: program.metadata(runSecretName(run)), immutable: true, stringData },
    policy: networkPolicyOf({ ...metadata, selector: program.selector, ingress: [], egress }),
    jobWith: (objects: RunObjects) => ({
      metadata,
      spec: jobSpec(args, program, runDeadlineSeconds(experiment), objects),
    }),
  };
}

/** Returns the objects of a {@link WorkloadRun}, for a caller that creates them without Pulumi. */
export function workloadObjects(args: WorkloadRunArgs): pulumi.Output<object[]> {
  const { spec, token, policy, jobWith } = workloadInputs(args);
  const job = {
    type: "kubernetes:batch/v1:Job",
    name: "run",
    props: jobWith({ spec, token }),
    opts: {},
    resource: args.conductor,
  };
  return pulumi.output([
    { kind: "ConfigMap", ...spec },
    { kind: "Secret", ...token },
    { kind: "NetworkPolicy", ...policy },
    { kind: "Job", ...(applyScheduling(args.experiment)(job) ?? job).props },
  ]);
}

/** Serializes the run specification for the conductor and the drivers. */
function specDocument(args: WorkloadRunArgs): pulumi.Output<string> {
  const { telemetry } = args.watching;
  return pulumi.all([args.network.endpoints, telemetry?.endpoint]).apply(([endpoints, endpoint]) => {
    const place = {
      namespace: args.namespace.name,
      endpoints: allMembersDuringRun(args.experiment, { endpoints, resizable: args.network.resizable }),
      podSelector: args.network.podSelector,
      exposed: args.network.exposed?.map(({ selector: _selector, port: _port, ...planned }) => planned),
      linkAgents: args.linkAgents?.address,
      memberAgents: args.memberAgents?.address,
      conductorUrl: args.conductor.url,
      programOf: args.programOf,
      telemetry:
        telemetry === undefined || endpoint === undefined
          ? undefined
          : { endpoint, sampleRatio: telemetry.sampleRatio },
    };
    const spec = planRun(args.experiment, args.run, place);
    const text = [2, 0].map((indent) => `${JSON.stringify(spec, null, indent)}\n`).find(fitsConfigMap);
    if (text !== undefined) return text;
    const rule = "the specification of the run exceeds the 1 MiB of a ConfigMap.";
    throw new ConfigError(
      "run",
      "faults",
      spec.faults.length,
      rule,
      "Use fewer faults or repetitions, or fewer members in each.",
    );
  });
}

/** Returns true if the text fits in a ConfigMap, leaving 4 KiB for metadata. */
const fitsConfigMap = (text: string): boolean => Buffer.byteLength(text) <= 2 ** 20 - 4_096;

type RunObjects = Record<"spec" | "token", { readonly metadata: { readonly name: pulumi.Input<string> } }>;

function jobSpec(
  args: WorkloadRunArgs,
  { labels }: Program,
  activeDeadlineSeconds: number,
  { spec, token }: RunObjects,
): k8s.types.input.batch.v1.JobSpec {
  const { workers } = args.experiment.workload;
  const { credentials } = args.network;
  const pod = driverPodOf(
    {
      restartPolicy: "Never",
      terminationGracePeriodSeconds: 30,
      container: driverContainer(args),
      volumes: [
        { name: "spec", configMap: { name: spec.metadata.name } },
        secretVolume("token", token.metadata.name),
        ...driverVolumes(args.network).volumes,
        ...(credentials === undefined ? [] : [secretVolume("credentials", credentials)]),
      ],
    },
    args.network,
  );
  return {
    completionMode: "Indexed",
    completions: workers,
    parallelism: workers,
    backoffLimit: 0, // A restarted worker would have missed part of its schedule.
    activeDeadlineSeconds,
    template: { metadata: { labels }, spec: pod },
  };
}

function driverContainer(args: WorkloadRunArgs): DriverContainer {
  const { credentials } = args.network;
  const memory = driverMemory(args.experiment);
  return {
    name: "driver",
    image: args.target.images("driver"),
    args: ["workloads/driver.ts"],
    env: [
      { name: "ORRERY_RUN_SPEC", value: `${specPath}/spec.json` },
      { name: "ORRERY_RUN_TOKEN_FILE", value: `${tokenPath}/token` },
      podNameVariable("POD_NAME"),
      nodeNameVariable("NODE_NAME"),
      ...(credentials === undefined ? [] : [{ name: "ORRERY_CREDENTIALS", value: credentialsPath }]),
      ...telemetryVariables(args.watching.telemetry, "orrery-driver"),
      ...heapVariables(memory.heap),
    ],
    resources: resources(driverCpu(args.experiment), memory.container, 2),
    volumeMounts: [
      ...readOnlyMounts({ spec: specPath, token: tokenPath }),
      ...driverVolumes(args.network).volumeMounts,
      ...(credentials === undefined ? [] : readOnlyMounts({ credentials: credentialsPath })),
    ],
  };
}

/** Raises the heap limit if needed. By default, Node.js uses at most half of the container's memory for its heap. */
function heapVariables(heapBytes: number): k8s.types.input.core.v1.EnvVar[] {
  const mebibytes = heapBytes / 2 ** 20;
  return mebibytes > baseHeapMebibytes
    ? [{ name: "NODE_OPTIONS", value: `--max-old-space-size=${mebibytes + baseHeapMebibytes}` }]
    : [];
}

/** The heap size of a driver that tracks little state. */
const baseHeapMebibytes = 128;
