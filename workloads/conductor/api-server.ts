import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { Agent, type Dispatcher, request, WebSocket } from "undici";

export interface KubernetesAccess {
  readonly url: string;
  /** The path of the token file. It is read before each request, because the kubelet rotates the token. */
  readonly tokenFile: string;
  /** The CA certificate. Undefined for a server without TLS. */
  readonly ca?: string;
}

const serviceAccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Returns the API server URL and the credentials of the pod's service account. */
export async function inClusterAccess(environment: NodeJS.ProcessEnv): Promise<KubernetesAccess> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = environment;
  if (host === undefined || port === undefined) {
    throw new Error("KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT are not set; the conductor must run in a pod");
  }
  const address = host.includes(":") ? `[${host}]` : host;
  const ca = await readFile(`${serviceAccountFolder}/ca.crt`, "utf8");
  return { url: `https://${address}:${port}`, tokenFile: `${serviceAccountFolder}/token`, ca };
}

export interface ApiResponse {
  readonly status: number;
  readonly text: string;
}

const requestTimeoutMs = 10_000;
/** How long to retry a request that API Priority and Fairness rejects. */
const throttleRetryLimitMs = 30_000;

type Request = Omit<NonNullable<Parameters<typeof request>[1]>, "headers" | "signal"> & {
  readonly headers?: Readonly<Record<string, string>>;
};

/**
 * An HTTP client for the Kubernetes API server. It retries only requests that the server rejected without processing
 * them.
 */
export class ApiServer {
  readonly #access: KubernetesAccess;
  readonly #calls: Agent;
  /**
   * A separate connection pool for watches, logs and exec sessions, which are long-lived and would block ordinary
   * requests.
   */
  readonly #streams: Agent;

  constructor(access: KubernetesAccess) {
    this.#access = access;
    const tls = access.ca === undefined ? {} : { ca: access.ca };
    this.#calls = new Agent({ connections: 8, connect: { timeout: 2_000, ...tls } });
    this.#streams = new Agent({ connect: { timeout: requestTimeoutMs, ...tls } });
  }

  async call(
    method: Dispatcher.HttpMethod,
    path: string,
    body?: unknown,
    type = "application/json",
  ): Promise<ApiResponse> {
    const content = body === undefined ? {} : { headers: { "content-type": type }, body: JSON.stringify(body) };
    const answer = await this.#send(path, { method, dispatcher: this.#calls, ...content });
    return { status: answer.statusCode, text: await answer.body.text() };
  }

  /**
   * Sends a GET request and returns the response body as a stream.
   *
   * @param idleTimeoutMs The longest time without data, or 0 for no limit
   * @throws Error if the server rejects the request
   */
  async stream(path: string, what: string, signal: AbortSignal, idleTimeoutMs: number) {
    const { statusCode, body } = await this.#send(
      path,
      { dispatcher: this.#streams, bodyTimeout: idleTimeoutMs },
      signal,
    );
    if (statusCode >= 300) parseApiResponse({ status: statusCode, text: await body.text() }, what);
    return body.setEncoding("utf8");
  }

  /**
   * Sends a GET request that does not queue behind the conductor's other requests.
   *
   * @throws Error if the server does not respond, or responds with a server error
   */
  async probe(path: string, signal: AbortSignal): Promise<void> {
    const { statusCode, body } = await this.#send(path, { dispatcher: this.#streams }, signal);
    const text = await body.text();
    if (statusCode >= 500) parseApiResponse({ status: statusCode, text }, "a probe");
  }

  /** Opens the WebSocket for an exec session in a container. */
  async socket(path: string): Promise<WebSocket> {
    const socket = new WebSocket(new URL(path, this.#access.url.replace(/^http/, "ws")), {
      protocols: ["v5.channel.k8s.io"],
      dispatcher: this.#streams,
      headers: { authorization: await this.#authorization() },
    });
    socket.binaryType = "arraybuffer";
    return socket;
  }

  async close(): Promise<void> {
    await Promise.all([this.#calls.destroy(), this.#streams.destroy()]);
  }

  /**
   * Sends a request. Retries after HTTP 429, and after HTTP 401 if the kubelet has rotated the token since the request
   * was sent.
   */
  async #send(path: string, options: Request, signal?: AbortSignal): Promise<Dispatcher.ResponseData<unknown>> {
    const endMs = performance.now() + throttleRetryLimitMs;
    for (;;) {
      const authorization = await this.#authorization();
      const answer = await request(new URL(path, this.#access.url), {
        ...options,
        signal: signal ?? AbortSignal.timeout(requestTimeoutMs),
        headers: { authorization, accept: "application/json", ...options.headers },
      });
      // A disruption budget also refuses an eviction with 429, and the caller needs that answer.
      const isThrottled = answer.statusCode === 429 && !path.endsWith("/eviction");
      const pauseMs = isThrottled ? 1000 * (Number(answer.headers["retry-after"]) || 1) : 0;
      const shouldRetry = pauseMs > 0 || (answer.statusCode === 401 && authorization !== (await this.#authorization()));
      if (!shouldRetry || performance.now() + pauseMs > endMs) return answer;
      await answer.body.dump();
      await sleep(pauseMs, undefined, { signal });
    }
  }

  async #authorization(): Promise<string> {
    return `Bearer ${(await readFile(this.#access.tokenFile, "utf8")).trim()}`;
  }
}

/**
 * Parses the JSON body of a response.
 *
 * @throws Error if the status is 300 or higher
 */
export function parseApiResponse({ status, text }: ApiResponse, what: string): unknown {
  if (status >= 300) {
    throw new Error(`the API server returned ${status} for ${what}: ${text.slice(0, 300)}`);
  }
  return JSON.parse(text);
}
