import type { EventEmitter } from "node:events";
import { Server, ServerCredentials, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import * as automation from "@pulumi/pulumi/automation/server.js";
import language from "@pulumi/pulumi/proto/language_grpc_pb.js";
import * as settings from "@pulumi/pulumi/runtime/settings.js";
import { requireOneSdk } from "./sdk-copies.ts";
import { type ErrorHandler, uncaughtErrorEvents, withUncaughtErrors } from "./uncaught-errors.ts";

/** The Automation API class that runs a function as a Pulumi program. It is missing from the type declarations. */
const { LanguageServer } = automation as unknown as {
  readonly LanguageServer: new (program: PulumiFn) => { run(call: unknown, respond: unknown): Promise<void> };
};

type Respond = (error: Error | null | undefined, response: unknown) => void;
const lostEngine = "the program has lost its connection to Pulumi's engine. Repeat the command.";

/** A language server whose program fails only on its own uncaught errors. */
class IsolatedServer extends LanguageServer {
  readonly #progress: { hasFinished: boolean };

  constructor(program: PulumiFn) {
    const progress = { hasFinished: false };
    super(async () => {
      const outputs = await program();
      progress.hasFinished = true;
      return outputs;
    });
    this.#progress = progress;
  }

  override async run(call: unknown, answer: Respond): Promise<void> {
    // The SDK reports a lost connection as a success, upon which the engine deletes what the program has not declared.
    const respond: Respond = (error, response) =>
      answer(error ?? (this.#progress.hasFinished ? null : new Error(lostEngine)), response);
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
  // The SDK never closes its connections. An engine that gets the port of an earlier one would inherit their failure.
  Object(settings).grpcClientOptions["grpc.use_local_subchannel_pool"] = 1;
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
