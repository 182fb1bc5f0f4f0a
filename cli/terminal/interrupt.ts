import type { InterruptSignals } from "../../engine/session.ts";

/** Thrown when the user interrupts a command, which then exits with code 130. */
export class Interrupted extends Error {
  constructor() {
    super("interrupted");
    this.name = "Interrupted";
  }
}

/**
 * Signals within this interval count as one, because npm and cli/orrery.js forward a signal that the terminal has
 * already sent to the entire process group.
 */
const duplicateSignalWindowMs = 500;

let signals: InterruptSignals | undefined;

/**
 * Converts the first SIGINT, SIGTERM or SIGHUP into an abort, so that a command shuts down gracefully. A second signal
 * exits immediately.
 *
 * On a terminal, Ctrl-C also reaches pulumi, which is in the same process group. Forwarding it would be a second
 * interrupt, which makes pulumi exit without writing its state. In that case the command only waits for pulumi to exit.
 */
export const interruptSignals = (): InterruptSignals => {
  signals ??= installSignalHandlers();
  return signals;
};

function installSignalHandlers(): InterruptSignals {
  const command = new AbortController();
  const children = new AbortController();
  let interruptedAt = 0;
  const onSignal = (signal: NodeJS.Signals) => {
    if (command.signal.aborted) {
      if (performance.now() - interruptedAt > duplicateSignalWindowMs) process.exit(130);
      return;
    }
    interruptedAt = performance.now();
    command.abort(new Interrupted());
    if (!(signal === "SIGINT" && process.stdin.isTTY === true)) {
      children.abort(new Interrupted());
    }
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, onSignal);
  return { command: command.signal, children: children.signal };
}
