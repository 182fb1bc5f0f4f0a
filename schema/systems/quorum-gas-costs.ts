import { type Finding, orLess, orMore } from "../advice/fixes.ts";
import { formatBytes } from "../units.ts";
import type { Load } from "./system.ts";

/** Gas of a plain transfer. */
export const transferGas = 21_000;
/** Bytes of code of the contract that drivers deploy (workloads/quorum/contracts). */
export const contractBytes = 986;
/** Gas that deploying it takes: 16 for each byte that is sent and 200 for each that is kept. */
export const deployGas = transferGas + 32_000 + contractBytes * (16 + 200) + 100_000;

const wordBytes = 32;

/**
 * Gas that a `put` of some bytes takes at most: every word of storage new (22,100 gas, EIP-2929), every byte of data not
 * zero (16 gas, EIP-2028).
 */
export function putGas(valueBytes: number): number {
  const words = Math.ceil(valueBytes / wordBytes);
  return 60_000 + (words + 2) * (22_100 + 600) + 16 * (valueBytes + 4 * wordBytes);
}

/** The most bytes of which a `put` fits into so much gas. */
function bytesWithin(gas: number): number {
  let bytes = Math.floor(gas / ((22_100 + 600) / wordBytes + 16));
  while (bytes > 0 && putGas(bytes) > gas) bytes -= 1;
  return bytes;
}

/** Operations that write a value, whose gas goes by its size. */
const puts = ["contract_call", "private_transfer"];

/** Refuses values whose transactions would take more gas than a block has. */
export function gasProblems(gasLimit: number, { operations, parameters }: Load<{ valueSize: number }>): Finding[] {
  const { valueSize } = parameters;
  const operation = puts.find((name) => operations[name] !== undefined);
  const gas = putGas(valueSize);
  if (operation === undefined || gas <= gasLimit) return [];
  return [
    {
      path: "network.gasLimit",
      rule: `${operation} of ${formatBytes(valueSize)} needs up to ${gas} gas, and the block gas limit is ${gasLimit}, so every transaction would be rejected.`,
      fix: [
        { "network.gasLimit": orMore(gas) },
        { "workload.parameters.valueSize": orLess(`${bytesWithin(gasLimit)}B`) },
      ],
    },
  ];
}
