import { serveProgram } from "../../../pulumi-internals/language-server.ts";
import { EnvironmentError, InputError } from "../../../schema/errors.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { deployExperiment } from "../../../stacks/program.ts";
import type { TransferOptions } from "../../../stacks/restore/transfer-progress.ts";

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
  const server = await serveProgram(program);
  try {
    return await start([`--client=${server.address}`, "--exec-kind", "auto.inline"]);
  } catch (error) {
    throw programError ?? error;
  } finally {
    ended.abort();
    server.close();
  }
}
