import { setMaxListeners } from "node:events";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import type { ConnectorModule, Member } from "../../core/connector.ts";
import type { LinkControl } from "../network/control.ts";
import { pause } from "../pause.ts";

const pollMs = 25;
/**
 * The maximum number of role queries per second across all members. More would take too much CPU from a large network.
 */
const maxQueriesPerSecond = 200;

/** The minimum interval between two queries to a fault's target in a large network. */
const minFocusIntervalMs = 500;

/** Queries slow down while no answer changes. The time of the next change is still exact to this share of the wait for it. */
const backOff = { share: 0.02, maxMs: 125 };

const pollIntervalMs = (members: number): number => Math.max(pollMs, (1000 * members) / maxQueriesPerSecond);

/**
 * Returns the time needed to query every member once. Queries to a large network are staggered so that responses arrive
 * in time.
 */
export const roleSweepMs = (members: number): number => (members <= 20 ? 0 : (1000 * members) / maxQueriesPerSecond);

/** Queries the role of one member. See `ConnectorModule.role`. */
export type RoleQuery = (endpoint: Endpoint, network: readonly Endpoint[]) => Promise<Member | undefined>;

/**
 * Returns a role query that calls the system's connector and lets it check which members are currently reachable from
 * each other.
 */
export const createRoleQuery =
  (
    role: ConnectorModule["role"],
    parameters: RunSpec["parameters"],
    links: Pick<LinkControl, "connects"> | undefined,
  ): RoleQuery =>
  (endpoint, network) =>
    role(endpoint, network, parameters, (pod) => links?.connects(endpoint.pod, pod) ?? true);

/**
 * Polls the role of every member. Each member has its own loop, so a hung member does not delay updates for the others.
 */
export class RoleWatch {
  readonly #views = new Map<string, Member | undefined>();
  readonly #endpoints: readonly Endpoint[];
  readonly #size: number;
  /** The number of members, of which a leader needs a majority. The pods of groups are polled but have no vote. */
  readonly #voters: number;
  readonly #loops: Promise<void>[];
  readonly #query: (endpoint: Endpoint) => Promise<Member | undefined>;
  readonly #focused = new Set<string>();
  readonly #ended = new AbortController();
  #changedAtMs = performance.now();
  #lastSilentAtMs = new Map<string, number>();

  constructor(endpoints: readonly Endpoint[], role: RoleQuery, now: () => number) {
    const members = withoutGroupPods(endpoints);
    this.#endpoints = endpoints;
    this.#size = endpoints.length;
    this.#voters = members.length;
    setMaxListeners(0, this.#ended.signal);
    this.#query = async (endpoint) => {
      const member = await role(endpoint, members);
      const before = this.#views.get(endpoint.pod);
      if (before?.pod !== member?.pod || before?.leader !== member?.leader) this.#changedAtMs = performance.now();
      this.#views.set(endpoint.pod, member);
      if (member === undefined) this.#lastSilentAtMs.set(endpoint.pod, now());
      return member;
    };
    const isLarge = roleSweepMs(this.#size) > 0;
    this.#loops = endpoints.map(async (endpoint, index) => {
      if (isLarge) await this.#sleep((roleSweepMs(this.#size) * index) / this.#size);
      while (!this.#ended.signal.aborted && !this.#focused.has(endpoint.pod)) {
        const member = await this.#query(endpoint);
        // In a system without leaders, further responses add little and would take CPU from the members.
        const isSettled = member !== undefined && member.leader === undefined;
        await this.#sleep(pollIntervalMs(this.#size) * (isSettled ? 20 : 1));
      }
    });
  }

  /** Polls a fault's targets more often than the rest of the network, so that even a short outage is detected. */
  focus(endpoints: readonly Endpoint[]): void {
    this.#changedAtMs = performance.now();
    const leastMs = roleSweepMs(this.#size) === 0 ? pollIntervalMs(this.#size) : minFocusIntervalMs;
    for (const endpoint of endpoints) {
      this.#focused.add(endpoint.pod);
      const follow = async () => {
        while (!this.#ended.signal.aborted) {
          await this.#query(endpoint);
          await this.#sleep(Math.max(leastMs, pollIntervalMs(endpoints.length)));
        }
      };
      this.#loops.push(follow());
    }
  }

  async #sleep(ms: number): Promise<void> {
    const backOffMs = Math.min(backOff.maxMs, backOff.share * (performance.now() - this.#changedAtMs));
    await pause(Math.max(ms, backOffMs), this.#ended.signal);
  }

  /** Whether every member has been queried at least once. */
  get complete(): boolean {
    return this.#views.size === this.#size;
  }

  /** Returns the members that responded to their latest query. */
  members(): Member[] {
    return [...this.#views.values()].filter((member) => member !== undefined);
  }

  /** Queries one member now, and returns the leader that it names. */
  async leaderNamedBy(pod: string): Promise<string | undefined> {
    const endpoint = this.#endpoints.find((one) => one.pod === pod);
    return (endpoint && (await this.#query(endpoint)))?.leader ?? undefined;
  }

  /** Returns the last time that a member failed to respond, or undefined if it always responded. */
  lastSilentAtMs(pod: string): number | undefined {
    return this.#lastSilentAtMs.get(pod);
  }

  /**
   * Returns the member that both reports itself as leader and is named by a majority of all members, or undefined.
   *
   * @param excluded Pods whose reports are ignored because they are about to be killed
   */
  leader(excluded: ReadonlySet<string> = new Set()): string | undefined {
    const members = this.members().filter((member) => !excluded.has(member.pod));
    return members.find(
      (candidate) =>
        candidate.leader === candidate.pod &&
        members.filter((member) => member.leader === candidate.pod).length > (candidate.members ?? this.#voters) / 2,
    )?.pod;
  }

  async end(): Promise<void> {
    this.#ended.abort();
    await Promise.all(this.#loops);
  }
}
