import type { FakeKubernetes, FakePod } from "./fake-kubernetes.ts";

interface Change {
  readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
  readonly spec: {
    readonly template: {
      readonly metadata?: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: {
        readonly containers?: readonly [{ readonly image: string }];
        readonly schedulingGates?: readonly object[] | null;
      };
    };
  };
}

/** A fake StatefulSet with the strategy `OnDelete`: it creates a deleted pod again from the current template. */
export class FakeStatefulSet {
  readonly name = "kv";
  /** The received patches, each with its field manager. */
  readonly changes: { readonly manager: string | null; readonly body: Change }[] = [];
  /** Images whose pods never become ready, mapped to the state of such a pod. */
  readonly broken = new Map<string, Partial<FakePod>>();
  /** The pods that were started, in order, each as its name and its image. */
  readonly started: string[] = [];
  labels: Readonly<Record<string, string>> = {};
  readonly template = { image: "node:one", revision: "one", isGated: false };
  readonly #kubernetes: FakeKubernetes;

  constructor(kubernetes: FakeKubernetes) {
    this.#kubernetes = kubernetes;
  }

  /** Applies the patch, if there is one, and returns the StatefulSet as the API server would. */
  handle(url: URL, body: Change | undefined): object {
    if (body !== undefined) this.#change(body, url.searchParams.get("fieldManager"));
    const { image, revision } = this.template;
    return {
      metadata: { name: this.name, generation: this.changes.length, labels: this.labels },
      spec: { template: { metadata: { labels: {} }, spec: { containers: [{ name: "node", image }] } } },
      status: { observedGeneration: this.changes.length, updateRevision: revision },
    };
  }

  recreate(name: string): void {
    this.#kubernetes.create(name, false);
    Object.assign(this.#kubernetes.pods.get(name) ?? {}, this.template);
    if (!this.template.isGated) this.start(name);
  }

  /** Starts a pod that has no scheduling gate. */
  start(name: string): void {
    const pod = this.#kubernetes.pods.get(name) as FakePod;
    pod.isGated = false;
    this.started.push(`${name} ${pod.image}`);
    setTimeout(() => Object.assign(pod, this.broken.get(pod.image ?? "") ?? { ready: true }), 50);
  }

  #change(body: Change, manager: string | null): void {
    this.changes.push({ manager, body });
    const { metadata, spec } = body.spec.template;
    this.labels = { ...this.labels, ...body.metadata?.labels };
    this.template.image = spec.containers?.[0].image ?? this.template.image;
    this.template.revision = metadata?.labels["orrery.dev/version"] ?? this.template.revision;
    if (spec.schedulingGates !== undefined) this.template.isGated = spec.schedulingGates !== null;
  }
}
