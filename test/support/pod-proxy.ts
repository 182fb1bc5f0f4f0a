import { request } from "node:https";
import type { KubeConfig } from "@kubernetes/client-node";

/** The pod and the port to which a request is sent. */
export interface PodPort {
  readonly namespace: string;
  readonly pod: string;
  readonly port: number;
}

/** An HTTP request to a pod. The default method is GET. */
export interface PodRequest {
  readonly method?: "GET" | "POST" | "PUT";
  readonly type?: string;
  readonly body?: string;
}

/** Sends a request to a pod through the API server's proxy, and returns the response regardless of its status. */
export async function requestPod(
  config: KubeConfig,
  { namespace, pod, port }: PodPort,
  path: string,
  { method = "GET", type = "text/plain", body }: PodRequest = {},
): Promise<{ readonly status: number; readonly text: string }> {
  const url = `${config.getCurrentCluster()?.server}/api/v1/namespaces/${namespace}/pods/${pod}:${port}/proxy/${path}`;
  const options = { method, headers: { "content-type": type } };
  await config.applyToHTTPSOptions(options);
  return await new Promise((resolve, reject) => {
    const sent = request(url, { ...options, timeout: 60_000 }, (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }));
      response.on("error", reject);
    });
    sent.on("timeout", () => sent.destroy(new Error(`${pod} did not answer within 60 s`)));
    sent.on("error", reject);
    sent.end(body);
  });
}

/**
 * Queries a pod through the API server's proxy and returns the parsed JSON response. A `body` is posted as JSON.
 *
 * @throws Error with the status and the body of the response if the status is not 200
 */
export async function queryPod(config: KubeConfig, target: PodPort, path: string, body?: unknown): Promise<unknown> {
  const { status, text } = await requestPod(config, target, path, {
    type: "application/json",
    ...(body === undefined ? {} : { method: "POST", body: JSON.stringify(body) }),
  });
  if (status !== 200) throw new Error(`${target.pod}: ${path} returned ${status} ${text.slice(0, 300)}`);
  return text === "" ? undefined : JSON.parse(text);
}
