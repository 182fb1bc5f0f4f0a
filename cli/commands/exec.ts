import { PassThrough } from "node:stream";
import { text } from "node:stream/consumers";
import {
  listDeployedPods,
  type PodOptions,
  podAddress,
  selectContainer,
  selectPod,
} from "../../engine/network/cluster/deployed-pods.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { podShell } from "../../schema/run/spec.ts";
import { attachToPod, type PodStreams } from "../../targets/pod-session.ts";
import { streamClosedSignal } from "../terminal/pipes.ts";
import type { CommonOptions } from "../terminal/session.ts";
import { deployedCommand, experimentOption, openSession } from "../terminal/session.ts";

interface ExecOptions extends PodOptions, CommonOptions {
  readonly container?: string | true;
}

/** `orrery exec <member> [-- command]`: runs a shell or a command in a member's pod, and exits with its exit code. */
export const command = deployedCommand()
  .argument("<member>", "the member's pod, such as member-0")
  .argument("[command...]", "command and arguments, after -- (default: a shell)")
  .option(...experimentOption)
  .option("--container [name]", "run a program of the member's own image, by default in its first container")
  .action(async (member: string, words: string[], options: ExecOptions) => {
    const { console, signals } = openSession(options);
    const { config, pods } = await listDeployedPods(options);
    const pod = selectPod(pods, member);
    const container = selectContainer(pod, options.container ?? podShell.container);
    const program = { container, command: commandLine(container, words) };
    if (words.length === 0 && isInteractive()) {
      const mounts = pod.spec?.containers.find(({ name }) => name === container)?.volumeMounts ?? [];
      console.info(
        `volumes: ${mounts.map(({ mountPath }) => mountPath).join(", ") || "none"}; Ctrl-D leaves the shell`,
      );
    }
    const attach: Attach = (streams) =>
      attachToPod(config, podAddress(pod), program, { ...streams, needsAllOutput: true });
    try {
      const result = await (options.json === true ? collectOutput : streamOutput)(attach, signals.command);
      console.result("", result);
      process.exitCode = result.code;
    } catch (error) {
      if (!signals.command.aborted) throw error;
      process.exitCode = exitCodes.interrupted;
    } finally {
      process.stdin.destroy(); // An open input would keep the process alive.
    }
  });

type Attach = (streams: PodStreams) => Promise<number>;

/** A terminal merges the two outputs and changes line endings, so the command gets none if either end is a pipe. */
const isInteractive = (): boolean => process.stdin.isTTY === true && process.stdout.isTTY === true;

async function streamOutput(attach: Attach, interrupt: AbortSignal) {
  const { stdin, stdout, stderr } = process;
  const tty = isInteractive();
  const closed = streamClosedSignal(stdout);
  if (tty) stdin.setRawMode(true);
  try {
    return { code: await attach({ stdin, stdout, stderr, tty, signal: AbortSignal.any([interrupt, closed]) }) };
  } catch (error) {
    if (error !== closed.reason) throw error;
    return { code: 0 }; // A reader such as `head` may stop early.
  } finally {
    if (tty) stdin.setRawMode(false);
  }
}

async function collectOutput(attach: Attach, signal: AbortSignal) {
  const outputs = { stdout: new PassThrough(), stderr: new PassThrough() };
  const ended = attach({ ...outputs, stdin: process.stdin, tty: false, signal }).finally(() => {
    for (const output of Object.values(outputs)) output.end();
  });
  const [code, stdout, stderr] = await Promise.all([ended, text(outputs.stdout), text(outputs.stderr)]);
  return { code, stdout, stderr };
}

/** In the sidecar, commands go through BusyBox's shell, which finds the applets even if the image has no links to them. */
function commandLine(container: string, words: readonly string[]): readonly string[] {
  if (container !== podShell.container) return words.length === 0 ? ["sh"] : words;
  return words.length === 0 ? podShell.command : [...podShell.command, "-c", '"$@"', "sh", ...words];
}
