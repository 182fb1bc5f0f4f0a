import { findExperiment } from "../../engine/network/pulumi/find-stack.ts";
import { chooseTarget } from "../../engine/run/prepare/target.ts";
import { RunFailure } from "../../schema/errors.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import { runningCluster } from "../../targets/registry.ts";
import { KvClient } from "../kv/client.ts";
import { commandNames, executeKvCommand, helpText } from "../kv/commands.ts";
import { readCommands } from "../kv/prompt.ts";
import { DeployedStore } from "../kv/store.ts";
import { wrapHelp } from "../terminal/help.ts";
import { type CommonOptions, deployedArgumentHelp, deployedCommand, openSession } from "../terminal/session.ts";

/**
 * How long to retry a request that no member accepts: `waits` applies to foreground commands and `later` to background
 * commands.
 */
const retryMs = { waits: 5_000, later: 120_000 };

/**
 * `orrery kv <experiment> [command...]`: reads and writes the keys of a deployed store, from arguments or at an
 * interactive prompt.
 */
export const command = deployedCommand()
  .argument("<experiment>", deployedArgumentHelp)
  .argument("[command...]", "command to run; if omitted, commands are read from standard input")
  .addHelpText("after", `\nCommands:\n${wrapHelp(helpText())}`)
  .action(async (experiment: string, words: string[], options: CommonOptions) => {
    const { console, signals } = openSession(options);
    const { name, options: known } = await findExperiment(experiment, options);
    const { name: target, settings } = await chooseTarget(known);
    const config = kubeConfigOf(await runningCluster(target, settings));
    const pods = await DeployedStore.find(config, name);
    const store = { client: new KvClient(() => pods.members()), pods };
    try {
      if (words.length > 0) {
        const { text, data } = await executeKvCommand(store, words, {
          signal: signals.command,
          retryMs: retryMs.waits,
          tell: console.info,
        });
        console.result(text, data);
        return;
      }
      const { stdin: input, stdout: output, stderr: errors } = process;
      const terminal = input.isTTY && output.isTTY;
      if (terminal) console.info(`${pods.namespace}; \`help\` lists the commands, Ctrl-D exits`);
      const failed = await readCommands(
        { input, output, errors, terminal, words: commandNames, signal: signals.command },
        async (command, { waits, ...call }) => {
          const { text, data } = await executeKvCommand(store, command, {
            ...call,
            retryMs: waits ? retryMs.waits : retryMs.later,
          });
          return options.json === true ? JSON.stringify(data) : text;
        },
      );
      if (failed > 0 && !terminal) throw new RunFailure(`${failed} of the commands failed`);
    } finally {
      await pods.close();
    }
  });
