import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import type { ConnectorModule, Member } from "../../core/connector.ts";
import type { LinkControl } from "../network/control.ts";

const pollMs = 25;
/** Questions a second to all members together, at most: more would take the CPU that a hundred members need. */
const mostAsked = 200;

/** The shortest pause between two questions to a member of a large network. */
const focusMs = 500;

const restMs = (members: number): number => Math.max(pollMs, (1000 * members) / mostAsked);

/** The time until every member has been asked once. Large networks are asked gradually, so that the answers arrive in time. */
export const sweepMs = (members: number): number => (members <= 20 ? 0 : (1000 * members) / mostAsked);

/** Asks one member for its role; see `role` of a connector. */
export type AskRole = (endpoint: Endpoint, network: readonly Endpoint[]) => Promise<Member | undefined>;

/** Asks by a system's connector, which learns what other members each one can reach now. */
export const askBy =
  (
    role: ConnectorModule["role"],
    parameters: RunSpec["parameters"],
    links: Pick<LinkControl, "connects"> | undefined,
  ): AskRole =>
  (endpoint, network) =>
    role(endpoint, network, parameters, (pod) => links?.connects(endpoint.pod, pod) ?? true);

/**
 * Asks every member for its role over and over, each on its own, so that one that hangs does not hold up what is known
 * of the others.
 */
export class RoleWatch {
  readonly #views = new Map<string, Member | undefined>();
  readonly #size: number;
  readonly #loops: Promise<void>[];
  readonly #ask: (endpoint: Endpoint) => Promise<Member | undefined>;
  readonly #focused = new Set<string>();
  readonly #ended = new AbortController();
  #lastSilentAtMs = new Map<string, number>();

  constructor(endpoints: readonly Endpoint[], role: AskRole, now: () => number) {
    this.#size = endpoints.length;
    setMaxListeners(0, this.#ended.signal);
    this.#ask = async (endpoint) => {
      const member = await role(endpoint, endpoints);
      this.#views.set(endpoint.pod, member);
      if (member === undefined) this.#lastSilentAtMs.set(endpoint.pod, now());
      return member;
    };
    const isLarge = sweepMs(this.#size) > 0;
    this.#loops = endpoints.map(async (endpoint, index) => {
      if (isLarge) await this.#rest((sweepMs(this.#size) * index) / this.#size);
      while (!this.#ended.signal.aborted && !this.#focused.has(endpoint.pod)) {
        const member = await this.#ask(endpoint);
        // Without a leader, another answer adds little and would take CPU from the members.
        const isSettled = isLarge && member !== undefined && member.leader === undefined;
        await this.#rest(restMs(this.#size) * (isSettled ? 20 : 1));
      }
    });
  }

  /** Asks the members that a fault hits more often than the rest of a large network, so that even a short silence is seen. */
  focus(endpoints: readonly Endpoint[]): void {
    if (sweepMs(this.#size) === 0) return;
    for (const endpoint of endpoints) {
      this.#focused.add(endpoint.pod);
      const follow = async () => {
        while (!this.#ended.signal.aborted) {
          await this.#ask(endpoint);
          await this.#rest(Math.max(focusMs, restMs(endpoints.length)));
        }
      };
      this.#loops.push(follow());
    }
  }

  async #rest(ms: number): Promise<void> {
    await sleep(ms, undefined, { signal: this.#ended.signal }).catch(() => undefined); // the watch has ended
  }

  /** Every member has been asked at least once. */
  get complete(): boolean {
    return this.#views.size === this.#size;
  }

  /** Members that answered when they were asked last. */
  members(): Member[] {
    return [...this.#views.values()].filter((member) => member !== undefined);
  }

  /** When a member last gave no answer; undefined when it always did. */
  lastSilentAtMs(pod: string): number | undefined {
    return this.#lastSilentAtMs.get(pod);
  }

  /**
   * The leader that a majority of all members agrees on and that takes itself for it, or undefined.
   *
   * @param excluded Pods whose word counts for nothing, since they are about to die.
   */
  leader(excluded: ReadonlySet<string> = new Set()): string | undefined {
    const members = this.members().filter((member) => !excluded.has(member.pod));
    return members.find(
      (candidate) =>
        candidate.leader === candidate.pod &&
        members.filter((member) => member.leader === candidate.pod).length > (candidate.members ?? this.#size) / 2,
    )?.pod;
  }

  async end(): Promise<void> {
    this.#ended.abort();
    await Promise.all(this.#loops);
  }
}
