/** Requests the first page of an exposed port from one backend, with the headers that an ingress controller would send. */
import { lookup } from "node:dns/promises";
import { get, type IncomingMessage, type RequestOptions } from "node:http";
import type { PageAnswer, PlannedExposedPort } from "../../schema/run/exposed-port.ts";

const redirectStatuses = [301, 302, 303, 307, 308];
const maxRedirects = 5;

export interface PageRequest extends Pick<PlannedExposedPort, "host" | "tls"> {
  /** The URL of the backend. */
  readonly url: string;
  /** The time limit for each response's headers. */
  readonly limitMs: number;
}

/**
 * Sends `GET /`, and follows redirects within the site. Every request goes to the same backend, and no body is read.
 *
 * @returns undefined if the backend's name cannot be resolved or `signal` has aborted, which says nothing about the app
 */
export async function requestPage(
  { url, host, tls, limitMs }: PageRequest,
  signal: AbortSignal,
  resolve: (name: string) => Promise<{ readonly address: string }> = lookup,
): Promise<PageAnswer | undefined> {
  const backend = new URL(url);
  const found = await resolve(backend.hostname).catch(() => undefined);
  if (found === undefined) return undefined;
  const scheme = tls ? "https" : "http";
  const site = new URL(`${scheme}://${host ?? backend.host}/`);
  const headers = { host: site.host, accept: "*/*", "user-agent": "orrery", "x-forwarded-proto": scheme };
  let page = site;
  for (let redirects = 0; ; redirects += 1) {
    const options = { host: found.address, port: backend.port, path: page.pathname + page.search, headers };
    const response = await headersOf(options, limitMs, signal);
    if (signal.aborted) return undefined;
    if (typeof response === "string") return { path: page.pathname, status: response };
    const status = response.statusCode ?? 0;
    const { location } = response.headers;
    const next = redirectStatuses.includes(status) && location !== undefined ? URL.parse(location, page.href) : null;
    if (next === null || next.host !== site.host || redirects === maxRedirects) return { path: page.pathname, status };
    page = next;
  }
}

/** Returns the response to a GET request on a new connection, or the reason why there is none. */
function headersOf(options: RequestOptions, limitMs: number, signal: AbortSignal): Promise<IncomingMessage | string> {
  const limit = AbortSignal.timeout(limitMs);
  return new Promise((resolve) => {
    get({ ...options, agent: false, signal: AbortSignal.any([signal, limit]) }, (response) => {
      resolve(response);
      response.destroy();
    })
      .on("error", ({ code, message }: NodeJS.ErrnoException) => {
        if (limit.aborted) resolve("timeout");
        else resolve(code?.startsWith("HPE_") ? "not HTTP" : (code ?? message));
      })
      // Node.js reports no error if a server switches protocols without being asked to.
      .on("close", () => resolve("not HTTP"));
  });
}
