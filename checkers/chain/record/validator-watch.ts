import { messageOf } from "../../../schema/errors.ts";
import { isGroupPod } from "../../../schema/network/groups.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import type { Block, BlockValidators } from "../../../workloads/core/connector.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import type { PresetBlockReader } from "../../../workloads/core/whole-answers.ts";
import type { WatchSummary } from "../read-observations.ts";
import { ValidatorSetWatch } from "../validator-sets.ts";
import type { ChainLog } from "./observation-log.ts";

/** The number of times that a member is asked for its validator. */
const maxIdentityAttempts = 5;
/** A restart can fall between two polls, so a member that always answers is also asked again at this interval. */
const identityIntervalUs = 10_000_000;

type BlockId = { readonly height: number; readonly hash: string };

/** Records which validators each block names, and which validator each member is. */
export class ValidatorWatch {
  /** The validator of each member, by ordinal. */
  readonly identities: Record<string, string> = {};
  /** The members that last reported another validator than at first, by ordinal. */
  readonly identityChanges = new Map<number, NonNullable<WatchSummary["identityChanges"]>[number]>();
  /** The last error of each member that has not reported its validator, by ordinal. */
  readonly identityProblems = new Map<number, string>();
  /** The first error from reading the validators of a block. */
  problem: string | undefined;
  /** Undefined unless the preset reads the validator sets. */
  readonly sets: ValidatorSetWatch | undefined;
  readonly #log: Pick<ChainLog, "chain_validators">;
  readonly #reader: PresetBlockReader;
  readonly #blocks = new Map<string, { readonly atUs: number; readonly signers: readonly string[] }>();
  readonly #identityAttempts = new Map<number, number>();
  readonly #identityDueUs = new Map<number, number>();
  /** Most blocks have the same signers, so equal lists are shared. */
  readonly #lists = new Map<string, readonly string[]>();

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
    const signers = [...new Set([...(known?.signers ?? []), ...named])].sort();
    if (known?.signers.length === signers.length) return;
    const text = signers.join();
    const block = { atUs: known?.atUs ?? atUs, signers: this.#lists.get(text) ?? signers };
    this.#lists.set(text, block.signers);
    this.#blocks.set(hash, block);
    this.#log.chain_validators.add({
      time_us: block.atUs,
      height,
      hash,
      proposer: found.proposer ? normalizeHex(found.proposer) : null,
      signers: text,
      validators: found.validators?.map(normalizeHex).join() ?? null,
      evidence: (found.evidence ?? []).map(normalizeHex).join(),
    });
  }

  /** Asks a member for its validator, unless that is known. Only the first answer counts, because a key may be lost. */
  async identify(member: Endpoint): Promise<void> {
    const attempts = this.#identityAttempts.get(member.ordinal) ?? 0;
    if (isGroupPod(member) || member.ordinal in this.identities || attempts >= maxIdentityAttempts) return;
    this.#identityAttempts.set(member.ordinal, attempts + 1);
    try {
      const validator = await this.#reader.validator?.(member);
      if (validator) this.identities[member.ordinal] = normalizeHex(validator);
      this.identityProblems.delete(member.ordinal);
    } catch (error) {
      this.identityProblems.set(member.ordinal, `${member.pod}: ${messageOf(error).slice(0, 300)}`);
    }
  }

  /** Asks a known member for its validator again, as soon as it answers after an outage, and at an interval. */
  async checkIdentity(endpoint: Endpoint, answers: boolean, nowUs: number): Promise<void> {
    const { ordinal: member } = endpoint;
    const from = this.identities[member];
    if (!answers) this.#identityDueUs.delete(member);
    if (!answers || nowUs < (this.#identityDueUs.get(member) ?? 0)) return;
    this.#identityDueUs.set(member, nowUs + identityIntervalUs);
    if (from === undefined) return;
    // A failed request shows no change, and the polls report whether the member answers.
    const to = normalizeHex((await this.#reader.validator?.(endpoint).catch(() => "")) ?? "");
    if (to === from) this.identityChanges.delete(member);
    else if (to !== "" && to !== this.identityChanges.get(member)?.to)
      this.identityChanges.set(member, { member, from, to, atMs: nowUs / 1000 });
  }
}
