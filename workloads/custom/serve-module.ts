/**
 * The program of `connector: {module}`. It loads the module that its argument names, and offers the module's functions
 * through the protocol of connector programs.
 */
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { type Call, type Cancellation, type Greeting, protocolVersion } from "../../schema/run/connector-protocol.ts";
import { requireConnect } from "./connector-module.ts";
import { UserConnectorClient } from "./user-connector.ts";

// SDKs print to the standard output, where a line would be taken for an answer.
const write = process.stdout.write.bind(process.stdout);
process.stdout.write = process.stderr.write.bind(process.stderr);
const send = (message: object): boolean => write(`${JSON.stringify(message)}\n`);

const instance = Promise.resolve(requireConnect(await import(pathToFileURL(process.argv[2] ?? "").href)));
/** An uncaught exception ends this process, so the module is never loaded again. */
const module = { instance: () => instance, discard: () => undefined };
const clients = new Map<string, UserConnectorClient>();
const running = new Map<number, AbortController>();

async function answer({ id, call, member, key = "", value = "", height }: Call, { protocol: _, ...caller }: Greeting) {
  if (member === undefined) return { id, result: null };
  const address = `${member.ordinal} ${member.port}`;
  const client = clients.get(address) ?? new UserConnectorClient({ ...member, ...caller }, module);
  clients.set(address, client);
  const canceled = new AbortController();
  running.set(id, canceled);
  // As for a module in the driver, a function that reads its key uses it as the account.
  let sender: string | undefined;
  const values = {
    get key() {
      sender = key;
      return key;
    },
    value,
    ...(height !== undefined && { height }),
  };
  const attempt = await client.call(call, values, canceled.signal);
  running.delete(id);
  if (attempt.kind === "answer") return { id, result: attempt.status === 404 ? null : attempt.body, sender };
  const { code, message, sent, transaction } = attempt;
  return { id, error: message || code, code, noEffect: !sent, transaction, sender };
}

let greeting: Greeting | undefined;
for await (const line of createInterface({ input: process.stdin })) {
  const message: Greeting | Call | Cancellation = JSON.parse(line);
  if ("protocol" in message) {
    greeting = message;
    send({ protocol: protocolVersion });
  } else if ("cancel" in message) {
    running.get(message.cancel)?.abort();
  } else if (greeting !== undefined) {
    void answer(message, greeting).then(send);
  }
}
process.exit(); // The module may have left connections open.
