/** The conformance rules of a custom network, checked from the conductor's pod, where a connector runs as it does in a driver. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { messageOf } from "../../schema/errors.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";
import { type ConformanceResult, checkRules } from "../core/conformance.ts";
import { startConnector, stopConnector } from "../core/program/connector-host.ts";
import type { ProgramSession } from "../core/program/program-session.ts";
import { checkMember } from "./conformance.ts";
import { loadUserConnector } from "./connector-module.ts";
import { clientSchema } from "./parameters.ts";
import { prepareNetwork } from "./prepare.ts";
import { role } from "./role.ts";

/** The time for which a call to a member that never answers stays in progress. */
const silenceMs = 2_000;

/** Checks the connector and the requests of the experiment. `log` is the standard error of a connector program. */
export async function checkDeployedNetwork(spec: RunSpec) {
  const program = startConnector({ worker: 0, workers: spec.workers, conductor: false });
  try {
    const findings = await checkAll(spec, program);
    // The failures of requests say nothing about the network if the program has failed.
    const failure = program?.failed.aborted && { rule: "the connector works", problem: `it ${program.failed.reason}` };
    return { findings: failure ? [failure] : findings, log: program?.log ?? "" };
  } finally {
    stopConnector();
  }
}

async function checkAll(spec: RunSpec, program: ProgramSession | undefined): Promise<readonly ConformanceResult[]> {
  const { connector, operations, ports, udpPorts } = clientSchema.parse(spec.parameters);
  if (typeof connector === "string") {
    const problem = await loadUserConnector(connector).then(() => undefined, messageOf);
    if (problem !== undefined) return [{ rule: "the connector works", problem }];
  }
  await program?.started;
  if (program?.failed.aborted) return [];
  const parameters = { ...spec.parameters, timeoutMs: spec.timeoutMs };
  const findings = await checkMember(await chooseMember(spec, program), spec.endpoints, parameters);
  const called = Object.values(operations).find(({ call }) => call !== undefined)?.call;
  if (program === undefined || called === undefined) return findings;
  const rule = "the connector answers other calls while one waits, and ends a canceled call";
  const callSilently = () => callSilentMember(program, called, { ...ports, ...udpPorts });
  return [...findings, ...(await checkRules({ [rule]: callSilently }, program))];
}

/** Returns the leader, because a follower may refuse operations, or else the first member. */
async function chooseMember(
  { endpoints, parameters }: RunSpec,
  program: ProgramSession | undefined,
): Promise<Endpoint> {
  const [first] = endpoints as [Endpoint];
  const client = clientSchema.parse(parameters);
  if (client.role === undefined) return first;
  // The rule for `prepare` reports its error.
  await prepareNetwork(client, first, undefined, program?.failed).catch(() => undefined);
  // The first request to a member may be too slow, and a member's ID is known only after it has answered.
  const askAll = () => Promise.all(endpoints.map((endpoint) => role(endpoint, endpoints, parameters)));
  const members = await askAll().then(askAll);
  return endpoints.find((_, index) => members[index]?.role === "leader") ?? first;
}

/** Calls a function for a member that accepts connections and never answers, as a paused or isolated one does. */
async function callSilentMember(program: ProgramSession, call: string, ports: Record<string, number>): Promise<void> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => sockets.push(socket.on("error", () => socket.destroy())));
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const { port } = server.address() as AddressInfo;
    const allPorts = Object.fromEntries(Object.keys(ports).map((name) => [name, port]));
    const member = { host: "127.0.0.1", port, ports: allPorts, ordinal: 0 };
    const fromMs = Date.now();
    await program.call({ call, member, key: "orrery-conformance", value: "unanswered" }, silenceMs);
    await program.drained();
    const { p50 } = program.report(fromMs).delayMs;
    if (p50 > silenceMs / 4) throw new Error(`other calls waited ${Math.round(p50)} ms for a call of ${call}`);
  } finally {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}
