import { JetStreamApiCodes, JetStreamApiError, jetstreamManager } from "@nats-io/jetstream";
import { connect as connectTo, type NatsConnection } from "@nats-io/transport-node";
import type { CustomConnector } from "orrery";

const stream = "load";

/** `connect` is called again after every failed operation, so open connections are reused. */
const connections = new Map<string, NatsConnection>();

/** Uses one JetStream stream as a replicated log. Any member forwards these requests to the stream's leader. */
export const connect: CustomConnector["connect"] = async ({ host, port }) => {
  let connection = connections.get(host);
  if (connection === undefined || connection.isClosed()) {
    // Without reconnects, the client neither moves to another member nor sends a message twice.
    connection = await connectTo({ servers: `${host}:${port}`, reconnect: false, timeout: 2_000 });
    connections.set(host, connection);
  }
  const manager = await jetstreamManager(connection, { checkAPI: false, timeout: 2_000 });
  const client = manager.jetstream();
  const { streams } = manager;
  return {
    create: () => streams.add({ name: stream, subjects: [stream], num_replicas: 3 }),
    publish: ({ value }) => client.publish(stream, value),
    last: async () => (await streams.info(stream).catch(unlessGone))?.state.last_seq ?? 0,
    entry: async ({ height = 0 }) =>
      (await streams.getMessage(stream, { seq: height }).catch(unlessGone))?.string() ?? null,
  };
};

/** A stream that does not exist has no entries. */
function unlessGone(error: unknown): null {
  if (error instanceof JetStreamApiError && error.code === JetStreamApiCodes.StreamNotFound) return null;
  throw error;
}
