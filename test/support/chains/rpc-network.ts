import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { z } from "zod";
import { evaluateChecker } from "../../../analysis/checkers/properties.ts";
import { state } from "../../../checkers/state/checker.ts";
import { judge } from "../../../checkers/state/judge.ts";
import { record } from "../../../checkers/state/record.ts";
import { planRun } from "../../../components/workload/run-spec.ts";
import { messageOf } from "../../../schema/errors.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { type Endpoint, type RunSpec, runSpecSchema } from "../../../schema/run/spec.ts";
import { systemClock } from "../../../workloads/core/clock.ts";
import type { BlockReader } from "../../../workloads/core/connector.ts";
import type { LedgerConnector } from "../../../workloads/core/ledger-reader.ts";
import { blocks } from "../../../workloads/custom/blocks.ts";

export interface RpcCall {
  readonly method: string;
  readonly params: readonly unknown[];
}

/** A handler returns this value to make the member close the connection without a response. */
export const disconnect = Symbol("disconnect");

/** Starts a JSON-RPC server on loopback. An exception in the handler becomes an error response. */
export async function rpcMember(ordinal: number, handle: (call: RpcCall) => unknown) {
  const respond = async (call: RpcCall & { readonly id: number }) => {
    try {
      return { jsonrpc: "2.0", id: call.id, result: await handle(call) };
    } catch (error) {
      return { jsonrpc: "2.0", id: call.id, error: { code: Object(error).code ?? -32000, message: messageOf(error) } };
    }
  };
  const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    const body = await json(request).catch(() => undefined); // Health probes have no body.
    if (body === undefined) return response.end();
    const responses = await Promise.all(([body].flat() as Parameters<typeof respond>).map(respond));
    if (responses.some(({ result }) => result === disconnect)) return response.destroy();
    return response.end(JSON.stringify(Array.isArray(body) ? responses : responses[0]));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const endpoint: Endpoint = { group: "member", ordinal, pod: `member-${ordinal}`, url };
  return { endpoint, close: () => server.close().closeAllConnections() };
}

/** Parses an experiment with a custom network. Required fields that are not given get placeholder values. */
export function chainExperiment(network: object, workload: object, rest: object = {}) {
  const input = {
    schema: "orrery/v1",
    name: "test",
    network: { system: "custom", image: "node", ports: { rpc: 80 }, ...network },
    workload: { arrival: { rate: "50/s" }, phases: { measure: "30s" }, ...workload },
    ...rest,
  };
  return parseExperiment(JSON.stringify(input), "test.yaml").experiment;
}

/** Returns the run spec that a driver would receive, changed so that requests use the ports in the endpoint URLs. */
export function loopbackSpec(network: object, workload: object, endpoints: readonly Endpoint[]): RunSpec {
  const deployment = { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://c" };
  const planned = planRun(chainExperiment(network, workload), "run-1", deployment);
  const spec = runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
  return { ...spec, parameters: { ...spec.parameters, ports: {} } };
}

/** Evaluates observations with the state checker, and returns the outcome with the state of each property. */
export function judgeState(spec: RunSpec, observations: unknown, measureFromMs = 0) {
  const run = { spec, faults: [], measureFromMs, observations: [observations] };
  const outcome = evaluateChecker(state, judge(run, spec.state ?? { properties: [], waived: [] }), { objectives: [] });
  return {
    ...outcome,
    states: Object.fromEntries(outcome.properties.map((property) => [property.name, property.state])),
  };
}

/**
 * Records the state of a network under load, and evaluates it with the state checker.
 *
 * @param waitMs The longest wait for evidence after the load. Lower it in tests in which the evidence never arrives.
 */
export async function checkState(
  spec: RunSpec,
  connector: Pick<LedgerConnector, "ledger" | "chainTraits">,
  load: () => Promise<unknown>,
  waitMs = 60_000,
) {
  const stop = new AbortController();
  const over = new AbortController();
  const status = async () => ({ faults: [] });
  const worker = { spec, status, connector, clock: systemClock, stop: stop.signal, over: over.signal };
  const recorder = record(worker, spec.state ?? { properties: [], waived: [] }, blocks(spec.parameters) as BlockReader);
  try {
    await load();
    setTimeout(() => stop.abort(), waitMs).unref();
    await recorder.afterLoad?.();
    const { observations } = await recorder.finish();
    return { ...judgeState(spec, z.json().parse(observations)), observations, progress: recorder.progress?.() };
  } finally {
    over.abort();
  }
}
