/** Reads the transactions in a block, which are in Base64. */
import { hash } from "node:crypto";
import { Tx } from "cosmjs-types/cosmos/tx/v1beta1/tx";

/** Returns no fields for other data that an application puts among the transactions, such as vote extensions. */
export function decodeTransaction(transaction: string): Partial<Tx> {
  try {
    return Tx.decode(Buffer.from(transaction, "base64"));
  } catch {
    return {};
  }
}

export const isSigned = (transaction: string): boolean => (decodeTransaction(transaction).signatures ?? []).length > 0;

/** Returns a transaction's hash with its memo and its types of messages, which identify it after the network is gone. */
export function describeTransaction(transaction: string): string {
  const { memo = "", messages = [] } = decodeTransaction(transaction).body ?? {};
  const types = [...new Set(messages.map(({ typeUrl }) => typeUrl.split(".").at(-1)))].join(", ") || "no messages";
  const digest = hash("sha256", Buffer.from(transaction, "base64")).toUpperCase();
  return `${digest} (${memo === "" ? "" : `${memo.slice(0, 50)}: `}${types})`;
}
