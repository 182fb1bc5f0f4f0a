/**
 * The protocol between a driver and a connector program, which docs/guides/connectors.md specifies. Each message is one
 * line of JSON. The driver writes to the program's standard input, and the program answers on its standard output.
 */
import { z } from "zod";
import type { ConnectorContext } from "../systems/custom-connector.ts";

export const protocolVersion = 1;

/** The longest line that a program may write. */
export const maxAnswerBytes = 16 * 2 ** 20;

/** The variable with the folder of the named pipes that lead to the program's container. */
export const pipesVariable = "ORRERY_CONNECTOR_PIPES";
/** The prefix of the driver's variables that hold the program's Secrets, so that results do not contain them. */
export const secretVariablePrefix = "ORRERY_CONNECTOR_SECRET_";

/** The `code` of the answer to a call of a function that the program does not have. */
export const unknownFunctionCode = "unknown_function";
/** The function that probes call. No program has it, so a probe takes the path of any call and contacts no member. */
export const probeFunction = "orrery.probe";

/** The process that a connector works for. */
export type Caller = Pick<ConnectorContext, "worker" | "workers" | "conductor">;

/** The driver's first message. */
export interface Greeting extends Caller {
  readonly protocol: number;
}

export interface Call {
  readonly id: number;
  readonly call: string;
  readonly member?: Omit<ConnectorContext, keyof Caller>;
  readonly key?: string;
  readonly value?: string;
  readonly height?: number | undefined;
}

/** Asks the program to end a call. The call still gets an answer. */
export interface Cancellation {
  readonly cancel: number;
}

/** The program's first message. */
export const readySchema = z.object({ protocol: z.int() });

const label = z.union([z.string(), z.int(), z.bigint()], { error: "is not a string or an integer" }).nullish();

/** An answer as the program wrote it. Each message completes a sentence about its field. */
export const answerSchema = z.object({
  id: z.int({ error: "is not an integer" }),
  result: z.unknown().optional(),
  error: z.unknown().optional(),
  code: label,
  noEffect: z.boolean({ error: "is not true or false" }).nullish(),
  transaction: label,
  sender: label,
});
export type WrittenAnswer = z.output<typeof answerSchema>;

/** The start of the line that {@link supervisorScript} adds to the log when the program exits. Its exit code follows. */
export const exitMarker = "orrery: the connector exited with code ";

/**
 * The shell script that runs a program in its container. Its arguments are the folder of the pipes, a program that runs the
 * usual commands (BusyBox or `env`), and the connector's command.
 *
 * The program starts when a driver opens the pipe `session`, and is killed when that pipe is closed. The conductor outlives its
 * runs, so it gets a new process for each. The script waits for the loop in the background, because only `wait` lets a trap run.
 */
export const supervisorScript = `pipes=$1 run=$2
shift 2
trap 'exit 0' TERM
while "$run" rm -f "$pipes/session" "$pipes/in" "$pipes/out" "$pipes/log" &&
  "$run" mkfifo "$pipes/in" "$pipes/out" "$pipes/log" "$pipes/session"; do
  exec 3<"$pipes/session"
  "$run" setsid "$run" sh -c '"$@" <"$0/in" >"$0/out"; printf "\\n${exitMarker}%s\\n" $? >&2' "$pipes" "$@" 2>"$pipes/log" 3<&- &
  read -r _ <&3
  exec 3<&-
  kill -9 -$! $! 2>/dev/null
  wait
done &
wait $!`;
