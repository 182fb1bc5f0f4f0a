import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import type { TestContext } from "vitest";
import { planRun } from "../../../components/workload/run-spec.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { runSpecSchema } from "../../../schema/run/spec.ts";
import { stubSection } from "./stub-chain.ts";

export const endpointAt = (url: string, ordinal = 0) => ({ group: "member", ordinal, pod: `member-${ordinal}`, url });

/** Plans a run, and passes its specification through JSON as a driver receives it. */
export function specOf(network: object, rest: object = {}, endpoints = [endpointAt("http://127.0.0.1:1")]) {
  const workload = { operations: { send: 1 }, arrival: { rate: "50/s" }, phases: { measure: "30s" } };
  const written = { schema: "orrery/v1", name: "test", network, workload, ...rest };
  const { experiment } = parseExperiment(JSON.stringify(written), "test.yaml");
  const planned = planRun(experiment, "run-1", {
    namespace: "n",
    endpoints,
    podSelector: {},
    conductorUrl: "http://c",
  });
  const spec = runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
  return { ...spec, parameters: { ...spec.parameters, ports: {} } };
}
export const custom = (changes: object = {}) => ({
  system: "custom",
  image: "node",
  ports: { rpc: 80 },
  ...stubSection,
  ...changes,
});
export const withChain = (changes: object, more: object = {}) =>
  custom({ chain: { ...stubSection.chain, ...changes }, ...more });

/** Starts a JSON-RPC server. If `resultOf` returns undefined, the server closes the connection without responding. */
export async function rpcServer(
  { onTestFinished }: TestContext,
  resultOf: (method: string, params: unknown[]) => unknown,
) {
  const server = createServer(async (request, response) => {
    if (request.method === "GET") return response.end();
    const { method, params } = (await json(request)) as { method: string; params: unknown[] };
    const result = resultOf(method, params);
    return result === undefined ? response.destroy() : response.end(JSON.stringify({ jsonrpc: "2.0", id: 1, result }));
  });
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return endpointAt(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}
export const call = (method: string, ...params: unknown[]) => ({
  post: "/",
  json: { jsonrpc: "2.0", id: 1, method, params },
});

/** A network whose `prepare` request succeeds if the result is "created". */
export const withPrepare = custom({ prepare: { ...call("create"), ok: "json.result == 'created'" } });
