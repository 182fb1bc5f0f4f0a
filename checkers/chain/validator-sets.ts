/** Records and reads the validator set of each height, for chains whose preset can query it. */
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { normalizeHex } from "../../workloads/core/hex.ts";
import type { UnseatedReason, ValidatorSet } from "../../workloads/core/validator-set.ts";
import type { ChainObservations } from "./read-observations.ts";
import type { ChainLog } from "./record/observation-log.ts";

/** The validator sets from the start of the run up to a height. */
export interface SetHistory {
  /** Each set applies from its height up to that of the next one. */
  readonly changes: readonly (ValidatorSet & { readonly height: number })[];
  readonly height: number;
}

export const setAt = ({ changes }: SetHistory, height: number): ValidatorSet | undefined =>
  changes.findLast((one) => one.height <= height) ?? changes[0];

const entriesText = (entries: ReadonlyMap<string, unknown>): string =>
  [...entries]
    .map(([validator, value]) => `${normalizeHex(validator)}=${value}`)
    .sort()
    .join(",");

const entriesIn = <Value>(text: string | undefined, parse: (value: string) => Value): Map<string, Value> =>
  new Map(
    (text ? text.split(",") : []).map((entry) => {
      const [validator = "", value = ""] = entry.split("=");
      return [validator, parse(value)];
    }),
  );

const setFrom = (height: number, weights: string | undefined, unseated: string | undefined) => ({
  height,
  weights: entriesIn(weights, Number),
  unseated: entriesIn(unseated, (reason) => reason as UnseatedReason),
});

/** Returns the sets that the first worker has read, or undefined if the chain's sets are not known. */
export function setHistoryOf({
  validatorSets,
  chain_validator_sets,
}: Pick<ChainObservations, "validatorSets" | "chain_validator_sets">): SetHistory | undefined {
  const { rows, data, texts } = chain_validator_sets;
  const changes = Array.from({ length: rows }, (_, row) =>
    setFrom(data.height[row] ?? 0, texts.weights[data.weights[row] ?? -1], texts.unseated[data.unseated[row] ?? -1]),
  );
  return validatorSets && { changes, height: validatorSets.height };
}

/** Reads the set of every height, each from any member that has that block. */
export class ValidatorSetWatch {
  /** The last height whose set was read, or -1. */
  height = -1;
  /** The reason why the next set could not be read. */
  problem: string | undefined;
  readonly #log: Pick<ChainLog, "chain_validator_sets">;
  readonly #read: (member: Endpoint, height: number) => Promise<ValidatorSet>;
  readonly #busy = new Set<Endpoint>();
  #lastText = "";

  constructor(
    log: Pick<ChainLog, "chain_validator_sets">,
    read: (member: Endpoint, height: number) => Promise<ValidatorSet>,
  ) {
    this.#log = log;
    this.#read = read;
  }

  /** Reads the missing sets up to a member's final height. Two members can be asked at a time, in case one hangs. */
  async follow(member: Endpoint, final: number): Promise<void> {
    if (this.#busy.size > 1 || this.#busy.has(member) || final < 1) return;
    this.#busy.add(member);
    try {
      while (this.height < final) {
        const height = this.height < 0 ? final : this.height + 1;
        const set = await this.#read(member, height);
        if (this.height < 0 || height === this.height + 1) this.#add(height, set);
      }
    } catch (error) {
      this.problem = `${member.pod}: ${messageOf(error).slice(0, 300)}`;
    } finally {
      this.#busy.delete(member);
    }
  }

  #add(height: number, set: ValidatorSet): void {
    const weights = entriesText(set.weights);
    const unseated = entriesText(set.unseated);
    this.height = height;
    this.problem = undefined;
    if (`${weights} ${unseated}` === this.#lastText) return;
    this.#lastText = `${weights} ${unseated}`;
    this.#log.chain_validator_sets.add({ height, weights, unseated });
  }
}
