import { EnvironmentError } from "../../schema/errors.ts";
import { confirm } from "../terminal/confirm.ts";
import type { CommandSession, CommonOptions } from "../terminal/session.ts";

/** The options that `orrery eks up` and `orrery eks down` share. */
export interface EksOptions extends CommonOptions {
  readonly stack: string;
  readonly yes?: boolean;
}

/**
 * Asks the user to approve a change in AWS, unless `--yes` is set.
 *
 * @throws EnvironmentError if the user declines or cannot be asked
 */
export async function requireApproval(question: string, { yes }: EksOptions, session: CommandSession): Promise<void> {
  const answer = yes === true || (await confirm(question, session));
  if (answer === true) return;
  const reason = answer === undefined ? "there is no terminal to ask for approval" : "you declined";
  throw new EnvironmentError(`Nothing was changed in AWS, because ${reason}.`, "To approve in advance, add --yes.");
}
