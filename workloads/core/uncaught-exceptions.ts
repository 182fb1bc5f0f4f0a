import { AsyncLocalStorage } from "node:async_hooks";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { type ConnectorException, framesKey } from "../../schema/results/connector-exceptions.ts";
import { compileExcerpt } from "./failures.ts";

/** Limits the size of the results if messages contain varying values. */
const maxDistinctExceptions = 10;
const maxMessageLength = 300;
const excerpt = compileExcerpt([]);

/** The prefix of the temporary folders from which connectors are loaded. It identifies their stack frames. */
export const connectorFolderPrefix = "orrery-connector-";
const framePattern = new RegExp(`${connectorFolderPrefix}\\w+/connector\\.mjs:(\\d+:\\d+)`, "g");

type ExceptionHandler = (error: unknown) => void;

const handlers = new AsyncLocalStorage<ExceptionHandler>();
const recordings = new Set<Map<string, ConnectorException>>();

/**
 * Runs a user's code. If a callback or promise that this code creates later throws, and nothing catches the error,
 * `onException` is called and the process continues.
 */
export const runUserCode = <Result>(onException: ExceptionHandler, code: () => Result): Result =>
  handlers.run(onException, code);

/** Keeps this process running if a user's code throws. Any other uncaught exception ends it with exit code 4. */
export function surviveUserExceptions(): void {
  process.on("uncaughtException", (error) => {
    // A connector that installs its own listener has decided how to handle its exceptions.
    if (process.listenerCount("uncaughtException") > 1) return;
    const stack = error instanceof Error ? (error.stack ?? "") : "";
    const frames = [...stack.matchAll(framePattern)].map(([, frame = ""]) => frame);
    const onException = handlers.getStore();
    if (onException === undefined && frames.length === 0) {
      log("error", "an exception was not caught", { error: messageOf(error), stack });
      process.exit(exitCodes.infrastructure);
    }
    record({ message: excerpt(messageOf(error), maxMessageLength), frames });
    onException?.(error);
  });
}

function record({ message, frames }: Omit<ConnectorException, "count">): void {
  const key = frames.length > 0 ? framesKey({ frames }) : message;
  for (const exceptions of recordings) {
    const known = exceptions.get(key);
    if (known !== undefined) {
      known.count += 1;
    } else if (exceptions.size < maxDistinctExceptions) {
      exceptions.set(key, { message, frames, count: 1 });
      log("warn", "network.connector threw an uncaught exception", { error: message, frames });
    }
  }
}

/** Starts to record the exceptions of users' code. The returned function stops the recording and returns them. */
export function recordUserExceptions(): () => ConnectorException[] {
  const exceptions = new Map<string, ConnectorException>();
  recordings.add(exceptions);
  return () => {
    recordings.delete(exceptions);
    return [...exceptions.values()];
  };
}
