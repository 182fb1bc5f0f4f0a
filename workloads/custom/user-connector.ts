import { inspect } from "node:util";
import { messageOf } from "../../schema/errors.ts";
import { rawNumber } from "../../schema/files/exact-numbers.ts";
import { connectorExceptionCode } from "../../schema/results/connector-exceptions.ts";
import { unknownFunctionCode } from "../../schema/run/connector-protocol.ts";
import type {
  ConnectorContext,
  CustomClient,
  CustomConnector,
  CustomRequest,
} from "../../schema/systems/custom-connector.ts";
import type { Attempt, MemberResponse } from "../core/exchange.ts";
import { errorMessageOf } from "../core/failures.ts";
import { runUserCode } from "../core/uncaught-exceptions.ts";
import type { UserConnectorModule } from "./connector-module.ts";

const connectTimeoutMs = 2_000; // The same timeout as for HTTP connections.

/** A client of the user's connector. It is dropped after any error, because its state is then unknown. */
interface Connection {
  readonly instance: Promise<CustomConnector>;
  readonly client: Promise<CustomClient>;
  /** For each call in progress, a function that fails it. */
  readonly calls: Set<(error: Error) => void>;
  /** Handles an exception that a callback or promise of this connection did not catch. */
  readonly onException: (error: unknown) => void;
}

type ModuleInstances = Pick<UserConnectorModule, "instance" | "discard">;

/** The client for one member that calls the functions of a connector module. */
export class UserConnectorClient {
  readonly #module: ModuleInstances;
  readonly #member: ConnectorContext;
  #connection: Connection | undefined;

  constructor(member: ConnectorContext, module: ModuleInstances) {
    this.#module = module;
    this.#member = member;
  }

  /** Returns the current connection, or opens a new one if there is none or the module has been reloaded. */
  #currentConnection(): Connection {
    const instance = this.#module.instance();
    if (this.#connection?.instance === instance) return this.#connection;
    const calls: Connection["calls"] = new Set();
    const onException = (error: unknown): void => {
      this.#module.discard(instance);
      if (this.#connection?.calls === calls) this.#connection = undefined;
      for (const fail of calls)
        fail(Object.assign(new Error(messageOf(errorOf(error))), { code: connectorExceptionCode }));
    };
    const client = runUserCode(onException, async () => await this.#connect(await instance));
    this.#connection = { instance, client, calls, onException };
    return this.#connection;
  }

  /**
   * Connects with a timeout. The address of a deleted pod does not even refuse connections, so all calls would
   * otherwise hang.
   */
  async #connect(connector: CustomConnector): Promise<CustomClient> {
    const connecting = (async () => await connector.connect(this.#member))();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error("unreachable")), connectTimeoutMs);
    return await unlessAborted(connecting, late.signal).finally(() => clearTimeout(timer));
  }

  /** Calls a connector function until the signal aborts. Errors are returned as a failed attempt. */
  async call(name: string, values: Omit<CustomRequest, "signal">, signal: AbortSignal): Promise<Attempt> {
    const progress = { sent: false };
    try {
      return await this.invoke(name, values, signal, progress);
    } catch (error) {
      const { code, noEffect, transaction } = Object(error);
      const message = messageOf(error);
      const reason = signal.aborted ? { code: "timeout" } : { code: codeOf({ code, message }), message };
      const identified = isLabel(transaction) && { transaction: String(transaction) };
      return { kind: "failure", ...reason, sent: progress.sent && noEffect !== true, ...identified };
    }
  }

  /**
   * Calls a connector function once.
   *
   * @param progress Its `sent` flag is set when the function is called, after which the call may have taken effect
   * @throws the function's error, or the signal's reason
   */
  async invoke(
    name: string,
    values: Omit<CustomRequest, "signal">,
    signal: AbortSignal,
    progress = { sent: false },
  ): Promise<MemberResponse> {
    const connection = this.#currentConnection();
    const { promise: thrown, reject: fail } = Promise.withResolvers<never>();
    connection.calls.add(fail);
    const answer = async () => {
      const client = await connection.client;
      const ask = client[name];
      if (ask === undefined)
        throw Object.assign(new Error(`network.connector has no function "${name}"`), { code: unknownFunctionCode });
      progress.sent = true;
      // A spread would read the key, and the caller detects whether the function reads it.
      const request = Object.defineProperties({ signal }, Object.getOwnPropertyDescriptors(values));
      return await ask.call(client, request as CustomRequest);
    };
    try {
      const found = await unlessAborted(Promise.race([runUserCode(connection.onException, answer), thrown]), signal);
      if (found instanceof Error) throw found; // Its JSON would pass for the value of a key.
      if (found === null) return { kind: "answer", status: 404, body: "" };
      return { kind: "answer", status: 200, body: bodyOf(found) };
    } catch (error) {
      // The client's state is unknown, so the next call reconnects. A concurrent call may have replaced it already.
      if (this.#connection === connection) this.#connection = undefined;
      throw errorOf(error);
    } finally {
      connection.calls.delete(fail);
    }
  }
}

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString("hex");

/** Serializes the result of a connector function. Bytes become hex digits, and a bigint keeps all its digits. */
function bodyOf(result: unknown): string {
  if (typeof result === "string") return result;
  if (result instanceof Uint8Array) return hexOf(result);
  return JSON.stringify(result ?? "", function (this: Record<string, unknown>, key, value: unknown) {
    const original = this[key]; // `value` is the result of `toJSON`, which turns a Buffer into an object.
    if (original instanceof Uint8Array) return hexOf(original);
    return typeof value === "bigint" ? rawNumber(String(value)) : value;
  });
}

/**
 * Waits for a promise.
 *
 * @throws the signal's reason if the signal aborts first
 */
async function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const late = new Promise<never>((_, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason), { once: true });
  });
  return await Promise.race([work, late]);
}

const isLabel = (value: unknown): boolean => ["string", "number", "bigint"].includes(typeof value) && Boolean(value);

/** Converts any value that a module throws to an Error with a message, and keeps the fields that describe the failure. */
function errorOf(thrown: unknown): Error {
  const { code, noEffect, transaction } = Object(thrown);
  if (thrown instanceof Error && thrown.message !== "") return thrown;
  const text = thrown instanceof Error ? String(isLabel(code) ? code : thrown.name) : errorMessageOf(thrown);
  const error = new Error(text || inspect(thrown), thrown instanceof Error ? { cause: thrown.cause } : {});
  return Object.assign(error, { code, noEffect, transaction });
}

/**
 * Returns a short code for an error: its `code`, such as `econnrefused`, or the first word of its message, such as
 * `readonly`. A number becomes the name that gRPC prints after it, such as `resource_exhausted`, or else `error_8`.
 */
export function codeOf({ code, message }: { readonly code: unknown; readonly message: string }): string {
  const text = isLabel(code) ? String(code) : message;
  if (/^-?\d{1,16}$/.test(text)) return /^\d+ ([A-Z_]{2,32}):/.exec(message)?.[1]?.toLowerCase() ?? `error_${text}`;
  return /^\w{1,32}/.exec(text.toLowerCase())?.[0] ?? "failed";
}
