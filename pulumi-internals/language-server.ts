import type { EventEmitter } from "node:events";
import { Server, ServerCredentials, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import * as automation from "@pulumi/pulumi/automation/server.js";
import language from "@pulumi/pulumi/proto/language_grpc_pb.js";
import { requireOneSdk } from "./sdk-copies.ts";
import { type ErrorHandler, uncaughtErrorEvents, withUncaughtErrors } from "./uncaught-errors.ts";

/** The Automation API class that runs a function as a Pulumi program. It is missing from the type declarations. */
const { LanguageServer } = automation as unknown as {
  readonly LanguageServer: new (program: PulumiFn) => { run(call: unknown, respond: unknown): Promise<void> };
};

/** A language server whose program fails only on its own uncaught errors. */
class IsolatedServer extends LanguageServer {
  override async run(call: unknown, respond: unknown): Promise<void> {
    const emitter: EventEmitter = process;
    const listeners = () => emitter.listeners("unhandledRejection") as ErrorHandler[];
    let added: ErrorHandler[] = [];
    const report: ErrorHandler = (error) => {
      for (const listener of added) listener(error);
    };
    await withUncaughtErrors(report, async () => {
      const before = listeners();
      const running = super.run(call, respond); // This synchronously adds Pulumi's process-wide listener.
      added = listeners().filter((listener) => !before.includes(listener));
      for (const event of uncaughtErrorEvents) for (const listener of added) emitter.off(event, listener);
      await running;
    });
  }
}

/** Serves a function as a Pulumi program. The option `--client` of `pulumi` accepts the address. */
export async function serveProgram(program: PulumiFn): Promise<{ readonly address: string; close(): void }> {
  requireOneSdk();
  const server = new Server();
  server.addService(
    language.LanguageRuntimeService,
    new IsolatedServer(program) as unknown as UntypedServiceImplementation,
  );
  const port = await new Promise<number>((resolve, reject) => {
    const bound = (error: Error | null, port: number) => (error === null ? resolve(port) : reject(error));
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), bound);
  });
  return { address: `127.0.0.1:${port}`, close: () => server.forceShutdown() };
}
