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

/** The scale is looked at so often while nothing changes, and while something does. */
const idlePollMs = 1_000;
const busyPollMs = 200;
/** Members that are left agree to go on alone within this time, an election included, or cannot. */
const agreementMs = 5_000;

export interface MembersDependencies {
  readonly namespace: string;
  readonly kubernetes: Pick<Kubernetes, "scale" | "setScale" | "configMapValue" | "changeConfigMap">;
  readonly connector: (system: string) => Promise<Pick<ConnectorModule, "group" | "resize">>;
}

/** The desired number of members while the number of pods is another one. */
interface Note {
  readonly pods: number;
  readonly desired: number;
}

/** Key of the record that has it, as `5 to 3`. */
const noteKey = "WISHED";

/**
 * Brings the members of a network to the desired number, and its pods with them.
 *
 * The scale of the StatefulSet is the desired number, whoever set it: this interface, `kubectl scale` or `pulumi up`.
 * While members leave there are more pods than that, and the record has the desired number, for a restarted conductor.
 */
export class Members {
  readonly #network: Resizable;
  readonly #dependencies: MembersDependencies;
  /** The scale under which there was nothing left to do. */
  #settledAt: number | undefined;
  #recorded: Group["record"] = {};
  /** Undefined until it was looked up; this is the only writer. */
  #note: Note | null | undefined;
  /** Why the desired number cannot be reached, until there is another; and why the last look at the members failed. */
  #refused: string | null = null;
  #trouble: string | null = null;
  /** Since when members have lacked their pods. */
  #lacksSinceMs: number | undefined;
  #poke = Promise.withResolvers<void>();

  constructor(network: Resizable, dependencies: MembersDependencies) {
    this.#network = network;
    this.#dependencies = dependencies;
  }

  /** Watches over the number of members for as long as the conductor lives. */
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
   * Wishes for so many members. Once this returns, it will be done whatever becomes of the conductor.
   *
   * @throws Refused when it cannot be done, or not now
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

  /** @returns whether something is under way */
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
    if (note !== null && note.pods !== scale.replicas) await this.#keep(null); // others have changed the scale since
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

  /** The desired number if it is possible; otherwise the present one, with the reason in the log. */
  #possible(desired: number, group: Group): number {
    try {
      this.#check(desired);
      this.#settledAt = undefined; // after a change of mind there is something left to undo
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

  /** Sets the scale, and records the desired number where it differs. A crash in between changes neither. */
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

  /** Number of pods, and the desired number of members; the note may change while the scale is asked for. */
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
