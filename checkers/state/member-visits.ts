import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { BlockReader } from "../../workloads/core/connector.ts";
import type { MemberCheck } from "./member-check.ts";
import type { StateObservations } from "./observations.ts";

export interface VisitSetup {
  readonly reader: BlockReader;
  /** The number of blocks on top of a final block, if the reader cannot query the final height. */
  readonly depth: number;
  readonly checks: readonly MemberCheck[];
  readonly observed: StateObservations;
}

/** Polls the heights of one member, and runs the checks on it once per round and after each restart. */
export class MemberVisits {
  readonly member: Endpoint;
  /** Both heights are -1 while the member does not report them. */
  head = -1;
  final = -1;
  readonly #setup: VisitSetup;
  readonly #problems: StateObservations["problems"][string] = {};
  /** The checks that have not succeeded since the member may have restarted. */
  readonly #afterRestart = new Set<MemberCheck>();
  #round = -1;

  constructor(member: Endpoint, setup: VisitSetup) {
    this.member = member;
    this.#setup = setup;
    setup.observed.problems[member.pod] = this.#problems;
  }

  async poll(): Promise<void> {
    const { reader, depth, checks } = this.#setup;
    const before = this.final;
    try {
      const reported = await reader.final?.(this.member);
      this.head = await reader.head(this.member);
      this.final = Math.max(0, Math.min(reported ?? this.head, this.head - depth));
    } catch (error) {
      this.head = -1;
      this.final = -1;
      for (const { property } of checks) this.#problems[property] = `it reports no final height: ${messageOf(error)}`;
    }
    if (this.final >= before) return;
    this.#round = -1;
    for (const check of checks) this.#afterRestart.add(check);
  }

  async visit(round: number, atMs: number): Promise<void> {
    const { checks, observed } = this.#setup;
    const { member, final } = this;
    if (final < 0 || round === this.#round) return;
    this.#round = round;
    for (const check of checks.filter((one) => !one.isFinished(member))) {
      try {
        await check.check({
          member,
          final,
          atMs,
          isThorough: observed.end !== undefined || this.#afterRestart.has(check),
        });
        this.#afterRestart.delete(check);
        delete this.#problems[check.property];
      } catch (error) {
        this.#problems[check.property] = messageOf(error).slice(0, 300);
      }
    }
  }
}
