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
  readOnly,
  resources,
  servicePorts,
  variables,
} from "../kubernetes/pod.ts";
import { Program } from "../kubernetes/program.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import { configPath, dataPath } from "./names.ts";

export interface ObservabilityArgs {
  /** Experiment it watches; its name is the instance label. */
  readonly experiment: string;
  readonly observe: Observe;
  /** The conductor queries Prometheus, for the expressions of objectives and faults. @default false */
  readonly isAwaited?: boolean;
  readonly namespace: NamespaceHandle;
  readonly target: ClusterTarget;
}

/** Inputs that all parts share. */
export interface Scope extends ObservabilityArgs {
  /** Resource names begin with it. */
  readonly name: string;
  readonly parent: pulumi.Resource;
}

/** One program that watches: all that is needed to run it, and the traffic that it is allowed. */
export interface Part extends Pick<PodTraffic, "ingress" | "egress"> {
  /** Name of its Service, StatefulSet and image; its pod is `<name>-0`. */
  readonly name: string;
  readonly args: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Content by path below the folder of its configuration. */
  readonly files: Readonly<Record<string, string>>;
  readonly ports: Readonly<Record<string, number>>;
  /** Answers 200 when it serves. */
  readonly probe: { readonly path: string; readonly port: number };
  /** Cores and bytes. */
  readonly cpu: number;
  readonly memory: number;
  /** Bytes of its volume; without one its data goes with the pod. */
  readonly storage?: number;
  /** The account it acts under; without one it has no token. */
  readonly account?: pulumi.Input<string>;
  readonly dependsOn?: readonly pulumi.Resource[];
}

/** Labels of a part's pod. */
export const partSelector = (instance: string, part: string) =>
  selectorOf({ instance, name: part, component: "observability" });

/**
 * Creates a part: its configuration, Service, NetworkPolicy and a StatefulSet of one pod. Four objects.
 *
 * @returns the StatefulSet: done means the part serves
 */
export function createPart(scope: Scope, part: Part): k8s.apps.v1.StatefulSet {
  const { name, experiment, namespace, target, parent } = scope;
  const owner = { instance: experiment, name: part.name, component: "observability" };
  const program = new Program({ name: `${name}-${part.name}`, owner, namespace, opts: { parent } });
  // Keys of a ConfigMap hold no slash: `a/b` is kept as `a.b` and mounted as `a/b`.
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
      // Another configuration is another pod: none of the parts reads its files again by itself.
      annotations: { "orrery.dev/configuration": shortHash(part.files, 12) },
      volumes:
        part.storage === undefined
          ? []
          : [{ name: dataVolume, size: formatBytes(part.storage), storageClass: target.storageClass }],
    },
    { dependsOn: [policy, ...(part.dependsOn ?? [])] },
  );
}

function container(target: ClusterTarget, part: Part): k8s.types.input.core.v1.Container {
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
      ...readOnly({ config: configPath }),
      { name: dataVolume, mountPath: dataPath },
      { name: "tmp", mountPath: "/tmp" },
    ],
  });
}
