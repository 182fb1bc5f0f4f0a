/** The exports of a `network.connector` module, which implements a network's native protocol. */
export interface CustomConnector {
  /**
   * Connects to one member. It is called again after a function of the returned client fails. The argument is a
   * {@link ConnectorContext}.
   */
  connect(member: CustomMember): Promise<CustomClient> | CustomClient;
}

/** The member to connect to. */
export interface CustomMember {
  readonly host: string;
  /** The port that the request names, or else the first TCP port. */
  readonly port: number;
  readonly ordinal: number;
}

/** Everything that `connect` receives: the member, and the process that connects to it. */
export interface ConnectorContext extends CustomMember {
  /** All TCP and UDP ports of the member, by name. */
  readonly ports: Readonly<Record<string, number>>;
  /** The index of the worker that connects, from 0. Workers that sign with different keys do not share nonces. */
  readonly worker: number;
  readonly workers: number;
  /** True in the conductor, which reads roles and sends `request` actions. Its `worker` is 0. */
  readonly conductor: boolean;
}

/**
 * The functions that operations call, by name. They may be called concurrently. The return value is the response body:
 * a string, a value to serialize as JSON, or null for a key without a value. A call that throws has failed, but may
 * have taken effect, unless the error has `noEffect: true`. The error's `transaction` can give the ID of a transaction that may
 * still be included. A `Uint8Array` becomes a string of hex digits.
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
