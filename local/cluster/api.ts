import { readFile } from "node:fs/promises";
import { request } from "node:https";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";

const kubeconfigSchema = z.object({
  clusters: z.tuple([z.object({ cluster: z.object({ server: z.url(), "certificate-authority-data": z.base64() }) })]),
  users: z.tuple([
    z.object({ user: z.object({ "client-certificate-data": z.base64(), "client-key-data": z.base64() }) }),
  ]),
});

const contentTypes = { GET: "", POST: "application/json", PATCH: "application/merge-patch+json" } as const;

/** A response from the API server. */
export interface ApiResponse {
  readonly status: number;
  readonly text: string;
}

/**
 * A minimal HTTP client for one cluster's API server. It is sufficient for starting a cluster, and loading the full
 * Kubernetes client would take longer than detecting a running cluster.
 */
export class ClusterApi {
  readonly #server: URL;
  readonly #credentials: { readonly ca: Buffer; readonly cert: Buffer; readonly key: Buffer };
  readonly #timeoutMs: number;

  private constructor(server: URL, credentials: { ca: Buffer; cert: Buffer; key: Buffer }, timeoutMs: number) {
    this.#server = server;
    this.#credentials = credentials;
    this.#timeoutMs = timeoutMs;
  }

  /**
   * Creates a client from a kubeconfig written by {@link writeKubeconfig}.
   *
   * @param timeoutMs The request timeout for {@link respondsOk} and {@link tryGet}
   */
  static async fromKubeconfig(path: string, timeoutMs = 10_000): Promise<ClusterApi> {
    const config = kubeconfigSchema.parse(JSON.parse(await readFile(path, "utf8")));
    const { cluster } = config.clusters[0];
    const { user } = config.users[0];
    const credentials = {
      ca: Buffer.from(cluster["certificate-authority-data"], "base64"),
      cert: Buffer.from(user["client-certificate-data"], "base64"),
      key: Buffer.from(user["client-key-data"], "base64"),
    };
    return new ClusterApi(new URL(cluster.server), credentials, timeoutMs);
  }

  /**
   * Sends one request. A response with an error status is returned, not thrown.
   *
   * @throws Error if there is no response within `timeoutMs`
   */
  async send(method: "GET" | "POST" | "PATCH", path: string, body?: unknown, timeoutMs = 60_000): Promise<ApiResponse> {
    return await new Promise((resolve, reject) => {
      const sent = request(
        {
          ...this.#credentials,
          method,
          path,
          host: this.#server.hostname,
          port: this.#server.port,
          headers: body === undefined ? {} : { "content-type": contentTypes[method] },
          signal: AbortSignal.timeout(timeoutMs),
        },
        (response) => {
          let text = "";
          response.setEncoding("utf8");
          response.on("data", (part: string) => {
            text += part;
          });
          response.once("end", () => resolve({ status: response.statusCode ?? 0, text }));
          response.once("error", reject);
        },
      );
      sent.once("error", (cause) =>
        reject(new Error(`${method} ${path}: the API server did not respond: ${messageOf(cause)}`, { cause })),
      );
      sent.end(body === undefined ? undefined : JSON.stringify(body));
    });
  }

  /** Returns true if a GET request returns 200, and false otherwise, including if the server is unreachable. */
  async respondsOk(path: string): Promise<boolean> {
    return (await this.tryGet(path))?.status === 200;
  }

  /** Returns the response to a GET request, or undefined if the server does not respond. */
  async tryGet(path: string): Promise<ApiResponse | undefined> {
    try {
      return await this.send("GET", path, undefined, this.#timeoutMs);
    } catch {
      return undefined; // The server is not reachable yet, which polling callers expect.
    }
  }

  /**
   * Creates an object unless it exists.
   *
   * @param path The path of the collection, such as `/api/v1/namespaces/default/services`
   * @throws Error with the API server's message if it rejects the request
   */
  async ensure(path: string, object: { readonly metadata: { readonly name: string } }): Promise<void> {
    if ((await this.send("GET", `${path}/${object.metadata.name}`)).status === 200) return;
    const response = await this.send("POST", path, object);
    if (response.status === 201 || response.status === 409) return;
    throw requestRejectedError("POST", path, response);
  }

  /**
   * Applies a merge patch to an object.
   *
   * @throws Error with the API server's message if it rejects the request
   */
  async patch(path: string, fields: object): Promise<void> {
    const response = await this.send("PATCH", path, fields);
    if (response.status !== 200) throw requestRejectedError("PATCH", path, response);
  }
}

const requestRejectedError = (method: string, path: string, { status, text }: ApiResponse): Error =>
  new Error(`${method} ${path}: the API server answered ${status}: ${text}`);
