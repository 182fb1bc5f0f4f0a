import { keccak_256 } from "@noble/hashes/sha3.js";
import { transferGas } from "../../../schema/systems/quorum-gas-costs.ts";
import type { WatchedChain } from "../fees.ts";
import type { TransactionContent } from "../sender.ts";
import { type AccessList, addressOf, type Envelope, encodeWord, fromHex } from "../transaction.ts";
import { referenceProgram, type UnusualCosts } from "./costs.ts";
import type { Operands } from "./operands.ts";
import { generateProgram, type SharedContracts } from "./program.ts";

/** The forms of transaction that a chain may reject. Each is tried once before the load. */
export const forms = [
  "legacy",
  "access list",
  "dynamic fee",
  "set code",
  "blob",
  "blob with cell proofs",
  "entire balance",
  "large calldata",
] as const;
export type Form = (typeof forms)[number];

export interface UnusualTransaction extends TransactionContent {
  /** Some forms need an account of their own: pools reserve the sender of a blob, and the load's accounts must keep funds. */
  readonly fromNewAccount?: true;
}

/** Upper bounds of the intrinsic gas, which a valid transaction must cover. */
const intrinsicGas = {
  creation: 32_000,
  byte: 64,
  address: 2_900 + 20 * 64,
  slot: 2_000 + 32 * 64,
  authorization: 25_000,
};
/** The gas for execution, before it is multiplied by the chain's factor. */
const programGas = 700_000;
const callGas = 150_000;
/** geth accepts transactions of up to 128 KiB. */
const largeCalldataBytes = 48 * 1024;
const empty: Uint8Array = new Uint8Array();

const addressBytes = (address: number | bigint): Uint8Array => encodeWord(BigInt(address)).subarray(-20);

/** Generates valid but unusual transactions. */
export class UnusualTransactions {
  readonly #shared: SharedContracts;
  readonly #costs: UnusualCosts;
  readonly #chain: WatchedChain;

  constructor(shared: SharedContracts, costs: UnusualCosts, chain: WatchedChain) {
    this.#shared = shared;
    this.#costs = costs;
    this.#chain = chain;
  }

  /** Returns a program that cannot revert, with the gas of the random ones. */
  reference(): UnusualTransaction {
    return this.#content(empty, referenceProgram, 0n, programGas);
  }

  /** Returns a random transaction in one of the accepted forms. */
  next(draw: Operands, accepted: readonly Form[]): UnusualTransaction {
    const ifAccepted = (weight: number, form: Form) =>
      [accepted.includes(form) ? weight : 0, () => this.of(form, draw)] as const;
    const types = (["legacy", "access list", "dynamic fee"] as const).filter((form) => accepted.includes(form));
    const envelope = types.length === 0 ? undefined : this.#envelope(draw.oneOf(types), draw);
    const gasFactor = this.#costs.executionFactor.value;
    const program = () =>
      generateProgram(draw, { depth: 2, steps: 2 + draw.below(8), oddEnding: 0.2, shared: this.#shared, gasFactor });
    return draw.weighted<() => UnusualTransaction>([
      [70, () => this.#content(empty, program(), draw.oneOf([0n, 1_000n]), programGas, envelope)],
      [5, () => this.#content(empty, program(), 0n, draw.below(callGas), envelope)],
      [2, () => this.#content(empty, draw.bytes(draw.oneOf([0, 0, 1, 40])), draw.oneOf([0n, 1n]), callGas, envelope)],
      [
        8,
        () =>
          this.#content(this.#recipient(draw), draw.bytes(draw.region()[1]), draw.oneOf([0n, 1n]), callGas, envelope),
      ],
      [5, () => this.#content(this.#recipient(draw), empty, 0n, 0, envelope)],
      ifAccepted(4, "set code"),
      ifAccepted(3, "entire balance"),
      ifAccepted(2, "large calldata"),
      ifAccepted(1, accepted.includes("blob") ? "blob" : "blob with cell proofs"),
    ])();
  }

  /** Returns a random transaction of one form. */
  of(form: Form, draw: Operands): UnusualTransaction {
    const to = this.#recipient(draw);
    switch (form) {
      case "large calldata":
        return this.#content(
          to,
          draw.chance(0.5) ? draw.bytes(largeCalldataBytes) : new Uint8Array(largeCalldataBytes),
          0n,
          0,
        );
      case "entire balance":
        // Only a legacy transaction to an address without code has a cost that is known in advance.
        return {
          ...this.#content(draw.bytes(20), empty, 1_000n, 0, { type: 0 }),
          gas: this.#costs.newAccount.value,
          fromNewAccount: true,
        };
      case "blob":
      case "blob with cell proofs":
        return {
          ...this.#content(to, empty, 0n, callGas, { type: 3, hasCellProofs: form !== "blob" }),
          fromNewAccount: true,
        };
      case "set code": {
        // Few authorities with small nonces give both valid and outdated authorizations.
        const key = keccak_256(Buffer.from(`orrery authority ${draw.below(64)}`));
        const authorizations = [{ key, nonce: draw.below(3), address: draw.chance(0.8) ? to : addressBytes(0) }];
        return this.#content(fromHex(addressOf(key)), empty, 0n, callGas, { type: 4, authorizations });
      }
      default:
        return this.#content(to, empty, 0n, callGas, this.#envelope(form, draw));
    }
  }

  #envelope(form: "legacy" | "access list" | "dynamic fee", draw: Operands): Envelope {
    if (form === "legacy") return { type: 0 };
    const slots = () => Array.from({ length: draw.below(3) }, () => encodeWord(BigInt(draw.below(4))));
    const accessList: AccessList = Array.from({ length: draw.below(3) }, () => [this.#recipient(draw), slots()]);
    return { type: form === "access list" ? 1 : 2, accessList };
  }

  #recipient(draw: Operands): Uint8Array {
    const { address } = draw.oneOf(this.#shared.contracts);
    return draw.oneOf([addressBytes(address), addressBytes(address), addressBytes(draw.precompile()), draw.bytes(20)]);
  }

  /** @param executionGas The gas in addition to the intrinsic gas */
  #content(
    to: Uint8Array,
    data: Uint8Array,
    value: bigint,
    executionGas: number,
    envelope?: Envelope,
  ): TransactionContent {
    const { accessList = [], authorizations = [] } = envelope ?? {};
    const listGas = accessList.reduce(
      (sum, [, slots]) => sum + intrinsicGas.address + slots.length * intrinsicGas.slot,
      0,
    );
    const baseGas = this.#costs.transfer.value;
    // A rollup charges gas for publishing data. A plain transfer, of about 110 bytes, shows how much.
    const byteGas = intrinsicGas.byte + Math.ceil((baseGas - transferGas) / 110);
    const extras = (to.length === 0 ? intrinsicGas.creation : 0) + authorizations.length * intrinsicGas.authorization;
    const required = baseGas + extras + listGas + data.length * byteGas;
    const wanted = required + executionGas * this.#costs.executionFactor.value;
    const gas = Math.max(required, Math.min(wanted, this.#chain.maxGas));
    return { to, data, value, gas, envelope };
  }
}
