import { EnvHttpProxyAgent, fetch, type Response } from "undici";

const connectTimeoutMs = 5000;
const reachabilityCache = new Map<string, Promise<string | undefined>>();
let probeHost = probe;
let agent: EnvHttpProxyAgent | undefined;

/** Thrown if a host does not respond, or does not return the requested file. */
export class NetworkError extends Error {
  /** True if a retry may succeed. */
  readonly isTransient: boolean;

  constructor(message: string, options: ErrorOptions & { readonly isTransient?: boolean } = {}) {
    super(message, options);
    this.name = "NetworkError";
    this.isTransient = options.isTransient ?? true;
  }
}

/**
 * Checks whether a host responds. Each origin is probed once per process, and concurrent and later calls share the
 * result. A probe takes at most five seconds.
 *
 * @returns the reason why the host is unreachable, or `undefined` if it is reachable
 */
export async function unreachableReason(origin: string): Promise<string | undefined> {
  const reason = offlineReason();
  if (reason !== undefined) return reason;
  let result = reachabilityCache.get(origin);
  if (result === undefined) {
    result = probeHost(origin);
    reachabilityCache.set(origin, result);
  }
  return await result;
}

/** Returns a message if the user has disabled downloads with ORRERY_OFFLINE, and undefined otherwise. */
export function offlineReason(): string | undefined {
  const { ORRERY_OFFLINE: value = "" } = process.env;
  return ["", "0", "false", "no"].includes(value) ? undefined : `ORRERY_OFFLINE=${value} is set`;
}

/**
 * Clears the cached results of {@link unreachableReason}, for tests.
 *
 * @param stub Replaces the probe request until the next call
 */
export function forgetReachability(stub = probe): void {
  reachabilityCache.clear();
  probeHost = stub;
}

/**
 * Sends a request, by default a GET, using the user's proxy settings. A response with any status is returned.
 *
 * @throws NetworkError if the host does not respond
 */
export async function httpRequest(
  url: string,
  headers: Record<string, string>,
  signal: AbortSignal | undefined,
  request: { readonly method?: string; readonly body?: string } = {},
): Promise<Response> {
  try {
    return await fetch(url, {
      ...request,
      headers,
      dispatcher: dispatcher(),
      ...(signal === undefined ? {} : { signal }),
    });
  } catch (error) {
    signal?.throwIfAborted();
    throw new NetworkError(`${new URL(url).host} does not answer: ${reason(error)}`, { cause: error });
  }
}

async function probe(origin: string): Promise<string | undefined> {
  const signal = AbortSignal.timeout(connectTimeoutMs);
  try {
    const response = await fetch(origin, { method: "HEAD", redirect: "manual", dispatcher: dispatcher(), signal });
    await response.body?.cancel();
    return undefined;
  } catch (error) {
    return `${new URL(origin).host} does not answer: ${reason(error)}`;
  }
}

function dispatcher(): EnvHttpProxyAgent {
  agent ??= new EnvHttpProxyAgent({
    connect: { timeout: connectTimeoutMs },
    headersTimeout: 30_000,
    bodyTimeout: 30_000,
  });
  return agent;
}

function reason(error: unknown): string {
  const cause = (error as Error).cause;
  return cause instanceof Error ? cause.message : (error as Error).message;
}
