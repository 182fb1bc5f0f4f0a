/** The stacks that one command has locked. The lock of a killed command is free at once. */

import { join } from "node:path";
import { InputError, RunFailure } from "../../schema/errors.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { takeLock } from "../../toolchain/lock.ts";
import { storedSettings } from "./pulumi/stack-file.ts";

/** Thrown if one of the two commands is a study or has a temporary network, because another name solves that conflict. */
export class StackInUse extends InputError {}

export class StackLocks {
  readonly #held = new Map<string, Promise<() => Promise<void>>>();

  /**
   * Locks a stack, unless this command already has.
   *
   * @throws StackInUse or RunFailure if another command has
   */
  async take(stack: string, { isStudy = false } = {}): Promise<void> {
    const taken = this.#held.get(stack) ?? lockStack(stack, isStudy);
    this.#held.set(stack, taken);
    await taken.catch((error: unknown) => {
      this.#held.delete(stack);
      throw error;
    });
  }

  async release(): Promise<void> {
    const held = [...this.#held.values()];
    this.#held.clear();
    for (const unlock of held) await (await unlock)();
  }
}

/** Runs a command, and then releases the locks that it has taken. */
export async function withStackLocks<Result>(body: (locks: StackLocks) => Promise<Result>): Promise<Result> {
  const locks = new StackLocks();
  return await body(locks).finally(() => locks.release());
}

async function lockStack(stack: string, isStudy: boolean): Promise<() => Promise<void>> {
  const home = OrreryHome.fromEnvironment();
  await home.prepare();
  const { slotOf } = await storedSettings(stack);
  const fix = "Wait for it to finish, or add `--set name=<another>`.";
  const refuse = (holder: string) =>
    isStudy || slotOf !== undefined
      ? new StackInUse([{ at: "name", path: "", rule: `the stack ${stack} is in use by ${holder}.`, fix }])
      : new RunFailure(`The stack ${stack} is locked by ${holder}. Wait for it to finish.`);
  return await takeLock(join(home.root, "slots", stack), { refuse });
}
