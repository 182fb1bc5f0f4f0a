import { createInterface } from "node:readline/promises";
import type { CommandSession } from "./session.ts";

/** Asks a yes-or-no question. Without a terminal it returns undefined, so scripts must pass `--yes`. */
export async function confirm(question: string, { console, signals }: CommandSession): Promise<boolean | undefined> {
  if (!process.stdin.isTTY || !console.terminal) return undefined;
  console.settle();
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test(await prompt.question(`${question} [y/N] `, { signal: signals.command }));
  } finally {
    prompt.close();
  }
}
