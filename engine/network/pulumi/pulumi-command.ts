import { spawn } from "node:child_process";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import { RunFailure } from "../../../schema/errors.ts";
import { limitShortCommands } from "./process-limit.ts";
import { pulumiFolder } from "./project.ts";

/** Settings of the pulumi command. */
export interface PulumiSettings {
  /** The variables that `orrery env` prints. */
  readonly env: Readonly<Record<string, string>>;
  /** A short description of the Kubernetes plugin. */
  readonly pluginText: string;
  /** The folder of the Pulumi project, if it is not the project of the experiments. */
  readonly folder?: string;
}

/** Thrown when a pulumi command fails. */
export class PulumiFailure extends Error {
  /** The combined output. Pulumi prints preview errors to standard error and update errors to standard output. */
  readonly output: string;

  constructor(args: readonly string[], output: string) {
    super(output.trim() || `pulumi ${args.join(" ")} failed`);
    this.name = "PulumiFailure";
    this.output = output;
  }
}

export interface PulumiOptions {
  /** Interrupts pulumi, which exits after it has saved its state. */
  readonly signal?: AbortSignal;
  /** The text for pulumi's standard input. */
  readonly input?: string;
  /** Called with each engine event. Only stack operations emit events. */
  readonly onEvent?: (event: EngineEvent) => void;
}

/**
 * Runs the `pulumi` executable from PATH in the project. The Automation API is avoided, because it first loads a
 * language runtime with a TypeScript compiler, and fetches outputs and history after each operation.
 *
 * @returns pulumi's standard output
 * @throws PulumiFailure if the command fails
 */
export async function runPulumi(
  settings: Pick<PulumiSettings, "env" | "folder">,
  args: readonly string[],
  { onEvent, ...options }: PulumiOptions = {},
): Promise<string> {
  if (onEvent === undefined) return await limitShortCommands(() => spawnPulumi(settings, args, options));
  const folder = await mkdtemp(join(tmpdir(), "orrery-pulumi-"));
  const file = join(folder, "events");
  const ended = new AbortController();
  const reading = readEvents(file, onEvent, ended.signal);
  try {
    return await spawnPulumi(settings, [...args, "--event-log", file], options);
  } finally {
    ended.abort();
    await reading;
    await rm(folder, { recursive: true });
  }
}

async function spawnPulumi(
  { env, folder }: Pick<PulumiSettings, "env" | "folder">,
  args: readonly string[],
  { signal, input = "" }: PulumiOptions,
): Promise<string> {
  // Ignore SIGHUP: closing the terminal would kill pulumi and leave its state locked. It receives SIGINT instead, as
  // for other interrupts.
  const child = spawn("sh", ["-c", 'trap "" HUP; exec pulumi "$@"', "pulumi", ...args, "--non-interactive"], {
    cwd: folder ?? (await pulumiFolder()),
    env: { ...process.env, ...env, PULUMI_DEBUG_COMMANDS: "true" }, // Debug commands must be enabled for `--event-log`.
  });
  const interrupt = () => child.kill("SIGINT");
  signal?.addEventListener("abort", interrupt);
  const printed = { stdout: "", all: "" };
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    printed.stdout += text;
    printed.all += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    printed.all += text;
  });
  child.stdin.on("error", () => {}); // Pulumi may exit without reading its input.
  child.stdin.end(input);
  const { code, killedBy } = await new Promise<{ code: number | null; killedBy: string | null }>((resolve, reject) =>
    child.on("error", reject).on("close", (code, killedBy) => resolve({ code, killedBy })),
  );
  signal?.removeEventListener("abort", interrupt);
  if (killedBy !== null && signal?.aborted !== true) {
    throw new RunFailure(
      `pulumi was killed by ${killedBy}, possibly because the machine ran out of memory. Run the same command to resume.`,
    );
  }
  if (code !== 0) throw new PulumiFailure(args, printed.all);
  return printed.stdout;
}

/**
 * Tails the event log, which has one JSON event per line, and calls `onEvent` for each event until `ended` is aborted.
 */
async function readEvents(file: string, onEvent: (event: EngineEvent) => void, ended: AbortSignal): Promise<void> {
  const log = await open(file, "a+");
  let rest = Buffer.alloc(0);
  for (let isLast = false; !isLast;) {
    // After an abort, the file is read one last time.
    await delay(100, undefined, { signal: ended }).catch(() => undefined);
    isLast = ended.aborted;
    rest = Buffer.concat([rest, await log.readFile()]);
    const end = rest.lastIndexOf("\n") + 1;
    const lines = rest.toString("utf8", 0, end).split("\n").filter(Boolean);
    rest = rest.subarray(end);
    for (const line of lines) onEvent(JSON.parse(line));
  }
  await log.close();
}
