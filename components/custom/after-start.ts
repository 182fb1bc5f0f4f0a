/** The Jobs that run once per network, after all pods are ready and before the load starts. */
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { afterStartName, setupName, startTimeName, timeoutAnnotation } from "../../schema/network/setup.ts";
import { podShell } from "../../schema/run/spec.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { pods, toDns } from "../kubernetes/network-policy.ts";
import { containerOf, podOf, readOnlyMounts } from "../kubernetes/pod.ts";
import type { Program } from "../kubernetes/program.ts";
import type { NetworkArgs } from "../network-handle.ts";
import type { GroupPlan } from "./custom-plan.ts";
import { type JobParts, jobProgram, withStartContainer } from "./setup.ts";
import {
  commandContainer,
  commandPod,
  jobOf,
  ownContainer,
  setupToken,
  shortLivedResources,
  startTimeSource,
} from "./setup-job.ts";
import { type AfterStartPlan, planAfterStart, type SetupPlan } from "./setup-plan.ts";

/** The inputs of the Jobs after the start. `needs` are the resources that make the network ready. */
interface StartedNetwork extends JobParts {
  /** The resource builder for the network's pods. */
  readonly network: Program;
  readonly groups: readonly GroupPlan[];
  readonly setup: SetupPlan | undefined;
}

/**
 * Creates the check of the start time and then the `afterStart` Job, each only if the network has it.
 *
 * @returns the records that the load must wait for
 */
export function createJobsAfterStart(
  name: string,
  args: NetworkArgs<"custom">,
  started: StartedNetwork,
): pulumi.Resource[] {
  const seconds = started.setup?.startsInSeconds;
  const checked = seconds === undefined ? [] : [createStartTimeCheck(`${name}-start-time`, args, seconds, started)];
  const plan = planAfterStart(args.experiment.network, args.namespace.name);
  if (plan === undefined) return checked;
  const needs = [...started.needs, ...checked];
  return [...checked, createAfterStart(`${name}-after-start`, args, plan, { ...started, needs })];
}

/**
 * Creates the Job that waits for the start time, and that fails if a pod was not running by then.
 *
 * @returns the record that is created only after the Job has succeeded
 */
function createStartTimeCheck(
  name: string,
  args: NetworkArgs<"custom">,
  startsInSeconds: number,
  { groups, needs, parent }: StartedNetwork,
): pulumi.Resource {
  const sets = Object.fromEntries(groups.map(({ set, replicas }) => [set, replicas]));
  const container = ownContainer("await", { namespace: args.namespace.name, startsInSeconds, sets }, args.target);
  const pod = podOf({
    serviceAccountName: setupToken.account,
    volumes: [setupToken.volume],
    containers: [{ ...container, envFrom: [startTimeSource], volumeMounts: setupToken.mounts }],
  });
  // The labels of the setup Job select the NetworkPolicy that allows requests to the API server.
  const program = jobProgram(name, setupName, args, parent);
  const job = { name: startTimeName, pod, record: "met", timeoutSeconds: startsInSeconds + 300 };
  return runOnce(name, program, args, job, { parent, dependsOn: [...needs] });
}

/**
 * Creates the Job that runs the `afterStart` command, and the NetworkPolicies that let it reach the network's pods.
 *
 * @returns the record of the inputs, which is created only after the Job has succeeded
 */
function createAfterStart(
  name: string,
  args: NetworkArgs<"custom">,
  { command, env, members, inputs, timeoutSeconds }: AfterStartPlan,
  { podWith, needs, parent, network, groups, setup }: StartedNetwork,
): pulumi.Resource {
  const { target } = args;
  const program = jobProgram(name, afterStartName, args, parent);
  const policies = [
    program.allow("traffic", { ingress: [], egress: [toDns, { to: [pods(network.selector)] }] }),
    network.allow(`from-${afterStartName}`, { ingress: [{ from: [pods(program.selector)] }], egress: [] }),
  ];
  const pod = podWith(env);
  const alone = { ...pod, container: commandContainer(pod, command, members, target), further: [], initContainers: [] };
  const started = setup === undefined ? alone : withStartContainer(alone, undefined, groups, setup, target);
  const spec = commandPod(started, { initContainers: [...started.initContainers], containers: [started.container] });
  const job = { name: afterStartName, pod: spec, record: inputs, timeoutSeconds };
  return runOnce(name, program, args, job, { parent, dependsOn: [...policies, ...needs] });
}

interface OneTimeJob {
  /** The name of the Job, of the ConfigMap that records its success, and of that ConfigMap's key. */
  readonly name: string;
  readonly pod: k8s.types.input.core.v1.PodSpec;
  readonly record: string;
  readonly timeoutSeconds: number;
}

/**
 * Creates a Job and, after it has succeeded, its record. Once the record exists, the Job is no longer updated. If it has
 * been deleted, the new Job only verifies that the record is still in the cluster.
 */
function runOnce(
  resource: string,
  program: Program,
  { deployed, target }: NetworkArgs<"custom">,
  { name, pod, record, timeoutSeconds }: OneTimeJob,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const hasSucceeded = deployed?.configMaps[name] !== undefined;
  const annotations = { [timeoutAnnotation]: String(timeoutSeconds) };
  const podSpec = hasSucceeded ? recordCheckPod(name, target) : pod;
  const timeout = `${timeoutSeconds}s`;
  const job = new k8s.batch.v1.Job(
    resource,
    jobOf(program.metadata(name), { labels: program.labels, annotations }, podSpec),
    { ...opts, customTimeouts: { create: timeout, update: timeout }, ...(hasSucceeded && { ignoreChanges: ["spec"] }) },
  );
  return program.configMap("record", name, { [name]: record }, { dependsOn: [job] });
}

/** Returns a pod that fails if a record is missing. An outdated Pulumi state then cannot skip a Job on a new network. */
function recordCheckPod(name: string, target: ClusterTarget): k8s.types.input.core.v1.PodSpec {
  const script = `[ -f /record/${name} ] || { echo "the ConfigMap ${name} is gone; run pulumi refresh" >&2; exit 1; }`;
  const container = containerOf({
    name: "orrery-verify-record",
    image: target.images("shell"),
    command: [...podShell.command, "-c", script],
    resources: shortLivedResources(1, 16 * 2 ** 20),
    volumeMounts: readOnlyMounts({ record: "/record" }),
    terminationMessagePolicy: "FallbackToLogsOnError",
  });
  return podOf({ containers: [container], volumes: [{ name: "record", configMap: { name, optional: true } }] });
}
