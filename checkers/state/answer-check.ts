import { hash as digest } from "node:crypto";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { BlockReader } from "../../workloads/core/connector.ts";
import { normalizeHex } from "../../workloads/core/hex.ts";
import type { MemberCheck, Visit } from "./member-check.ts";
import { coversLoad, hasDifferentValues, type StateAnswer, type StateObservations } from "./observations.ts";

const maxValueLength = 160;
/** The number of heights below a difference that are read to find the first one. */
const tracedHeights = 64;

/** Shortens a long value. A slice would keep the entire value in memory, so the prefix is copied. */
const shorten = (value: string): string =>
  value.length <= maxValueLength ? value : `${Buffer.from(value.slice(0, 120))}… (SHA-1 ${digest("sha1", value)})`;

/** Sends the `chain.state` request for sampled final heights, and records the answers. */
export class AnswerCheck implements MemberCheck {
  readonly property = "state";
  /** True once two answers for one block have differed. */
  hasConflict = false;
  readonly #reader: Required<Pick<BlockReader, "block" | "state">>;
  readonly #members: readonly Endpoint[];
  readonly #observed: StateObservations;
  readonly #samples: number[] = [];
  readonly #answersByHeight = new Map<number, StateAnswer[]>();
  readonly #latest = new Map<string, StateAnswer>();
  /** The final height of each pod at its previous visit. */
  readonly #finals = new Map<string, number>();
  readonly #traced = new Set<string>();

  constructor(
    reader: Required<Pick<BlockReader, "block" | "state">>,
    members: readonly Endpoint[],
    observed: StateObservations,
  ) {
    this.#reader = reader;
    this.#members = members;
    this.#observed = observed;
  }

  /** Adds a final height to those that members are asked for. */
  sample(height: number): void {
    if (height > (this.#samples.at(-1) ?? 0)) this.#samples.push(height);
  }

  async check(visit: Visit): Promise<void> {
    const { member, final, isThorough } = visit;
    // A member may store the state of a block after it has reported the block, so the previous sample is a fallback.
    const recent = this.#samples.filter((height) => height <= final).slice(-2);
    if (recent.length === 0) throw new Error(`its final height is ${final}, which is below all sampled heights`);
    const before = this.#latest.get(member.pod)?.height ?? -1;
    const heights = recent.filter((height) => isThorough || height > before);
    if (isThorough && before >= 0 && before <= final) heights.unshift(before);
    const results = await Promise.allSettled([...new Set(heights)].map((height) => this.#read(visit, height)));
    for (const result of results) {
      if (result.status === "rejected") continue;
      this.#latest.set(member.pod, result.value);
      await this.#traceConflict(result.value);
    }
    await this.#compareIfStopped(visit);
    const newest = results.at(-1);
    if (newest?.status === "rejected") throw newest.reason;
  }

  isFinished(): boolean {
    // Every member keeps answering until all have an answer that another one can be compared with.
    return this.#members.every(({ pod }) => {
      const latest = this.#latest.get(pod);
      if (latest === undefined || !coversLoad(latest, this.#observed.end)) return false;
      return this.#members.length === 1 || this.#answersByHeight.get(latest.height)?.some((other) => other.pod !== pod);
    });
  }

  /** A member that computes another state often stops at that height, which may lie between two samples. */
  async #compareIfStopped({ member, final, atMs }: Visit): Promise<void> {
    const hasStopped = this.#finals.get(member.pod) === final && final < (this.#samples.at(-1) ?? 0);
    this.#finals.set(member.pod, final);
    if (!hasStopped || this.#answersByHeight.has(final)) return;
    // Members that are down or behind cannot answer. The sampled heights decide whether evidence is missing.
    const results = await Promise.allSettled(this.#members.map((one) => this.#read({ member: one, atMs }, final)));
    const own = results[this.#members.indexOf(member)];
    if (own?.status === "fulfilled") await this.#traceConflict(own.value);
  }

  /** Returns the answer's first part. */
  async #read({ member, atMs }: Pick<Visit, "member" | "atMs">, height: number): Promise<StateAnswer> {
    const readHash = async () => normalizeHex((await this.#reader.block(member, height)).hash);
    const block = await readHash();
    const parts = [await this.#reader.state(member, height)].flat().map((part) => shorten(normalizeHex(part)));
    if ((await readHash()) !== block) throw new Error(`it replaced block ${height} while its state was read`);
    const answers = parts.flatMap((value, part): StateAnswer[] =>
      value === "" && part > 0 ? [] : [{ pod: member.pod, height, atMs, block, value, ...(part > 0 && { part }) }],
    );
    this.#observed.answers.push(...answers);
    this.#answersByHeight.set(height, [...(this.#answersByHeight.get(height) ?? []), ...answers]);
    return answers[0] as StateAnswer;
  }

  /** Reads earlier heights from the members that disagree with each other, before they prune that state. */
  async #traceConflict({ height, block, atMs }: StateAnswer): Promise<void> {
    const answers = (this.#answersByHeight.get(height) ?? []).filter((other) => other.block === block);
    if (!hasDifferentValues(answers)) return;
    this.hasConflict = true;
    const members = this.#members.filter(({ pod }) => !this.#traced.has(pod) && answers.some((one) => one.pod === pod));
    for (const { pod } of members) this.#traced.add(pod);
    // Pruned heights stay unknown.
    for (let lower = height - 1; lower > Math.max(0, height - tracedHeights); lower -= 1)
      await Promise.allSettled(members.map((member) => this.#read({ member, atMs }, lower)));
  }
}
