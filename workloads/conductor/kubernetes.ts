import { zoneLabel } from "../../schema/placement/zones.ts";
import type { PodCommand } from "../../schema/run/spec.ts";
import { formatCpu } from "../../schema/units.ts";
import { type Answer, ApiServer, json, type KubernetesAccess } from "./api-server.ts";
import { type CommandEnd, commandEnd, type ExecOptions } from "./exec-result.ts";
import {
  claimSchema,
  configMapSchema,
  type Kubelet,
  type Labels,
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
  versionedSchema,
  type WatchEvent,
  watchEventSchema,
} from "./kubernetes-objects.ts";
import { type ContainerCpu, type Pod, type PodObject, podOf, podSchema } from "./pod.ts";
import { linesOf, loggedLines } from "./response-lines.ts";

const networkChaosApi = "chaos-mesh.org/v1alpha1";
/** A watch without events for this long is started again, in case its connection is dead. */
const quietWatchMs = 300_000;

/**
 * The few calls of the Kubernetes API that the conductor makes, on plain HTTP: the official client would more than
 * double the image and the memory of a process that is given 192 MiB.
 */
export class Kubernetes {
  readonly #server: ApiServer;

  constructor(access: KubernetesAccess) {
    this.#server = new ApiServer(access);
  }

  /** A pod by name, or undefined when there is none. */
  async pod(namespace: string, name: string): Promise<Pod | undefined> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods/${name}`);
    if (answer.status === 404) {
      return undefined;
    }
    return podOf(podSchema.parse(json(answer, `pod ${name}`)));
  }

  /**
   * Waits until a pod is gone.
   *
   * @returns the last state it was seen in; the kubelet has then told how its containers ended
   */
  async lastState(namespace: string, { name, uid }: Pod, signal: AbortSignal): Promise<Pod | undefined> {
    let last: Pod | undefined;
    do {
      for await (const { type, object } of this.#watchPods(
        namespace,
        { fieldSelector: `metadata.name=${name}` },
        signal,
      )) {
        if (type === "ERROR") break; // the server ends a watch that it cannot keep up with
        const pod = podOf(podSchema.parse(object));
        if (pod.uid === uid) last = pod;
        if (pod.uid === uid && type === "DELETED") return last;
      }
    } while ((await this.pod(namespace, name))?.uid === uid);
    return last;
  }

  /** All pods of a namespace, and the version of that state, from which {@link podChanges} goes on. */
  async pods(namespace: string): Promise<{ readonly pods: readonly PodObject[]; readonly version: string }> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods`);
    const { metadata, items } = podListSchema.and(versionedSchema).parse(json(answer, `the pods of ${namespace}`));
    return { pods: items, version: metadata.resourceVersion };
  }

  /** Pods that change after a version, until the server ends the connection, as it does every few minutes. */
  async *podChanges(namespace: string, version: string, signal: AbortSignal): AsyncGenerator<PodChange> {
    for await (const { type, object } of this.#watchPods(namespace, { resourceVersion: version }, signal)) {
      if (type === "ERROR") return; // the server cannot keep up, or the version is too old
      yield { pod: podSchema.parse(object), isDeleted: type === "DELETED" };
    }
  }

  /**
   * Yields the lines of a container in the order of its log file.
   *
   * @throws Error when there is no such container, or the kubelet cannot read its log
   */
  async *logLines(
    namespace: string,
    { pod, container, fromMs, part }: LogRequest,
    signal: AbortSignal,
  ): AsyncGenerator<LoggedLine> {
    const query = new URLSearchParams({
      container,
      follow: `${part === "follow"}`,
      previous: `${part === "previous"}`,
      timestamps: "true",
      sinceTime: new Date(fromMs).toISOString().replace(/\.\d+/, ""),
    });
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`;
    yield* loggedLines(await this.#server.stream(path, `the log of ${pod}`, signal, 0));
  }

  async *#watchPods(
    namespace: string,
    which: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): AsyncGenerator<WatchEvent> {
    const path = `/api/v1/namespaces/${namespace}/pods?${new URLSearchParams({ watch: "true", ...which })}`;
    const body = await this.#server.stream(path, `watching pods of ${namespace}`, signal, quietWatchMs);
    for await (const { text, isUnterminated } of linesOf(body)) {
      if (!isUnterminated) yield watchEventSchema.parse(JSON.parse(text));
    }
  }

  /**
   * Deletes exactly this pod, with the shortest grace period that has the API server wait for the kubelet: the pod's
   * replacement is made when all its processes have ended and its volumes are free. Without a grace period both could run
   * at once.
   *
   * @returns false when it is not there any more, or another pod has its name
   */
  async delete(namespace: string, { name, uid }: Pod): Promise<boolean> {
    const answer = await this.#call("DELETE", `/api/v1/namespaces/${namespace}/pods/${name}`, {
      kind: "DeleteOptions",
      apiVersion: "v1",
      gracePeriodSeconds: 1,
      preconditions: { uid },
    });
    if (answer.status === 404 || answer.status === 409) {
      return false;
    }
    json(answer, `deleting pod ${name}`);
    return true;
  }

  /** UIDs of claims by name; those that are not there are left out. */
  async claims(namespace: string, names: readonly string[]): Promise<ReadonlyMap<string, string>> {
    const answers = await Promise.all(names.map((name) => this.#call("GET", claimPath(namespace, name))));
    const found = answers.filter(({ status }) => status !== 404);
    return new Map(
      found.map((answer) => claimSchema.parse(json(answer, "a claim")).metadata).map(({ name, uid }) => [name, uid]),
    );
  }

  /** Deletes a claim, which goes once no pod uses it, and its data with it. */
  async deleteClaim(namespace: string, name: string): Promise<void> {
    json(await this.#call("DELETE", claimPath(namespace, name)), `deleting the claim ${name}`);
  }

  /**
   * Changes the CPU of a pod's containers while they run; the kubelet applies it a moment later.
   *
   * @throws Error with the API server's reason when it refuses
   */
  async resize(namespace: string, pod: string, cpu: readonly ContainerCpu[]): Promise<void> {
    const bounds = (value: number | null) => (value === null ? {} : { cpu: formatCpu(value) });
    const containers = cpu.map(({ container, request, limit }) => ({
      name: container,
      resources: { requests: bounds(request), limits: bounds(limit) },
    }));
    const path = `/api/v1/namespaces/${namespace}/pods/${pod}/resize`;
    json(await this.#call("PATCH", path, { spec: { containers } }, strategicMerge), `resizing pod ${pod}`);
  }

  /**
   * Runs a command in a container, as `kubectl exec` does, and waits for its end.
   *
   * @returns what it printed, and why it failed if it did; a connection that breaks off is an end, since the command
   *   may have killed the container it ran in
   */
  async exec(
    namespace: string,
    pod: string,
    { container, command }: PodCommand,
    options: ExecOptions = {},
  ): Promise<CommandEnd> {
    const query = new URLSearchParams({ container, stdout: "true", stderr: "true" });
    for (const word of command) query.append("command", word);
    const socket = await this.#server.socket(`/api/v1/namespaces/${namespace}/pods/${pod}/exec?${query}`);
    return await commandEnd(socket, options);
  }

  /** One value of a ConfigMap, or undefined when there is none. */
  async configMapValue(namespace: string, name: string, key: string): Promise<string | undefined> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/configmaps/${name}`);
    return answer.status === 404 ? undefined : configMapSchema.parse(json(answer, `ConfigMap ${name}`)).data?.[key];
  }

  /** Changes values of a ConfigMap; null removes one. */
  async changeConfigMap(namespace: string, name: string, data: Readonly<Record<string, string | null>>): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/configmaps/${name}`;
    json(await this.#call("PATCH", path, { data }, mergePatch), `changing ConfigMap ${name}`);
  }

  async hasSecret(namespace: string, name: string): Promise<boolean> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/secrets/${name}`);
    return answer.status !== 404 && json(answer, `Secret ${name}`) !== undefined;
  }

  /** Creates or changes a Secret; the values are in base64. Unlike a POST, a Role can allow this request for single names. */
  async applySecret(namespace: string, name: string, data: Readonly<Record<string, string>>): Promise<void> {
    const path = `/api/v1/namespaces/${namespace}/secrets/${name}?fieldManager=orrery&force=true`;
    const body = { apiVersion: "v1", kind: "Secret", metadata: { name }, data };
    json(await this.#call("PATCH", path, body, "application/apply-patch+yaml"), `writing Secret ${name}`);
  }

  /** A StatefulSet, with the template that pods from its partition on have. */
  async statefulSet(namespace: string, name: string): Promise<StatefulSet> {
    const answer = await this.#call("GET", setPath(namespace, name));
    return statefulSetSchema.parse(json(answer, `StatefulSet ${name}`));
  }

  /**
   * Changes a StatefulSet. It is done in the name of Pulumi's plugin, which takes over what has that name when it next changes
   * the object: so nothing of it outlasts an update.
   */
  async changeStatefulSet(namespace: string, name: string, changes: object): Promise<void> {
    const path = `${setPath(namespace, name)}?fieldManager=pulumi-kubernetes`;
    json(await this.#call("PATCH", path, changes, strategicMerge), `changing StatefulSet ${name}`);
  }

  /** Number of pods that a StatefulSet is to have, or undefined when there is no such set. */
  async scale(namespace: string, set: string): Promise<Scale | undefined> {
    const answer = await this.#call("GET", scalePath(namespace, set));
    if (answer.status === 404) return undefined;
    const { metadata, spec } = scaleSchema.parse(json(answer, `the scale of StatefulSet ${set}`));
    return { replicas: spec.replicas, version: metadata.resourceVersion };
  }

  /** @param version The StatefulSet as it was looked at; if somebody has changed it since, it is left as it is. */
  async setScale(namespace: string, set: string, { replicas, version }: Scale): Promise<void> {
    const body = { metadata: { resourceVersion: version }, spec: { replicas } };
    json(await this.#call("PATCH", scalePath(namespace, set), body, mergePatch), `scaling StatefulSet ${set}`);
  }

  /**
   * Makes a resource of Chaos Mesh.
   *
   * @throws Error with the API server's reason when it refuses
   */
  async createNetworkChaos(namespace: string, { metadata, spec }: Readonly<Record<"metadata" | "spec", object>>) {
    const body = { apiVersion: networkChaosApi, kind: "NetworkChaos", metadata, spec };
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?fieldValidation=Strict`;
    json(await this.#call("POST", path, body), "making a NetworkChaos");
  }

  /** Resources of Chaos Mesh with these labels, those included that it still undoes. */
  async networkChaos(namespace: string, labels: Labels): Promise<NetworkChaosState[]> {
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?${selecting(labels)}`;
    const { items } = networkChaosListSchema.parse(json(await this.#call("GET", path), "the list of NetworkChaos"));
    return items.map(({ status }) => ({
      isInjected: status?.conditions?.some(({ type, status: is }) => type === "AllInjected" && is === "True") === true,
      failure: status?.experiment?.containerRecords
        ?.flatMap(({ events }) => events?.flatMap(({ message }) => message || []) ?? [])
        .at(-1),
    }));
  }

  /** Deletes resources of Chaos Mesh; they are gone once it has undone what they did. */
  async deleteNetworkChaos(namespace: string, labels: Labels): Promise<void> {
    const path = `/apis/${networkChaosApi}/namespaces/${namespace}/networkchaos?${selecting(labels)}`;
    json(await this.#call("DELETE", path), "deleting NetworkChaos");
  }

  /** Every node with the address of its kubelet; a node without an internal address is left out. */
  async kubelets(): Promise<Kubelet[]> {
    const answer = await this.#call("GET", "/api/v1/nodes");
    return nodeListSchema.parse(json(answer, "the list of nodes")).items.flatMap(({ metadata, status }) => {
      const host = status.addresses?.find(({ type }) => type === "InternalIP")?.address;
      const port = status.daemonEndpoints?.kubeletEndpoint?.Port ?? 10_250;
      if (host === undefined) return [];
      return { node: metadata.name, address: host.includes(":") ? `[${host}]:${port}` : `${host}:${port}` };
    });
  }

  /** The zone of each node that has one. */
  async zones(): Promise<ReadonlyMap<string, string>> {
    const { items } = nodeListSchema.parse(json(await this.#call("GET", "/api/v1/nodes"), "the list of nodes"));
    const zones = items.map(({ metadata: { name, labels } }) => [name, labels?.[zoneLabel]] as const);
    return new Map(zones.flatMap(([name, zone]) => (zone === undefined ? [] : [[name, zone]])));
  }

  async close(): Promise<void> {
    await this.#server.close();
  }

  #call(...request: Parameters<ApiServer["call"]>): Promise<Answer> {
    return this.#server.call(...request);
  }
}

/** The part of a query that selects objects by their labels. */
function selecting(labels: Labels): URLSearchParams {
  const terms = Object.entries(labels).map(([name, value]) => (value === undefined ? name : `${name}=${value}`));
  return new URLSearchParams({ labelSelector: terms.join(",") });
}

const claimPath = (namespace: string, name: string): string =>
  `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;

const setPath = (namespace: string, set: string): string => `/apis/apps/v1/namespaces/${namespace}/statefulsets/${set}`;
const scalePath = (namespace: string, set: string): string => `${setPath(namespace, set)}/scale`;

const mergePatch = "application/merge-patch+json";
/** Lists of containers are merged by name. */
const strategicMerge = "application/strategic-merge-patch+json";
