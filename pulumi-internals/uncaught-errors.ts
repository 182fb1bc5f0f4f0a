/**
 * Pulumi reports an error in `apply` as an unhandled rejection, which is a process-wide event. This module delivers it
 * only to the program that caused it.
 *
 * A listener cannot do that: Node.js would consider the host's errors handled, and the host's listeners would get the
 * program's errors. The events are therefore intercepted in `process.emit`, which passes all others on unchanged.
 */
import { AsyncLocalStorage } from "node:async_hooks";

export type ErrorHandler = (error: unknown) => void;
type Emit = (this: unknown, event: string, ...args: unknown[]) => boolean;

export const uncaughtErrorEvents = ["uncaughtException", "unhandledRejection"] as const;

const owner = new AsyncLocalStorage<ErrorHandler>();
const interceptors = new WeakSet<Emit>();
/** Node.js would warn the host if one of these promises is handled later. */
const reportedPromises = new WeakSet<object>();
let isIntercepting = false;

/** Returns true if the event belongs to a program, whose handler has then received the error. */
function deliverToProgram(event: string, [subject, promise]: unknown[]): boolean {
  if (event === "rejectionHandled") return reportedPromises.has(Object(subject));
  const handler = owner.getStore();
  if (handler === undefined) return false;
  if (event === "uncaughtExceptionMonitor") return true;
  if (!uncaughtErrorEvents.some((one) => one === event)) return false;
  if (event === "unhandledRejection") reportedPromises.add(Object(promise));
  handler(subject);
  return true;
}

function intercepting(emit: Emit): Emit {
  if (interceptors.has(emit)) return emit;
  const interceptor: Emit = function (event, ...args) {
    return deliverToProgram(event, args) || emit.call(this, event, ...args);
  };
  interceptors.add(interceptor);
  return interceptor;
}

/** Packages such as signal-exit assign to `process.emit` at any time. The setter keeps the interception in front. */
function interceptEvents(): void {
  let emit = intercepting(process.emit as Emit);
  Object.defineProperty(process, "emit", {
    configurable: true,
    get: () => emit,
    set: (replacement: Emit) => {
      emit = intercepting(replacement);
    },
  });
  isIntercepting = true;
}

/**
 * Runs a program, and passes the uncaught errors of its asynchronous work to `handler`. That includes errors after the
 * program has ended, because a failure goes on rejecting the outputs that depend on it.
 */
export async function withUncaughtErrors<Result>(
  handler: ErrorHandler,
  program: () => Promise<Result>,
): Promise<Result> {
  if (!isIntercepting) interceptEvents();
  return await owner.run(handler, program);
}
