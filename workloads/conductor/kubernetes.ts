import { zoneLabel } from "../../schema/placement/zones.ts";
import type { PodCommand } from "../../schema/run/spec.ts";
import { formatCpu } from "../../schema/units.ts";
import { type ApiResponse, ApiServer, type KubernetesAccess, parseApiResponse } from "./api-server.ts";
import type { ExecOptions, ExecResult } from "./exec-result.ts";
import { execWithResult } from "./exec-result.ts";
import {
  claimSchema,
  configMapSchema,
  eventSchema,
  type Kubelet,
  type KubernetesEvent,
  type LabelSelector,
  type LoggedLine,
  type LogRequest,
  type NetworkChaosState,
  networkChaosListSchema,
  nodeListSchema,
  type PodChange,
  podListSchema,
  type Scale,
  type StatefulSet,
  scaleSchema,
  statefulSetSchema,
  statusSchema,
  versionedSchema,
  type WatchEvent,
  watchEventSchema,
} from "./kubernetes-objects.ts";
import { type ContainerCpu, isGated, type Pod, type PodObject, podOf, podSchema, versionKey } from "./pod.ts";
import { linesOf, loggedLines } from "./response-lines.ts";

type PodIdentity = Pick<Pod, "name" | "uid">;

const networkChaosApi = "chaos-mesh.org/v1alpha1";
/** A watch that has no events for this long is restarted, in case its connection is dead. */
const watchIdleTimeoutMs = 300_000;

/**
 * A minimal Kubernetes API client for the conductor. The official client would more than double the image size and the
 * memory use of a process that is limited to 192 MiB.
 */
export class Kubernetes {
  readonly #server: ApiServer;

  constructor(access: KubernetesAccess) {
    this.#server = new ApiServer(access);
  }

  /** Returns a pod, or undefined if it does not exist or still waits at the version gate. */
  async pod(namespace: string, name: string): Promise<Pod | undefined> {
    const response = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods/${name}`);
    if (response.status === 404) {
      return undefined;
    }
    const pod = podSchema.parse(parseApiResponse(response, `pod ${name}`));
    return isGated(pod) ? undefined : podOf(pod);
  }

  /** Lists the pods that wait at the version gate. The list comes from the API server's cache, so it can be stale. */
  async gatedPods(namespace: string): Promise<Pod[]> {
    const query = new URLSearchParams({ fieldSelector: "spec.nodeName=", resourceVersion: "0" });
    const response = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods?${query}`);
    return podListSchema.parse(parseApiResponse(response, "the unscheduled pods")).items.filter(isGated).map(podOf);
  }

  /** Removes the version gate, so that the pod can be scheduled. */
  async admit(namespace: string, { name, uid }: Pod): Promise<void> {
    const patch = { metadata: { uid }, spec: { schedulingGates: [{ name: versionKey, $patch: "delete" }] } };
    const response = await this.#call("PATCH", `/api/v1/namespaces/${namespace}/pods/${name}`, patch, strategicMerge);
    parseApiResponse(response, `removing the scheduling gate of pod ${name}`);
  }

  /**
   * Waits until a pod is deleted.
   *
   * @returns the pod's last observed state, which includes how its containers terminated
   */
  async lastState(namespace: string, { name, uid }: Pod, signal: AbortSignal): Promise<Pod | undefined> {
    let last: Pod | undefined;
    do {
      const changes = this.#watch(namespace, "pods", { fieldSelector: `metadata.name=${name}` }, signal);
      for await (const { type, object } of changes) {
        if (type === "ERROR") break; // The server ends a watch that falls too far behind.
        const pod = podOf(podSchema.parse(object));
        if (pod.uid === uid) last = pod;
        if (pod.uid === uid && type === "DELETED") return last;
      }
    } while ((await this.pod(namespace, name))?.uid === uid);
    return last;
  }

  /**
   * Lists all pods of a namespace. Pass the returned resource version to {@link podChanges} to watch from this state.
   */
  async pods(namespace: string): Promise<{ readonly pods: readonly PodObject[]; readonly version: string }> {
    const response = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods`);
    const { metadata, items } = podListSchema
      .and(versionedSchema)
      .parse(parseApiResponse(response, `the pods of ${namespace}`));
    return { pods: items, version: metadata.resourceVersion };
  }

  /**
   * Yields the pod changes after a resource version until the server closes the connection, which it does every few
   * minutes.
   */
  async *podChanges(namespace: string, version: string, signal: AbortSignal): AsyncGenerator<PodChange> {
    for await (const { type, object } of this.#watch(namespace, "pods", { resourceVersion: version }, signal)) {
      if (type === "ERROR") return; // The watch fell behind, or the resource version is too old.
      yield { pod: podSchema.parse(object), isDeleted: type === "DELETED" };
    }
  }

  /** Yields the stored events about pods, and then each new or repeated one, until the server closes the connection. */
  async *podEvents(namespace: string, signal: AbortSignal): AsyncGenerator<KubernetesEvent> {
    const changes = this.#watch(namespace, "events", { fieldSelector: "involvedObject.kind=Pod" }, signal);
    for await (const { type, object } of changes) {
      if (type === "ERROR") return;
      if (type !== "DELETED") yield eventSchema.parse(object);
    }
  }

  /**
   * Yields the lines of a container in the order of its log file.
   *
   * @throws Error if the container does not exist, or the kubelet cannot read its log
   */
  async *logLines(
    namespace: string,
    { pod, container, fromMs, part, tailLines }: LogRequest,
    signal: AbortSignal,
  ): AsyncGenerator<LoggedLine> {
    const query = new URLSearchParams({
      container,
      follow: `${part === "follow"}`,
      previous: `${part === "previous"}`,
      timestamps: "true",
      ...(tailLines !== undefined && { tailLines: String(tailLines) }),
      sinceTime: new Date(fromMs).toISOString().replace(/\.\d+/, ""),
    });
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`;
    yield* loggedLines(await this.#server.stream(path, `the log of ${pod}`, signal, 0));
  }

  async *#watch(
    namespace: string,
    resource: "pods" | "events",
    which: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): AsyncGenerator<WatchEvent> {
    const path = `/api/v1/namespaces/${namespace}/${resource}?${new URLSearchParams({ watch: "true", ...which })}`;
    const body = await this.#server.stream(path, `watching ${resource} of ${namespace}`, signal, watchIdleTimeoutMs);
    for await (const { text, isUnterminated } of linesOf(body)) {
      if (!isUnterminated) yield watchEventSchema.parse(JSON.parse(text));
    }
  }

  /**
   * Deletes the pod with this UID, using the shortest grace period that makes the API server wait for the kubelet. The
   * replacement is then created only after all processes have exited and the volumes are free. With no grace period,
   * both pods could run at once.
   *
   * @param isGraceful Use the pod's own grace period instead, as a rollout does
   * @returns false if the pod no longer exists, or a different pod has its name
   */
  async delete(namespace: string, { name, uid }: PodIdentity, isGraceful = false): Promise<boolean> {
    const response = await this.#call("DELETE", `/api/v1/namespaces/${namespace}/pods/${name}`, {
      kind: "DeleteOptions",
      apiVersion: "v1",
      ...(!isGraceful && { gracePeriodSeconds: 1 }),
      preconditions: { uid },
    });
    if (response.status === 404 || response.status === 409) {
      return false;
    }
    parseApiResponse(response, `deleting pod ${name}`);
    return true;
  }

  /**
   * Asks the API server to evict the pod with this UID, as `kubectl drain` does.
   *
   * @returns the reason if a disruption budget forbids the eviction now, and undefined if the pod is being deleted or gone
   */
  async evict(namespace: string, { name, uid }: PodIdentity): Promise<string | undefined> {
    const response = await this.#call("POST", `/api/v1/namespaces/${namespace}/pods/${name}/eviction`, {
      apiVersion: "policy/v1",
      kind: "Eviction",
      metadata: { name },
      deleteOptions: { preconditions: { uid } },
    });
    if (response.status === 404 || response.status === 409) return undefined;
    // An overloaded server also answers 429, and a pod with several budgets gets 500.
    if (response.status >= 300 && /disruption ?budget/i.test(response.text)) {
      const { message, details } = statusSchema.parse(JSON.parse(response.text));
      return details?.causes?.[0]?.message ?? message;
    }
    parseApiResponse(response, `evicting pod ${name}`);
    return undefined;
  }

  /** Returns the UIDs of PersistentVolumeClaims by name. Claims that do not exist are omitted. */
  async claims(namespace: string, names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const answers = await Promise.all(names.map((name) => this.#call("GET", claimPath(namespace, name))));
    const found = answers.filter(({ status }) => status !== 404);
    return new Map(
      found
        .map((response) => claimSchema.parse(parseApiResponse(response, "a claim")).metadata)
        .map(({ name, uid }) => [name, uid]),
    );
  }

  /** Creates a PersistentVolumeClaim. Like {@link applySecret}, it uses PATCH. */
  async applyClaim(namespace: string, name: string, spec: object): Promise<void> {
    const body = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec };
    const response = await this.#call("PATCH", `${claimPath(namespace, name)}?fieldManager=orrery`, body, applyPatch);
    parseApiResponse(response, `creating the claim ${name}`);
  }

  /** Deletes a PersistentVolumeClaim. Kubernetes removes the claim and its data once no pod uses it. */
  async deleteClaim(namespace: string, name: string): Promise<void> {
    parseApiResponse(await this.#call("DELETE", claimPath(namespace, name)), `deleting the claim ${name}`);
  }

  /**
   * Changes the CPU requests and limits of running containers. The kubelet applies the change shortly afterwards.
   *
   * @throws Error if the API server rejects the change
   */
  async resize(namespace: string, pod: string, cpu: readonly ContainerCpu[]): Promise<void> {
    const bounds = (value: number | null) => (value === null ? {} : { cpu: formatCpu(value) });
    const containers = cpu.map(({ container, request, limit }) => ({
      name: container,
      resources: { requests: bounds(request), limits: bounds(limit) },
    }));
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/resize`;
    parseApiResponse(await this.#call("PATCH", path, { spec: { containers } }, strategicMerge), `resizing pod ${pod}`);
  }

  /**
   * Changes the image of one container of a pod. The kubelet then stops that container and starts it with the new image.
   *
   * @throws Error if the API server rejects the change, for example because a pod with another UID has the name
   */
  async setImage(namespace: string, { name, uid }: Pod, container: string, image: string): Promise<void> {
    const patch = { metadata: { uid }, spec: { containers: [{ name: container, image }] } };
    const response = await this.#call("PATCH", `/api/v1/namespaces/${namespace}/pods/${name}`, patch, strategicMerge);
    parseApiResponse(response, `changing the image of container ${container} of pod ${name}`);
  }

  /**
   * Runs a command in a container, like `kubectl exec`, and waits until it exits.
   *
   * @returns the output, and the reason if the command failed. A closed connection counts as a normal exit, because the
   * command may have killed its own container.
   */
  async exec(
    namespace: string,
    pod: string,
    { container, command }: PodCommand,
    options: ExecOptions = {},
  ): Promise<ExecResult> {
    return await execWithResult({ namespace, pod, container, command }, (path) => this.#server.socket(path), options);
  }

  /** Returns the values of a ConfigMap, or none if it does not exist. */
  async configMapValues(namespace: string, name: string): Promise<Readonly<Record<string, string>>> {
    const response = await this.#call("GET", `/api/v1/namespaces/${namespace}/configmaps/${name}`);
    if (response.status === 404) return {};
    return configMapSchema.parse(parseApiResponse(response, `ConfigMap ${name}`)).data ?? {};
  }

  async configMapValue(namespace: string, name: string, key: string): Promise<string | undefined> {
    return (await this.configMapValues(namespace, name))[key];
  }

  /** Updates values of a ConfigMap. A null value removes its key. */
  async changeConfigMap(namespace: string, name: string, data: Readonly<Record<string, string | null>>): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/configmaps/${name}`;
    parseApiResponse(await this.#call("PATCH", path, { data }, mergePatch), `changing ConfigMap ${name}`);
  }

  async hasSecret(namespace: string, name: string): Promise<boolean> {
    const response = await this.#call("GET", `/api/v1/namespaces/${namespace}/secrets/${name}`);
    return response.status !== 404 && parseApiResponse(response, `Secret ${name}`) !== undefined;
  }

  /**
   * Creates or updates a Secret with base64-encoded values. It uses PATCH because a Role can restrict PATCH, but not
   * POST, by name.
   */
  async applySecret(namespace: string, name: string, data: Readonly<Record<string, string>>): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}?fieldManager=orrery&force=true`;
    const body = { apiVersion: "v1", kind: "Secret", metadata: { name }, data };
    parseApiResponse(await this.#call("PATCH", path, body, applyPatch), `writing Secret ${name}`);
  }

  /** Returns a StatefulSet. */
  async statefulSet(namespace: string, name: string): Promise<StatefulSet> {
    const response = await this.#call("GET", statefulSetPath(namespace, name));
    return statefulSetSchema.parse(parseApiResponse(response, `StatefulSet ${name}`));
  }

  /**
   * Patches a StatefulSet as Pulumi's field manager. Pulumi then owns the changed fields and reverts them when it next
   * updates the object.
   */
  async changeStatefulSet(namespace: string, name: string, changes: object): Promise<void> {
    const path = `${statefulSetPath(namespace, name)}?fieldManager=pulumi-kubernetes`;
    parseApiResponse(await this.#call("PATCH", path, changes, strategicMerge), `changing StatefulSet ${name}`);
  }

  /**
   * Sets the annotation of `kubectl rollout restart`. The field manager is not Pulumi's, so that the next deployment keeps
   * the annotation and does not replace the pods again.
   */
  async restartStatefulSet(namespace: string, name: string, restartedAt: Date): Promise<void> {
    const annotations = { "kubectl.kubernetes.io/restartedAt": restartedAt.toISOString() };
    const path = `${statefulSetPath(namespace, name)}?fieldManager=orrery-rollout`;
    const response = await this.#call("PATCH", path, { spec: { template: { metadata: { annotations } } } }, mergePatch);
    parseApiResponse(response, `restarting StatefulSet ${name}`);
  }

  /** Returns the scale of a StatefulSet, or undefined if the StatefulSet does not exist. */
  async scale(namespace: string, set: string): Promise<Scale | undefined> {
    const response = await this.#call("GET", scalePath(namespace, set));
    if (response.status === 404) return undefined;
    const { metadata, spec } = scaleSchema.parse(parseApiResponse(response, `the scale of StatefulSet ${set}`));
    return { replicas: spec.replicas, version: metadata.resourceVersion };
  }

  /**
   * Scales a StatefulSet.
   *
   * @param version The resource version that was read. The request fails if the StatefulSet has changed since then.
   */
  async setScale(namespace: string, set: string, { replicas, version }: Scale): Promise<void> {
    const body = { metadata: { resourceVersion: version }, spec: { replicas } };
    parseApiResponse(
      await this.#call("PATCH", scalePath(namespace, set), body, mergePatch),
      `scaling StatefulSet ${set}`,
    );
  }

  /**
   * Creates a Chaos Mesh NetworkChaos resource.
   *
   * @throws Error if the API server rejects it
   */
  async createNetworkChaos(namespace: string, { metadata, spec }: Readonly<Record<"metadata" | "spec", object>>) {
    const body = { apiVersion: networkChaosApi, kind: "NetworkChaos", metadata, spec };
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?fieldValidation=Strict`;
    parseApiResponse(await this.#call("POST", path, body), "making a NetworkChaos");
  }

  /** Lists the NetworkChaos resources with these labels, including deleted ones that Chaos Mesh is still reverting. */
  async networkChaos(namespace: string, labels: LabelSelector): Promise<NetworkChaosState[]> {
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?${labelSelectorQuery(labels)}`;
    const { items } = networkChaosListSchema.parse(
      parseApiResponse(await this.#call("GET", path), "the list of NetworkChaos"),
    );
    return items.map(({ status }) => ({
      isInjected: status?.conditions?.some(({ type, status: is }) => type === "AllInjected" && is === "True") === true,
      failure: status?.experiment?.containerRecords
        ?.flatMap(({ events }) => events?.flatMap(({ message }) => message || []) ?? [])
        .at(-1),
    }));
  }

  /**
   * Deletes the NetworkChaos resources with these labels. They disappear once Chaos Mesh has reverted their effects.
   */
  async deleteNetworkChaos(namespace: string, labels: LabelSelector): Promise<void> {
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?${labelSelectorQuery(labels)}`;
    parseApiResponse(await this.#call("DELETE", path), "deleting NetworkChaos");
  }

  /** Returns the kubelet address of every node. Nodes without an internal IP address are omitted. */
  async kubelets(): Promise<Kubelet[]> {
    const response = await this.#call("GET", "/api/v1/nodes");
    return nodeListSchema
      .parse(parseApiResponse(response, "the list of nodes"))
      .items.flatMap(({ metadata, status }) => {
        const host = status.addresses?.find(({ type }) => type === "InternalIP")?.address;
        const port = status.daemonEndpoints?.kubeletEndpoint?.Port ?? 10_250;
        if (host === undefined) return [];
        return { node: metadata.name, address: host.includes(":") ? `[${host}]:${port}` : `${host}:${port}` };
      });
  }

  /** Returns the zone of each node that has a zone label. */
  async zones(): Promise<ReadonlyMap<string, string>> {
    const { items } = nodeListSchema.parse(
      parseApiResponse(await this.#call("GET", "/api/v1/nodes"), "the list of nodes"),
    );
    const zones = items.map(({ metadata: { name, labels } }) => [name, labels?.[zoneLabel]] as const);
    return new Map(zones.flatMap(([name, zone]) => (zone === undefined ? [] : [[name, zone]])));
  }

  /** Reads an object that does not exist, which the API server must look up in its database. */
  async probe(namespace: string, signal: AbortSignal): Promise<void> {
    await this.#server.probe(`/api/v1/namespaces/${namespace}/configmaps/orrery-outage-probe`, signal);
  }

  /** Sends a request for an object of any kind. */
  async request(method: "GET" | "POST" | "PUT" | "DELETE", path: string, body?: object): Promise<ApiResponse> {
    return await this.#call(method, path, body);
  }

  async close(): Promise<void> {
    await this.#server.close();
  }

  #call(...request: Parameters<ApiServer["call"]>): Promise<ApiResponse> {
    return this.#server.call(...request);
  }
}

/** Returns the `labelSelector` query parameter for these labels. */
function labelSelectorQuery(labels: LabelSelector): URLSearchParams {
  const terms = Object.entries(labels).map(([name, value]) => (value === undefined ? name : `${name}=${value}`));
  return new URLSearchParams({ labelSelector: terms.join(",") });
}

const claimPath = (namespace: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;

const statefulSetPath = (namespace: string, set: string): string =>
  `/apis/apps/v1/namespaces/${namespace}/statefulsets/${set}`;
const scalePath = (namespace: string, set: string): string => `${statefulSetPath(namespace, set)}/scale`;

const applyPatch = "application/apply-patch+yaml";
const mergePatch = "application/merge-patch+json";
/** A strategic merge patch merges container lists by name. */
const strategicMerge = "application/strategic-merge-patch+json";
