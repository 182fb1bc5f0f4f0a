import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import type { TestContext } from "vitest";
import { planRun } from "../../../components/workload/run-spec.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { runSpecSchema } from "../../../schema/run/spec.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { checkServer } from "../../../workloads/custom/conformance.ts";
import { connect } from "../../../workloads/custom/connector.ts";

export type Handler = (body: string, response: ServerResponse, ordinal: number, request: IncomingMessage) => unknown;

/** Starts three members and connects to them as a real run does: from YAML through the JSON run specification. */
export async function network({ onTestFinished }: TestContext, operation: string, handle: Handler, extraFields = "") {
  const received: string[] = [];
  const endpoints = await Promise.all(
    [0, 1, 2].map(async (ordinal) => {
      const server = createServer(async (request, response) => {
        if (request.url === "/") return response.end();
        const body = await text(request);
        received.push(body);
        return handle(body, response, ordinal, request);
      });
      onTestFinished(() => server.close().closeAllConnections());
      await once(server.listen(0, "127.0.0.1"), "listening");
      const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
      return { group: "member", ordinal, pod: `member-${ordinal}`, url };
    }),
  );
  const yaml = `schema: orrery/v1
name: test
network: {system: custom, image: node, ports: {http: 80}, operations: {op: {${operation}}}, ${extraFields}}
workload: {operations: {op: 1}, arrival: {rate: 10/s}, phases: {measure: 30s}}`;
  const place = { namespace: "n", endpoints, podSelector: {}, conductorUrl: "http://127.0.0.1:1" };
  const planned = planRun(parseExperiment(yaml, "test.yaml").experiment, "run-1", place);
  const spec = runSpecSchema.parse(JSON.parse(JSON.stringify(planned)));
  const parameters = { ...spec.parameters, ports: {} }; // Each member listens on a different port.
  const connector = await connect({ ...spec, parameters }, { worker: 0 });
  onTestFinished(() => connector.close());
  let sequence = 0;
  const send = async (timeoutMs = 8_000) => {
    const endMs = performance.now() + timeoutMs;
    sequence += 1;
    const remainingMs = () => endMs - performance.now();
    return await connector.operations.op?.({ sequence, random: seededRandom(1, sequence), headers: {}, remainingMs });
  };
  const problems = async () =>
    (await checkServer(endpoints[0]?.url ?? "", undefined, parameters)).flatMap(({ problem }) => problem ?? []);
  return { send, received, problems, endpoints, parameters, connector };
}

export const write = 'post: /tx, body: "{key}={value}", writes: true';
