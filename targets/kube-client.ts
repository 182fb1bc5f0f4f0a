import { setTimeout as delay } from "node:timers/promises";
import {
  type ApiConstructor,
  ApiException,
  type ApiType,
  AuthorizationV1Api,
  CoreV1Api,
  KubeConfig,
  type KubernetesObject,
  KubernetesObjectApi,
  type RequestContext,
  type V1ResourceAttributes,
  VersionApi,
} from "@kubernetes/client-node";
import type { TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { isKubeconfigText } from "./kubeconfig.ts";
import { isStoppedCluster } from "./stopped-cluster.ts";

/** How long to retry a request that API Priority and Fairness rejects, in milliseconds. */
const throttledLimitMs = 60_000;

/**
 * Retries a request that the API server rejected without acting on it. It retries after HTTP 429, and once after HTTP
 * 401, because a token may expire in transit. The kubeconfig's credential plugin then issues a new token.
 */
async function retryRejected<Result>(request: () => Result, reconnect: () => void): Promise<Result> {
  const endMs = performance.now() + throttledLimitMs;
  for (let hasRenewed = false; ;) {
    try {
      return await request();
    } catch (error) {
      if (!(error instanceof ApiException)) throw error;
      const pauseMs = error.code === 429 ? 1000 * (Number(error.headers["retry-after"]) || 1) : 0;
      if (error.code === 401 ? hasRenewed : pauseMs === 0 || performance.now() + pauseMs > endMs) throw error;
      hasRenewed ||= error.code === 401;
      if (error.code === 401) reconnect(); // A connection keeps the client certificate that it was opened with.
      await delay(pauseMs);
    }
  }
}

/**
 * A KubeConfig whose clients reuse their connections, retry rejected requests and never contact the address of a stopped
 * local cluster. By default, each request has its own TLS handshake, which costs more than most requests.
 */
class GuardedConfig extends KubeConfig {
  /** The connection pools of the API clients, by context. */
  readonly #pools = new Map<string, ReturnType<RequestContext["getDispatcher"]>>();

  override makeApiClient<Api extends ApiType>(type: ApiConstructor<Api>): Api {
    const reconnect = () => this.#pools.clear();
    return new Proxy(super.makeApiClient(type), {
      get(client, name) {
        const method: unknown = Reflect.get(client, name);
        if (typeof method !== "function") return method;
        return (...args: unknown[]) => retryRejected(() => method.apply(client, args), reconnect);
      },
    });
  }

  override async applySecurityAuthentication(context: RequestContext): Promise<void> {
    this.#requireCluster();
    await super.applySecurityAuthentication(context);
    const pool = this.#pools.get(this.currentContext) ?? context.getDispatcher();
    this.#pools.set(this.currentContext, pool);
    if (pool !== undefined) context.setDispatcher(pool);
  }

  override async applyToHTTPSOptions(options: Parameters<KubeConfig["applyToHTTPSOptions"]>[0]): Promise<void> {
    this.#requireCluster();
    await super.applyToHTTPSOptions(options);
  }

  #requireCluster(): void {
    if (!isStoppedCluster(this.getCurrentCluster()?.server ?? "")) return;
    throw new EnvironmentError(
      `The local cluster of context "${this.getCurrentContext()}" is not running.`,
      "`npx orrery local up` starts it.",
    );
  }
}

/**
 * Loads a kubeconfig from a file or from {@link isKubeconfigText inline text}.
 *
 * @throws EnvironmentError if the kubeconfig cannot be read
 */
export function readKubeconfig(path: string): KubeConfig {
  const config = new GuardedConfig();
  try {
    if (isKubeconfigText(path)) config.loadFromString(path);
    else config.loadFromFile(path);
  } catch (error) {
    throw new EnvironmentError(
      `The kubeconfig ${path} cannot be read: ${messageOf(error)}.`,
      "Give the path of a readable kubeconfig in KUBECONFIG.",
      { cause: error },
    );
  }
  return config;
}

/** Loads a connection's kubeconfig and selects its context, which must exist. */
export function kubeConfigOf(connection: TargetConnection): KubeConfig {
  const config = readKubeconfig(connection.kubeconfig);
  if (config.getContextObject(connection.context) === null) {
    const known = config.getContexts().map((context) => context.name);
    throw new EnvironmentError(
      `The kubeconfig${isKubeconfigText(connection.kubeconfig) ? "" : ` ${connection.kubeconfig}`} has no context "${connection.context}".`,
      known.length === 0 ? "It has no contexts." : `It has ${known.join(", ")}.`,
    );
  }
  config.setCurrentContext(connection.context);
  return config;
}

/**
 * Returns the cluster's Kubernetes version.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function serverVersion(config: KubeConfig): Promise<string> {
  return await withClusterErrors(config, async () => (await config.makeApiClient(VersionApi).getCode()).gitVersion);
}

/**
 * Runs a request against a cluster, and converts a failure to an error with a suggested fix.
 *
 * @throws EnvironmentError if the cluster is unreachable, rejects the credentials, or denies the request
 */
export async function withClusterErrors<Result>(config: KubeConfig, request: () => Promise<Result>): Promise<Result> {
  try {
    return await request();
  } catch (error) {
    throw error instanceof EnvironmentError ? error : toClusterError(config, error);
  }
}

function toClusterError(config: KubeConfig, error: unknown): EnvironmentError {
  const cluster = `The cluster of context "${config.getCurrentContext()}"`;
  const { code, body } = error instanceof ApiException ? error : { code: 0, body: undefined };
  if (code === 401) {
    const fix = "They may have expired: log in again, or select another context with --context.";
    return new EnvironmentError(`${cluster} rejected the kubeconfig's credentials.`, fix, { cause: error });
  }
  if (code === 403) {
    const fix = "Request read permission, or use another user in the kubeconfig.";
    return new EnvironmentError(`${cluster} denied a request: ${statusMessageOf(body)}.`, fix, { cause: error });
  }
  const server = config.getCurrentCluster()?.server ?? "an unknown address";
  return new EnvironmentError(
    `${cluster} at ${server} is unreachable: ${messageOf(error)}.`,
    "Start it, or select another context with --context.",
    { cause: error },
  );
}

/** Returns the object with the kind and the name of the given one, or undefined if there is none. */
export async function readObject(config: KubeConfig, { apiVersion = "", kind = "", metadata }: KubernetesObject) {
  const { name = "", namespace } = metadata ?? {};
  const header = { apiVersion, kind, metadata: { name, ...(namespace !== undefined && { namespace }) } };
  return await withClusterErrors(config, () => ifFound(KubernetesObjectApi.makeApiClient(config).read(header)));
}

/** Returns true if an object still exists, and has not been deleted and created again. */
export async function objectExists(config: KubeConfig, object: KubernetesObject): Promise<boolean> {
  const found = await readObject(config, object);
  return found !== undefined && found.metadata?.uid === object.metadata?.uid;
}

/** Returns the message of a Kubernetes Status, which the client provides as either an object or a string. */
export function statusMessageOf(body: unknown): string {
  const text = typeof body === "string" ? body : JSON.stringify(body ?? {});
  const [, message = ""] = /"message":("(?:[^"\\]|\\.)*")/.exec(text) ?? [];
  return message === "" ? "forbidden" : String(JSON.parse(message));
}

/** Returns the API server's message for a failed request, without the headers that the client's error includes. */
export const apiErrorText = (error: unknown): string =>
  error instanceof ApiException ? `${statusMessageOf(error.body)} (HTTP ${error.code})` : messageOf(error);

export const coreApi = (config: KubeConfig): CoreV1Api => config.makeApiClient(CoreV1Api);

/**
 * Returns the UID of a namespace, or undefined if the namespace does not exist. A recreated namespace has a different
 * UID.
 */
export async function namespaceUid(config: KubeConfig, name: string): Promise<string | undefined> {
  const fieldSelector = `metadata.name=${name}`;
  const { items } = await withClusterErrors(config, () => coreApi(config).listNamespace({ fieldSelector }));
  return items[0]?.metadata?.uid;
}

/** Returns true if the user of a kubeconfig has a permission in all namespaces. */
export async function isAllowed(config: KubeConfig, resourceAttributes: V1ResourceAttributes): Promise<boolean> {
  const api = config.makeApiClient(AuthorizationV1Api);
  const { status } = await api.createSelfSubjectAccessReview({ body: { spec: { resourceAttributes } } });
  return status?.allowed === true;
}

/** Returns the result of a request, or undefined if its object does not exist. */
export const ifFound = <Result>(request: Promise<Result>): Promise<Result | undefined> =>
  request.catch((error: unknown) => {
    if (error instanceof ApiException && error.code === 404) return undefined;
    throw error;
  });
