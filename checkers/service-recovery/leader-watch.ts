import { honestMembers } from "../../schema/network/validators.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { sleepUntil } from "../../workloads/core/clock.ts";
import type { Member } from "../../workloads/core/connector.ts";
import type { DriverWorker } from "../../workloads/core/recorder.ts";
import { limits } from "../shared/liveness/limits.ts";
import type { LeaderPoll } from "./observations.ts";

const pollEveryUs = 1_000_000;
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
  readonly #polls: LeaderPoll[] = [];

  constructor(worker: Worker, role: RoleQuery) {
    const { endpoints, members = Number.POSITIVE_INFINITY } = worker.spec;
    this.#worker = worker;
    this.#role = role;
    this.#members = honestMembers(endpoints).filter(({ ordinal }) => ordinal < members);
    this.#expected = this.#pollAtStart();
  }

  /** Asks the members again, and returns all answers since the load. Returns undefined if they did not agree at the start. */
  async poll(atMs: number): Promise<LeaderPoll[] | undefined> {
    const expected = await this.#expected;
    if (expected === undefined) return undefined;
    const named = new Map<Endpoint, string | null>();
    await this.#poll(named);
    // A member's answer may depend on those of the others, so the first round proves no disagreement.
    if (this.#polls.length === 0 && new Set(named.values()).size > 1) await this.#poll(named);
    const leaders = Object.fromEntries(expected.map((member) => [member.pod, named.get(member) ?? null]));
    this.#polls.push({ atMs, leaders });
    return this.#polls;
  }

  /** A member that knows no leader while the others agree, such as a witness, need not know one at the end. */
  async #pollAtStart(): Promise<readonly Endpoint[] | undefined> {
    const { clock, stop, startUs = 0 } = this.#worker;
    const leaders = new Map<Endpoint, string | null>();
    let expected: readonly Endpoint[] | undefined;
    for (
      let poll = 0;
      poll <= limits.repeats && !stop.aborted && expected?.length !== this.#members.length;
      poll += 1
    ) {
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
