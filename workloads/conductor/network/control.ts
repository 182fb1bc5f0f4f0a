import { isDeepStrictEqual } from "node:util";
import pLimit from "p-limit";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { LinkSet } from "../../../schema/links/link-set.ts";
import type { LinkShape, NetworkEvidence } from "../../../schema/links/links.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { PlacedPod } from "../kubernetes-objects.ts";
import { pause } from "../pause.ts";
import type { DesiredPodLinks } from "./agent-connection.ts";
import { AgentDirectory } from "./agent-directory.ts";
import { Agents } from "./agents.ts";
import type { ChaosMesh } from "./chaos-mesh.ts";
import { addressesOf, DesiredLinks } from "./desired-links.ts";
import { failureGraceMs, LinkFailures } from "./failures.ts";
import { ProbePeriod, probeRate } from "./probe-period.ts";
import { ProbeSample } from "./probe-sample.ts";

const tickMs = 500;
/** The desired state is resent to the agents after this many ticks, because a pod's network may have been recreated. */
const resyncTicks = 10;
/**
 * kube-proxy keeps sending a UDP flow to a deleted pod until the replacement is ready and the proxy has noticed that.
 * Until this long afterward, probes therefore go to the pod's own address instead of its stable one.
 */
const proxySyncMs = 3_000;

type ProbedPod = PlacedPod & { readonly probedAddress: string };

export interface LinkDependencies {
  readonly spec: RunSpec;
  readonly agents: NonNullable<RunSpec["linkAgents"]>;
  /**
   * Returns the pods of the network that have an IP address.
   *
   * @throws Error if their state is unknown
   */
  readonly placedPods: () => Promise<readonly PlacedPod[]>;
  /** Set if Chaos Mesh changes the links and the agents only measure them. */
  readonly chaosMesh?: Pick<ChaosMesh, "put" | "lift" | "clear"> | undefined;
  /** The token that authenticates the conductor to the agents. */
  readonly token: string;
  /** Returns the current time in ms since the Unix epoch. */
  readonly now: () => number;
}

/**
 * Controls the links between members through one agent per node, and records the agents' probe results. Faults that are
 * active at the same time are combined. A replacement pod gets the same link state as the pod that it replaces.
 */
export class LinkControl {
  readonly #dependencies: LinkDependencies;
  readonly #agents: Agents;
  readonly #links: DesiredLinks;
  readonly #sample: ProbeSample;
  readonly #failures = new LinkFailures();
  readonly #problems: NetworkEvidence["problems"] = [];
  readonly #periods: ProbePeriod[] = [];
  /** Serializes the changes, so that each link state is fully applied before the next one. */
  readonly #inOrder = pLimit(1);
  readonly #ended = new AbortController();
  /** Resolves when the Chaos Mesh faults that an earlier conductor left behind have been removed. */
  readonly #cleared: Promise<unknown>;
  readonly #following: Promise<void>;
  /** The members' pods from the latest listing. */
  #pods = new Map<string, ProbedPod>();
  /** The time since which listing the pods has failed. */
  #unlistedSinceMs: number | undefined;
  /** The UIDs of the pods that an agent manages. The links of all other pods are unmodified. */
  readonly #managedUids = new Set<string>();
  /** The number of Chaos Mesh changes in progress. While there are any, the state of the links is unknown. */
  #pendingChaosChanges = 0;
  #evidence: Promise<NetworkEvidence> | undefined;

  /** Starts measuring the unmodified links. Missing agents are recorded as problems and connected when they appear. */
  constructor(dependencies: LinkDependencies) {
    const { agents, token } = dependencies;
    this.#dependencies = dependencies;
    this.#links = new DesiredLinks(agents.profile);
    this.#sample = new ProbeSample(this.#links);
    this.#agents = new Agents(new AgentDirectory(agents, token), (node, reason) => {
      if (this.#ended.signal.aborted) return;
      this.#recordProblem(`the agent on ${node} was lost, along with all its changes to links: ${reason}`);
    });
    this.#cleared = this.#clear();
    this.#following = this.#follow();
  }

  /** Applies the run's link profile, if it has one. */
  async applyProfile(): Promise<void> {
    if (this.#dependencies.agents.profile === undefined) return;
    await this.#change(() => this.#links.applyProfile());
  }

  /** Returns false while a fault cuts the link between two members in at least one direction. */
  connects(one: string, other: string): boolean {
    return this.#links.connects(one, other);
  }

  /**
   * Applies a fault to links.
   *
   * @returns the time at which the fault was active on all links, and any errors
   */
  async put(fault: number, links: LinkSet, shape: LinkShape): Promise<LinkChangeResult> {
    await this.#byChaosMesh((chaosMesh) => chaosMesh.put(fault, [...links], shape));
    return await this.#change(() => this.#links.put(fault, links, shape));
  }

  /** Removes a fault from its links. */
  async lift(fault: number): Promise<LinkChangeResult> {
    await this.#byChaosMesh((chaosMesh) => chaosMesh.lift(fault));
    return await this.#change(() => this.#links.lift(fault));
  }

  /** Restores all links and returns the collected evidence. */
  end(): Promise<NetworkEvidence> {
    this.#evidence ??= this.#end();
    return this.#evidence;
  }

  async #end(): Promise<NetworkEvidence> {
    this.#ended.abort();
    await this.#following;
    await this.#inOrder(async () => {
      this.#endPeriod();
      await this.#push();
    });
    const isCleared = await this.#clear();
    return await this.#inOrder(async () => {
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

  /** Applies a change through Chaos Mesh. Does nothing if the run does not use Chaos Mesh. */
  async #byChaosMesh(act: (chaosMesh: NonNullable<LinkDependencies["chaosMesh"]>) => Promise<void>): Promise<void> {
    const { chaosMesh } = this.#dependencies;
    if (chaosMesh === undefined) return;
    await this.#cleared;
    this.#pendingChaosChanges += 1;
    try {
      await this.#change(() => undefined);
      await act(chaosMesh);
      this.#pendingChaosChanges -= 1;
    } catch (error) {
      this.#pendingChaosChanges -= 1;
      await this.#change(() => undefined);
      throw error;
    }
  }

  /** Removes all Chaos Mesh faults, if the run uses Chaos Mesh. Returns false if that fails. */
  async #clear(): Promise<boolean> {
    try {
      await this.#dependencies.chaosMesh?.clear();
      return true;
    } catch (error) {
      this.#recordProblem(messageOf(error));
      return false;
    }
  }

  /**
   * Applies a change to the links. Probes are paused during the change, so that each probe belongs to exactly one link
   * state.
   */
  #change(act: () => void): Promise<LinkChangeResult> {
    return this.#inOrder(async () => {
      this.#endPeriod();
      await this.#push();
      act();
      await this.#push();
      const atMs = this.#dependencies.now();
      this.#startPeriod(atMs);
      await this.#push();
      if (!this.#failures.isEmpty) await this.#findPods(); // The failed pods may have been deleted.
      const problems = this.#failures.summarize(atMs, (pod, lasts) => {
        const { uid = "", isLeaving = true } = this.#pods.get(pod) ?? {};
        return !isLeaving && (this.#managedUids.has(uid) || lasts);
      });
      return { atMs, problems: problems.map(({ pods, what }) => `${pods}: ${what}`) };
    });
  }

  async #follow(): Promise<void> {
    for (let tick = 0; !this.#ended.signal.aborted; tick += 1) {
      await this.#inOrder(async () => {
        const hasChanged = [await this.#findPods(), await this.#findAgents()].includes(true);
        if (hasChanged) this.#endPeriod();
        if (hasChanged || !this.#failures.isEmpty || tick % resyncTicks === 0) await this.#push();
        const period = this.#periods.at(-1);
        const isCurrent = period?.isOpen === true && isDeepStrictEqual(period.pods, this.#measurable());
        if (!isCurrent && !this.#agents.isEmpty) {
          this.#endPeriod();
          this.#startPeriod(this.#dependencies.now());
          await this.#push();
        }
        if (tick % 2 === 0) await this.#collect();
      }).catch((error: unknown) => this.#recordProblem(messageOf(error)));
      // The signal also ends the loop.
      await pause(tickMs, this.#ended.signal);
    }
  }

  /** Refreshes the list of member pods. Returns true if it has changed, for example because a pod is being deleted. */
  async #findPods(): Promise<boolean> {
    const { spec, placedPods, agents } = this.#dependencies;
    const members = new Map(spec.endpoints.map((endpoint) => [endpoint.pod, endpoint]));
    const found = await placedPods().catch((error: unknown) => {
      const nowMs = this.#dependencies.now();
      this.#unlistedSinceMs ??= nowMs;
      // Agents maintain the links of known pods, so a short outage is harmless.
      if (nowMs - this.#unlistedSinceMs <= failureGraceMs) return;
      const what =
        "pods could not be listed, so the links of any pod that was replaced during that time were not changed";
      this.#recordProblem(`${what}: ${messageOf(error)}`);
    });
    if (found === undefined) return false;
    this.#unlistedSinceMs = undefined;
    const placed = found
      .filter(({ name }) => members.has(name))
      .map(({ startedAtMs, ...pod }): ProbedPod => {
        const stableAddress = members.get(pod.name)?.attributes?.stableAddress;
        const isRouted =
          startedAtMs === undefined || (startedAtMs !== null && this.#dependencies.now() >= startedAtMs + proxySyncMs);
        return { ...pod, stableAddress, probedAddress: (isRouted && stableAddress) || pod.address };
      });
    // Agents that only measure run inside each pod and report the pod's name as their node name.
    const pods = new Map(placed.map((pod) => [pod.name, agents.changedBy ? { ...pod, node: pod.name } : pod]));
    const before = this.#pods;
    this.#pods = pods;
    return !isDeepStrictEqual(pods, before);
  }

  async #findAgents(): Promise<boolean> {
    return await this.#agents.find([...this.#pods.values()].map(({ node }) => node));
  }

  /** Sends the current desired link state to the agents. */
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
      else if (!failed.has(pod)) this.#managedUids.add(uid);
    }
    this.#failures.replace(failed, nowMs);
    const lasting = this.#failures.summarize(nowMs, (_, lasts) => lasts);
    for (const { pods: some, what } of lasting) this.#recordProblem(`links to ${some} could not be changed: ${what}`);
  }

  #probes(pod: string, period: ProbePeriod | undefined): DesiredPodLinks["probes"] {
    const to = period?.probesFrom(pod).flatMap((link) => {
      const receiver = this.#pods.get(link.to);
      if (receiver === undefined) return [];
      return { address: receiver.probedAddress, trainBytes: link.trainBytes };
    });
    const isOpen = period?.isOpen === true && to !== undefined;
    const perSecond = isOpen ? probeRate(period, this.#dependencies.now()) : 0;
    return isOpen ? { period: period.number, perSecond, to } : null;
  }

  /** Returns the UIDs of the pods whose links can be measured, by pod name. */
  #measurable(): Record<string, string> {
    const pods = [...this.#pods.values()].filter(({ uid, isLeaving }) => this.#managedUids.has(uid) && !isLeaving);
    return Object.fromEntries(pods.map(({ name, uid }) => [name, uid]));
  }

  #startPeriod(fromAtMs: number): void {
    if (this.#pendingChaosChanges > 0) return;
    const pods = this.#measurable();
    const probed = this.#sample.choose([...this.#pods.values()].filter(({ name }) => name in pods));
    const { faults } = this.#links;
    this.#periods.push(new ProbePeriod({ number: this.#periods.length, fromAtMs, faults, pods, links: probed }));
  }

  #endPeriod(): void {
    this.#periods.at(-1)?.end(this.#dependencies.now(), this.#measurable());
  }

  /** Fetches the probe counts since the agents' last report and adds them to the periods. */
  async #collect(): Promise<void> {
    const names = new Map(
      [...this.#pods.values()].flatMap((pod) => addressesOf(pod).map((one) => [one, pod.name] as const)),
    );
    const nowMs = this.#dependencies.now();
    for (const { node, pods, problems } of await this.#agents.report()) {
      for (const [pod, what] of Object.entries(problems)) {
        this.#recordProblem(`the agent on ${node} may not have changed the links of ${pod}: ${what}`);
        this.#failures.add(pod, what, nowMs); // This makes the next tick resend the link state.
      }
      for (const [name, report] of Object.entries(pods)) {
        const pod = this.#pods.get(name);
        if (pod !== undefined) for (const period of this.#periods) period.addReport(pod, report, names);
      }
    }
    for (const period of this.#periods) period.finish(this.#dependencies.now());
  }

  /** Records a problem once per period, because it matters only for periods in which links were changed. */
  #recordProblem(what: string): void {
    const sinceMs = this.#periods.at(-1)?.fromAtMs ?? 0;
    if (this.#problems.some((known) => known.what === what && known.atMs >= sinceMs)) return;
    log("warn", "links may not be in the requested state", { what });
    this.#problems.push({ atMs: this.#dependencies.now(), what });
  }
}

/** The result of a change to links. */
export interface LinkChangeResult {
  /** The time at which the change took effect, in ms since the Unix epoch. */
  readonly atMs: number;
  readonly problems: readonly string[];
}
