import { clearLine, createInterface, cursorTo } from "node:readline";
import type { Readable, Writable } from "node:stream";

export interface PromptOptions {
  readonly input: Readable;
  readonly output: Writable;
  readonly errors: Writable;
  /** A person types; otherwise the lines are those of a script. */
  readonly terminal: boolean;
  /** Words that the tab key completes. */
  readonly words: readonly string[];
  /** Ends everything that is under way. */
  readonly signal: AbortSignal;
}

/** Carries out a command, and answers what there is to print. */
type CarryOut = (
  words: readonly string[],
  call: {
    readonly signal: AbortSignal;
    /** Prints how it gets on. */
    readonly tell: (text: string) => void;
    /** False for a command that nobody waits for. */
    readonly waits: boolean;
  },
) => Promise<string>;

/**
 * Reads commands line by line until `exit` or the end of the input. What fails gives an error and ends nothing. Ctrl-C ends
 * the command that is under way, or clears the line. A command with `&` behind it is not waited for until the end.
 *
 * @returns how many commands failed
 */
export async function readCommands(
  { input, output, errors, terminal, words, signal }: PromptOptions,
  carryOut: CarryOut,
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
  let current: AbortController | undefined; // interrupts the command that is waited for
  /** Shows the prompt, with what is being typed. */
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
      print(output, about + (await carryOut(command, call)));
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
    for (const name of ["e", "u"]) lines.write(null, { ctrl: true, name }); // clears the line
  });

  const notWaitedFor: Promise<void>[] = [];
  show();
  for await (const line of lines) {
    const command = wordsOf(line);
    if (command[0] === "exit") break;
    if (command.at(-1) === "&") notWaitedFor.push(run(command.slice(0, -1), false));
    else if (command.length > 0) await run(command, true);
    show();
  }
  if (terminal) output.write("exit\n"); // as shells do: the cursor may be behind the prompt
  await Promise.all(notWaitedFor);
  return failed;
}

/** Words between blanks; quotes hold blanks together. */
const wordsOf = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|'([^']*)'|(\S+)/g)].map(
    ([, ...found]) => found.find((text) => text !== undefined) ?? "",
  );
