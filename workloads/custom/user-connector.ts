import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { stripTypeScriptTypes } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf } from "../../schema/errors.ts";
import { stringifyExactJson } from "../../schema/files/exact-numbers.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type {
  CustomClient,
  CustomConnector,
  CustomMember,
  CustomRequest,
} from "../../schema/systems/custom-connector.ts";
import type { Attempt, MemberResponse } from "../core/exchange.ts";

const connectTimeoutMs = 2_000; // The same timeout as for HTTP connections.

const modules = new Map<string, Promise<CustomConnector>>();

/**
 * Loads a user-defined connector module from its source code.
 *
 * @throws Error if the module cannot be loaded or does not export `connect`
 */
export function loadUserConnector(text: string): Promise<CustomConnector> {
  const known = modules.get(text) ?? load(text);
  modules.set(text, known);
  return known;
}

async function load(text: string): Promise<CustomConnector> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-connector-"));
  // Use a file, because with a data URL each stack trace line would contain the entire source.
  const file = join(folder, "connector.mjs");
  await writeFile(file, withoutTypes(text));
  const loaded = await import(pathToFileURL(file).href).finally(() => rm(folder, { recursive: true }));
  if (typeof loaded.connect !== "function") throw new Error("network.connector exports no function connect(member)");
  return loaded;
}

/** Strips TypeScript types. It suppresses the experimental-feature warning from Node.js, which users cannot act on. */
function withoutTypes(text: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** The client for one member that calls the functions of a user-defined connector. */
export class UserConnectorClient {
  readonly endpoint: Endpoint;
  readonly #connector: CustomConnector;
  readonly #member: CustomMember;
  #client: Promise<CustomClient> | undefined;

  /** @param port A port that overrides the port in the endpoint's URL */
  constructor(endpoint: Endpoint, port: number | undefined, connector: CustomConnector) {
    const { hostname, port: usual } = new URL(endpoint.url);
    this.endpoint = endpoint;
    this.#connector = connector;
    this.#member = { host: hostname, port: port ?? Number(usual), ordinal: endpoint.ordinal };
  }

  /**
   * Connects with a timeout. The address of a deleted pod does not even refuse connections, so all calls would
   * otherwise hang.
   */
  async #connect(): Promise<CustomClient> {
    const connecting = (async () => await this.#connector.connect(this.#member))();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error("unreachable")), connectTimeoutMs);
    return await unlessAborted(connecting, late.signal).finally(() => clearTimeout(timer));
  }

  /** Calls a connector function with a timeout. Errors are returned as a failed attempt. */
  async call(name: string, values: Omit<CustomRequest, "signal">, limitMs: number): Promise<Attempt> {
    const signal = AbortSignal.timeout(Math.max(1, Math.round(limitMs)));
    const progress = { sent: false };
    try {
      return await this.invoke(name, values, signal, progress);
    } catch (error) {
      const reason = signal.aborted ? { code: "timeout" } : { code: codeOf(error), message: messageOf(error) };
      return { kind: "failure", ...reason, sent: progress.sent };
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
    const connected = this.#client ?? this.#connect();
    this.#client = connected;
    const answer = async () => {
      const client = await connected;
      const ask = client[name];
      if (ask === undefined) throw new Error(`network.connector has no function "${name}"`);
      progress.sent = true;
      return await ask.call(client, { ...values, signal });
    };
    try {
      const found = await unlessAborted(answer(), signal);
      if (found === null) return { kind: "answer", status: 404, body: "" };
      return { kind: "answer", status: 200, body: typeof found === "string" ? found : stringifyExactJson(found ?? "") };
    } catch (error) {
      // The client's state is unknown, so the next call reconnects. A concurrent call may have replaced it already.
      if (this.#client === connected) this.#client = undefined;
      throw error;
    }
  }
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

/**
 * Returns a short code for an error: its `code`, such as `econnrefused`, or the first word of its message, such as
 * `readonly`.
 */
function codeOf(error: unknown): string {
  const text = String((error instanceof Error && "code" in error ? error.code : undefined) ?? messageOf(error));
  return /^\w{1,32}/.exec(text.toLowerCase())?.[0] ?? "failed";
}
