/** Redacts the messages, records and errors that leave the engine while it works on a deployed network. */

import { coreApi } from "../../targets/kube-client.ts";
import { createReporter, type Reporter } from "../events.ts";
import type { RunPlace } from "../network/cluster/run-objects.ts";
import type { Session } from "../session.ts";
import { Redactor } from "./redactor.ts";
import { createSecretReader } from "./secret-values.ts";

/** A message waits this long for the Secrets. After that, it is redacted with the values that are already known. */
const readLimitMs = 5_000;
/** During a deployment, the values for progress lines may be this old. */
const maxProgressAgeMs = 5_000;

/** The sources of a network's secret values, in addition to its namespace. */
interface SecretSources {
  /** A value in the experiment file is public, and a log objective may look for it. */
  readonly loaded?: { readonly source: string };
  /** The names of images that are secret inputs of a Pulumi program. */
  readonly secretImages?: readonly string[];
}

/** The secret values of one network. A deployment creates Secrets as it goes, so they are read again when necessary. */
export class Redaction {
  readonly redactor: Redactor;
  readonly #read: () => Promise<string[]>;
  readonly #source: string;
  #readAtMs = Number.NEGATIVE_INFINITY;
  #queue: Promise<void> = Promise.resolve();
  #hasLoad = false;

  constructor(read: () => Promise<string[]>, { loaded, secretImages }: SecretSources = {}) {
    this.redactor = new Redactor(secretImages);
    this.#read = read;
    this.#source = loaded?.source ?? "";
  }

  /** @throws the API server's error if the Secrets cannot be listed */
  async readSecrets(): Promise<void> {
    this.redactor.add((await this.#read()).filter((value) => !this.#source.includes(value)));
  }

  /**
   * Returns the redacted data.
   *
   * @param maxAgeMs The Secrets are read first if they were last read longer ago
   */
  async redact<Data>(data: Data, maxAgeMs = 0): Promise<Data> {
    await this.#readSecretsIfBefore(performance.now() - maxAgeMs);
    return this.redactor.record(data);
  }

  /** Redacts an error in place. */
  async redactError(error: unknown): Promise<unknown> {
    await this.#readSecretsIfBefore(performance.now());
    return this.redactor.error(error);
  }

  /**
   * Hands the redacted data to `deliver`, after all data of earlier calls.
   *
   * @param isProgress True for data that comes too often to read the Secrets each time
   */
  forward<Data>(data: Data, deliver: (redacted: Data) => void, isProgress: boolean): void {
    // The load adds no Secrets, and a message precedes it.
    const maxAgeMs = this.#hasLoad ? Number.MAX_VALUE : maxProgressAgeMs;
    const neededAtMs = performance.now() - (isProgress ? maxAgeMs : 0);
    this.#queue = this.#queue.then(async () => {
      await this.#readSecretsIfBefore(neededAtMs);
      deliver(this.redactor.record(data));
    });
    this.#queue.catch(() => undefined); // `flush` throws the error of a listener.
  }

  /** Returns a reporter that redacts all events. */
  reporter({ emit }: Pick<Reporter, "emit">): Reporter {
    return createReporter((event) => {
      this.forward(event, emit, event.type !== "warning" && event.type !== "message");
      this.#hasLoad ||= event.type === "load";
    });
  }

  /** Waits until all data has been delivered. */
  async flush(): Promise<void> {
    await this.#queue;
  }

  /** An error is ignored, because users must still see messages if they may not list Secrets or if the cluster is down. */
  async #readSecretsIfBefore(neededAtMs: number): Promise<void> {
    if (this.#readAtMs > neededAtMs) return;
    const startMs = performance.now();
    let timer: NodeJS.Timeout | undefined;
    const limit = new Promise((resolve) => {
      timer = setTimeout(resolve, readLimitMs);
    });
    await Promise.race([this.readSecrets().catch(() => undefined), limit]);
    clearTimeout(timer);
    this.#readAtMs = Math.max(this.#readAtMs, startMs);
  }
}

export const redactionOf = ({ config, namespace }: RunPlace, sources: SecretSources = {}): Redaction =>
  new Redaction(createSecretReader(coreApi(config), namespace), sources);

export interface Redacted {
  readonly redaction: Redaction;
}

/** Runs `work` with a session whose events are redacted, and redacts its error. A nested call keeps the outer session. */
export async function withRedaction<Inputs extends Session & SecretSources & Partial<Redacted>, Result>(
  inputs: Inputs,
  place: RunPlace,
  work: (inputs: Inputs & Redacted) => Promise<Result>,
): Promise<Result> {
  if (inputs.redaction !== undefined) return await work({ ...inputs, redaction: inputs.redaction });
  const redaction = redactionOf(place, inputs);
  try {
    return await work({ ...inputs, redaction, reporter: redaction.reporter(inputs.reporter) });
  } catch (error) {
    throw error === inputs.signals.command.reason ? error : await redaction.redactError(error);
  } finally {
    await redaction.flush();
  }
}
