import type { Readable, Writable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";

/** A command from a page in docs/, and the output lines that the page shows for it. */
export interface DocumentedCommand {
  readonly command: string;
  readonly outputLines: readonly string[];
}

/**
 * Returns the terminal sessions in a section of a docs page. A session is a code block with commands after `prompt`.
 *
 * @throws Error if the section has no session
 */
export function documentedSessions(page: string, section: string, prompt: "$" | "kv>"): DocumentedCommand[][] {
  const text = page.split(/^## /m).find((part) => part.startsWith(section)) ?? "";
  const sessions = [...text.matchAll(/^```\n(.*?)^```$/gms)]
    .map(([, block = ""]) =>
      block
        .split(/^(?=\$ |kv> )/m)
        .filter((part) => part.startsWith(`${prompt} `))
        .map((part) =>
          part
            .trimEnd()
            .slice(prompt.length + 1)
            .split("\n"),
        )
        .map(([command = "", ...outputLines]) => ({ command, outputLines })),
    )
    .filter((session) => session.length > 0);
  if (sessions.length === 0) throw new Error(`section "${section}" shows no command after ${prompt}`);
  return sessions;
}

const limitMs = 60_000;

/**
 * Types the commands of a session, each after the previous command has printed the documented output.
 *
 * @param normalize Removes the parts of a line that differ between runs.
 * @throws Error if a command prints unexpected or incomplete output
 */
export async function replaySession(
  session: readonly DocumentedCommand[],
  program: { readonly input: Writable; readonly outputs: readonly Readable[] },
  normalize: (line: string) => string,
): Promise<void> {
  let printed = "";
  for (const output of program.outputs) {
    output.setEncoding("utf8").on("data", (text: string) => {
      printed += text;
    });
  }
  const normalizedSet = (lines: readonly string[]): Set<string> => new Set(lines.map(normalize));
  const actual = () => normalizedSet(printed.split("\n").slice(0, -1)); // The last line may be incomplete.
  for (const { command, outputLines } of session) {
    const expected = normalizedSet(outputLines);
    const isComplete = () => [...expected].every((line) => actual().has(line));
    program.input.write(`${command}\n`);
    for (const endMs = Date.now() + limitMs; !isComplete() && Date.now() < endMs;) await sleep(25);
    expect(actual(), `${command}\n${printed}`).toEqual(expected);
    printed = "";
  }
}
