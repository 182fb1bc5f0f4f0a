import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { MemberCheck, Visit } from "./member-check.ts";
import { coversLoad, type StateObservations } from "./observations.ts";

/** The number of earlier heights that are read again from each member. */
const rereadHeights = 16;
/** The number of visits at which a member must lack one height, although it returns its latest state. */
const minMisses = 3;

/** Reads any part of the state at a height. It throws if the member does not return it. */
type StateProbe = (member: Endpoint, height: number) => Promise<unknown>;

interface MemberHistory {
  /** The height that the member did not return at the latest visits, and the number of those visits. */
  missing?: { readonly height: number; readonly visits: number } | undefined;
  isFinished: boolean;
}

/** Checks after the load that archive nodes return the state of heights that were served during the run. */
export class HistoryCheck implements MemberCheck {
  readonly property = "history";
  readonly #probe: StateProbe;
  readonly #observed: StateObservations;
  /** The heights at which any member returned state, in ascending order. */
  readonly #served: number[] = [];
  readonly #members = new Map<string, MemberHistory>();

  constructor(probe: StateProbe, observed: StateObservations) {
    this.#probe = probe;
    this.#observed = observed;
  }

  async check(visit: Visit): Promise<void> {
    const { member, final, atMs } = visit;
    const history = this.#members.get(member.pod) ?? { isFinished: false };
    this.#members.set(member.pod, history);
    if (history.missing !== undefined) await this.#confirmMissing(visit, history, history.missing);
    if (history.isFinished) return;
    const latest = await this.#readLatest(visit);
    if (latest > (this.#served.at(-1) ?? 0)) this.#served.push(latest);
    if (!coversLoad({ height: final, atMs }, this.#observed.end)) return;
    const step = Math.ceil(this.#served.length / rereadHeights);
    const heights = this.#served.filter((height, index) => index % step === 0 && height <= latest);
    for (const height of heights) {
      await this.#probe(member, height).catch((error: unknown) => {
        history.missing = { height, visits: 1 };
        throw error;
      });
    }
    if (heights.length < 2) throw new Error("no member returned state during the load");
    const { property } = this;
    this.#observed.comparisons.push({ property, pod: member.pod, height: final, atMs, values: heights.length });
    history.isFinished = true;
  }

  isFinished({ pod }: Endpoint): boolean {
    return this.#members.get(pod)?.isFinished === true;
  }

  /** A member may store the state of a block after it has reported the block, so the previous height is a fallback. */
  async #readLatest({ member, final }: Visit): Promise<number> {
    try {
      await this.#probe(member, final);
      return final;
    } catch (error) {
      if (final <= 1) throw error;
      await this.#probe(member, final - 1);
      return final - 1;
    }
  }

  /** Reads the missing height first, so that a rate limit would reject the latest height as well. */
  async #confirmMissing(
    visit: Visit,
    history: MemberHistory,
    { height, visits }: NonNullable<MemberHistory["missing"]>,
  ): Promise<void> {
    const { member, atMs } = visit;
    try {
      await this.#probe(member, height);
      history.missing = undefined;
    } catch (error) {
      await this.#readLatest(visit);
      history.missing = { height, visits: visits + 1 };
      if (history.missing.visits < minMisses) throw error;
      history.isFinished = true;
      this.#observed.differences.push({
        property: this.property,
        pod: member.pod,
        height,
        atMs,
        subject: "the state",
        served: messageOf(error).slice(0, 160),
        expected: "the state",
        witnesses: [],
        first: { height, isExact: false },
      });
    }
  }
}
