import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { awaitedRollout, notAwaited } from "./await.ts";
import { patched } from "./deployed.ts";
import { labelsOf, type Owner, selectorOf } from "./labels.ts";
import type { NamespaceHandle } from "./namespace.ts";
import { allow, type PodTraffic } from "./network-policy.ts";
import { claimSpec } from "./pod.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type Options = pulumi.CustomResourceOptions;

export interface ProgramArgs {
  /** Names of its Pulumi resources begin with it. */
  readonly name: string;
  readonly owner: Owner;
  /** Run that it belongs to, for programs of one run. */
  readonly run?: string;
  readonly namespace: NamespaceHandle;
  /** Options of all its objects, `parent` among them. */
  readonly opts: Options;
}

/** A volume for each pod of a StatefulSet. */
export interface PodVolume {
  /** Name in the pod. */
  readonly name: string;
  /** Its size, as a Kubernetes quantity. */
  readonly size: string;
  /** Absent means the cluster's default. */
  readonly storageClass: string | undefined;
}

interface Pods {
  readonly replicas: number;
  readonly pod: PodSpec;
  readonly annotations?: k8s.types.input.meta.v1.ObjectMeta["annotations"];
}

interface Members extends Pods {
  /** Its scale may be changed in the cluster; a deployment that changes it, too, prevails. */
  readonly isScaled?: true;
  readonly service: k8s.core.v1.Service;
  readonly volumes?: readonly PodVolume[];
}

/** Spec of a Service that gives each pod a name of its own: members find each other before any of them serves. */
export const headless = { clusterIP: "None", publishNotReadyAddresses: true } as const;

/**
 * One program of an experiment and the Kubernetes objects it needs: all in one namespace, with its labels, below one
 * component.
 *
 * The first argument of each method ends the name of the Pulumi resource, or is empty for the program's own name; the
 * second is the object's name.
 */
export class Program {
  readonly labels: Readonly<Record<string, string>>;
  readonly selector: Readonly<Record<string, string>>;
  readonly #args: ProgramArgs;

  constructor(args: ProgramArgs, more: Readonly<Record<string, string>> = {}) {
    this.#args = args;
    this.labels = { ...labelsOf(args.owner, args.run), ...more };
    this.selector = { ...selectorOf(args.owner), ...more };
  }

  /** The same program with more labels: pods that are told from the others by these. */
  only(labels: Readonly<Record<string, string>>): Program {
    return new Program(this.#args, labels);
  }

  metadata(name: pulumi.Input<string>) {
    return { name, namespace: this.#args.namespace.created, labels: this.labels };
  }

  /** Values are secret where the caller made them so. */
  secret(resource: string, name: string, stringData: pulumi.Input<Record<string, pulumi.Input<string>>>) {
    return new k8s.core.v1.Secret(this.#name(resource), { metadata: this.metadata(name), stringData }, this.#args.opts);
  }

  configMap(resource: string, name: string, data: pulumi.Input<Record<string, pulumi.Input<string>>>, opts?: Options) {
    return new k8s.core.v1.ConfigMap(this.#name(resource), { metadata: this.metadata(name), data }, this.#opts(opts));
  }

  /** A ConfigMap with files of any content; those that are no texts are in base64. */
  files(resource: string, name: string, content: Pick<k8s.types.input.core.v1.ConfigMap, "data" | "binaryData">) {
    const args = { metadata: this.metadata(name), ...content };
    return new k8s.core.v1.ConfigMap(this.#name(resource), args, this.#args.opts);
  }

  service(resource: string, name: string, spec: k8s.types.input.core.v1.ServiceSpec): k8s.core.v1.Service {
    const metadata = { ...this.metadata(name), annotations: notAwaited };
    const args = { metadata, spec: { ...spec, selector: this.selector } };
    return new k8s.core.v1.Service(this.#name(resource), args, this.#args.opts);
  }

  /** Allows its pods exactly this traffic, besides what other policies allow them. */
  allow(resource: string, traffic: Pick<PodTraffic, "ingress" | "egress">): k8s.networking.v1.NetworkPolicy {
    const { labels, selector } = this;
    const policy = { namespace: this.#args.namespace.created, labels, selector, ...traffic };
    return allow(this.#name(resource), policy, this.#args.opts);
  }

  /** Bounds how many of its pods may be away at a time for maintenance of the cluster. */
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

  /** Pods with names and volumes that stay. They start all at once: nobody may serve before most run. */
  members(resource: string, name: string, members: Members, opts?: Options): k8s.apps.v1.StatefulSet {
    return this.#statefulSet(resource, name, members, { podManagementPolicy: "Parallel" }, opts);
  }

  /** One pod with a name and volumes that stay. */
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
    const annotations = { ...awaitedRollout, ...(isScaled && { [patched]: "true" }) };
    const metadata = { ...this.metadata(name), annotations };
    const limit = `${600 + 2 * members.replicas}s`; // Pulumi's ten minutes are not enough for hundreds of pods
    const patience = members.replicas > 100 && { customTimeouts: { create: limit, update: limit, delete: limit } };
    return new k8s.apps.v1.StatefulSet(this.#name(resource), { metadata, spec }, { ...this.#opts(opts), ...patience });
  }

  /** Pods that are all alike. */
  deployment(
    resource: string,
    name: string,
    { strategy, ...pods }: Pods & Pick<k8s.types.input.apps.v1.DeploymentSpec, "strategy">,
    opts?: Options,
  ): k8s.apps.v1.Deployment {
    const spec = { ...this.#pods(pods), ...(strategy === undefined ? {} : { strategy }) };
    return new k8s.apps.v1.Deployment(this.#name(resource), { metadata: this.metadata(name), spec }, this.#opts(opts));
  }

  /** One pod on each node. Pulumi does not wait for them, because a node that is full or down never gets one. */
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
