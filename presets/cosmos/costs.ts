import type { Coin } from "cosmjs-types/cosmos/base/v1beta1/coin";
import type { CostIncreases } from "../../workloads/core/ledger-reader.ts";
import { coin } from "./messages.ts";
import type { CheckResult } from "./node.ts";
import { type CosmosSettings, maxGasPrice } from "./preset.ts";

/** The limit for a transaction whose gas was not measured. */
const unmeasuredGas = { base: 400_000, perMessage: 100_000 };
/** A block is filled by the limits of its transactions, so a larger margin would understate the throughput. */
const gasMargin = 1.2;
/** A transaction that needs more than this multiple of its first limit fails, so a leak of gas is not hidden. */
const maxGasGrowth = 4;
const lowestGasPrice = 0.0001;

/** The codes of the Cosmos SDK's own errors. Modules use the same numbers in other code spaces. */
const sdkCodes = { insufficientFunds: 5, outOfGas: 11, insufficientFee: 13 };
const hasCode = ({ code, codespace }: CheckResult, wanted: number): boolean => codespace === "sdk" && code === wanted;

export const isOutOfGas = (result: CheckResult): boolean => hasCode(result, sdkCodes.outOfGas);

/** Recognizes the error of a message. Unlike other errors, it does not keep a transaction out of a block. */
export const isMessageError = (log: string): boolean => log.includes("failed to execute message");

/** Fee modules have error codes of their own, so the text is examined too. */
export function refusesFee(result: CheckResult): boolean {
  if (result.code === 0 || isMessageError(result.log) || hasCode(result, sdkCodes.insufficientFunds)) return false;
  return hasCode(result, sdkCodes.insufficientFee) || /\b(fees?|gas prices?)\b/i.test(result.log);
}

export interface Price {
  readonly perGas: number;
  readonly denom: string;
}

const formatPrice = ({ perGas, denom }: Price): string => `${perGas}${denom}`;

export const feeAmountOf = (gas: number, { perGas }: Price): bigint => BigInt(Math.ceil(gas * perGas));

export const feeOf = (gas: number, price: Price): Coin[] =>
  price.perGas === 0 ? [] : [coin(feeAmountOf(gas, price), price.denom)];

/** The gas and the fees that a chain demands, as far as its answers have shown them. */
export class Costs {
  /** The gas limit of a block, which may be infinite. */
  readonly blockGas: number;
  readonly #settings: CosmosSettings;
  readonly #limits = new Map<string | undefined, { readonly first: number; current: number }>();
  #price: Price;

  constructor(settings: CosmosSettings, blockGas: number) {
    this.blockGas = blockGas;
    this.#settings = settings;
    this.#price = { perGas: settings.gasPrice, denom: settings.feeDenom ?? settings.denom };
  }

  get price(): Price {
    return this.#price;
  }

  /** Sets the limit of an operation from the gas that its trial has used. An application may report none. */
  measure(operation: string, gasUsed: number): void {
    const first = Math.ceil(gasMargin * gasUsed);
    if (first > 0) this.#limits.set(operation, { first, current: first });
  }

  gasFor(operation: string | undefined, messages = 1): number {
    const unmeasured = unmeasuredGas.base + unmeasuredGas.perMessage * messages;
    return Math.min(this.#limits.get(operation)?.current ?? unmeasured, this.blockGas);
  }

  /** Returns the number of messages whose unmeasured limit fits into a share of a block. */
  messagesWithin(blockShare: number): number {
    return Math.floor((blockShare * this.blockGas - unmeasuredGas.base) / unmeasuredGas.perMessage);
  }

  /** Returns the gas limits that have risen since their trials, and the price if it differs from an earlier one. */
  increasesSince(earlier: Price): CostIncreases {
    const price = { from: formatPrice(earlier), to: formatPrice(this.#price) };
    const gas = [...this.#limits]
      .filter(([, { first, current }]) => current > first)
      .map(([operation = "", { first, current }]) => ({ operation, from: first, to: current }));
    return price.from === price.to ? { gas } : { gas, price };
  }

  /** Returns the limit to try after one that was too low, or undefined if there is none. */
  higherGas(operation: string | undefined, messages: number, gas: number): number | undefined {
    const first = this.#limits.get(operation)?.first ?? this.gasFor(undefined, messages);
    const higher = Math.min(Math.ceil(1.5 * gas), maxGasGrowth * first, this.blockGas);
    return higher > gas ? higher : undefined;
  }

  /**
   * Returns the price to try after one that was refused, or undefined if there is none. The price is doubled instead of
   * read from the error, because some chains state the whole fee there, some the price, and some neither.
   */
  higherPrice(refused: Price, { log }: CheckResult): Price | undefined {
    const { gasPrice, feeDenom, sendDenom } = this.#settings;
    const required = /required: (\S+)/.exec(log)?.[1]?.split(",") ?? [];
    const denoms = required.flatMap((one) => /^[\d.]+([a-z][\w/:.-]+\w)/i.exec(one)?.[1] ?? []);
    const isAllowed = denoms.length === 0 || denoms.includes(refused.denom);
    const other = feeDenom === undefined ? denoms.find((one) => one !== sendDenom) : undefined;
    const denom = isAllowed ? refused.denom : other;
    const perGas = Math.max(2 * refused.perGas, lowestGasPrice);
    return gasPrice > 0 || denom === undefined || perGas > maxGasPrice ? undefined : { perGas, denom };
  }

  /** Keeps the limit and the price of a transaction that was accepted for later transactions. */
  confirm(operation: string | undefined, gas: number, price: Price): void {
    const limit = this.#limits.get(operation);
    if (limit !== undefined) limit.current = Math.max(limit.current, gas);
    if (price.denom !== this.#price.denom || price.perGas > this.#price.perGas) this.#price = price;
  }
}
