import { spawn } from "node:child_process";
import { mkdtemp, open, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { EngineEvent } from "@pulumi/pulumi/automation/index.js";
import { RunFailure } from "../../schema/errors.ts";
import { pulumiFolder } from "./project.ts";

/** Settings of the pulumi command. */
export interface PulumiSettings {
  /** The variables that `orrery env` prints. */
  readonly env: Readonly<Record<string, string>>;
  /** The Kubernetes plugin in a few words. */
  readonly pluginText: string;
}

/** A pulumi command that ended in error. */
export class PulumiFailure extends Error {
  /** All that it printed. Errors of a preview are on standard error, those of an update on standard output. */
  readonly output: string;

  constructor(args: readonly string[], output: string) {
    super(output.trim() || `pulumi ${args.join(" ")} failed`);
    this.name = "PulumiFailure";
    this.output = output;
  }
}

interface PulumiOptions {
  /** Interrupts it: it ends once it has written its state. */
  readonly signal?: AbortSignal;
  /** Text for its standard input. */
  readonly input?: string;
  /** Is told what the engine does; for operations on a stack. */
  readonly onEvent?: (event: EngineEvent) => void;
}

/**
 * Runs the pulumi of PATH in the project. Pulumi's own library would load its language runtime with a TypeScript compiler
 * first, and ask for outputs and history after each operation.
 *
 * @returns what it prints on standard output
 * @throws PulumiFailure when it ends in error
 */
export async function runPulumi(
  { env }: Pick<PulumiSettings, "env">,
  args: readonly string[],
  { onEvent, ...options }: PulumiOptions = {},
): Promise<string> {
  if (onEvent === undefined) return await start(env, args, options);
  const folder = await mkdtemp(join(tmpdir(), "orrery-pulumi-"));
  const file = join(folder, "events");
  const ended = new AbortController();
  const reading = readEvents(file, onEvent, ended.signal);
  try {
    return await start(env, [...args, "--event-log", file], options);
  } finally {
    ended.abort();
    await reading;
    await rm(folder, { recursive: true });
  }
}

async function start(
  env: PulumiSettings["env"],
  args: readonly string[],
  { signal, input = "" }: PulumiOptions,
): Promise<string> {
  // A closed terminal would end pulumi at once, with its state locked; it is told to stop as on other interrupts instead.
  const child = spawn("sh", ["-c", 'trap "" HUP; exec pulumi "$@"', "pulumi", ...args, "--non-interactive"], {
    cwd: await pulumiFolder(),
    env: { ...process.env, ...env, PULUMI_DEBUG_COMMANDS: "true" }, // allows --event-log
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
  child.stdin.on("error", () => {}); // it may end without reading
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

/** Tells of the events that are written to a file, one a line, until its writer has ended. */
async function readEvents(file: string, onEvent: (event: EngineEvent) => void, ended: AbortSignal): Promise<void> {
  const log = await open(file, "a+");
  let rest = Buffer.alloc(0);
  for (let isLast = false; !isLast; ) {
    await delay(100, undefined, { signal: ended }).catch(() => undefined); // ended: the rest is there
    isLast = ended.aborted;
    rest = Buffer.concat([rest, await log.readFile()]);
    const end = rest.lastIndexOf("\n") + 1;
    const lines = rest.toString("utf8", 0, end).split("\n").filter(Boolean);
    rest = rest.subarray(end);
    for (const line of lines) onEvent(JSON.parse(line));
  }
  await log.close();
}
