/**
 * Pulumi reports an error in `apply` as an unhandled rejection, which is a process-wide event. This module delivers it
 * to the program that caused it, so that it does not fail other programs in the same process.
 */
import { AsyncLocalStorage } from "node:async_hooks";

export type ErrorHandler = (error: unknown) => void;

export const uncaughtErrorEvents = ["uncaughtException", "unhandledRejection"] as const;

const owner = new AsyncLocalStorage<ErrorHandler>();
const active = new Set<ErrorHandler>();

/** An error without an owner fails every program, so that it is not lost. */
function dispatch(error: unknown): void {
  const handler = owner.getStore();
  for (const one of handler === undefined ? active : [handler]) one(error);
}

/** Runs a program, and passes the uncaught errors of its asynchronous work to `handler`. */
export async function withUncaughtErrors<Result>(
  handler: ErrorHandler,
  program: () => Promise<Result>,
): Promise<Result> {
  if (active.size === 0) for (const event of uncaughtErrorEvents) process.on(event, dispatch);
  active.add(handler);
  try {
    return await owner.run(handler, program);
  } finally {
    active.delete(handler);
    if (active.size === 0) for (const event of uncaughtErrorEvents) process.off(event, dispatch);
  }
}
