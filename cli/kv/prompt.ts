import { clearLine, createInterface, cursorTo } from "node:readline";
import type { Readable, Writable } from "node:stream";

export interface PromptOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly errors: Writable;
  /** True if the input is an interactive terminal, and false if it is a script. */
  readonly terminal: boolean;
  /** The command names for tab completion. */
  readonly words: readonly string[];
  /** Cancels all running commands. */
  readonly signal: AbortSignal;
}

/** Executes a command and returns the text to print. */
type CommandExecutor = (
  words: readonly string[],
  call: {
    readonly signal: AbortSignal;
    /** Prints a progress message. */
    readonly tell: (text: string) => void;
    /** False for a background command. */
    readonly waits: boolean;
  },
) => Promise<string>;

/**
 * Reads commands line by line until `exit` or the end of the input. A failed command prints an error, and reading
 * continues. Ctrl-C cancels the running command or clears the line. A command that ends with `&` runs in the background
 * and is awaited on exit.
 *
 * @returns the number of commands that failed
 */
export async function readCommands(
  { input, output, errors, terminal, words, signal }: PromptOptions,
  execute: CommandExecutor,
): Promise<number> {
  const lines = createInterface({
    input,
    terminal,
    prompt: "kv> ",
    ...(terminal ? { output } : {}),
    completer: (line: string) => [words.filter((word) => word.startsWith(line)).map((word) => `${word} `), line],
  });
  let isClosed = false;
  let failed = 0;
  let current: AbortController | undefined; // Cancels the foreground command.
  /** Redraws the prompt and the partially typed line. */
  const show = (): void => {
    if (terminal && !isClosed) lines.prompt(true);
  };
  const print = (stream: Writable, text: string): void => {
    if (terminal) {
      cursorTo(output, 0);
      clearLine(output, 0);
    }
    stream.write(`${text}\n`);
    if (current === undefined) show();
  };
  const run = async (command: readonly string[], waits: boolean): Promise<void> => {
    const interrupt = new AbortController();
    const about = waits ? "" : `${command.join(" ")}: `;
    const tell = (text: string): void => print(errors, about + text);
    if (waits) current = interrupt;
    try {
      const call = { signal: AbortSignal.any([signal, interrupt.signal]), tell, waits };
      print(output, about + (await execute(command, call)));
    } catch (error) {
      failed += 1;
      tell(interrupt.signal.aborted ? "canceled" : error instanceof Error ? error.message : String(error));
    }
    if (waits) current = undefined;
  };
  lines.once("close", () => {
    isClosed = true;
  });
  lines.on("SIGINT", () => {
    if (current !== undefined) return current.abort();
    output.write("^C\n");
    // Ctrl-E followed by Ctrl-U clears the line.
    for (const name of ["e", "u"]) lines.write(null, { ctrl: true, name });
  });

  const backgroundCommands: Promise<void>[] = [];
  show();
  for await (const line of lines) {
    const command = splitArguments(line);
    if (command[0] === "exit") break;
    if (command.at(-1) === "&") backgroundCommands.push(run(command.slice(0, -1), false));
    else if (command.length > 0) await run(command, true);
    show();
  }
  // Like a shell, print "exit" to end the line, because the cursor may still be after the prompt.
  if (terminal) output.write("exit\n");
  await Promise.all(backgroundCommands);
  return failed;
}

/** Splits a line at whitespace. Quoted text stays together. */
const splitArguments = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(
    ([, ...found]) => found.find((text) => text !== undefined) ?? "",
  );
