import { stringifyExactJson } from "../../schema/files/exact-numbers.ts";
import type { Call } from "../../schema/run/connector-protocol.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { CustomRequest } from "../../schema/systems/custom-connector.ts";
import type { Attempt, MemberResponse } from "../core/exchange.ts";
import { connectorCaller, connectorProgram } from "../core/program/connector-host.ts";
import { loadUserConnector } from "./connector-module.ts";
import type { clientOf, PlannedConnector } from "./parameters.ts";
import { codeOf, UserConnectorClient } from "./user-connector.ts";

type Values = Omit<CustomRequest, "signal">;
type Member = NonNullable<Call["member"]>;

/** Calls the functions of `network.connector` for one member. */
export interface ConnectorClient {
  readonly endpoint: Endpoint;
  /** Returns errors as a failed attempt. */
  call(name: string, values: Values, limitMs: number): Promise<Attempt>;
  /** @throws the function's error, or a `TimeoutError` */
  invoke(name: string, values: Values, limitMs: number): Promise<MemberResponse>;
}

/**
 * Returns the client for a member, whether the connector is a module or a program.
 *
 * @param port The port that the request names. The default is the port in the endpoint's URL.
 * @throws Error if a module cannot be loaded
 */
export async function connectorClient(
  connector: PlannedConnector,
  endpoint: Endpoint,
  { ports, udpPorts }: Pick<ReturnType<typeof clientOf>, "ports" | "udpPorts">,
  port: number | undefined,
): Promise<ConnectorClient> {
  const url = new URL(endpoint.url);
  const member = {
    host: url.hostname,
    port: port ?? Number(url.port),
    ports: { ...ports, ...udpPorts },
    ordinal: endpoint.ordinal,
  };
  if (typeof connector !== "string") return new ProgramClient(endpoint, member);
  const client = new UserConnectorClient({ ...member, ...connectorCaller() }, await loadUserConnector(connector));
  return {
    endpoint,
    call: (name, values, limitMs) => client.call(name, values, AbortSignal.timeout(Math.max(1, Math.round(limitMs)))),
    invoke: (name, values, limitMs) => client.invoke(name, values, AbortSignal.timeout(limitMs)),
  };
}

class ProgramClient implements ConnectorClient {
  readonly endpoint: Endpoint;
  readonly #member: Member;

  constructor(endpoint: Endpoint, member: Member) {
    this.endpoint = endpoint;
    this.#member = member;
  }

  async call(name: string, { key, value, height }: Values, limitMs: number): Promise<Attempt> {
    const call = { call: name, member: this.#member, key, value, height };
    const answer = await connectorProgram().call(call, limitMs);
    const { transaction, sender } = answer;
    if ("error" in answer) {
      const { error: message, code, noEffect } = answer;
      return {
        kind: "failure",
        code: codeOf({ code, message }),
        message,
        sent: noEffect !== true,
        transaction,
        sender,
      };
    }
    const { result } = answer;
    if (result === null) return { kind: "answer", status: 404, body: "", transaction, sender };
    const body = typeof result === "string" ? result : stringifyExactJson(result);
    return { kind: "answer", status: 200, body, transaction, sender };
  }

  async invoke(name: string, values: Values, limitMs: number): Promise<MemberResponse> {
    const attempt = await this.call(name, values, limitMs);
    if (attempt.kind === "answer") return attempt;
    const message = attempt.message || attempt.code;
    throw attempt.code === "timeout" ? new DOMException(message, "TimeoutError") : new Error(message);
  }
}
