import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Observe } from "../../schema/observe/observe.ts";
import { formatBytes } from "../../schema/units.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import { selectorOf } from "../kubernetes/labels.ts";
import type { NamespaceHandle } from "../kubernetes/namespace.ts";
import type { PodTraffic } from "../kubernetes/network-policy.ts";
import {
  containerOf,
  containerPorts,
  dataVolume,
  podOf,
  readOnlyMounts,
  resources,
  servicePorts,
  variables,
} from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import { configPath, dataPath } from "./names.ts";

export interface ObservabilityArgs {
  /** The name of the experiment, which is used as the instance label. */
  readonly experiment: string;
  readonly observe: Observe;
  /** True if the conductor queries Prometheus to evaluate objectives or faults. @default false */
  readonly isAwaited?: boolean;
  /** True if Grafana opens with the dashboard Chain instead of Run. @default false */
  readonly hasBlocks?: boolean;
  readonly namespace: NamespaceHandle;
  readonly target: ClusterTarget;
}

/** The inputs shared by all observability services. */
export interface ObservabilityScope extends ObservabilityArgs {
  /** The prefix of the Pulumi resource names. */
  readonly name: string;
  readonly parent: pulumi.Resource;
}

/** One observability service, such as Prometheus: the settings needed to run it, and its allowed traffic. */
export interface ObservabilityService extends Pick<PodTraffic, "ingress" | "egress"> {
  /** The name of the Service, StatefulSet and image. The pod is `<name>-0`. */
  readonly name: string;
  readonly args: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** The contents of the configuration files, by path relative to the configuration folder. */
  readonly files: Readonly<Record<string, string>>;
  readonly ports: Readonly<Record<string, number>>;
  /** The HTTP endpoint that returns 200 when the service is ready. */
  readonly probe: { readonly path: string; readonly port: number };
  /** The CPU request, in cores. `memory` is in bytes. */
  readonly cpu: number;
  readonly memory: number;
  /** The size of the persistent volume, in bytes. If omitted, the data is lost when the pod is deleted. */
  readonly storage?: number;
  /** The name of the pod's ServiceAccount. If omitted, no token is mounted. */
  readonly account?: pulumi.Input<string>;
  readonly dependsOn?: readonly pulumi.Resource[];
}

/** Returns the labels that select an observability service's pod. */
export const observabilitySelector = (instance: string, part: string) =>
  selectorOf({ instance, name: part, component: "observability" });

/**
 * Creates the four objects of an observability service: a ConfigMap, a Service, a NetworkPolicy and a single-pod
 * StatefulSet.
 *
 * @returns the StatefulSet, which is ready when the service accepts requests
 */
export function createObservabilityService(
  scope: ObservabilityScope,
  part: ObservabilityService,
): k8s.apps.v1.StatefulSet {
  const { name, experiment, namespace, target, parent } = scope;
  const owner = { instance: experiment, name: part.name, component: "observability" };
  const program = new Program({ name: `${name}-${part.name}`, owner, namespace, opts: { parent } });
  // ConfigMap keys cannot contain slashes, so `a/b` is stored as `a.b` and mounted as `a/b`.
  const items = Object.keys(part.files).map((path) => ({ key: path.replaceAll("/", "."), path }));
  const data = Object.fromEntries(items.map(({ key, path }) => [key, part.files[path] ?? ""]));
  const config = program.configMap("config", part.name, data);
  const policy = program.allow("traffic", { ingress: part.ingress, egress: part.egress });
  const pod = podOf({
    ...(part.account === undefined ? {} : { serviceAccountName: part.account }),
    automountServiceAccountToken: part.account !== undefined,
    terminationGracePeriodSeconds: 10,
    containers: [container(target, part)],
    volumes: [
      { name: "config", configMap: { name: config.metadata.name, items } },
      { name: "tmp", emptyDir: {} },
      ...(part.storage === undefined ? [{ name: dataVolume, emptyDir: { sizeLimit: "256Mi" } }] : []),
    ],
  });
  return program.single(
    "",
    part.name,
    {
      service: program.service("service", part.name, { ports: servicePorts(part.ports) }),
      pod,
      // None of the services reloads its configuration, so this hash restarts the pod when a file changes.
      annotations: { "orrery.dev/configuration": shortHash(part.files, 12) },
      volumes:
        part.storage === undefined
          ? []
          : [{ name: dataVolume, size: formatBytes(part.storage), storageClass: target.storageClass }],
    },
    { dependsOn: [policy, ...(part.dependsOn ?? [])] },
  );
}

function container(target: ClusterTarget, part: ObservabilityService): k8s.types.input.core.v1.Container {
  const httpGet = part.probe;
  return containerOf({
    name: part.name,
    image: target.images(part.name),
    args: [...part.args],
    env: variables(part.environment ?? {}),
    ports: containerPorts(part.ports),
    resources: resources(part.cpu, part.memory, Math.max(1, part.cpu * 2)),
    readinessProbe: { httpGet, periodSeconds: 1, timeoutSeconds: 2 },
    livenessProbe: { httpGet, initialDelaySeconds: 30, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 },
    volumeMounts: [
      ...readOnlyMounts({ config: configPath }),
      { name: dataVolume, mountPath: dataPath },
      { name: "tmp", mountPath: "/tmp" },
    ],
  });
}
