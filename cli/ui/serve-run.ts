import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { sourceRoot } from "../../toolchain/source-root.ts";
import { openInBrowser } from "../terminal/browser.ts";
import type { Session } from "../terminal/session.ts";

/** Enough for open pages to be told how the run has ended. */
const lastNewsMs = 3_000;

/**
 * Serves the page of a run by `orrery ui` in a process of its own: whatever becomes of it, the run goes on.
 *
 * @returns a function that ends it; with a verdict, on a terminal, once the user says so
 */
export function pageOfRun(
  results: string,
  name: string,
  { console, signals }: Session,
): (hasVerdict: boolean) => Promise<void> {
  const child = spawn(process.execPath, [join(sourceRoot, "cli/orrery.js"), "ui", name, "--results", results], {
    detached: true, // or Ctrl-C would end it before the run has ended in order
    stdio: ["ignore", "pipe", "pipe", "ipc"], // it ends with the connection, also when this process is killed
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
  const gone = new Promise<void>((resolve) => {
    child.once("exit", () => resolve()); // once the connection was ended from here, there is no `close`
    child.once("close", () => {
      resolve();
      if (!isOver) console.warn(`the web UI stopped, but the run continues: ${errors.at(-1)}`);
    });
  });
  return async (hasVerdict) => {
    if (hasVerdict && console.terminal && !signals.command.aborted && child.exitCode === null) {
      console.info("the web UI stays available until you press Ctrl-C");
      await Promise.race([once(signals.command, "abort"), gone]);
    } else {
      await Promise.race([delay(lastNewsMs), gone]);
    }
    isOver = true;
    if (child.connected) child.disconnect();
    await gone;
  };
}
