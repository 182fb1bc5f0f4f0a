import type { FakeKubernetes } from "./fake-kubernetes.ts";

interface Change {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec?: {
    readonly updateStrategy?: { readonly rollingUpdate: { readonly partition: number } };
    readonly template?: { readonly spec: { readonly containers: readonly [{ readonly image: string }] } };
  };
}

/**
 * A fake StatefulSet and its controller. Pods with an ordinal at or above the partition are updated to the template's
 * revision in descending order, each after the pods with higher ordinals are ready.
 */
export class FakeStatefulSet {
  readonly name = "kv";
  /** The received patches, each with its field manager. */
  readonly changes: { readonly manager: string | null; readonly body: Change }[] = [];
  /** Images whose pods never start, mapped to the reason that the kubelet reports. */
  readonly broken = new Map<string, string>();
  /** Pods that were replaced, in order. */
  readonly replaced: string[] = [];
  labels: Readonly<Record<string, string>> = {};
  image = "node:one";
  partition = 0;
  #generation = 1;
  readonly #kubernetes: FakeKubernetes;

  constructor(kubernetes: FakeKubernetes) {
    this.#kubernetes = kubernetes;
  }

  /** Applies the patch, if there is one, and returns the StatefulSet as the API server would. */
  handle(url: URL, body: Change | undefined): object {
    if (body !== undefined) this.#change(body, url.searchParams.get("fieldManager"));
    return {
      metadata: { name: this.name, generation: this.#generation, labels: this.labels },
      spec: { replicas: this.#kubernetes.pods.size, template: { spec: { containers: [{ name: "node" }] } } },
      status: { observedGeneration: this.#generation, updateRevision: this.#revision },
    };
  }

  get #revision(): string {
    return this.image.slice("node:".length);
  }

  #change(body: Change, manager: string | null): void {
    this.changes.push({ manager, body });
    const { metadata, spec } = body;
    this.#generation += 1;
    this.labels = { ...this.labels, ...metadata?.labels };
    this.image = spec?.template?.spec.containers[0].image ?? this.image;
    this.partition = spec?.updateStrategy?.rollingUpdate.partition ?? this.partition;
    this.#replaceNext();
  }

  #replaceNext(): void {
    const pods = [...this.#kubernetes.pods].sort(([one], [other]) => (one < other ? 1 : -1));
    const updatable = pods.slice(0, pods.length - this.partition);
    const next = updatable.find(([, pod]) => (pod.revision ?? "one") !== this.#revision || !pod.ready);
    if (next === undefined || next[1].revision === this.#revision) return;
    const [name] = next;
    this.replaced.push(name);
    this.#kubernetes.create(name, false);
    const pod = this.#kubernetes.pods.get(name);
    const waitingReason = this.broken.get(this.image);
    Object.assign(pod ?? {}, { revision: this.#revision, ...(waitingReason && { waiting: waitingReason }) });
    if (waitingReason !== undefined) return;
    setTimeout(() => {
      Object.assign(pod ?? {}, { ready: true });
      this.#replaceNext();
    }, 50);
  }
}
