import { setTimeout as delay } from "node:timers/promises";
import { createLogUpdate } from "log-update";
import { namespaceOf } from "../../components/names.ts";
import { findStack, locateStack, onlyStack } from "../../engine/network/pulumi/find-stack.ts";
import type { ExperimentStack } from "../../engine/network/pulumi/stack.ts";
import { storedSettings } from "../../engine/network/pulumi/stack-file.ts";
import { redactionOf } from "../../engine/redaction/redacted-session.ts";
import { type ConductorClient, createConductorClient } from "../../engine/run/load/conductor-client.ts";
import type { LiveView } from "../../engine/run/load/live-view.ts";
import { describeLive, liveView, smoothRates } from "../../engine/run/load/live-view.ts";
import { fileInputError, RunFailure } from "../../schema/errors.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import { renderLive } from "../terminal/live.ts";
import { streamClosedSignal } from "../terminal/pipes.ts";
import { type CommonOptions, deployedArgumentHelp, deployedCommand, openSession } from "../terminal/session.ts";

/**
 * `orrery watch [experiment]`: shows a run in progress from another terminal. It exits when the run ends or on Ctrl-C.
 */
export const command = deployedCommand()
  .argument("[experiment]", `${deployedArgumentHelp}; optional if there is only one stack`)
  .action(async (argument: string | undefined, options: CommonOptions) => {
    const session = openSession(options);
    const stack = argument === undefined ? await onlyStack(session) : await findStack(argument, options, session);
    const screen = options.json === true ? jsonScreen() : process.stdout.isTTY ? terminalScreen() : lineScreen();
    try {
      const stop = AbortSignal.any([session.signals.command, streamClosedSignal(process.stdout)]);
      await watchRun(await conductorOfStack(stack), stop, screen);
    } finally {
      screen.end();
    }
    if (session.signals.command.aborted) {
      session.console.info("stopped watching; the run continues");
    }
  });

/** A run's Secrets exist before its conductor knows the run, so they are rarely read again. */
const maxSecretsAgeMs = 60_000;

/** Returns a conductor client for the stack's current run. Its statuses are redacted. */
async function conductorOfStack(stack: ExperimentStack): Promise<Pick<ConductorClient, "status" | "spec">> {
  const settings = await storedSettings(stack.name);
  const run = settings.activeRun ?? settings.run;
  if (run === undefined) {
    throw fileInputError("", `stack ${stack.name} has no run.`, "Start one with `orrery run` in another terminal.");
  }
  const { connection, experiment } = await locateStack(stack);
  const conductor = createConductorClient(connection, experiment, run, await stack.rootSecret());
  const redaction = redactionOf({ config: kubeConfigOf(connection), namespace: namespaceOf(experiment) });
  return {
    status: () => conductor.status().then((status) => status && redaction.redact(status, maxSecretsAgeMs)),
    spec: () => conductor.spec(),
  };
}

/** An output that displays the live view of a run, such as a terminal or a stream. */
export interface Screen {
  show(view: LiveView): void;
  /** Displays the reason why there is nothing to show yet. */
  wait(reason: string): void;
  end(): void;
}

const pollIntervalMs = 1_000;

/** Polls the conductor and shows the run until it is complete or `stop` is aborted. Failed requests are retried. */
export async function watchRun(
  conductor: Pick<ConductorClient, "status" | "spec">,
  stop: AbortSignal,
  screen: Screen,
): Promise<void> {
  let spec: RunSpec | undefined;
  while (!stop.aborted) {
    const polledAtMs = Date.now();
    try {
      const status = await conductor.status();
      spec ??= status === undefined ? undefined : await conductor.spec();
      if (status === undefined || spec === undefined) {
        screen.wait("the conductor does not know the run yet");
      } else {
        screen.show(liveView(status, spec));
        if (status.state === "complete") {
          return;
        }
      }
    } catch (error) {
      // The network may still be starting, or the conductor may be moving to another node, so polling continues.
      if (!(error instanceof RunFailure)) throw error;
      screen.wait(error.message);
    }
    const leftMs = Math.max(0, polledAtMs + pollIntervalMs - Date.now());
    await delay(leftMs, undefined, { signal: stop }).catch(() => undefined); // An abort ends the loop.
  }
}

/** Prints one JSON document per line, once per second. */
function jsonScreen(): Screen {
  const write = (value: object): void => void process.stdout.write(`${JSON.stringify(value)}\n`);
  return { show: write, wait: (reason) => write({ phase: "waiting", reason }), end: () => {} };
}

/** Prints a line every few seconds and at every phase change. Used for logs and pipes. */
function lineScreen(): Screen {
  let last = { phase: "", atMs: 0 };
  const smooth = smoothRates();
  const print = (phase: string, line: string): void => {
    if (phase !== last.phase || Date.now() - last.atMs > 5_000) {
      last = { phase, atMs: Date.now() };
      process.stdout.write(`${line}\n`);
    }
  };
  return {
    show: (view) => print(view.phase, describeLive(smooth(view))),
    wait: (reason) => print(reason, `waiting: ${reason}`),
    end: () => {},
  };
}

/** Updates the view in place, and redraws it when the terminal is resized. */
function terminalScreen(): Screen {
  const update = createLogUpdate(process.stdout, { showCursor: false });
  const rates: number[] = [];
  const smooth = smoothRates();
  let draw = (): void => {};
  const onResize = (): void => draw();
  process.stdout.on("resize", onResize);
  return {
    show(view) {
      if (view.phase !== "waiting" && view.phase !== "complete") rates.push(view.ratePerSecond);
      const shown = smooth(view);
      draw = () => {
        const { columns, rows } = process.stdout;
        update(renderLive(shown, { width: columns ?? 80, height: rows ?? 24, color: true, rates }));
      };
      draw();
    },
    wait(reason) {
      draw = () => update(`waiting: ${reason}`);
      draw();
    },
    end() {
      process.stdout.off("resize", onResize);
      update.done();
    },
  };
}
