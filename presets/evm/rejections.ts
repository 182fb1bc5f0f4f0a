import { driverQueueCode } from "../../schema/results/driver-queue.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import { RpcTransportError } from "./rpc.ts";

/**
 * The reasons for which transaction pools reject a transaction. `known`: the node has it already. `low`: its nonce is
 * used in a block. `taken`: another pending transaction has its nonce. The others are the codes of failed operations.
 *
 * `codes` are those of ethereum/execution-apis. The first alternative of each pattern is geth's text.
 */
const rejections = [
  {
    reason: "known",
    codes: [1000],
    pattern: /already ?known|\bknown transaction|already (imported|in mempool|exists)|same hash/i,
  },
  { reason: "low", codes: [1], pattern: /nonce (is )?too low|OldNonce/i },
  {
    reason: "taken",
    codes: [],
    pattern:
      /replacement transaction underpriced|ReplacementNotAllowed|could not replace|existing transaction had higher/i,
  },
  { reason: "txpool_full", codes: [], pattern: /pool is full|mempool is full/i },
  {
    reason: "insufficient_funds",
    codes: [809],
    pattern: /insufficient ?(funds|balance)|up-?front cost exceeds/i,
  },
  {
    reason: "gas",
    codes: [800, 801, 803],
    pattern: /exceeds block gas limit|intrinsic ?gas|gas limit too (low|high)|floor data gas/i,
  },
  { reason: "too_large", codes: [], pattern: /oversized data|exceeds max/i },
  {
    reason: "underpriced",
    codes: [802, 806],
    pattern: /underpriced|gas price|less than block base fee|fee ?too ?low/i,
  },
] as const;

export type Rejection = (typeof rejections)[number]["reason"] | "refused";

export function classifyRejection({ code, message }: RpcError): Rejection {
  const byCode = rejections.find(({ codes }) => codes.some((one) => one === code));
  return (byCode ?? rejections.find(({ pattern }) => pattern.test(message)))?.reason ?? "refused";
}

/** Returns a short, stable code for an RPC error. Other errors are rethrown. */
export function rpcErrorCode(error: unknown): string {
  if (error instanceof RpcError) return classifyRejection(error);
  if (!(error instanceof RpcTransportError)) throw error;
  if (error.wasQueued) return driverQueueCode;
  return error.timedOut ? "timeout" : error.sent ? "reset" : "unreachable";
}
