/** A process that runs Pulumi programs and has errors of its own: `program-host.ts <deployment|render> <behavior>...` */
import { setTimeout as delay } from "node:timers/promises";
import { credentials, makeGenericClientConstructor } from "@grpc/grpc-js";
import * as pulumi from "@pulumi/pulumi";
import services from "@pulumi/pulumi/proto/language_grpc_pb.js";
import messages from "@pulumi/pulumi/proto/language_pb.js";
import { serveProgram } from "../../pulumi-internals/language-server.ts";
import { messageOf } from "../../schema/errors.ts";
import { render } from "../../stacks/render.ts";

const [kind, ...behaviors] = process.argv.slice(2);
const originalEmit = process.emit;

/** Asks the language server to run a program, as the engine does. The program declares no resources. */
async function deploy(program: () => Promise<void>): Promise<void> {
  const server = await serveProgram(async () => await program());
  const Client = makeGenericClientConstructor(services.LanguageRuntimeService as never, "LanguageRuntime");
  const client = new Client(server.address, credentials.createInsecure(), { "grpc.enable_http_proxy": 0 });
  const request = new messages.RunRequest().setProject("host").setStack("test");
  try {
    await new Promise<void>((resolve, reject) => {
      client.run?.(request, (error: Error | null) => (error === null ? resolve() : reject(error)));
    });
  } finally {
    client.close();
    server.close();
  }
}

const started: Promise<void>[] = [];
const hostActed = Promise.withResolvers<void>();

async function start(name: string, act: () => void): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<void>();
  started.push(promise);
  const program = async () => {
    resolve();
    await hostActed.promise;
    act();
    await delay(20);
  };
  return await (kind === "render" ? render(program) : deploy(program)).then(
    () => `${name}: succeeded`,
    (error: unknown) => `${name}: ${messageOf(error)}`,
  );
}

const fail = (message: string) => () => {
  throw new Error(message);
};

if (behaviors.includes("handles")) {
  for (const event of ["uncaughtException", "uncaughtExceptionMonitor", "unhandledRejection"])
    process.on(event, (error) => console.log(`${event}: ${messageOf(error)}`));
}
const programs = [start("sound", () => undefined)];
if (behaviors.includes("fails")) {
  programs.push(start("rejecting", () => pulumi.output(1).apply(fail("error in apply"))));
  programs.push(start("throwing", () => setTimeout(fail("error in a timer"))));
}
await Promise.all(started);
// The package signal-exit does this with the function that it saw when it was loaded.
if (behaviors.includes("patches")) process.emit = originalEmit;
if (behaviors.includes("rejects")) void Promise.reject(new Error("error of the host"));
if (behaviors.includes("throws")) setTimeout(fail("error of the host"));
await delay(20);
hostActed.resolve();
console.log((await Promise.all(programs)).join("\n"));
