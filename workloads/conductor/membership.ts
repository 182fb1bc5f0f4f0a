import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import type { MembersState, Resizable } from "../../schema/actions/membership-api.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { ConnectorModule, Group } from "../core/connector.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { Scale } from "./kubernetes-objects.ts";
import { Refused } from "./request-error.ts";
import { lacksPods, nextStep } from "./resize-step.ts";

/** The intervals for polling the scale when the membership is stable and while it changes. */
const idlePollMs = 1_000;
const busyPollMs = 200;
/**
 * The time allowed for the remaining members to agree to continue without those that lost their pods, including an
 * election.
 */
const agreementMs = 5_000;

export interface MembersDependencies {
  readonly namespace: string;
  readonly kubernetes: Pick<Kubernetes, "scale" | "setScale" | "configMapValue" | "changeConfigMap">;
  readonly connector: (system: string) => Promise<Pick<ConnectorModule, "group" | "resize">>;
}

/** A pending resize: the desired number of members while it differs from the number of pods. */
interface Note {
  readonly pods: number;
  readonly desired: number;
}

/** The ConfigMap key that stores the pending resize, in the form `5 to 3`. */
const noteKey = "WISHED";

/**
 * Reconciles the membership of a network, and its pods, with the desired number of members.
 *
 * The desired number is the scale of the StatefulSet, whether it was set through this class, `kubectl scale` or `pulumi
 * up`. While members leave, there are more pods than desired, so a ConfigMap stores the desired number in case the
 * conductor restarts.
 */
export class Members {
  readonly #network: Resizable;
  readonly #dependencies: MembersDependencies;
  /** The scale at which reconciliation last had nothing to do. */
  #settledAt: number | undefined;
  #recorded: Group["record"] = {};
  /** The cached pending resize, undefined until first read. Only this class writes it, so the cache stays valid. */
  #note: Note | null | undefined;
  /** Why the current desired number is not possible, and why the last reconciliation step failed. */
  #refused: string | null = null;
  #trouble: string | null = null;
  /** The time since which some members have had no pod. */
  #lacksSinceMs: number | undefined;
  #poke = Promise.withResolvers<void>();

  constructor(network: Resizable, dependencies: MembersDependencies) {
    this.#network = network;
    this.#dependencies = dependencies;
  }

  /** Runs the reconciliation loop for the lifetime of the conductor. */
  async watch(): Promise<never> {
    for (;;) {
      let isBusy = true;
      try {
        isBusy = await this.#step();
        this.#trouble = null;
      } catch (error) {
        if (this.#trouble !== messageOf(error))
          log("warn", "the membership change is delayed", { reason: messageOf(error) });
        this.#trouble = messageOf(error);
      }
      await Promise.race([this.#poke.promise, sleep(isBusy ? busyPollMs : idlePollMs, undefined, { ref: false })]);
      this.#poke = Promise.withResolvers();
    }
  }

  async state(): Promise<MembersState> {
    const [{ desired }, group] = await Promise.all([this.#pods(), this.#group()]);
    const { members = [], change = null } = group ?? {};
    const problem = this.#refused ?? this.#trouble ?? (group?.isAgreed ? null : unserved(group));
    return { members: [...members], wished: desired, change: changeOf(change), problem };
  }

  /**
   * Requests a number of members. Once this returns, the request is persisted and survives a conductor restart.
   *
   * @throws RequestError if the change is not possible, or not possible now
   */
  async resize(replicas: number): Promise<void> {
    this.#check(replicas);
    const [{ scale, desired }, group] = await Promise.all([this.#pods(), this.#group()]);
    const { members = [], change = null, isAgreed = false } = group ?? {};
    if (!isAgreed) {
      const text = `${unserved(group)}, and a majority has to agree to a change; see why their pods are not ready`;
      throw new Refused(503, text);
    }
    const isSettled = change === null && desired === members.length;
    if (isSettled && replicas === members.length) {
      throw new Refused(409, `there are ${replicas} members already: ${members.join(", ")}`);
    }
    if (!isSettled && replicas !== desired && replicas !== members.length) {
      const text = `a change from ${members.length} to ${desired} members is in progress; wait for it, or request ${members.length} to cancel it`;
      throw new Refused(409, text);
    }
    this.#refused = null;
    await this.#setScale(scale, Math.max(replicas, scale.replicas), replicas);
    this.#poke.resolve();
  }

  /** Performs one reconciliation step. Returns whether a change is still in progress. */
  async #step(): Promise<boolean> {
    const scale = await this.#dependencies.kubernetes.scale(this.#dependencies.namespace, this.#network.set);
    if (scale === undefined || (scale.replicas === this.#settledAt && this.#note === null)) return false;
    if (scale.replicas === 0) {
      this.#settledAt = 0;
      this.#refuse(
        `StatefulSet ${this.#network.set} is scaled to 0, so no member is serving; the data is kept. Scale it up again`,
      );
      return false;
    }
    const group = await this.#group();
    if (group === undefined) return true;
    const note = await this.#noted();
    if (note !== null && note.pods !== scale.replicas) await this.#keep(null); // The scale was changed externally.
    const desired = this.#possible(this.#note?.desired ?? scale.replicas, group);
    const nowMs = performance.now();
    this.#lacksSinceMs = lacksPods(group, scale.replicas) ? (this.#lacksSinceMs ?? nowMs) : undefined;
    const isStuck = nowMs - (this.#lacksSinceMs ?? nowMs) > agreementMs;
    const step = nextStep({ scale: scale.replicas, desired, group, isStuck });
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
  #possible(desired: number, group: Group): number {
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
    const note = replicas === desired ? null : { pods: replicas, desired };
    if (replicas >= scale.replicas) await this.#keep(note);
    if (replicas !== scale.replicas) {
      await kubernetes.setScale(namespace, this.#network.set, { ...scale, replicas });
    }
    if (replicas < scale.replicas) await this.#keep(note);
  }

  async #keep(note: Note | null): Promise<void> {
    const { namespace, kubernetes } = this.#dependencies;
    const text = note && `${note.pods} to ${note.desired}`;
    await kubernetes.changeConfigMap(namespace, this.#network.record, { [noteKey]: text });
    this.#note = note;
  }

  async #noted(): Promise<Note | null> {
    if (this.#note === undefined) {
      const { namespace, kubernetes } = this.#dependencies;
      const text = await kubernetes.configMapValue(namespace, this.#network.record, noteKey);
      const [pods, desired] = text?.split(" to ").map(Number) ?? [];
      this.#note ??= pods === undefined || desired === undefined ? null : { pods, desired };
    }
    return this.#note;
  }

  /**
   * Returns the scale and the desired number of members. The pending resize may change while the scale is being read.
   */
  async #pods(): Promise<{ readonly scale: Scale; readonly desired: number }> {
    const { namespace, kubernetes } = this.#dependencies;
    const before = await this.#noted();
    const scale = await kubernetes.scale(namespace, this.#network.set);
    if (scale === undefined) {
      throw new Refused(503, `there is no StatefulSet ${this.#network.set} in ${namespace}`);
    }
    const note = [before, this.#note].find((one) => one?.pods === scale.replicas);
    return { scale, desired: note?.desired ?? scale.replicas };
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
      throw new Refused(400, `there cannot be ${replicas} members; a network of this kind has ${least} to ${most}`);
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

const unserved = (group: Group | undefined): string =>
  group === undefined ? "no member answers" : `no majority of the members ${group.members.join(", ")} is serving`;

const changeOf = (change: Group["change"]): MembersState["change"] =>
  change && { members: [...change.members], waitsFor: change.waitsFor };
