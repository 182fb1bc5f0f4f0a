/** The exports of a module that speaks a network's own language: `network.connector`. */
export interface CustomConnector {
  /** Connects to one member; called again when a function of what it returned has failed. */
  connect(member: CustomMember): Promise<CustomClient> | CustomClient;
}

/** A member as such a module sees it. */
export interface CustomMember {
  readonly host: string;
  readonly port: number;
  readonly ordinal: number;
}

/**
 * The functions that operations call, by name. They may be called again before they have answered. What one returns is the
 * body of the answer: a text, or a value as JSON; null for a key without a value. One that throws has failed, and may have
 * taken effect.
 */
export type CustomClient = Readonly<Record<string, (request: CustomRequest) => unknown>>;

/** Input of a function. */
export interface CustomRequest {
  readonly key: string;
  readonly value: string;
  /** The height of the block, for the function of `chain.block`. */
  readonly height?: number;
  /** Aborts when nobody waits for the answer any more. */
  readonly signal: AbortSignal;
}
