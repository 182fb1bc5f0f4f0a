import type { EventEmitter } from "node:events";
import { Server, ServerCredentials, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import * as automation from "@pulumi/pulumi/automation/server.js";
import language from "@pulumi/pulumi/proto/language_grpc_pb.js";
import { EnvironmentError, InputError } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { deployExperiment } from "../../../stacks/program.ts";
import type { TransferOptions } from "../../../stacks/restore/transfer-progress.ts";
import { type ErrorHandler, uncaughtErrorEvents, withUncaughtErrors } from "../../../stacks/uncaught-errors.ts";

/** The Automation API class that runs a function as a Pulumi program. It is missing from the type declarations. */
const { LanguageServer } = automation as unknown as {
  readonly LanguageServer: new (program: PulumiFn) => { run(call: unknown, respond: unknown): Promise<void> };
};

/** A language server whose program does not fail on the uncaught errors of another stack's program. */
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

/**
 * Serves the Pulumi program from this process, using the experiment that is already loaded. A separate process would
 * have to load all modules and files again. The program deploys only the network, because the CLI starts runs itself.
 *
 * @param start Runs pulumi with the given arguments, which connect it to the program
 * @throws the program's original InputError or EnvironmentError, which has more detail than pulumi's message
 */
export async function withInlineProgram<Result>(
  loaded: LoadedExperiment,
  start: (options: readonly string[]) => Promise<Result>,
  options?: TransferOptions,
): Promise<Result> {
  const ended = new AbortController();
  const transfer = options && { ...options, signal: AbortSignal.any([options.signal, ended.signal]) };
  let programError: InputError | EnvironmentError | undefined;
  const program = async () =>
    await deployExperiment(loaded, { transfer }).catch((error: unknown) => {
      if (error instanceof InputError || error instanceof EnvironmentError) programError = error;
      throw error;
    });
  const server = new Server();
  server.addService(
    language.LanguageRuntimeService,
    new IsolatedServer(program) as unknown as UntypedServiceImplementation,
  );
  const port = await new Promise<number>((resolve, reject) => {
    const bound = (error: Error | null, port: number) => (error === null ? resolve(port) : reject(error));
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), bound);
  });
  try {
    return await start([`--client=127.0.0.1:${port}`, "--exec-kind", "auto.inline"]);
  } catch (error) {
    throw programError ?? error;
  } finally {
    ended.abort();
    server.forceShutdown();
  }
}
