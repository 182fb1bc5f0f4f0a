/**
 * A stack that a command must destroy before it exits has the setting `slotOf`, which names the experiment's own stack. The
 * command holds a lock of that name. A marked stack whose lock is free was therefore left behind.
 */

import { join } from "node:path";
import { InputError } from "../../../schema/errors.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { withLock } from "../../../toolchain/lock.ts";
import { openStack } from "../../network/pulumi/find-stack.ts";
import { configuredStacks, storedSettings } from "../../network/pulumi/stack-file.ts";
import type { Session } from "../../session.ts";

class SlotsInUse extends InputError {}

/**
 * Runs `body` as the only command that uses the slots of these stacks.
 *
 * @throws InputError if another command is using them
 */
export async function withSlotLocks<Result>(stacks: readonly string[], body: () => Promise<Result>): Promise<Result> {
  const [stack, ...others] = new Set(stacks);
  if (stack === undefined) return await body();
  const onWait = (holder: string): never => {
    const fix = "Wait for it to finish, or add `--set name=<another>`.";
    throw new SlotsInUse([{ at: "name", path: "", rule: `the stack ${stack} is in use by ${holder}.`, fix }]);
  };
  const path = join(OrreryHome.fromEnvironment().root, "slots", stack);
  return await withLock(path, () => withSlotLocks(others, body), { onWait });
}

export interface TemporaryStack {
  readonly name: string;
  readonly slotOf: string;
}

/** @throws InputError if a running command is going to destroy the stack */
export async function requireNoSlotUser(stack: string): Promise<void> {
  const { slotOf } = await storedSettings(stack);
  if (slotOf !== undefined) await withSlotLocks([slotOf], async () => undefined);
}

/**
 * Lists the marked stacks of this project and ORRERY_HOME, including those that are in use. It omits a stack that the user has
 * since deployed with plain `pulumi up`.
 *
 * @param owners If present, only the slots of these stacks are listed
 */
export async function temporaryStacks(session: Session, owners?: readonly string[]): Promise<TemporaryStack[]> {
  const found: TemporaryStack[] = [];
  for (const name of await configuredStacks("slotOf")) {
    const { slotOf } = await storedSettings(name);
    if (slotOf === undefined || owners?.includes(slotOf) === false) continue;
    const stack = await openStack(name, session);
    if (stack === undefined) continue;
    if (!(await stack.wasDeployedByHand())) found.push({ name, slotOf });
    // The owner is about to use the stack, and would otherwise treat its network as temporary.
    else if (owners !== undefined) await stack.configure({ slotOf: undefined });
  }
  return found;
}

/** Lists the marked stacks whose command has ended. */
export async function abandonedStacks(session: Session): Promise<TemporaryStack[]> {
  const found: TemporaryStack[] = [];
  for (const stack of await temporaryStacks(session)) {
    try {
      await withSlotLocks([stack.slotOf], async () => found.push(stack));
    } catch (error) {
      if (!(error instanceof SlotsInUse)) throw error;
    }
  }
  return found;
}

/** Destroys a marked stack. The caller holds its lock. */
export async function destroyTemporaryStack({ name, slotOf }: TemporaryStack, session: Session): Promise<void> {
  // The user may have taken the stack over since it was listed.
  if ((await storedSettings(name)).slotOf !== slotOf) return;
  const stack = await openStack(name, session);
  if (stack === undefined) return;
  await stack.destroy(session.signals);
  // The experiment's own stack keeps its target options and images.
  await (name === slotOf ? stack.configure({ run: undefined, slotOf: undefined }) : stack.remove());
}
