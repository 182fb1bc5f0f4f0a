/** The exports of a `network.connector` module, which implements a network's native protocol. */
export interface CustomConnector {
  /** Connects to one member. It is called again after a function of the returned client fails. */
  connect(member: CustomMember): Promise<CustomClient> | CustomClient;
}

/** The member to connect to. */
export interface CustomMember {
  readonly host: string;
  readonly port: number;
  readonly ordinal: number;
}

/**
 * The functions that operations call, by name. They may be called concurrently. The return value is the response body:
 * a string, a value to serialize as JSON, or null for a key without a value. A call that throws has failed, but may
 * have taken effect. A `Uint8Array` becomes a string of hex digits.
 */
export type CustomClient = Readonly<Record<string, (request: CustomRequest) => unknown>>;

/** The argument of a client function. */
export interface CustomRequest {
  readonly key: string;
  readonly value: string;
  /** The height of the block, for the functions of `chain.block` and `chain.state`. */
  readonly height?: number;
  /** Aborts when the driver stops waiting for the response. */
  readonly signal: AbortSignal;
}
