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
import type { Answer, Attempt } from "../core/exchange.ts";

const connectLimitMs = 2_000; // as for HTTP

const modules = new Map<string, Promise<CustomConnector>>();

/**
 * Loads a module from its text.
 *
 * @throws Error when it cannot be loaded or exports no `connect`
 */
export function loadOwnConnector(text: string): Promise<CustomConnector> {
  const known = modules.get(text) ?? load(text);
  modules.set(text, known);
  return known;
}

async function load(text: string): Promise<CustomConnector> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-connector-"));
  const file = join(folder, "connector.mjs"); // with a data URL, each line of an error's stack would have the whole text
  await writeFile(file, withoutTypes(text));
  const loaded = await import(pathToFileURL(file).href).finally(() => rm(folder, { recursive: true }));
  if (typeof loaded.connect !== "function") throw new Error("network.connector exports no function connect(member)");
  return loaded;
}

/** Node.js warns of this function on every use, which users can do nothing about. */
function withoutTypes(text: string): string {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(text);
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** One member, asked by the functions of a user's module. */
export class CalledMember {
  readonly endpoint: Endpoint;
  readonly #connector: CustomConnector;
  readonly #member: CustomMember;
  #client: Promise<CustomClient> | undefined;

  /** @param port Another one than that of its URL */
  constructor(endpoint: Endpoint, port: number | undefined, connector: CustomConnector) {
    const { hostname, port: usual } = new URL(endpoint.url);
    this.endpoint = endpoint;
    this.#connector = connector;
    this.#member = { host: hostname, port: port ?? Number(usual), ordinal: endpoint.ordinal };
  }

  /** The host of a pod that is gone does not even refuse: without a limit, all calls would wait for it. */
  async #connect(): Promise<CustomClient> {
    const connecting = (async () => await this.#connector.connect(this.#member))();
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(new Error("unreachable")), connectLimitMs);
    return await unlessAborted(connecting, late.signal).finally(() => clearTimeout(timer));
  }

  /** Calls a function, and gives it up after so long. */
  async call(name: string, values: Omit<CustomRequest, "signal">, limitMs: number): Promise<Attempt> {
    const signal = AbortSignal.timeout(Math.max(1, Math.round(limitMs)));
    const progress = { sent: false };
    try {
      return await this.ask(name, values, signal, progress);
    } catch (error) {
      const reason = signal.aborted ? { code: "timeout" } : { code: codeOf(error), message: messageOf(error) };
      return { kind: "failure", ...reason, sent: progress.sent };
    }
  }

  /**
   * Calls a function once.
   *
   * @param progress Is told when the function is called: from then on it may have taken effect
   * @throws what the function throws, or the signal's reason
   */
  async ask(
    name: string,
    values: Omit<CustomRequest, "signal">,
    signal: AbortSignal,
    progress = { sent: false },
  ): Promise<Answer> {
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
      // Whatever state it is in, the next call has a new one; others may have made that already.
      if (this.#client === connected) this.#client = undefined;
      throw error;
    }
  }
}

/** @throws the signal's reason when it aborts first */
async function unlessAborted<Result>(work: Promise<Result>, signal: AbortSignal): Promise<Result> {
  const late = new Promise<never>((_, reject) => {
    signal.addEventListener("abort", () => reject(signal.reason), { once: true });
  });
  return await Promise.race([work, late]);
}

/** A short word for an error: its code, such as `econnrefused`, or the first word of its message, such as `readonly`. */
function codeOf(error: unknown): string {
  const said = String((error instanceof Error && "code" in error ? error.code : undefined) ?? messageOf(error));
  return /^\w{1,32}/.exec(said.toLowerCase())?.[0] ?? "failed";
}
