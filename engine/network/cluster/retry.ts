import { setTimeout as delay } from "node:timers/promises";
import { ApiException } from "@kubernetes/client-node";
import { RunFailure } from "../../../schema/errors.ts";

/** Thrown if a Service is currently unreachable. */
export class ServiceUnreachable extends RunFailure {}

/** Options for {@link retryClusterRequest}. */
export interface ClusterRetryOptions {
  readonly signal: AbortSignal;
  /** Called once, when the first attempt fails. */
  readonly warn: (text: string) => void;
  /** The time limit for retries. An API server on a busy machine can take minutes to restart. @default 5 min */
  readonly forMs?: number;
  /** The delay between attempts. @default 1 s */
  readonly pauseMs?: number;
}

/**
 * Retries a read-only cluster request after transient errors.
 *
 * @throws the last transient error if the cluster stays unreachable, or any other error immediately
 */
export async function retryClusterRequest<Result>(
  send: () => Promise<Result>,
  { signal, warn, forMs = 300_000, pauseMs = 1_000 }: ClusterRetryOptions,
): Promise<Result> {
  const endMs = performance.now() + forMs;
  for (let attempt = 1; ; attempt += 1) {
    signal.throwIfAborted();
    try {
      return await send();
    } catch (error) {
      if (!isTransientClusterError(error) || performance.now() >= endMs) throw error;
      const [reason] = (error as Error).message.split("\n", 1);
      if (attempt === 1) warn(`${reason}; retrying for up to ${Math.ceil(forMs / 60_000)} min`);
    }
    await delay(pauseMs, undefined, { signal });
  }
}

const connectionErrors = /^(ECONN\w+|ETIMEDOUT|EPIPE|EHOSTUNREACH|ENETUNREACH|ENOTFOUND|EAI_AGAIN|UND_ERR_\w+)$/;

/** Returns true for errors that are worth retrying: connection failures, server errors and rate limiting. */
export function isTransientClusterError(error: unknown): boolean {
  if (error instanceof ServiceUnreachable) return true;
  if (error instanceof ApiException) return error.code >= 500 || error.code === 429;
  if (!(error instanceof Error)) return false;
  return ("code" in error && connectionErrors.test(String(error.code))) || isTransientClusterError(error.cause);
}
