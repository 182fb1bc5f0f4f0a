import { messageOf } from "../../../schema/errors.ts";
import { isGroupPod, withoutGroupPods } from "../../../schema/network/groups.ts";
import { isTwinCopy } from "../../../schema/network/validators.ts";
import type { Endpoint, RunSpec } from "../../../schema/run/spec.ts";
import type { Block, BlockValidators } from "../../../workloads/core/connector.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import type { PresetBlockReader } from "../../../workloads/core/whole-answers.ts";
import {
  type DutyTimes,
  hasLeftByDesign,
  overdueDuties,
  reportedSet,
  type SignedBlock,
  unnamedAbsentees,
} from "../duties.ts";
import { memberValidators, overdueSeatDuties, tenuresOf } from "../seats.ts";
import { ValidatorSetWatch } from "../validator-sets.ts";
import type { ChainLog } from "./observation-log.ts";

/** The number of times that a member is asked for its validator. */
const maxIdentityAttempts = 5;
/** A chain is idle once it has had no block for this time and for this many of its mean block intervals. */
const idle = { ms: 10_000, intervals: 3 };

type BlockId = { readonly height: number; readonly hash: string };

/** Records which validators each block names, and which validator each member is. */
export class ValidatorWatch {
  /** The validator of each member, by ordinal. */
  readonly identities: Record<string, string> = {};
  /** The first error from reading the validators of a block. */
  problem: string | undefined;
  /** Undefined unless the preset reads the validator sets. */
  readonly sets: ValidatorSetWatch | undefined;
  readonly #log: Pick<ChainLog, "chain_validators">;
  readonly #reader: PresetBlockReader;
  readonly #blocks = new Map<string, SignedBlock & BlockId>();
  /** The members that reported an empty name, because they are not validators. */
  readonly #observers = new Set<number>();
  readonly #identityAttempts = new Map<number, number>();
  /** Most blocks name the same validators, so equal texts and lists are shared. */
  readonly #lists = new Map<string, { readonly text: string; readonly names: readonly string[] }>();

  constructor(log: Pick<ChainLog, "chain_validators" | "chain_validator_sets">, reader: PresetBlockReader) {
    this.sets = reader.validatorSet && new ValidatorSetWatch(log, reader.validatorSet);
    this.#log = log;
    this.#reader = reader;
  }

  /** Receives every block that was read. In QBFT, members keep different signatures for one block. */
  block({ height, hash }: BlockId, read: NonNullable<Block["validators"]>, atUs: number): void {
    let found: BlockValidators;
    try {
      found = read();
    } catch (error) {
      this.problem ??= `height ${height}: ${messageOf(error).slice(0, 300)}`;
      return;
    }
    const known = this.#blocks.get(hash);
    const named = (found.signers ?? []).filter((name) => name !== "").map(normalizeHex);
    const signers = this.#listOf([...new Set([...(known?.signers ?? []), ...named])].sort());
    if (known?.signers === signers.names) return;
    const proposer = found.proposer ? normalizeHex(found.proposer) : undefined;
    const validators = found.validators && this.#listOf(found.validators.map(normalizeHex));
    const accused = this.#listOf((found.evidence ?? []).map(normalizeHex));
    const atMs = known?.atMs ?? atUs / 1000;
    const names = { signers: signers.names, validators: validators?.names, accused: accused.names };
    this.#blocks.set(hash, { height, hash, atMs, proposer, ...names });
    this.#log.chain_validators.add({
      time_us: 1000 * atMs,
      height,
      hash,
      proposer: proposer ?? null,
      signers: signers.text,
      validators: validators?.text ?? null,
      evidence: accused.text,
    });
  }

  /** Asks a member for its validator, unless that is known. Only the first answer counts, because a key may be lost. */
  async identify(member: Endpoint): Promise<void> {
    const attempts = this.#identityAttempts.get(member.ordinal) ?? 0;
    if (isGroupPod(member) || member.ordinal in this.identities || attempts >= maxIdentityAttempts) return;
    this.#identityAttempts.set(member.ordinal, attempts + 1);
    // Without an answer, the report shows the validator's own name instead of the member's.
    const validator = await this.#reader.validator?.(member).catch(() => undefined);
    if (validator) this.identities[member.ordinal] = normalizeHex(validator);
    else if (validator === "") this.#observers.add(member.ordinal);
  }

  /**
   * Returns true if further blocks could still show that a validator takes part.
   */
  awaitsValidator(
    isFinal: (block: BlockId) => boolean,
    { nowMs, ...ends }: DutyTimes & { readonly nowMs: number },
    { endpoints, faults }: Pick<RunSpec, "endpoints" | "faults">,
  ): boolean {
    const mayChangeSet = faults.some((fault) => "request" in fault);
    const excused = exemptValidators(endpoints, this.identities);
    const members = endpoints.filter((pod) => !isGroupPod(pod) && !isTwinCopy(pod)).length;
    const read = [...this.#blocks.values()];
    const blocks = read.filter(isFinal).sort((one, other) => one.height - other.height);
    const times = { ...ends, expectsBlocks: !isIdle(read, nowMs) };
    const { sets } = this;
    if (sets !== undefined && sets.height < (blocks.at(-1)?.height ?? 0) - 1) return true;
    const named = memberValidators(withoutGroupPods(endpoints).length, this.identities);
    const reported = reportedSet(blocks, Object.values(this.identities), members - this.#observers.size);
    const duties = sets
      ? overdueSeatDuties(tenuresOf(blocks, sets, named), blocks, times)
      : [...overdueDuties(blocks, times, reported), ...unnamedAbsentees(blocks, members)].filter(
          ({ validator }) => !hasLeftByDesign(validator, blocks, mayChangeSet),
        );
    const awaited = duties.filter(
      ({ validator, isSecondary }) => (times.expectsBlocks || !isSecondary) && !excused.names.includes(validator),
    );
    return new Set(awaited.map(({ validator }) => validator)).size > excused.unnamed;
  }

  #listOf(names: readonly string[]) {
    const text = names.join(",");
    const list = this.#lists.get(text) ?? { text, names };
    this.#lists.set(text, list);
    return list;
  }
}

/** @param blocks All blocks in the order in which they were read. The final ones may be much older than the head. */
function isIdle(blocks: readonly SignedBlock[], nowMs: number): boolean {
  const lastMs = blocks.at(-1)?.atMs ?? 0;
  const intervalMs = (lastMs - (blocks[0]?.atMs ?? 0)) / Math.max(1, blocks.length - 1);
  return nowMs - lastMs > Math.max(idle.ms, idle.intervals * intervalMs);
}

/** Returns the validators that have a twin or that the experiment removes. They may be silent or sign twice. */
export function exemptValidators(endpoints: readonly Endpoint[], identities: Readonly<Record<string, string>> = {}) {
  const pairs = endpoints.filter(({ ordinal, twin, removed }) => (twin === undefined ? removed : ordinal < twin));
  const names = pairs.flatMap(({ ordinal, twin }) => identities[ordinal] ?? identities[twin ?? -1] ?? []);
  return { names, unnamed: pairs.length - names.length };
}
