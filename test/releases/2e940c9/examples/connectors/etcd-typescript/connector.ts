import { readFileSync } from "node:fs";
import { Client, connectivityState, credentials, type ServiceDefinition } from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";
import type { ConnectorContext, CustomClient } from "orrery";

const services = loadSync("etcd.proto", { longs: String, defaults: true });
/** Reads a file that the setup command has written. */
const shared = (name: string): Buffer => readFileSync(`/setup/shared/${name}`);
const tls = credentials.createSsl(shared("ca.crt"), shared("client.key"), shared("client.crt"));
/** By default, gRPC waits long before it connects or resolves a name again, which would look like a slow recovery. */
const options = {
  "grpc.initial_reconnect_backoff_ms": 250,
  "grpc.max_reconnect_backoff_ms": 1_000,
  "grpc.dns_min_time_between_resolutions_ms": 500,
};

/** `connect` is called again after every error, and gRPC reconnects by itself. */
const clients = new Map<string, Client>();

/** Calls etcd through gRPC with mutual TLS. */
export function connect({ host, port }: ConnectorContext): CustomClient {
  const client = clients.get(host) ?? new Client(`${host}:${port}`, tls, options);
  clients.set(host, client);
  const call = <Response>(service: string, method: string, request: object, signal: AbortSignal) =>
    new Promise<Response | undefined>((resolve, reject) => {
      if (client.getChannel().getConnectivityState(true) === connectivityState.TRANSIENT_FAILURE) {
        // Nothing was sent, so the driver may try another member.
        throw Object.assign(new Error("unreachable"), { noEffect: true });
      }
      const definition = (services[`etcdserverpb.${service}`] as ServiceDefinition)[method];
      if (definition === undefined) throw new Error(`etcd.proto has no method ${method}`);
      const { path, requestSerialize, responseDeserialize } = definition;
      const sent = client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, (error, response) =>
        error ? reject(error) : resolve(response),
      );
      signal.addEventListener("abort", () => sent.cancel());
    });
  return {
    put: ({ key, value, signal }) => call("KV", "Put", { key, value }, signal),
    get: async ({ key, signal }) =>
      (await call<{ kvs: { value: string }[] }>("KV", "Range", { key }, signal))?.kvs[0]?.value ?? null,
    status: ({ signal }) => call("Maintenance", "Status", {}, signal),
  };
}
