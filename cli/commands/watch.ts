import { setTimeout as delay } from "node:timers/promises";
import { createLogUpdate } from "log-update";
import { RunFailure, refusal } from "../../schema/errors.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { findStack, onlyStack, placeOf } from "../pulumi/find-stack.ts";
import type { ExperimentStack } from "../pulumi/stack.ts";
import { storedSettings } from "../pulumi/stack-file.ts";
import { type ConductorClient, conductorOf } from "../stages/load/conductor-client.ts";
import { describeLive, type LiveView, liveView, renderLive, smoothRates } from "../terminal/live.ts";
import { readerGone } from "../terminal/pipes.ts";
import { type CommonOptions, deployedArgument, deployedCommand, openSession } from "../terminal/session.ts";

/** `orrery watch [experiment]`: a run in progress, seen from another terminal. Ends with the run; press Ctrl-C to stop sooner. */
export const command = deployedCommand()
  .argument("[experiment]", `${deployedArgument}; optional if there is only one stack`)
  .action(async (argument: string | undefined, options: CommonOptions) => {
    const session = openSession(options);
    const stack = argument === undefined ? await onlyStack(session) : await findStack(argument, options, session);
    const screen = options.json === true ? jsonScreen() : process.stdout.isTTY ? terminalScreen() : lineScreen();
    try {
      const stop = AbortSignal.any([session.signals.command, readerGone(process.stdout)]);
      await follow(await runOf(stack), stop, screen);
    } finally {
      screen.end();
    }
    if (session.signals.command.aborted) {
      session.console.info("stopped watching; the run continues");
    }
  });

/** The conductor of the run a stack names. */
async function runOf(stack: ExperimentStack): Promise<ConductorClient> {
  const { run } = await storedSettings(stack.name);
  if (run === undefined) {
    throw refusal("", `stack ${stack.name} has no run.`, "Start one with `orrery run` in another terminal.");
  }
  const { connection, experiment } = await placeOf(stack);
  return conductorOf(connection, experiment, run, await stack.rootSecret());
}

/** A terminal or a stream that shows a view. */
export interface Screen {
  show(view: LiveView): void;
  /** There is nothing to show yet, and why. */
  wait(reason: string): void;
  end(): void;
}

const everyMs = 1_000;

/** Shows the run until it is complete or the signal says stop; a conductor that does not answer is asked again. */
export async function follow(
  conductor: Pick<ConductorClient, "status" | "spec">,
  stop: AbortSignal,
  screen: Screen,
): Promise<void> {
  let spec: RunSpec | undefined;
  while (!stop.aborted) {
    const askedAtMs = Date.now();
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
      // The network may be about to come up, or the conductor be on its way to another node: asked again.
      if (!(error instanceof RunFailure)) throw error;
      screen.wait(error.message);
    }
    const leftMs = Math.max(0, askedAtMs + everyMs - Date.now());
    await delay(leftMs, undefined, { signal: stop }).catch(() => undefined); // told to stop
  }
}

/** One JSON document a line, a second. */
function jsonScreen(): Screen {
  const write = (value: object): void => void process.stdout.write(`${JSON.stringify(value)}\n`);
  return { show: write, wait: (reason) => write({ phase: "waiting", reason }), end: () => {} };
}

/** A line every few seconds and at every change of phase, for logs and pipes. */
function lineScreen(): Screen {
  let last = { phase: "", atMs: 0 };
  const steady = smoothRates();
  const print = (phase: string, line: string): void => {
    if (phase !== last.phase || Date.now() - last.atMs > 5_000) {
      last = { phase, atMs: Date.now() };
      process.stdout.write(`${line}\n`);
    }
  };
  return {
    show: (view) => print(view.phase, describeLive(steady(view))),
    wait: (reason) => print(reason, `waiting: ${reason}`),
    end: () => {},
  };
}

/** A picture that changes in place, drawn anew when the terminal changes its size. */
function terminalScreen(): Screen {
  const update = createLogUpdate(process.stdout, { showCursor: false });
  const rates: number[] = [];
  const steady = smoothRates();
  let draw = (): void => {};
  const onResize = (): void => draw();
  process.stdout.on("resize", onResize);
  return {
    show(view) {
      if (view.phase !== "waiting" && view.phase !== "complete") rates.push(view.ratePerSecond);
      const shown = steady(view);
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
