import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import type { MembersState, Resizable } from "../../schema/actions/membership-api.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { ConnectorModule, Group } from "../core/connector.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { Scale } from "./kubernetes-objects.ts";
import { RequestError } from "./request-error.ts";
import { lacksPods, nextResizeStep } from "./resize-step.ts";

/** The intervals for polling the scale when the membership is stable and while it changes. */
const idlePollMs = 1_000;
const busyPollMs = 200;
/**
 * The time allowed for the remaining members to agree to continue without those that lost their pods, including an
 * election.
 */
const agreementTimeoutMs = 5_000;

export interface MembershipDependencies {
  readonly namespace: string;
  readonly kubernetes: Pick<Kubernetes, "scale" | "setScale" | "configMapValue" | "changeConfigMap">;
  readonly connector: (system: string) => Promise<Pick<ConnectorModule, "group" | "resize">>;
}

/** A pending resize: the desired number of members while it differs from the number of pods. */
interface PendingResize {
  readonly pods: number;
  readonly desired: number;
}

/** The ConfigMap key that stores the pending resize, in the form `5 to 3`. */
const pendingResizeKey = "WISHED";

/**
 * Reconciles the membership of a network, and its pods, with the desired number of members.
 *
 * The desired number is the scale of the StatefulSet, whether it was set through this class, `kubectl scale` or `pulumi
 * up`. While members leave, there are more pods than desired, so a ConfigMap stores the desired number in case the
 * conductor restarts.
 */
export class MembershipController {
  readonly #network: Resizable;
  readonly #dependencies: MembershipDependencies;
  /** The scale at which reconciliation last had nothing to do. */
  #settledAt: number | undefined;
  #recorded: Group["record"] = {};
  /** The cached pending resize, undefined until first read. Only this class writes it, so the cache stays valid. */
  #pendingResize: PendingResize | null | undefined;
  /** Why the current desired number is not possible, and why the last reconciliation step failed. */
  #refused: string | null = null;
  #lastError: string | null = null;
  /** The time since which some members have had no pod. */
  #podsMissingSinceMs: number | undefined;
  #wakeUp = Promise.withResolvers<void>();

  constructor(network: Resizable, dependencies: MembershipDependencies) {
    this.#network = network;
    this.#dependencies = dependencies;
  }

  /** Runs the reconciliation loop for the lifetime of the conductor. */
  async watch(): Promise<never> {
    for (;;) {
      let isBusy = true;
      try {
        isBusy = await this.#step();
        this.#lastError = null;
      } catch (error) {
        if (this.#lastError !== messageOf(error))
          log("warn", "the membership change is delayed", { reason: messageOf(error) });
        this.#lastError = messageOf(error);
      }
      await Promise.race([this.#wakeUp.promise, sleep(isBusy ? busyPollMs : idlePollMs, undefined, { ref: false })]);
      this.#wakeUp = Promise.withResolvers();
    }
  }

  async state(): Promise<MembersState> {
    const [{ desired }, group] = await Promise.all([this.#readScale(), this.#group()]);
    const { members = [], change = null } = group ?? {};
    const problem = this.#refused ?? this.#lastError ?? (group?.isAgreed ? null : describeUnavailability(group));
    return { members: [...members], wished: desired, change: changeOf(change), problem };
  }

  /**
   * Requests a number of members. Once this returns, the request is persisted and survives a conductor restart.
   *
   * @throws RequestError if the change is not possible, or not possible now
   */
  async resize(replicas: number): Promise<void> {
    this.#check(replicas);
    const [{ scale, desired }, group] = await Promise.all([this.#readScale(), this.#group()]);
    const { members = [], change = null, isAgreed = false } = group ?? {};
    if (!isAgreed) {
      const text = `${describeUnavailability(group)}, and a majority has to agree to a change; see why their pods are not ready`;
      throw new RequestError(503, text);
    }
    const isSettled = change === null && desired === members.length;
    if (isSettled && replicas === members.length) {
      throw new RequestError(409, `there are ${replicas} members already: ${members.join(", ")}`);
    }
    if (!isSettled && replicas !== desired && replicas !== members.length) {
      const text = `a change from ${members.length} to ${desired} members is in progress; wait for it, or request ${members.length} to cancel it`;
      throw new RequestError(409, text);
    }
    this.#refused = null;
    await this.#setScale(scale, Math.max(replicas, scale.replicas), replicas);
    this.#wakeUp.resolve();
  }

  /** Performs one reconciliation step. Returns whether a change is still in progress. */
  async #step(): Promise<boolean> {
    const scale = await this.#dependencies.kubernetes.scale(this.#dependencies.namespace, this.#network.set);
    if (scale === undefined || (scale.replicas === this.#settledAt && this.#pendingResize === null)) return false;
    if (scale.replicas === 0) {
      this.#settledAt = 0;
      this.#refuse(
        `StatefulSet ${this.#network.set} is scaled to 0, so no member is serving; the data is kept. Scale it up again`,
      );
      return false;
    }
    const group = await this.#group();
    if (group === undefined) return true;
    const pending = await this.#loadPendingResize();
    if (pending !== null && pending.pods !== scale.replicas) await this.#savePendingResize(null); // The scale was changed externally.
    const desired = this.#allowedSize(this.#pendingResize?.desired ?? scale.replicas, group);
    const nowMs = performance.now();
    this.#podsMissingSinceMs = lacksPods(group, scale.replicas) ? (this.#podsMissingSinceMs ?? nowMs) : undefined;
    const isStuck = nowMs - (this.#podsMissingSinceMs ?? nowMs) > agreementTimeoutMs;
    const step = nextResizeStep({ scale: scale.replicas, desired, group, isStuck });
    switch (step.do) {
      case "scale":
        log("info", "scaling the pods to match the membership", { from: scale.replicas, to: step.to, desired });
        await this.#setScale(scale, step.to, desired);
        break;
      case "resize":
        await this.#resize(group, step.to);
        break;
      case "nothing":
        await this.#record(group);
        this.#settledAt = scale.replicas;
        log("info", "the network has the desired members", { members: group.members });
        break;
      case "wait":
        break;
    }
    return step.do !== "nothing";
  }

  /** Returns the desired number if it is allowed. Otherwise logs the reason and returns the current number. */
  #allowedSize(desired: number, group: Group): number {
    try {
      this.#check(desired);
      this.#settledAt = undefined; // If the request was reverted, its earlier steps must be undone.
      this.#refused = null;
      return desired;
    } catch (error) {
      this.#refuse(`${messageOf(error)}; reverting to ${group.members.length} members`);
      return group.members.length;
    }
  }

  async #resize({ members }: Group, replicas: number): Promise<void> {
    const { resize } = await this.#dependencies.connector(this.#network.system);
    await resize?.(this.#endpointsOf(members), replicas);
    log("info", "the members have agreed to the membership change", { from: members.length, to: replicas });
  }

  /**
   * Sets the scale, and stores the desired number if it differs. The order of the writes makes a crash between them
   * harmless.
   */
  async #setScale(scale: Scale, replicas: number, desired: number): Promise<void> {
    const { namespace, kubernetes } = this.#dependencies;
    const pending = replicas === desired ? null : { pods: replicas, desired };
    if (replicas >= scale.replicas) await this.#savePendingResize(pending);
    if (replicas !== scale.replicas) {
      await kubernetes.setScale(namespace, this.#network.set, { ...scale, replicas });
    }
    if (replicas < scale.replicas) await this.#savePendingResize(pending);
  }

  async #savePendingResize(pending: PendingResize | null): Promise<void> {
    const { namespace, kubernetes } = this.#dependencies;
    const text = pending && `${pending.pods} to ${pending.desired}`;
    await kubernetes.changeConfigMap(namespace, this.#network.record, { [pendingResizeKey]: text });
    this.#pendingResize = pending;
  }

  async #loadPendingResize(): Promise<PendingResize | null> {
    if (this.#pendingResize === undefined) {
      const { namespace, kubernetes } = this.#dependencies;
      const text = await kubernetes.configMapValue(namespace, this.#network.record, pendingResizeKey);
      const [pods, desired] = text?.split(" to ").map(Number) ?? [];
      this.#pendingResize ??= pods === undefined || desired === undefined ? null : { pods, desired };
    }
    return this.#pendingResize;
  }

  /**
   * Returns the scale and the desired number of members. The pending resize may change while the scale is being read.
   */
  async #readScale(): Promise<{ readonly scale: Scale; readonly desired: number }> {
    const { namespace, kubernetes } = this.#dependencies;
    const before = await this.#loadPendingResize();
    const scale = await kubernetes.scale(namespace, this.#network.set);
    if (scale === undefined) {
      throw new RequestError(503, `there is no StatefulSet ${this.#network.set} in ${namespace}`);
    }
    const pending = [before, this.#pendingResize].find((one) => one?.pods === scale.replicas);
    return { scale, desired: pending?.desired ?? scale.replicas };
  }

  async #record({ record }: Group): Promise<void> {
    if (JSON.stringify(record) === JSON.stringify(this.#recorded)) return;
    const { namespace, kubernetes } = this.#dependencies;
    await kubernetes.changeConfigMap(namespace, this.#network.record, record);
    this.#recorded = record;
  }

  #check(replicas: number): void {
    const { least, most } = this.#network;
    if (replicas < least || replicas > most) {
      throw new RequestError(
        400,
        `there cannot be ${replicas} members; a network of this kind has ${least} to ${most}`,
      );
    }
  }

  async #group(): Promise<Group | undefined> {
    const { group } = await this.#dependencies.connector(this.#network.system);
    return await group?.(this.#network.endpoints);
  }

  #endpointsOf(ordinals: readonly number[]): Endpoint[] {
    return this.#network.endpoints.filter(({ ordinal }) => ordinals.includes(ordinal));
  }

  #refuse(reason: string): void {
    if (this.#refused !== reason) log("warn", "the desired number of members is not possible", { reason });
    this.#refused = reason;
  }
}

const describeUnavailability = (group: Group | undefined): string =>
  group === undefined ? "no member answers" : `no majority of the members ${group.members.join(", ")} is serving`;

const changeOf = (change: Group["change"]): MembersState["change"] =>
  change && { members: [...change.members], waitsFor: change.waitsFor };
