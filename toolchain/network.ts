import { EnvHttpProxyAgent, fetch, type Response } from "undici";

const connectTimeoutMs = 5000;
const verdicts = new Map<string, Promise<string | undefined>>();
let probeHost = probe;
let agent: EnvHttpProxyAgent | undefined;

/** A host did not answer, or the answer was not the file. */
export class NetworkError extends Error {
  /** True when asking again can help. */
  readonly isPassing: boolean;

  constructor(message: string, options: ErrorOptions & { readonly isPassing?: boolean } = {}) {
    super(message, options);
    this.name = "NetworkError";
    this.isPassing = options.isPassing ?? true;
  }
}

/**
 * Asks whether a host answers at all, once per process: later calls, also for ten tools at the same moment, get the
 * first answer. Hosts asked about together are waited for together, five seconds at most.
 *
 * @returns why it cannot be reached, or `undefined` when it can
 */
export async function unreachable(origin: string): Promise<string | undefined> {
  const reason = offline();
  if (reason !== undefined) return reason;
  let verdict = verdicts.get(origin);
  if (verdict === undefined) {
    verdict = probeHost(origin);
    verdicts.set(origin, verdict);
  }
  return await verdict;
}

/** Says that the user wants nothing to be downloaded; undefined where that is not so. */
export function offline(): string | undefined {
  const { ORRERY_OFFLINE: value = "" } = process.env;
  return ["", "0", "false", "no"].includes(value) ? undefined : `ORRERY_OFFLINE=${value} is set`;
}

/**
 * Forgets what {@link unreachable} found out; for tests.
 *
 * @param stub Replaces the request to each host until the next call
 */
export function forgetReachability(stub = probe): void {
  verdicts.clear();
  probeHost = stub;
}

/**
 * A GET through the user's proxy settings.
 *
 * @throws NetworkError when no answer comes; an answer of any status is returned
 */
export async function get(
  url: string,
  headers: Record<string, string>,
  signal: AbortSignal | undefined,
): Promise<Response> {
  try {
    return await fetch(url, { headers, dispatcher: dispatcher(), ...(signal === undefined ? {} : { signal }) });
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
