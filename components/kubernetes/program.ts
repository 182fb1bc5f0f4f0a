import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { awaitedRollout, notAwaited } from "./await.ts";
import { patchForceAnnotation } from "./deployed.ts";
import { labelsOf, type Owner, selectorOf } from "./labels.ts";
import type { NamespaceHandle } from "./namespace.ts";
import { createNetworkPolicy, type PodTraffic } from "./network-policy.ts";
import { claimSpec } from "./pod.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type Options = pulumi.CustomResourceOptions;

export interface ProgramArgs {
  /** The prefix of the program's Pulumi resource names. */
  readonly name: string;
  readonly owner: Owner;
  /** The run ID, if the program belongs to a single run. */
  readonly run?: string;
  /** The labels that select the pods, if Orrery does not describe them. */
  readonly selector?: Readonly<Record<string, string>> | undefined;
  readonly namespace: NamespaceHandle;
  /** The Pulumi options for all of the program's resources, including `parent`. */
  readonly opts: Options;
}

/** A volume for each pod of a StatefulSet. */
export interface PodVolume {
  /** The name of the volume in the pod. */
  readonly name: string;
  /** The size, as a Kubernetes quantity. */
  readonly size: string;
  /** Undefined means the cluster's default StorageClass. */
  readonly storageClass: string | undefined;
}

interface Pods {
  readonly replicas: number;
  readonly pod: PodSpec;
  readonly annotations?: k8s.types.input.meta.v1.ObjectMeta["annotations"];
}

interface Members extends Pods {
  /**
   * True if the StatefulSet may be scaled at run time. A later deployment that changes the replica count overrides that
   * scale.
   */
  readonly isScaled?: true;
  readonly service: k8s.core.v1.Service;
  readonly volumes?: readonly PodVolume[];
}

/**
 * The spec of a headless Service. It gives each pod a DNS name before the pod is ready, so that members can discover
 * each other.
 */
export const headless = { clusterIP: "None", publishNotReadyAddresses: true } as const;

/**
 * A builder for the Kubernetes objects of one program in an experiment. All objects share a namespace, labels and a
 * parent component.
 *
 * The first argument of each method is the suffix of the Pulumi resource name, or empty to use the program's name
 * alone. The second argument is the name of the Kubernetes object.
 */
export class Program {
  readonly labels: Readonly<Record<string, string>>;
  readonly selector: Readonly<Record<string, string>>;
  readonly #args: ProgramArgs;

  constructor(args: ProgramArgs, more: Readonly<Record<string, string>> = {}) {
    this.#args = args;
    this.labels = { ...labelsOf(args.owner, args.run), ...more };
    this.selector = { ...(args.selector ?? selectorOf(args.owner)), ...more };
  }

  /** Returns a builder for a subset of the program's pods, identified by additional labels. */
  only(labels: Readonly<Record<string, string>>): Program {
    return new Program(this.#args, labels);
  }

  metadata(name: pulumi.Input<string>) {
    return { name, namespace: this.#args.namespace.created, labels: this.labels };
  }

  /** Creates a Secret. The caller must mark sensitive values as Pulumi secrets. */
  secret(resource: string, name: string, stringData: pulumi.Input<Record<string, pulumi.Input<string>>>) {
    return new k8s.core.v1.Secret(this.#name(resource), { metadata: this.metadata(name), stringData }, this.#args.opts);
  }

  configMap(resource: string, name: string, data: pulumi.Input<Record<string, pulumi.Input<string>>>, opts?: Options) {
    return new k8s.core.v1.ConfigMap(this.#name(resource), { metadata: this.metadata(name), data }, this.#opts(opts));
  }

  /** Creates a ConfigMap of files. Binary files go in `binaryData`, encoded in base64. */
  files(resource: string, name: string, content: Pick<k8s.types.input.core.v1.ConfigMap, "data" | "binaryData">) {
    const args = { metadata: this.metadata(name), ...content };
    return new k8s.core.v1.ConfigMap(this.#name(resource), args, this.#args.opts);
  }

  service(resource: string, name: string, spec: k8s.types.input.core.v1.ServiceSpec): k8s.core.v1.Service {
    const metadata = { ...this.metadata(name), annotations: notAwaited };
    const args = { metadata, spec: { ...spec, selector: this.selector } };
    return new k8s.core.v1.Service(this.#name(resource), args, this.#args.opts);
  }

  /**
   * Creates a NetworkPolicy that allows this traffic for the program's pods, in addition to what other policies allow.
   */
  allow(resource: string, traffic: Pick<PodTraffic, "ingress" | "egress">): k8s.networking.v1.NetworkPolicy {
    const { labels, selector } = this;
    const policy = { namespace: this.#args.namespace.created, labels, selector, ...traffic };
    return createNetworkPolicy(this.#name(resource), policy, this.#args.opts);
  }

  /** Creates a PodDisruptionBudget that limits how many of the pods may be down during cluster maintenance. */
  disruptionBudget(
    resource: string,
    name: string,
    budget: { readonly minAvailable: number | string } | { readonly maxUnavailable: number },
  ): void {
    const spec = { ...budget, selector: { matchLabels: this.selector } };
    new k8s.policy.v1.PodDisruptionBudget(
      this.#name(resource),
      { metadata: this.metadata(name), spec },
      this.#args.opts,
    );
  }

  /**
   * Creates a StatefulSet whose pods start in parallel, because a member may not become ready until a majority is
   * running.
   */
  members(resource: string, name: string, members: Members, opts?: Options): k8s.apps.v1.StatefulSet {
    return this.#statefulSet(resource, name, members, { podManagementPolicy: "Parallel" }, opts);
  }

  /** Creates a StatefulSet with one pod. */
  single(resource: string, name: string, single: Omit<Members, "replicas">, opts?: Options): k8s.apps.v1.StatefulSet {
    return this.#statefulSet(resource, name, { ...single, replicas: 1 }, {}, opts);
  }

  #statefulSet(resource: string, name: string, members: Members, more: object, opts?: Options) {
    const { service, volumes = [], isScaled } = members;
    const claims = volumes.map(({ name: volume, size, storageClass }) => ({
      metadata: { name: volume },
      spec: claimSpec(size, storageClass),
    }));
    const spec = {
      ...this.#pods(members),
      ...more,
      serviceName: service.metadata.name,
      ...(claims.length === 0 ? {} : { volumeClaimTemplates: claims }),
    };
    const annotations = { ...awaitedRollout, ...(isScaled && { [patchForceAnnotation]: "true" }) };
    const metadata = { ...this.metadata(name), annotations };
    // Pulumi's default of ten minutes is too short for hundreds of pods.
    const limit = `${600 + 2 * members.replicas}s`;
    const timeoutOptions = members.replicas > 100 && {
      customTimeouts: { create: limit, update: limit, delete: limit },
    };
    return new k8s.apps.v1.StatefulSet(
      this.#name(resource),
      { metadata, spec },
      { ...this.#opts(opts), ...timeoutOptions },
    );
  }

  /** Creates a Deployment. */
  deployment(
    resource: string,
    name: string,
    { strategy, ...pods }: Pods & Pick<k8s.types.input.apps.v1.DeploymentSpec, "strategy">,
    opts?: Options,
  ): k8s.apps.v1.Deployment {
    const spec = { ...this.#pods(pods), ...(strategy === undefined ? {} : { strategy }) };
    return new k8s.apps.v1.Deployment(this.#name(resource), { metadata: this.metadata(name), spec }, this.#opts(opts));
  }

  /** Creates a DaemonSet. Pulumi does not wait for its pods, because a node that is full or down never gets one. */
  onEachNode(resource: string, name: string, pod: PodSpec, opts?: Options): k8s.apps.v1.DaemonSet {
    const { selector, template } = this.#pods({ replicas: 1, pod });
    const updateStrategy = { type: "RollingUpdate", rollingUpdate: { maxUnavailable: "100%" } };
    const metadata = { ...this.metadata(name), annotations: notAwaited };
    const args = { metadata, spec: { selector, template, updateStrategy } };
    return new k8s.apps.v1.DaemonSet(this.#name(resource), args, this.#opts(opts));
  }

  #pods({ replicas, pod, annotations }: Pods) {
    const metadata = { labels: this.labels, ...(annotations === undefined ? {} : { annotations }) };
    return { replicas, selector: { matchLabels: this.selector }, template: { metadata, spec: pod } };
  }

  #name(resource: string): string {
    return resource === "" ? this.#args.name : `${this.#args.name}-${resource}`;
  }

  #opts(more: Options = {}): Options {
    return { ...this.#args.opts, ...more };
  }
}
