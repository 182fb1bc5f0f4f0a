import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { LinkSet } from "../../../schema/links/link-set.ts";
import type { LinkShape, NetworkEvidence } from "../../../schema/links/links.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { PlacedPod } from "../kubernetes-objects.ts";
import { OneAfterTheOther } from "../serial-queue.ts";
import type { WantedPod } from "./agent-connection.ts";
import { AgentDirectory } from "./agent-directory.ts";
import { Agents } from "./agents.ts";
import type { ChaosMesh } from "./chaos-mesh.ts";
import { WantedLinks } from "./desired-links.ts";
import { Failures, patienceMs } from "./failures.ts";
import { Period, probeRate } from "./period.ts";
import { ProbeSample } from "./probe-sample.ts";

const tickMs = 500;
/** Ticks after which agents are told again what they know: a pod's network may have been made anew. */
const reminderTicks = 10;

export interface LinkDependencies {
  readonly spec: RunSpec;
  readonly agents: NonNullable<RunSpec["linkAgents"]>;
  /** Returns the pods of the network that have an address. @throws Error if their state is not known */
  readonly placedPods: () => Promise<readonly PlacedPod[]>;
  /** There where it changes links and agents only measure them. */
  readonly chaosMesh?: Pick<ChaosMesh, "put" | "lift" | "clear"> | undefined;
  /** Agents obey those who know it. */
  readonly token: string;
  /** ms since 1970. */
  readonly now: () => number;
}

/**
 * Has agents, one on each node, change the links between members, and keeps what their probes see. Changes that are in
 * force at the same time add up. Pods that are replaced get the links of those before them.
 */
export class LinkControl {
  readonly #dependencies: LinkDependencies;
  readonly #agents: Agents;
  readonly #links: WantedLinks;
  readonly #sample: ProbeSample;
  readonly #failures = new Failures();
  readonly #problems: NetworkEvidence["problems"] = [];
  readonly #periods: Period[] = [];
  /** A state of links is whole before the next one comes. */
  readonly #turns = new OneAfterTheOther();
  readonly #ended = new AbortController();
  /** Changes that an earlier conductor left to Chaos Mesh are undone. */
  readonly #cleared: Promise<unknown>;
  readonly #following: Promise<void>;
  /** The members' pods, as they were last listed. */
  #pods = new Map<string, PlacedPod>();
  /** Since when they could not be listed. */
  #unlistedSinceMs: number | undefined;
  /** UIDs of pods that their agents have taken on. Before that, a pod's links are as the cluster made them. */
  readonly #held = new Set<string>();
  /** Changes by Chaos Mesh that are on their way: nobody knows which links have them. */
  #unsettled = 0;
  #evidence: Promise<NetworkEvidence> | undefined;

  /** Begins to measure links as they are. Agents that are not there yet are waited for, and their absence is noted. */
  constructor(dependencies: LinkDependencies) {
    const { agents, token } = dependencies;
    this.#dependencies = dependencies;
    this.#links = new WantedLinks(agents.profile);
    this.#sample = new ProbeSample(this.#links);
    this.#agents = new Agents(new AgentDirectory(agents, token), (node, reason) => {
      if (this.#ended.signal.aborted) return;
      this.#note(`the agent on ${node} was lost, along with all its changes to links: ${reason}`);
    });
    this.#cleared = this.#clear();
    this.#following = this.#follow();
  }

  /** Gives links the shapes of the run's profile, if it has one. */
  async applyProfile(): Promise<void> {
    if (this.#dependencies.agents.profile === undefined) return;
    await this.#change(() => this.#links.applyProfile());
  }

  /** False while a fault cuts two members off from each other, be it in one direction only. */
  connects(one: string, other: string): boolean {
    return this.#links.connects(one, other);
  }

  /**
   * Puts a fault on links.
   *
   * @returns when it was in force everywhere, and what could not be done
   */
  async put(fault: number, links: LinkSet, shape: LinkShape): Promise<Changed> {
    await this.#byChaosMesh((chaosMesh) => chaosMesh.put(fault, [...links], shape));
    return await this.#change(() => this.#links.put(fault, links, shape));
  }

  /** Takes a fault off its links again. */
  async lift(fault: number): Promise<Changed> {
    await this.#byChaosMesh((chaosMesh) => chaosMesh.lift(fault));
    return await this.#change(() => this.#links.lift(fault));
  }

  /** Leaves all links as the cluster made them, and tells what was seen. */
  end(): Promise<NetworkEvidence> {
    this.#evidence ??= this.#end();
    return this.#evidence;
  }

  async #end(): Promise<NetworkEvidence> {
    this.#ended.abort();
    await this.#following;
    await this.#turns.do(async () => {
      this.#endPeriod();
      await this.#push();
    });
    const isCleared = await this.#clear();
    return await this.#turns.do(async () => {
      await this.#collect();
      for (const period of this.#periods) period.finish(Number.POSITIVE_INFINITY);
      const areReleased = await this.#agents.release();
      const { changedBy } = this.#dependencies.agents;
      return {
        ...(changedBy === undefined ? {} : { changedBy }),
        periods: this.#periods.map((period) => period.result()),
        agents: this.#agents.usage,
        undisturbed: isCleared && areReleased,
        problems: this.#problems,
      };
    });
  }

  /** Has Chaos Mesh change links, if it does that here. */
  async #byChaosMesh(act: (chaosMesh: NonNullable<LinkDependencies["chaosMesh"]>) => Promise<void>): Promise<void> {
    const { chaosMesh } = this.#dependencies;
    if (chaosMesh === undefined) return;
    await this.#cleared;
    this.#unsettled += 1;
    try {
      await this.#change(() => undefined);
      await act(chaosMesh);
      this.#unsettled -= 1;
    } catch (error) {
      this.#unsettled -= 1;
      await this.#change(() => undefined);
      throw error;
    }
  }

  /** Has Chaos Mesh undo all it did, if it did anything; false when it does not come to that. */
  async #clear(): Promise<boolean> {
    try {
      await this.#dependencies.chaosMesh?.clear();
      return true;
    } catch (error) {
      this.#note(messageOf(error));
      return false;
    }
  }

  /** Probes rest while links change, so that each belongs to one state of them. */
  #change(act: () => void): Promise<Changed> {
    return this.#turns.do(async () => {
      this.#endPeriod();
      await this.#push();
      act();
      await this.#push();
      const atMs = this.#dependencies.now();
      this.#beginPeriod(atMs);
      await this.#push();
      if (!this.#failures.isEmpty) await this.#findPods(); // they may have been deleted since
      const problems = this.#failures.told(atMs, (pod, lasts) => {
        const { uid = "", isLeaving = true } = this.#pods.get(pod) ?? {};
        return !isLeaving && (this.#held.has(uid) || lasts);
      });
      return { atMs, problems: problems.map(({ pods, what }) => `${pods}: ${what}`) };
    });
  }

  async #follow(): Promise<void> {
    for (let tick = 0; !this.#ended.signal.aborted; tick += 1) {
      await this.#turns
        .do(async () => {
          const isOther = [await this.#findPods(), await this.#findAgents()].includes(true);
          if (isOther) this.#endPeriod();
          if (isOther || !this.#failures.isEmpty || tick % reminderTicks === 0) await this.#push();
          const period = this.#periods.at(-1);
          const isCurrent = period?.isOpen === true && isDeepStrictEqual(period.pods, this.#measurable());
          if (!isCurrent && !this.#agents.isEmpty) {
            this.#endPeriod();
            this.#beginPeriod(this.#dependencies.now());
            await this.#push();
          }
          if (tick % 2 === 0) await this.#collect();
        })
        .catch((error: unknown) => this.#note(messageOf(error)));
      await sleep(tickMs, undefined, { signal: this.#ended.signal }).catch(() => undefined); // the loop ends
    }
  }

  /** @returns true when members' pods are not those they were, or one is being deleted */
  async #findPods(): Promise<boolean> {
    const { spec, placedPods, agents } = this.#dependencies;
    const members = new Set(spec.endpoints.map(({ pod }) => pod));
    const found = await placedPods().catch((error: unknown) => {
      const nowMs = this.#dependencies.now();
      this.#unlistedSinceMs ??= nowMs;
      if (nowMs - this.#unlistedSinceMs <= patienceMs) return; // agents hold the links of the pods they know
      const what =
        "pods could not be listed, so the links of any pod that was replaced during that time were not changed";
      this.#note(`${what}: ${messageOf(error)}`);
    });
    if (found === undefined) return false;
    this.#unlistedSinceMs = undefined;
    const placed = found.filter(({ name }) => members.has(name));
    // Agents that only measure are in each pod, and have its name for that of their node.
    const pods = new Map(placed.map((pod) => [pod.name, agents.changedBy ? { ...pod, node: pod.name } : pod]));
    const before = this.#pods;
    this.#pods = pods;
    return !isDeepStrictEqual(pods, before);
  }

  async #findAgents(): Promise<boolean> {
    return await this.#agents.find([...this.#pods.values()].map(({ node }) => node));
  }

  /** Has agents bring about the links that are wanted now. */
  async #push(): Promise<void> {
    const period = this.#periods.at(-1);
    const onlyMeasure = this.#dependencies.agents.changedBy !== undefined;
    const { groups, incoming } = this.#links.describe(onlyMeasure ? new Map() : this.#pods);
    const pods = [...this.#pods.values()].map(({ name: pod, node, uid, address }) => ({
      node,
      wanted: { pod, uid, address, groups: [], links: [], ...incoming.get(pod), probes: this.#probes(pod, period) },
    }));
    const nowMs = this.#dependencies.now();
    const failed = await this.#agents.set(pods, groups);
    for (const [pod, { uid, isLeaving }] of this.#pods) {
      if (isLeaving) failed.delete(pod);
      else if (!failed.has(pod)) this.#held.add(uid);
    }
    this.#failures.replace(failed, nowMs);
    const lasting = this.#failures.told(nowMs, (_, lasts) => lasts);
    for (const { pods: some, what } of lasting) this.#note(`links to ${some} could not be changed: ${what}`);
  }

  #probes(pod: string, period: Period | undefined): WantedPod["probes"] {
    const to = period?.probesFrom(pod).flatMap((link) => {
      const receiver = this.#pods.get(link.to);
      return receiver === undefined ? [] : [{ address: receiver.address, trainBytes: link.trainBytes }];
    });
    const isOpen = period?.isOpen === true && to !== undefined;
    const perSecond = isOpen ? probeRate(period, this.#dependencies.now()) : 0;
    return isOpen ? { period: period.number, perSecond, to } : null;
  }

  /** UIDs of the pods whose links can be measured, by name. */
  #measurable(): Record<string, string> {
    const pods = [...this.#pods.values()].filter(({ uid, isLeaving }) => this.#held.has(uid) && !isLeaving);
    return Object.fromEntries(pods.map(({ name, uid }) => [name, uid]));
  }

  #beginPeriod(fromAtMs: number): void {
    if (this.#unsettled > 0) return;
    const pods = this.#measurable();
    const probed = this.#sample.choose([...this.#pods.values()].filter(({ name }) => name in pods));
    const { faults } = this.#links;
    this.#periods.push(new Period({ number: this.#periods.length, fromAtMs, faults, pods, links: probed }));
  }

  #endPeriod(): void {
    this.#periods.at(-1)?.end(this.#dependencies.now(), this.#measurable());
  }

  /** Takes over what agents have counted since the last time. */
  async #collect(): Promise<void> {
    const names = new Map([...this.#pods].map(([pod, { address }]) => [address, pod]));
    const nowMs = this.#dependencies.now();
    for (const { node, pods, problems } of await this.#agents.report()) {
      for (const [pod, what] of Object.entries(problems)) {
        this.#note(`the agent on ${node} may not have changed the links of ${pod}: ${what}`);
        this.#failures.add(pod, what, nowMs); // it is told again at the next tick
      }
      for (const [name, report] of Object.entries(pods)) {
        const pod = this.#pods.get(name);
        if (pod !== undefined) for (const period of this.#periods) period.take(pod, report, names);
      }
    }
    for (const period of this.#periods) period.finish(this.#dependencies.now());
  }

  /** Each problem is noted once in a period, since it matters only where links were changed. */
  #note(what: string): void {
    const sinceMs = this.#periods.at(-1)?.fromAtMs ?? 0;
    if (this.#problems.some((known) => known.what === what && known.atMs >= sinceMs)) return;
    log("warn", "links may not be in the requested state", { what });
    this.#problems.push({ atMs: this.#dependencies.now(), what });
  }
}

/** Result of a change to links. */
export interface Changed {
  /** ms since 1970. */
  readonly atMs: number;
  readonly problems: readonly string[];
}
