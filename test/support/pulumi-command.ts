import { z } from "zod";
import { type ExecOptions, run } from "../../toolchain/exec.ts";

export type PulumiCommand = (...args: string[]) => Promise<string>;

/**
 * Returns a function that runs `pulumi` on a stack.
 *
 * @param variables The output of `orrery env --json`
 */
export function pulumiCommand(
  stack: string,
  variables: string,
  kubeconfig: string,
  options: ExecOptions,
): PulumiCommand {
  const env = {
    ...options.env,
    ...z.record(z.string(), z.string()).parse(JSON.parse(variables)),
    KUBECONFIG: kubeconfig,
  };
  return (...args) => run("pulumi", [...args, "--stack", stack, "--non-interactive"], { ...options, env });
}
