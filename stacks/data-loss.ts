import { dataLossProblems } from "../components/kubernetes/stored-data.ts";
import { InputError } from "../schema/errors.ts";
import type { DataChange } from "../schema/results/preview.ts";

/**
 * Rejects an update that would lose stored data. Both the CLI and the Pulumi program call this function.
 *
 * @param options `override` is the flag or command that the error suggests; `at` is the experiment file
 * @returns true if data will be lost, which requires `isAllowed`
 * @throws InputError that lists every field whose change would lose data
 */
export function refuseDataLoss(
  changes: readonly DataChange[],
  { override, isAllowed, ...file }: { readonly override: string; readonly isAllowed?: boolean; readonly at?: string },
): boolean {
  const problems = dataLossProblems(changes, override).map((problem) => ({ ...file, ...problem }));
  if (problems.length > 0 && !isAllowed) throw new InputError(problems);
  return problems.length > 0;
}
