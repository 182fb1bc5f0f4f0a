import { honestMembers } from "../../schema/network/validators.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { Member } from "../../workloads/core/connector.ts";
import type { DriverWorker } from "../../workloads/core/recorder.ts";
import type { LeaderReport } from "./observations.ts";

const pollEveryUs = 1_000_000;
/** The number of polls at the start of the load in which the members may come to agree. */
const startPolls = 4;
const maxConcurrentQueries = 32;

type Worker = Pick<DriverWorker, "spec" | "clock" | "startUs" | "stop">;
export type RoleQuery = (member: Endpoint) => Promise<Member | undefined>;

/** Asks the members for their leader at the start of the load and at the end of the run. */
export class LeaderWatch {
  readonly #worker: Worker;
  readonly #role: RoleQuery;
  readonly #members: readonly Endpoint[];
  /** The members that must name the leader at the end. Undefined if the members did not agree at the start. */
  readonly #expected: Promise<readonly Endpoint[] | undefined>;

  constructor(worker: Worker, role: RoleQuery) {
    const { endpoints, members = Number.POSITIVE_INFINITY } = worker.spec;
    this.#worker = worker;
    this.#role = role;
    this.#members = honestMembers(endpoints).filter(({ ordinal }) => ordinal < members);
    this.#expected = this.#pollAtStart();
  }

  /** Polls until the members agree on a leader again, or `limitMs` has passed since `sinceMs`. */
  async awaitAgreement(sinceMs: number, limitMs: number): Promise<LeaderReport | undefined> {
    const { clock, stop } = this.#worker;
    const expected = await this.#expected;
    if (expected === undefined) return undefined;
    const leaders = new Map<Endpoint, string | null>();
    for (let polls = 1; ; polls += 1) {
      await this.#poll(leaders);
      const leader = mostNamed(leaders);
      const dissenters = expected
        .filter((member) => leader === null || leaders.get(member) !== leader)
        .map((member) => ({ pod: member.pod, leader: leaders.get(member) }));
      const untilMs = clock.nowUs() / 1000;
      // A member's answer may depend on those of the others, so the first poll proves no disagreement.
      if (dissenters.length === 0 || stop.aborted || (polls > 2 && untilMs - sinceMs >= limitMs))
        return { members: expected.length, leader, dissenters, sinceMs, untilMs };
      if (polls > 1) await sleepUntil(clock, clock.nowUs() + pollEveryUs, stop);
    }
  }

  /** A member that knows no leader while the others agree, such as a witness, need not know one at the end. */
  async #pollAtStart(): Promise<readonly Endpoint[] | undefined> {
    const { clock, stop, startUs = 0 } = this.#worker;
    const leaders = new Map<Endpoint, string | null>();
    let expected: readonly Endpoint[] | undefined;
    for (let poll = 0; poll < startPolls && !stop.aborted && expected?.length !== this.#members.length; poll += 1) {
      await sleepUntil(clock, startUs + poll * pollEveryUs, stop);
      await this.#poll(leaders);
      const named = new Set([...leaders.values()].filter((leader) => leader !== null));
      const knowing = this.#members.filter((member) => leaders.get(member) !== null);
      if (named.size === 1 && knowing.length > (expected?.length ?? this.#members.length / 2)) expected = knowing;
    }
    return expected;
  }

  /** Updates the leader of each member that answers. */
  async #poll(leaders: Map<Endpoint, string | null>): Promise<void> {
    const remaining = this.#members.values();
    const work = async (): Promise<void> => {
      for (const member of remaining) {
        const answer = await this.#role(member);
        if (answer !== undefined) leaders.set(member, answer.leader ?? null);
      }
    };
    await Promise.all(Array.from({ length: maxConcurrentQueries }, work));
  }
}

function mostNamed(leaders: ReadonlyMap<Endpoint, string | null>): string | null {
  const votes = Map.groupBy(
    [...leaders.values()].filter((leader) => leader !== null),
    (leader) => leader,
  );
  return [...votes].sort(([, one], [, other]) => other.length - one.length)[0]?.[0] ?? null;
}
