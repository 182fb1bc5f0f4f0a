import { chmod, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";

/** The output and exit code of a command, as stored in `test/fixtures/<tool>/answers.json`. */
export interface CommandOutput {
  /** The origin of the response: `documentation: ...` or `recorded: <version of the tool>`. */
  readonly source: string;
  readonly args: readonly string[];
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The responses of a fake tool to a matching command line. They are returned in order, and the last one repeats. */
export interface Script {
  /** A shell pattern that must match the entire command line, such as `profile list *`. */
  readonly pattern: string;
  readonly answers: readonly Pick<CommandOutput, "code" | "stdout" | "stderr">[];
}

/**
 * Writes an executable that replays scripted responses and records its arguments. A command line that matches no script
 * exits with code 64, so unexpected calls are noticed.
 *
 * @returns a function that lists the command lines recorded so far
 */
export async function fakeTool(
  folder: string,
  program: string,
  scripts: readonly Script[],
): Promise<() => Promise<string[]>> {
  const data = join(folder, `${program}.data`);
  await mkdir(data, { recursive: true });
  const cases: string[] = [];
  for (const [index, { pattern, answers }] of scripts.entries()) {
    for (const [turn, answer] of answers.entries()) {
      const file = join(data, `${index}.${turn + 1}`);
      await writeFile(`${file}.stdout`, answer.stdout);
      await writeFile(`${file}.stderr`, answer.stderr);
      await writeFile(`${file}.code`, String(answer.code));
    }
    cases.push(`${pattern.replaceAll(" ", "\\ ")}) answer ${index} ${answers.length} ;;`);
  }
  await writeFile(join(data, "calls"), "");
  await writeFile(join(folder, program), shellProgram(program, data, cases));
  await chmod(join(folder, program), 0o755);
  return async () => (await readFile(join(data, "calls"), "utf8")).split("\n").filter((line) => line !== "");
}

const shellProgram = (program: string, data: string, cases: readonly string[]): string => `#!/bin/sh
answer() {
  echo x >> "${data}/$1.turns"
  turn=$(wc -l < "${data}/$1.turns")
  [ "$turn" -le "$2" ] || turn=$2
  turn=$((turn))
  cat "${data}/$1.$turn.stdout"
  cat "${data}/$1.$turn.stderr" >&2
  exit "$(cat "${data}/$1.$turn.code")"
}
echo "$*" >> "${data}/calls"
case "$*" in
${cases.join("\n")}
esac
echo "${program}: unexpected arguments: $*" >&2
exit 64
`;
