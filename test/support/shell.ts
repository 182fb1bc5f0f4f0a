import { readFile } from "node:fs/promises";
import { expect } from "vitest";
import { execute } from "./cli.ts";

/** Runs a script that must succeed, and returns its standard output. */
export type Shell = (script: string) => Promise<string>;

/** Destroys and removes the selected Pulumi stack, if the shell has got that far. */
export const removeStack = '[ -z "$PULUMI_BACKEND_URL" ] || pulumi destroy --skip-preview --remove';

/**
 * Returns a shell for the commands of a page. Later scripts keep the variables and the working directory of earlier
 * ones, and Pulumi's questions are confirmed.
 *
 * @param stateFile Where the variables are stored between the scripts
 */
export function openShell(folder: string, stateFile: string, variables: NodeJS.ProcessEnv): Shell {
  const env: NodeJS.ProcessEnv = { ...variables, PWD: folder, PULUMI_SKIP_CONFIRMATIONS: "true" };
  return async (script) => {
    // `set -e` ignores a failure inside a list such as `a && b`, so the status of each line is checked.
    const lines = script.trim().replaceAll(/(?<!\\)$/gm, " || exit");
    const options = { cwd: env.PWD ?? folder, env };
    const { code, stdout, stderr } = await execute("bash", ["-c", `${lines}\nenv -0 > ${stateFile}`], options);
    expect(code, `${script}${(stdout + stderr).slice(-6_000)}`).toBe(0);
    for (const entry of (await readFile(stateFile, "utf8")).split("\0").filter(Boolean))
      env[entry.slice(0, entry.indexOf("="))] = entry.slice(entry.indexOf("=") + 1);
    return stdout;
  };
}
