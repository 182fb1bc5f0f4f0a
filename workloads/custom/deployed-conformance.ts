/** The conformance rules of a custom network, checked from the conductor's pod, where a connector runs as it does in a driver. */
import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { messageOf } from "../../schema/errors.ts";
import type { Call } from "../../schema/run/connector-protocol.ts";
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
/** The time that a read gets when writes are read back or a chain is followed. A connector's own timeout may be shorter. */
const readLimitMs = 5_000;
const unusedKey = "orrery-conformance";

/** The ways in which a member fails during a fault, each with its reaction to a connection. */
const brokenMembers = {
  "never answers": () => undefined,
  "closes its connections": (socket: Socket) => socket.resume().end(),
};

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
  const { connector, operations, chain, ports, udpPorts } = clientSchema.parse(spec.parameters);
  if (typeof connector === "string") {
    const problem = await loadUserConnector(connector).then(() => undefined, messageOf);
    if (problem !== undefined) return [{ rule: "the connector works", problem }];
  }
  await program?.started;
  if (program?.failed.aborted) return [];
  const parameters = { ...spec.parameters, timeoutMs: spec.timeoutMs };
  const findings = await checkMember(await chooseMember(spec, program), spec.endpoints, parameters);
  if (program === undefined) return findings;
  const portNames = Object.keys({ ...ports, ...udpPorts });
  const rules: Record<string, () => Promise<void>> = {};
  const called = Object.values(operations).find(({ call }) => call !== undefined)?.call;
  if (called !== undefined) {
    rules["the connector answers other calls while one waits, and ends a canceled call"] = () =>
      callSilentMember(program, called, portNames);
  }
  const reads = [...Object.values(operations).filter(({ reads }) => reads !== undefined), chain?.block];
  const readers = new Set(reads.flatMap((request) => request?.call ?? []));
  if (readers.size > 0) {
    rules["the connector reports a failed read as an error"] = async () => {
      await Promise.all([...readers].map((call) => readFromBrokenMembers(program, call, portNames)));
    };
  }
  return [...findings, ...(await checkRules(rules, program))];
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
async function callSilentMember(program: ProgramSession, call: string, portNames: readonly string[]): Promise<void> {
  await withMockMember(portNames, brokenMembers["never answers"], async (member) => {
    const fromMs = Date.now();
    await program.call({ call, member, key: unusedKey, value: "unanswered" }, silenceMs);
    await program.drained();
    const { p50 } = program.report(fromMs).delayMs;
    if (p50 > silenceMs / 4) throw new Error(`other calls waited ${Math.round(p50)} ms for a call of ${call}`);
  });
}

/** Provokes errors, which a healthy network never shows, and checks that none of them reads as an absent key or block. */
async function readFromBrokenMembers(program: ProgramSession, call: string, portNames: readonly string[]) {
  const attempts = Object.entries(brokenMembers).map(([behavior, onConnection]) =>
    withMockMember(portNames, onConnection, async (member, sockets) => {
      const answer = await program.call({ call, member, key: unusedKey, value: "", height: 1 }, readLimitMs);
      // A connector that reuses its client has asked a real member instead.
      if (sockets.length === 0 || "error" in answer || answer.result !== null) return;
      throw new Error(
        `${call} answered null, which means an absent key or block, for a member that ${behavior}. Give every failure an \`error\` or a \`code\` that is not empty`,
      );
    }),
  );
  await Promise.all(attempts);
}

/** Runs `use` with a member whose ports all lead to a server in this process. */
async function withMockMember(
  portNames: readonly string[],
  onConnection: (socket: Socket) => unknown,
  use: (member: NonNullable<Call["member"]>, sockets: readonly Socket[]) => Promise<void>,
): Promise<void> {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket.on("error", () => socket.destroy()));
    onConnection(socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  try {
    const { port } = server.address() as AddressInfo;
    const ports = Object.fromEntries(portNames.map((name) => [name, port]));
    await use({ host: "127.0.0.1", port, ports, ordinal: 0 }, sockets);
  } finally {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
}
