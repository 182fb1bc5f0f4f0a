import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { sourceRoot } from "../../toolchain/source-root.ts";
import { openInBrowser } from "../terminal/browser.ts";
import type { CommandSession } from "../terminal/session.ts";

/** How long the server stays up after the run, so that open pages receive the final result. */
const lingerMs = 3_000;

/**
 * Serves a run's live page by starting `orrery ui` in a child process, so that a UI failure cannot affect the run.
 *
 * @returns a function that stops the server. If there is a verdict and a terminal, that function first waits for
 * Ctrl-C.
 */
export function serveRunPage(
  results: string,
  name: string,
  { console, signals }: CommandSession,
): (hasVerdict: boolean) => Promise<void> {
  const child = spawn(process.execPath, [join(sourceRoot, "cli/orrery.js"), "ui", name, "--results", results], {
    detached: true, // Otherwise Ctrl-C would stop the server before the run has shut down.
    // The child exits when the IPC channel closes, even if this process is killed.
    stdio: ["ignore", "pipe", "pipe", "ipc"],
  });
  const errors: string[] = [];
  child.stderr?.on("data", (text: Buffer) => errors.push(text.toString().trim()));
  child.stdout?.on("data", (text: Buffer) => {
    const url = text.toString().trim();
    console.info(`watch the run at ${url}`);
    if (console.terminal) openInBrowser(url, console);
  });
  let isOver = false;
  child.on("error", ({ message }) => errors.push(message));
  const exited = new Promise<void>((resolve) => {
    // Node emits no `close` event after this process has disconnected the IPC channel.
    child.once("exit", () => resolve());
    child.once("close", () => {
      resolve();
      if (!isOver) console.warn(`the web UI stopped, but the run continues: ${errors.at(-1)}`);
    });
  });
  return async (hasVerdict) => {
    if (hasVerdict && console.terminal && !signals.command.aborted && child.exitCode === null) {
      console.info("the web UI stays available until you press Ctrl-C");
      await Promise.race([once(signals.command, "abort"), exited]);
    } else {
      await Promise.race([delay(lingerMs), exited]);
    }
    isOver = true;
    if (child.connected) child.disconnect();
    await exited;
  };
}
