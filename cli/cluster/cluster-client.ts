import { request as httpsRequest, type RequestOptions } from "node:https";
import { setTimeout as delay } from "node:timers/promises";
import { ApiException, type KubeConfig } from "@kubernetes/client-node";
import { conductorName, conductorPort } from "../../components/names.ts";
import { RunFailure } from "../../schema/errors.ts";

/** A port of a Service or pod that is reached through the API server's proxy, without a port-forward or an Ingress. */
export interface ProxiedPort {
  readonly namespace: string;
  readonly kind: "services" | "pods";
  readonly name: string;
  readonly port: number;
}

export interface ProxiedRequest {
  /** @default GET */
  readonly method?: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
}

export interface ProxiedResponse {
  readonly status: number;
  readonly body: Buffer;
}

/** Returns the conductor's Service port in an experiment's namespace. */
export const conductorServicePort = (namespace: string): ProxiedPort => ({
  namespace,
  kind: "services",
  name: conductorName,
  port: conductorPort,
});

/** Thrown if a Service is currently unreachable. */
export class ServiceUnreachable extends RunFailure {}

/** Options for {@link retryClusterRequest}. */
export interface ClusterRetryOptions {
  readonly signal: AbortSignal;
  /** Called once, when the first attempt fails. */
  readonly warn: (text: string) => void;
  /** How long to keep retrying. An API server on a busy machine can take minutes to restart. @default 5 min */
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

/**
 * Sends a request to a port inside the cluster through the API server's proxy.
 *
 * @returns the status and body, even for an error status
 * @throws ServiceUnreachable if the API server cannot be reached
 */
export async function sendProxiedRequest(
  config: KubeConfig,
  { namespace, kind, name, port }: ProxiedPort,
  { method = "GET", path, headers = {}, body }: ProxiedRequest,
): Promise<ProxiedResponse> {
  const server = config.getCurrentCluster()?.server;
  if (server === undefined) {
    throw new RunFailure(`context "${config.getCurrentContext()}" has no cluster`);
  }
  const proxy = `/api/v1/namespaces/${namespace}/${kind}/${name}:${port}/proxy${path}`;
  const options: RequestOptions = { method, headers: { ...headers } };
  await config.applyToHTTPSOptions(options);
  return await new Promise((resolve, reject) => {
    const fail = (cause: Error) => {
      reject(new ServiceUnreachable(`${name} in ${namespace} cannot be reached: ${cause.message}`, { cause }));
    };
    const request = httpsRequest(
      new URL(server.replace(/\/$/, "") + proxy),
      { ...options, timeout: 30_000 },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("end", () => resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) }));
        response.on("error", fail);
      },
    );
    request.on("timeout", () => request.destroy(new Error("no response within 30 s")));
    request.on("error", fail);
    request.end(body);
  });
}
