import { Agent, request } from "undici";
import type { z } from "zod";
import type { ExpressionLanguage } from "../../schema/expressions/templates.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { CustomRequest } from "../../schema/systems/custom-connector.ts";
import { portOf } from "../../schema/systems/custom-pods.ts";
import type { Request } from "../../schema/systems/custom-requests.ts";
import type { MemberResponse } from "../core/exchange.ts";
import { createSocketConnector } from "../core/http-connection.ts";
import { type ConnectorClient, connectorClient } from "./connector-client.ts";
import type { clientSchema } from "./parameters.ts";
import { compileRequest, urlWithPort } from "./requests.ts";

/**
 * Sends one request to a member, over HTTP or through a user-defined connector. Throws an Error if there is no response
 * in time.
 */
export type SingleRequestSender = (
  endpoint: Endpoint,
  values: Omit<CustomRequest, "signal">,
) => Promise<MemberResponse>;

/** {@link compileSingleRequest} for one network and time limit. */
export type RequestCompiler = (definition: Request, language?: ExpressionLanguage) => SingleRequestSender;

/** Compiles a request that is sent to one member once, outside the load. */
export function compileSingleRequest(
  definition: Request,
  { connector, groups, ...members }: Pick<z.output<typeof clientSchema>, "ports" | "udpPorts" | "connector" | "groups">,
  limitMs: number,
  language?: ExpressionLanguage,
): SingleRequestSender {
  const podAt = ({ group }: Endpoint) => groups?.[group] ?? members;
  const portAt = (endpoint: Endpoint) => portOf(podAt(endpoint).ports, definition.port);
  const { call } = definition;
  if (call !== undefined && connector !== undefined) {
    const members = new Map<string, ConnectorClient>();
    return async (endpoint, values) => {
      const member =
        members.get(endpoint.pod) ?? (await connectorClient(connector, endpoint, podAt(endpoint), portAt(endpoint)));
      members.set(endpoint.pod, member);
      return await member.invoke(call, values, limitMs);
    };
  }
  const makeRequest = compileRequest(definition, language);
  const dispatcher = new Agent({ connections: 4, pipelining: 1, connect: createSocketConnector(limitMs) });
  return async (endpoint, values) => {
    const { method, path, headers = {}, body } = makeRequest({ ...values, height: BigInt(values.height ?? 0) });
    // `AbortSignal.timeout` would create an error for every request, even after its response has arrived.
    const late = new AbortController();
    const timer = setTimeout(
      () => late.abort(new DOMException(`no answer within ${limitMs} ms`, "TimeoutError")),
      limitMs,
    );
    try {
      const answer = await request(new URL(path, urlWithPort(endpoint, portAt(endpoint))), {
        method,
        headers,
        ...(typeof body === "function" ? { body: body() } : {}),
        dispatcher,
        signal: late.signal,
      });
      const { location } = answer.headers;
      const redirect = typeof location === "string" && { location };
      return { kind: "answer", status: answer.statusCode, body: await answer.body.text(), ...redirect };
    } finally {
      clearTimeout(timer);
    }
  };
}

const chainRequestTimeoutMs = 5_000;

export const chainRequestCompiler =
  (client: Parameters<typeof compileSingleRequest>[1]): RequestCompiler =>
  (request, language) =>
    compileSingleRequest(request, client, chainRequestTimeoutMs, language);
