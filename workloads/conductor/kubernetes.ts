import { readFile } from "node:fs/promises";
import { Agent, type Dispatcher, request, WebSocket } from "undici";
import type { PodCommand } from "../../schema/run.ts";
import { formatCpu } from "../../schema/units.ts";
import type { KubernetesAccess } from "./api-server.ts";
import { type CommandEnd, commandEnd, type ExecOptions } from "./command-end.ts";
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
  type PlacedPod,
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

interface Answer {
  readonly status: number;
  readonly text: string;
}

/**
 * The few calls of the Kubernetes API that the conductor makes, on plain HTTP: the official client would more than
 * double the image and the memory of a process that is given 192 MiB.
 */
export class Kubernetes {
  readonly #access: KubernetesAccess;
  readonly #agent: Agent;
  /** For answers that last as long as a container, however many there are and however quiet it is. */
  readonly #following: Agent;

  constructor(access: KubernetesAccess) {
    this.#access = access;
    const connect = { timeout: 2_000, ...(access.ca === undefined ? {} : { ca: access.ca }) };
    this.#agent = new Agent({ connections: 8, connect });
    this.#following = new Agent({ bodyTimeout: 0, connect });
  }

  /** A pod by name, or undefined when there is none. */
  async pod(namespace: string, name: string): Promise<Pod | undefined> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods/${name}`);
    if (answer.status === 404) {
      return undefined;
    }
    return podOf(podSchema.parse(json(answer, `pod ${name}`)));
  }

  /** Pods with these labels that have an address and are not being deleted. */
  async placedPods(namespace: string, labels: Labels): Promise<PlacedPod[]> {
    const answer = await this.#call("GET", `/api/v1/namespaces/${namespace}/pods?${selecting(labels)}`);
    return podListSchema.parse(json(answer, `the pods of ${namespace}`)).items.flatMap(({ metadata, spec, status }) => {
      const { name, uid, deletionTimestamp } = metadata;
      const [node, address] = [spec.nodeName, status?.podIP];
      if (node === undefined || address === undefined) return [];
      return [{ name, uid, node, address, isLeaving: deletionTimestamp !== undefined }];
    });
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
      ...{ container, follow: `${part === "follow"}`, previous: `${part === "previous"}`, timestamps: "true" },
      sinceTime: new Date(fromMs).toISOString().replace(/\.\d+/, ""),
    });
    const url = new URL(`/api/v1/namespaces/${namespace}/pods/${pod}/log?${query}`, this.#access.url);
    const headers = { authorization: `Bearer ${await this.#token()}` };
    const { statusCode, body } = await request(url, { dispatcher: this.#following, signal, headers });
    if (statusCode >= 300) json({ status: statusCode, text: await body.text() }, `the log of ${pod}`);
    yield* loggedLines(body.setEncoding("utf8"));
  }

  async *#watchPods(
    namespace: string,
    which: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): AsyncGenerator<WatchEvent> {
    const url = new URL(`/api/v1/namespaces/${namespace}/pods`, this.#access.url);
    url.search = new URLSearchParams({ watch: "true", ...which }).toString();
    const headers = { authorization: `Bearer ${await this.#token()}`, accept: "application/json" };
    const { statusCode, body } = await request(url, { dispatcher: this.#agent, signal, headers });
    if (statusCode >= 300) json({ status: statusCode, text: await body.text() }, `watching pods of ${namespace}`);
    for await (const { text, isUnterminated } of linesOf(body.setEncoding("utf8"))) {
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
    const url = new URL(`/api/v1/namespaces/${namespace}/pods/${pod}/exec`, this.#access.url.replace(/^http/, "ws"));
    url.searchParams.set("container", container);
    url.searchParams.set("stdout", "true");
    url.searchParams.set("stderr", "true");
    for (const word of command) {
      url.searchParams.append("command", word);
    }
    const socket = new WebSocket(url, {
      protocols: ["v5.channel.k8s.io"],
      dispatcher: this.#agent,
      headers: { authorization: `Bearer ${await this.#token()}` },
    });
    socket.binaryType = "arraybuffer";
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

  async #token(): Promise<string> {
    return (await readFile(this.#access.tokenFile, "utf8")).trim();
  }

  async close(): Promise<void> {
    await Promise.all([this.#agent.destroy(), this.#following.destroy()]);
  }

  async #call(method: Dispatcher.HttpMethod, path: string, body?: unknown, type = "application/json"): Promise<Answer> {
    const token = await this.#token();
    const answer = await request(new URL(path, this.#access.url), {
      method,
      dispatcher: this.#agent,
      signal: AbortSignal.timeout(10_000),
      headers: {
        authorization: `Bearer ${token}`,
        accept: "application/json",
        ...(body === undefined ? {} : { "content-type": type }),
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    });
    return { status: answer.statusCode, text: await answer.body.text() };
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

function json({ status, text }: Answer, what: string): unknown {
  if (status >= 300) {
    throw new Error(`the API server returned ${status} for ${what}: ${text.slice(0, 300)}`);
  }
  return JSON.parse(text);
}
