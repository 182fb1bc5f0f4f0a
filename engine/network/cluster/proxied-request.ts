import { request as httpRequest } from "node:http";
import { Agent, request as httpsRequest, type RequestOptions } from "node:https";
import type { KubeConfig } from "@kubernetes/client-node";
import { conductorName, conductorPort } from "../../../components/names.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { ServiceUnreachable } from "./retry.ts";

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
  /** @default 30 s */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface ProxiedResponse {
  readonly status: number;
  readonly body: Buffer;
}

/** The agent keeps separate connections for each server and client certificate. */
const pollingAgent = new Agent({ keepAlive: true, timeout: 4_000 });

/** Returns the conductor's Service port in an experiment's namespace. */
export const conductorServicePort = (namespace: string): ProxiedPort => ({
  namespace,
  kind: "services",
  name: conductorName,
  port: conductorPort,
});

/**
 * Sends a request to a port inside the cluster through the API server's proxy.
 *
 * @returns the status and body, even for an error status
 * @throws ServiceUnreachable if the API server cannot be reached
 */
export async function sendProxiedRequest(
  config: KubeConfig,
  { namespace, kind, name, port }: ProxiedPort,
  request: ProxiedRequest,
): Promise<ProxiedResponse> {
  const path = `/api/v1/namespaces/${namespace}/${kind}/${name}:${port}/proxy${request.path}`;
  return await sendApiRequest(config, `${name} in ${namespace}`, { ...request, path });
}

/** Sends a request to the API server. In contrast to the generated clients, it neither renames nor drops fields. */
export async function sendApiRequest(
  config: KubeConfig,
  subject: string,
  { method = "GET", path, headers = {}, body, timeoutMs = 30_000, signal }: ProxiedRequest,
): Promise<ProxiedResponse> {
  const server = config.getCurrentCluster()?.server;
  if (server === undefined) {
    throw new RunFailure(`context "${config.getCurrentContext()}" has no cluster`);
  }
  const options: RequestOptions = { method, headers: { ...headers } };
  await config.applyToHTTPSOptions(options);
  // Polls reuse their connection. Other requests cannot be repeated if the server has just closed an idle connection.
  if (method === "GET" && options.agent?.constructor === Agent) options.agent = pollingAgent;
  return await new Promise((resolve, reject) => {
    const fail = (cause: Error) => {
      reject(new ServiceUnreachable(`${subject} cannot be reached: ${cause.message}`, { cause }));
    };
    const request = (server.startsWith("http:") ? httpRequest : httpsRequest)(
      new URL(server.replace(/\/$/, "") + path),
      { ...options, timeout: timeoutMs, signal },
      (response) => {
        const chunks: Buffer[] = [];
        response.on("data", (chunk: Buffer) => chunks.push(chunk));
        response.on("end", () => resolve({ status: response.statusCode ?? 0, body: Buffer.concat(chunks) }));
        response.on("error", fail);
      },
    );
    request.on("timeout", () => request.destroy(new Error(`no response within ${timeoutMs / 1_000} s`)));
    request.on("error", fail);
    request.end(body);
  });
}
