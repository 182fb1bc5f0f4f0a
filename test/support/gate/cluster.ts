/** A cluster in memory, with one node. Its controllers act at once after each write. */

import { hash, randomUUID } from "node:crypto";
import { type Json, ManagedObject } from "./managed-object.ts";
import { StubRegistry } from "./registry.ts";

export class ApiError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

export interface Address {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}

interface Stored {
  readonly fields: ManagedObject;
  /** The complete object, as the API server returns it. */
  live: Json;
}

/** The data on a volume. */
export interface Volume {
  readonly id: string;
  /** The builds that have started on it, in order. */
  readonly builds: string[];
  loads: number;
  isDamaged: boolean;
}

/** The content that the first container of a pod read when it started. */
export interface Process {
  readonly build: string;
  /** The contents of all mounted ConfigMaps. */
  readonly files: readonly string[];
  readonly variables: readonly string[];
  readonly volume: Volume | undefined;
}

const clusterScoped = /^(Namespace|Node|PersistentVolume|StorageClass|ClusterRole(Binding)?)$/;
const controller = "kube-controller-manager";
export const isWorkload = ({ kind }: Address): boolean => kind === "StatefulSet" || kind === "Deployment";
const keyOf = ({ kind, metadata }: Address) =>
  `${kind}/${clusterScoped.test(kind) ? "" : (metadata.namespace ?? "default")}/${metadata.name}`;

export class SimulatedCluster {
  readonly registry = new StubRegistry();
  /** The node's images by reference. It pulls a tag only once, as with `imagePullPolicy: IfNotPresent`. */
  readonly images = new Map<string, { readonly build: string; readonly digest: string }>();
  /** The processes, by the UID of their pod. */
  readonly processes = new Map<string, Process>();
  /** While this is true, the controllers leave outdated pods running. */
  isStalled = false;
  /** Called after each change of an object. `live` is undefined after a deletion. */
  onChange: (address: Address, live: Json) => void = () => undefined;
  readonly #objects = new Map<string, Stored>();
  readonly #volumes = new Map<string, Volume>();
  #version = 0;

  reset(objects: readonly Json[]): void {
    for (const map of [this.images, this.processes, this.#objects, this.#volumes]) map.clear();
    this.isStalled = false;
    for (const object of objects) this.put("kubeadm", object);
  }

  get(address: Address): Json {
    return structuredClone(this.#objects.get(keyOf(address))?.live);
  }

  /** The caller must not change the objects. */
  list(kind: string, namespace?: string): Json[] {
    const prefix = namespace === undefined ? `${kind}/` : `${kind}/${namespace}/`;
    return [...this.#objects].flatMap(([key, { live }]) => (key.startsWith(prefix) ? live : []));
  }

  /** Creates or changes an object by server-side apply. */
  apply(manager: string, object: Json, isForced: boolean): Json {
    const [other] = this.#objects.get(keyOf(object))?.fields.conflicts(manager, object) ?? [];
    if (other !== undefined && !isForced) throw new ApiError(409, `Apply failed: conflict with "${other}"`);
    return this.#write(object, (fields) => fields.apply(manager, encoded(object)));
  }

  /** Gives a manager the fields that the matching managers have in an object. */
  adopt(manager: string, address: Address, others: RegExp): void {
    this.#objects.get(keyOf(address))?.fields.adopt(manager, others);
  }

  /** Creates or replaces an object. */
  put(manager: string, object: Json): Json {
    return this.#write(object, (fields) => fields.update(manager, encoded(object)));
  }

  delete(address: Address): void {
    this.#remove(address);
    this.#reconcile();
  }

  resume(): void {
    this.isStalled = false;
    this.#reconcile();
  }

  /** Brings the pods of all workloads in line with their templates. */
  #reconcile(): void {
    for (const { live } of [...this.#objects.values()]) if (isWorkload(live)) this.#roll(live);
  }

  podsOf({ metadata }: Json): Json[] {
    return this.list("Pod", metadata.namespace).filter((pod) => isOwnedBy(pod, metadata.uid));
  }

  pull(reference: string) {
    const image = this.images.get(reference) ?? this.registry.pull(reference);
    if (image !== undefined) this.images.set(reference, image);
    return image;
  }

  #write(object: Json, change: (fields: ManagedObject) => void): Json {
    this.#store(object, change);
    this.#reconcile();
    return this.get(object);
  }

  #store(object: Json, change = (fields: ManagedObject) => fields.update(controller, object)): Json {
    const name = object.metadata.namespace ?? "default";
    if (!clusterScoped.test(object.kind) && !this.#objects.has(keyOf({ kind: "Namespace", metadata: { name } })))
      throw new ApiError(404, `namespaces "${name}" not found`);
    const { fields, live: before } = this.#objects.get(keyOf(object)) ?? { fields: new ManagedObject() };
    change(fields);
    const { content, managedFields } = fields;
    const isSame = JSON.stringify(before?.spec) === JSON.stringify(content.spec);
    const metadata = {
      ...content.metadata,
      uid: before?.metadata.uid ?? randomUUID(),
      creationTimestamp: before?.metadata.creationTimestamp ?? new Date().toISOString(),
      generation: (before?.metadata.generation ?? 0) + (isSame ? 0 : 1),
      resourceVersion: String(++this.#version),
      managedFields,
    };
    const live = { ...content, metadata, status: object.status ?? before?.status ?? {} };
    this.#objects.set(keyOf(object), { fields, live });
    this.onChange(live, live);
    return live;
  }

  #remove(address: Address): void {
    const removed = this.#objects.get(keyOf(address))?.live;
    if (removed === undefined) return;
    this.#objects.delete(keyOf(address));
    this.onChange(removed, undefined);
    const { name, uid } = removed.metadata;
    for (const { live } of [...this.#objects.values()])
      if (isOwnedBy(live, uid) || (removed.kind === "Namespace" && live.metadata.namespace === name))
        this.#remove(live);
  }

  #roll(workload: Json): void {
    const { metadata, spec } = workload;
    const revision = `${metadata.name}-${hash("sha256", JSON.stringify(spec.template, sorted)).slice(0, 10)}`;
    const names = Array.from({ length: spec.replicas ?? 1 }, (_, ordinal) => `${metadata.name}-${ordinal}`);
    const isCurrent = (pod: Json) => pod.metadata.labels["controller-revision-hash"] === revision;
    const keepsPods = this.isStalled || spec.updateStrategy?.type === "OnDelete";
    for (const pod of this.podsOf(workload))
      if (!names.includes(pod.metadata.name) || !(isCurrent(pod) || keepsPods)) this.#remove(pod);
    for (const name of names)
      if (!this.#objects.has(keyOf({ kind: "Pod", metadata: { name, namespace: metadata.namespace } })))
        this.#start(workload, name, revision);
    const pods = this.podsOf(workload);
    workload.status = {
      observedGeneration: metadata.generation,
      replicas: pods.length,
      readyReplicas: pods.length,
      availableReplicas: pods.length,
      updatedReplicas: pods.filter(isCurrent).length,
      currentRevision: pods.every(isCurrent) ? revision : workload.status.currentRevision,
      updateRevision: revision,
    };
  }

  /** Starts a pod, unless it lacks an image or a ConfigMap. */
  #start({ apiVersion, kind, metadata: owner, spec }: Json, name: string, revision: string): void {
    const { namespace, uid } = owner;
    const { containers, volumes = [] } = spec.template.spec;
    const images = containers.map(({ image }: Json) => this.pull(image));
    const maps = volumes
      .flatMap((volume: Json) => volume.projected?.sources ?? volume)
      .filter(({ configMap }: Json) => configMap !== undefined && configMap.optional !== true)
      .map(({ configMap }: Json) => this.get({ kind: "ConfigMap", metadata: { name: configMap.name, namespace } }));
    if ([...images, ...maps].includes(undefined)) return;
    const [volume] = (spec.volumeClaimTemplates ?? []).map((claim: Json) => this.#claim(claim, name, namespace));
    volume?.builds.push(images[0].build);
    const pod = this.#store({
      apiVersion: "v1",
      kind: "Pod",
      metadata: {
        ...spec.template.metadata,
        name,
        namespace,
        labels: { ...spec.template.metadata.labels, "controller-revision-hash": revision },
        ownerReferences: [{ apiVersion, kind, name: owner.name, uid, controller: true }],
      },
      spec: { ...spec.template.spec, nodeName: "node" },
      status: {
        phase: "Running",
        conditions: [{ type: "Ready", status: "True" }],
        containerStatuses: containers.map(({ name, image }: Json, index: number) => ({
          name,
          image,
          imageID: `${image.replace(/(:[^:/@]+)?(@.*)?$/, "")}@${images[index].digest}`,
          ready: true,
          restartCount: 0,
          state: { running: {} },
        })),
      },
    });
    this.processes.set(pod.metadata.uid, {
      build: images[0].build,
      files: maps.flatMap(({ data = {} }: Json) => Object.values(data)),
      variables: (containers[0].env ?? []).map(({ name }: Json) => name),
      volume,
    });
  }

  #claim({ metadata: template, spec }: Json, pod: string, namespace: string): Volume {
    const metadata = { ...template, name: `${template.name}-${pod}`, namespace };
    const status = { phase: "Bound", capacity: spec.resources.requests };
    const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata, spec, status };
    const { uid } = (this.get(claim) ?? this.#store(claim)).metadata;
    const volume = this.#volumes.get(uid) ?? { id: uid, builds: [], loads: 0, isDamaged: false };
    this.#volumes.set(uid, volume);
    return volume;
  }
}

const isOwnedBy = ({ metadata }: Json, uid: string): boolean =>
  metadata.ownerReferences?.some((owner: Json) => owner.uid === uid) === true;

/** Makes `JSON.stringify` independent of the order of keys. */
export const sorted = (_key: string, value: Json): Json =>
  value?.constructor === Object
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value;

/** Moves the `stringData` of a Secret into its `data`. */
export function encoded({ stringData, ...object }: Json): Json {
  if (stringData === undefined) return object;
  const entries = Object.entries(stringData).map(([key, text]) => [key, Buffer.from(String(text)).toString("base64")]);
  return { ...object, data: { ...object.data, ...Object.fromEntries(entries) } };
}
