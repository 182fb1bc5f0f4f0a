import { PassThrough } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { AppsV1Api, type KubeConfig } from "@kubernetes/client-node";
import type { z } from "zod";
import { httpPort } from "../../components/kv/kv-plan.ts";
import { type Forwarding, forwardPort } from "../../engine/network/cluster/forward.ts";
import { conductorServicePort, sendProxiedRequest } from "../../engine/network/cluster/proxied-request.ts";
import { type MembersState, type membersRequestSchema, membersSchema } from "../../schema/actions/membership-api.ts";
import { EnvironmentError, fileInputError, RunFailure } from "../../schema/errors.ts";
import type { PodCommand } from "../../schema/run/spec.ts";
import { coreApi, withClusterErrors } from "../../targets/kube-client.ts";
import { runInPod } from "../../targets/pod-script.ts";
import { ConnectionLost } from "../../targets/pod-session.ts";
import { crashCommand, pauseCommand, resumeCommand } from "../../workloads/conductor/faults/signal-scripts.ts";
import { type Member, parseErrorMessage } from "./client.ts";

const labels = "app.kubernetes.io/part-of=orrery,app.kubernetes.io/name=kv";

const pollMs = 500;
/** A membership change that makes no progress for this long is assumed to need manual intervention. */
const stuckMs = 120_000;

/** A key-value store deployed on a cluster. It locates the members and can kill, pause and reconfigure them. */
export class DeployedStore {
  readonly namespace: string;
  readonly #config: KubeConfig;
  readonly #forwardings = new Map<string, Promise<Forwarding>>();

  private constructor(config: KubeConfig, namespace: string) {
    this.#config = config;
    this.namespace = namespace;
  }

  /**
   * Finds the store of an experiment.
   *
   * @throws InputError if the experiment has no key-value store on this cluster
   */
  static async find(config: KubeConfig, experiment: string): Promise<DeployedStore> {
    const api = config.makeApiClient(AppsV1Api);
    const { items } = await withClusterErrors(config, () =>
      api.listStatefulSetForAllNamespaces({ labelSelector: labels }),
    );
    const namespaces = new Map(
      items.map(({ metadata }) => [metadata?.labels?.["app.kubernetes.io/instance"], metadata?.namespace]),
    );
    const namespace = namespaces.get(experiment);
    if (namespace !== undefined) return new DeployedStore(config, namespace);
    const others = [...namespaces.keys()].join(", ");
    throw fileInputError(
      experiment,
      "no key-value store of this name is deployed.",
      others === "" ? "`orrery up examples/kv.yaml` deploys one." : `There are ${others}.`,
    );
  }

  /** Returns the members whose pods are running, each with a forwarded local port. */
  async members(): Promise<Member[]> {
    const { items } = await withClusterErrors(this.#config, () =>
      coreApi(this.#config).listNamespacedPod({ namespace: this.namespace, labelSelector: labels }),
    );
    const pods = items.flatMap(({ metadata, status }) =>
      status?.phase === "Running" && metadata?.name !== undefined ? [metadata.name] : [],
    );
    return await Promise.all(pods.map(async (pod) => ({ pod, url: (await this.#forward(pod)).url })));
  }

  /** Crashes a member, like the `kill` fault. Kubernetes then restarts the member. */
  async kill(pod: string): Promise<void> {
    let removal: Promise<unknown> | undefined;
    await this.#run(pod, crashCommand, () => {
      removal ??= coreApi(this.#config).deleteNamespacedPod({
        name: pod,
        namespace: this.namespace,
        gracePeriodSeconds: 1,
      });
    });
    if (removal === undefined)
      throw new RunFailure(`${pod} did not crash: the connection to its shell was lost; try again`);
    await removal;
  }

  /** Suspends a member's processes. The member hangs, but its connections stay open. */
  readonly pause = (pod: string): Promise<void> => this.#run(pod, pauseCommand);
  readonly resume = (pod: string): Promise<void> => this.#run(pod, resumeCommand);

  /**
   * Requests a new member count and waits until the membership change is complete.
   *
   * @param onProgress Called with a description of what the change is waiting for
   * @throws RunFailure if the change is rejected or stops making progress
   */
  async reconfigure(replicas: number, onProgress: (text: string) => void, signal: AbortSignal): Promise<MembersState> {
    let state = await this.#requestMembers({ replicas });
    let lastProgress = "";
    let lastProgressAtMs = 0;
    while (state.change !== null || state.members.length !== state.wished) {
      const progress = progressOf(state);
      if (progress !== lastProgress) {
        onProgress(progress);
        lastProgress = progress;
        lastProgressAtMs = performance.now();
      } else if (performance.now() - lastProgressAtMs > stuckMs) {
        throw new RunFailure(
          `nothing has changed for ${stuckMs / 60_000} minutes: ${lastProgress}. The change continues in the background`,
        );
      }
      await sleep(pollMs, undefined, { signal });
      state = await this.#requestMembers();
    }
    return state;
  }

  async close(): Promise<void> {
    await Promise.all([...this.#forwardings.values()].map(async (forwarding) => await (await forwarding).close()));
  }

  /**
   * Calls the conductor's `/members` endpoint.
   *
   * @param change The requested change. If omitted, the call only reads the membership state.
   */
  async #requestMembers(change?: z.input<typeof membersRequestSchema>): Promise<MembersState> {
    const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(change) };
    const request = { path: "/members", ...(change === undefined ? {} : post) };
    const { status, body } = await sendProxiedRequest(this.#config, conductorServicePort(this.namespace), request);
    if (status === 200 || status === 202) return membersSchema.parse(JSON.parse(body.toString()));
    throw new RunFailure(parseErrorMessage(body.toString()) ?? `the conductor answered ${status}: ${body}`);
  }

  #forward(pod: string): Promise<Forwarding> {
    const known = this.#forwardings.get(pod);
    if (known !== undefined) return known;
    const place = { namespace: this.namespace, pod, port: httpPort };
    // A broken connection is reported by the request that was using it.
    const forwarding = forwardPort(this.#config, place, 0, () => {});
    this.#forwardings.set(pod, forwarding);
    return forwarding;
  }

  async #run(pod: string, command: PodCommand, onOutput?: () => void): Promise<void> {
    const stdout = new PassThrough().on("data", () => onOutput?.());
    await runInPod({ config: this.#config, namespace: this.namespace, pod }, command, { stdout }).catch(
      (error: unknown) => {
        if (error instanceof ConnectionLost) return; // A command that crashes the member may end with it.
        throw error instanceof EnvironmentError
          ? new RunFailure(`${error.what} Retry when \`status\` lists it.`)
          : error;
      },
    );
  }
}

/** Formats the progress of a membership change as one line. */
function progressOf({ members, wished, change, problem }: MembersState): string {
  const waits = problem ?? change?.waitsFor;
  return `${members.length} members, ${wished} desired${waits ? `; waits: ${waits}` : ""}`;
}
