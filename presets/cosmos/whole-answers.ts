import { hash } from "node:crypto";
import type { WholeAnswerRequests } from "../../workloads/core/preset-driver.ts";
import { blockRequestsFor, discardsResults } from "../cometbft/driver.ts";
import { describeTransaction, isSigned } from "./transactions.ts";

/** Adds look-ups by hash to the requests of CometBFT, because wallets learn the result of a transaction in that way. */
export const cosmosWholeAnswers: WholeAnswerRequests = {
  requestsFor: (height, { transactions }) => [
    ...blockRequestsFor(height),
    // Data that the application injects can recur in later blocks, and the index keeps only its last occurrence.
    ...[...new Set([transactions.find(isSigned), transactions.findLast(isSigned)])].flatMap((transaction) =>
      transaction === undefined
        ? []
        : { method: "tx", params: { hash: hash("sha256", Buffer.from(transaction, "base64"), "base64") } },
    ),
  ],
  transactionAt: async ({ transactions }, [list, place]) => {
    const transaction = list === "txs_results" ? transactions[Number(place)] : undefined;
    return transaction && describeTransaction(transaction);
  },
  meaningOf: ({ data }) => {
    if (/^tx \(\w+\) not found/.test(String(data))) return "absent";
    const hasNoIndex = /indexing is disabled|method is not supported/.test(String(data));
    return hasNoIndex || discardsResults(String(data)) ? "unsupported" : undefined;
  },
};
