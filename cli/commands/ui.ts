import { once } from "node:events";
import { resolve } from "node:path";
import { Command, Option } from "commander";
import { fileInputError } from "../../schema/errors.ts";
import { openInBrowser } from "../terminal/browser.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";
import { findActiveRun } from "../ui/live-feed.ts";
import { requireRun } from "../ui/run-names.ts";
import { serveUi } from "../ui/server.ts";

interface UiOptions extends ResultsOptions {
  readonly port: string;
  readonly browser: boolean;
}

/** `orrery ui`: serves the web UI for live and past runs. */
export const command = new Command()
  .argument("[run]", "experiment/run-id to open (default: the run in progress, or the list of runs)")
  .option("-o, --results <folder>", "results folder", "results")
  .option("-p, --port <number>", "local port to listen on; 0 picks a free port", "0")
  .option("--no-browser", "print the URL without opening a browser")
  .addOption(new Option("--no-open", "former name of --no-browser").implies({ browser: false }).hideHelp())
  .option("--json", "print the URL as JSON")
  .action(async (run: string | undefined, options: UiOptions) => {
    const { console, signals } = openSession(options);
    const port = Number(options.port);
    if (!Number.isInteger(port) || port < 0 || port > 65_535) {
      throw fileInputError(
        "--port",
        `${options.port} is not a valid port.`,
        "Use a number from 0 (any free port) to 65535.",
      );
    }
    const results = resolve(options.results);
    const initialRun = run === undefined ? await findActiveRun(results) : await requireRun(results, run);
    const page = await serveUi({ results, port, warn: console.warn });
    try {
      const url = `${page.url}${initialRun === undefined ? page.links.runs : page.links.now(initialRun.experiment, initialRun.run)}`;
      console.result(url, { url });
      if (options.browser && console.terminal) openInBrowser(url, console);
      console.info("press Ctrl-C to stop; runs are not affected");
      // When this command runs as a child process (see cli/ui/serve-run.ts), it also stops when the parent disconnects.
      const stopEvents = [once(signals.command, "abort"), ...(process.connected ? [once(process, "disconnect")] : [])];
      if (!signals.command.aborted) await Promise.race(stopEvents);
    } finally {
      await page.close();
    }
  });
