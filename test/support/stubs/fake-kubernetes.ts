import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";
import { FakeStatefulSet } from "./fake-stateful-set.ts";

export interface FakePod {
  uid: string;
  ready: boolean;
  /** The CPU requests and limits of the pod's only container, `node`. */
  cpu?: { readonly requests: { readonly cpu: string }; readonly limits?: { readonly cpu: string } };
  /** The container's restart count. `lastTermination` describes its last termination. */
  restarts?: number;
  lastTermination?: { readonly exitCode: number; readonly reason: string };
  /** The StatefulSet revision from which the pod was created. */
  revision?: string;
  /** The reason that the kubelet reports for a container that cannot start. */
  waiting?: string;
  image?: string;
  /** The name of the pod's PersistentVolumeClaim. */
  claim?: string;
  /** True while the pod waits at the version gate. */
  isGated?: boolean;
  log?: readonly string[];
}

/**
 * A fake Kubernetes API server over HTTP that supports pods, ConfigMaps and the other calls that the conductor makes.
 * It checks preconditions and the bearer token. It has no scheduler and no kubelets.
 */
export class FakeKubernetes {
  readonly token = "service-account-token";
  readonly pods = new Map<string, FakePod>();
  readonly configMaps = new Map<string, Record<string, string>>();
  /** Addresses of the nodes, by name and type. */
  readonly nodes = new Map<string, Record<string, string>>();
  /** The bodies of the received delete requests. */
  readonly deletions: { readonly name: string; readonly body: unknown }[] = [];
  /** Called after a pod was deleted. */
  onDeleted: (name: string) => void = () => undefined;
  /** If set, every delete request fails with this status. */
  refuseDeletions: number | undefined;
  /** If true, delete requests succeed but have no effect. */
  ignoreDeletions = false;
  /** The exit code of a deleted pod's container. It changes to 137 (SIGKILL) after any exec request. */
  exitCode = 143;
  /** The bodies of the received CPU resize requests. */
  readonly resizes: unknown[] = [];
  /** If true, CPU resize requests succeed but are never applied. */
  ignoreResizes = false;
  /** The time that a request for the list of pods takes. */
  listDelayMs = 0;
  /** The StatefulSet that owns the pods. */
  readonly statefulSet = new FakeStatefulSet(this);
  /** Open watches of all pods. */
  readonly #watches = new Set<ServerResponse>();
  readonly #server: Server;
  #created = 0;

  constructor() {
    this.#server = createServer(async (request, response) => {
      const chunks: Buffer[] = [];
      for await (const chunk of request) {
        chunks.push(chunk as Buffer);
      }
      if (request.headers.authorization !== `Bearer ${this.token}`) {
        send(response, 401, { message: "Unauthorized" });
        return;
      }
      if (request.url === "/api/v1/nodes") {
        send(response, 200, { items: [...this.nodes].map(nodeObject) });
        return;
      }
      if (request.url?.startsWith("/api/v1/namespaces/test/pods?watch=true")) {
        response.writeHead(200, { "content-type": "application/json" }).flushHeaders();
        this.#watches.add(response);
        return;
      }
      const url = new URL(request.url ?? "", "http://fake");
      if (url.pathname === "/api/v1/namespaces/test/pods") {
        if (this.listDelayMs > 0) await sleep(this.listDelayMs);
        const items = [...this.pods].map(([name, pod]) => podObject(name, pod));
        send(response, 200, { metadata: { resourceVersion: "1" }, items });
        return;
      }
      if (url.pathname === `/apis/apps/v1/namespaces/test/statefulsets/${this.statefulSet.name}`) {
        const body = Buffer.concat(chunks).toString();
        send(response, 200, this.statefulSet.handle(url, body === "" ? undefined : JSON.parse(body)));
        return;
      }
      const [, kind = "", name = ""] =
        /^\/api\/v1\/namespaces\/test\/(pods|configmaps)\/([^/]+)(\/resize|\/log)?$/.exec(url.pathname) ?? [];
      if (kind === "configmaps") {
        const changes = request.method === "PATCH" ? JSON.parse(Buffer.concat(chunks).toString()).data : undefined;
        if (changes !== undefined) this.configMaps.set(name, { ...this.configMaps.get(name), ...changes });
        const data = this.configMaps.get(name);
        send(response, data === undefined ? 404 : 200, data === undefined ? { message: "not found" } : { data });
        return;
      }
      const pod = this.pods.get(name);
      if (pod === undefined) {
        send(response, 404, { message: `${name} not found` });
        return;
      }
      if (request.method === "DELETE") {
        this.#delete(response, name, pod, JSON.parse(Buffer.concat(chunks).toString()));
        return;
      }
      if (url.pathname.endsWith("/log")) {
        response.end((pod.log ?? []).map((line) => `2026-01-01T00:00:00.000000000Z ${line}\n`).join(""));
        return;
      }
      if (request.method === "PATCH" && pod.isGated) {
        this.statefulSet.start(name);
      } else if (request.method === "PATCH") {
        const body = JSON.parse(Buffer.concat(chunks).toString());
        this.resizes.push(body);
        if (!this.ignoreResizes) pod.cpu = body.spec.containers[0].resources;
      }
      send(response, 200, podObject(name, pod));
    });
    this.#acceptExecRequests();
  }

  /** Responds to every exec request with output that reports that one process was stopped and then killed. */
  #acceptExecRequests(): void {
    const sockets = new WebSocketServer({ noServer: true, handleProtocols: () => "v5.channel.k8s.io" });
    this.#server.on("upgrade", (request, socket, head) => {
      sockets.handleUpgrade(request, socket, head, (client) => {
        this.exitCode = 137;
        client.send(Buffer.from("\u0001stopped 1\nkilled 1\n"));
        client.send(Buffer.from(`\u0003${JSON.stringify({ status: "Success" })}`));
      });
    });
  }

  /** Ends every watch with status 410, as an API server does when a watch has expired. */
  failWatches(): void {
    const event = { type: "ERROR", object: { kind: "Status", status: "Failure", code: 410 } };
    for (const watch of this.#watches) watch.end(`${JSON.stringify(event)}\n`);
    this.#watches.clear();
  }

  get watching(): number {
    return this.#watches.size;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async start(): Promise<void> {
    await new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  /** Creates a pod with a new UID and returns the UID. */
  create(name: string, ready: boolean): string {
    this.#created += 1;
    const uid = `uid-${this.#created}`;
    this.update(name, { uid, ready });
    return uid;
  }

  /** Stores a pod and reports it to the watches. */
  update(name: string, pod: FakePod): void {
    this.pods.set(name, pod);
    const event = JSON.stringify({ type: "MODIFIED", object: podObject(name, pod) });
    for (const watch of this.#watches) watch.write(`${event}\n`);
  }

  #delete(response: ServerResponse, name: string, pod: FakePod, body: { preconditions?: { uid?: string } }): void {
    this.deletions.push({ name, body });
    if (this.refuseDeletions !== undefined) {
      send(response, this.refuseDeletions, { message: "refused by the test" });
      return;
    }
    if (body.preconditions?.uid !== undefined && body.preconditions.uid !== pod.uid) {
      send(response, 409, { message: "the UID in the precondition does not match" });
      return;
    }
    send(response, 200, { metadata: { name, uid: pod.uid } });
    if (!this.ignoreDeletions) {
      this.pods.delete(name);
      const event = JSON.stringify({ type: "DELETED", object: podObject(name, pod, this.exitCode) });
      for (const watch of this.#watches) {
        watch.write(event.slice(0, 20)); // A real server may split an event across chunks.
        watch.write(`${event.slice(20)}\n`);
      }
      this.onDeleted(name);
    }
  }
}

function podObject(name: string, pod: FakePod, exitCode?: number) {
  const { uid, ready, cpu, restarts = 0, lastTermination, revision = "one", waiting } = pod;
  const ownerReferences = [{ kind: "StatefulSet", name: "kv" }];
  const node = { name: "node", image: pod.image ?? `node:${revision}`, resources: cpu };
  const alive = waiting === undefined ? { running: {} } : { waiting: { reason: waiting } };
  const state = exitCode === undefined ? alive : { terminated: { exitCode } };
  const lastState = lastTermination === undefined ? {} : { terminated: lastTermination };
  return {
    metadata: { name, uid, labels: { app: "kv", "controller-revision-hash": revision }, ownerReferences },
    spec: {
      nodeName: "node-a",
      containers: [node],
      volumes: pod.claim === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: pod.claim } }],
      schedulingGates: pod.isGated ? [{ name: "orrery.dev/version" }] : [],
    },
    status: {
      conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
      containerStatuses: [{ ...node, state, lastState, restartCount: restarts }],
    },
  };
}

function nodeObject([name, addresses]: [string, Record<string, string>]) {
  const list = Object.entries(addresses).map(([type, address]) => ({ type, address }));
  return { metadata: { name }, status: { addresses: list, daemonEndpoints: { kubeletEndpoint: { Port: 10250 } } } };
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}
