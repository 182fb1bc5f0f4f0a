import { Command, InvalidArgumentError } from "commander";

/** Parses a repeatable option that accepts comma-separated values. */
export const parseListOption = (text: string, before: readonly string[] = []): string[] => [
  ...before,
  ...text.split(","),
];

/** Parses an option that must be a positive integer. */
export function parsePositiveInteger(text: string): number {
  const value = Number(text);
  if (!Number.isInteger(value) || value < 1) {
    throw new InvalidArgumentError("Expected a positive integer.");
  }
  return value;
}

/**
 * Returns a parser that collects a repeatable `key=value` option into a record.
 *
 * @param errorMessage The error for a value that is not a pair, including the expected format
 */
export const createPairParser =
  (errorMessage: string) =>
  (text: string, before: Readonly<Record<string, string>> = {}): Record<string, string> => {
    const [, key, value] = /^([^=]+)=(.+)$/s.exec(text) ?? [];
    if (key === undefined || value === undefined) throw new InvalidArgumentError(errorMessage);
    return { ...before, [key]: value };
  };

/**
 * A command whose options accept `key=value` pairs. Several pairs may follow one flag, and the first word that is not a
 * pair is a positional argument: `--image kv=a driver=b file.yaml`.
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
