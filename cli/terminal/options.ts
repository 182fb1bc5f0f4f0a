import { Command, InvalidArgumentError } from "commander";

/** An option that may be repeated, and takes several values with commas between. */
export const listed = (text: string, before: readonly string[] = []): string[] => [...before, ...text.split(",")];

/** An option that is a whole number from 1. */
export function wholeNumber(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) {
    throw new InvalidArgumentError("Expected a positive integer.");
  }
  return value;
}

/**
 * An option of pairs that may be repeated: their second halves by the first.
 *
 * @param misfit Says what is wrong with a text that is no pair, and how one is written
 */
export const pairs =
  (misfit: string) =>
  (text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> => {
    const [, key, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (key === undefined || value === undefined) throw new InvalidArgumentError(misfit);
    return { ...before, [key]: value };
  };

/**
 * A command with options that take pairs. Several pairs may follow one option; what is no pair is an argument again:
 * `--image kv=a driver=b file.yaml`.
 */
export class PairsCommand extends Command {
  readonly #flags: readonly string[];
  constructor(name: string | undefined, flags: readonly string[]) {
    super(name);
    this.#flags = flags;
  }

  override parseOptions(given: string[]): ReturnType<Command["parseOptions"]> {
    let flag: string | undefined;
    const repeatedFlags = given.flatMap((text, index) => {
      if (text.startsWith("-")) {
        flag = this.#flags.find((one) => text === one || text.startsWith(`${one}=`));
        return [text];
      }
      const isValue = given[index - 1] === flag;
      if (!isValue && !/^[\w-]+=/.test(text)) flag = undefined;
      return flag === undefined || isValue ? [text] : [flag, text];
    });
    return super.parseOptions(repeatedFlags);
  }
}
