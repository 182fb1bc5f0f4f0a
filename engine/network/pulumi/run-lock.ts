/**
 * Keeps other commands away from a network during a run, when Pulumi does not hold the stack's lock. The lock is a
 * ConfigMap, so it works with every backend. A run that fails or is killed leaves it behind, and the next update then
 * refreshes the state, as it does after a failed update.
 */

import { hostname } from "node:os";
import { ApiException, type CoreV1Api, type V1ConfigMap } from "@kubernetes/client-node";
import { RunFailure } from "../../../schema/errors.ts";
import { ifFound } from "../../../targets/kube-client.ts";
import { runningHolders } from "./stack-locks.ts";

const name = "orrery-run-lock";

type Api = Pick<CoreV1Api, `${"list" | "create" | "replace" | "delete"}NamespacedConfigMap`>;

export class RunLock {
  readonly #api: Api;
  readonly #namespace: string;
  /** The lock that this object has created, or has found to be abandoned. */
  #owned: V1ConfigMap | undefined;

  constructor(api: Api, namespace: string) {
    this.#api = api;
    this.#namespace = namespace;
  }

  /**
   * Returns true if a run has left its lock behind. {@link release} then removes that lock.
   *
   * @throws RunFailure if another command is executing a run
   */
  async isAbandoned(): Promise<boolean> {
    const namespace = this.#namespace;
    const { items } = await this.#api.listNamespacedConfigMap({ namespace, fieldSelector: `metadata.name=${name}` });
    const lock = items.find(({ metadata }) => metadata?.name === name);
    if (lock === undefined) return false;
    const { run, host = "", pid, expires = "" } = lock.data ?? {};
    const isOwn = host === hostname() && Number(pid) === process.pid;
    const [holder] = !isOwn && Date.parse(expires) > Date.now() ? runningHolders([{ host, pid: Number(pid) }]) : [];
    if (holder !== undefined) {
      throw new RunFailure(
        `The network in ${namespace} is locked by ${holder} for run ${run}, at most until ${expires}. Wait for it to ` +
          `finish; if it never will, \`kubectl delete configmap ${name} -n ${namespace}\` removes its lock.`,
      );
    }
    this.#owned = lock;
    return true;
  }

  /** @throws RunFailure if the lock exists */
  async acquire(run: string, forMs: number): Promise<void> {
    const namespace = this.#namespace;
    const expires = new Date(Date.now() + forMs).toISOString();
    const body = { metadata: { name }, data: { run, host: hostname(), pid: String(process.pid), expires } };
    this.#owned = await this.#api.createNamespacedConfigMap({ namespace, body }).catch((error: unknown) => {
      if (!(error instanceof ApiException && error.code === 409)) throw error;
      throw new RunFailure(
        `The network in ${namespace} is locked by a run that has just started. Wait for it to finish.`,
      );
    });
  }

  async release(): Promise<void> {
    const uid = this.#owned?.metadata?.uid;
    if (uid === undefined) return;
    const body = { preconditions: { uid } };
    await ifFound(this.#api.deleteNamespacedConfigMap({ namespace: this.#namespace, name, body }));
  }

  /** Leaves the lock behind without a holder. */
  async abandon(): Promise<void> {
    if (this.#owned === undefined) return;
    const body = { ...this.#owned, data: {} };
    await ifFound(this.#api.replaceNamespacedConfigMap({ namespace: this.#namespace, name, body }));
  }
}
