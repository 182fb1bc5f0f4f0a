import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { parseExactJson } from "../../../schema/files/exact-numbers.ts";
import { type ConnectorReport, connectorFailedCode } from "../../../schema/results/connector-program.ts";
import {
  type Call,
  type Caller,
  type Cancellation,
  type Greeting,
  maxAnswerBytes,
  probeFunction,
  protocolVersion,
  readySchema,
  unknownFunctionCode,
} from "../../../schema/run/connector-protocol.ts";
import { compileExcerpt } from "../failures.ts";
import { type Answer, AnswerInterpreter, logAdvice, parseAnswer } from "./answers.ts";
import { type ProgramPipes, readLines } from "./pipes.ts";
import { ProgramLog } from "./program-log.ts";

/**
 * The interval of the probes. Time limits are counted in these ticks, so that a stall of the driver or of the whole machine
 * does not count against the program.
 */
const tickMs = 100;
const startLimitTicks = 600;
/** The time in which a program must answer a probe, or a call that was canceled. */
const answerLimitTicks = 100;
/** The time for the last lines of the log to arrive after the output has ended. */
const logDelayMs = 1_000;
const maxFailureLength = 400;

interface PendingCall {
  readonly name: string;
  readonly settle: (answer: Answer) => void;
}

/** One process of a connector program. After the first violation of the protocol, all calls fail at once. */
export class ProgramSession {
  readonly #log = new ProgramLog();
  readonly #interpreter = new AnswerInterpreter();
  readonly #started = Promise.withResolvers<void>();
  readonly #failed = new AbortController();
  readonly #closed = new AbortController();
  readonly #calls = new Map<number, PendingCall>();
  /** The probes and canceled calls that are not answered yet, each with the tick at which its time limit started. */
  readonly #due = new Map<number, number>();
  readonly #delays: { readonly atMs: number; readonly delayMs: number }[] = [];
  readonly #excerpt: ReturnType<typeof compileExcerpt>;
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  #pipes: ProgramPipes | undefined;
  #isReady = false;
  #lastId = 0;
  #ticks = 0;
  #lastAnswerTick = 0;

  /** @param secrets Values that must not appear in the description of a failure */
  constructor(open: (signal: AbortSignal) => Promise<ProgramPipes>, caller: Caller, secrets: readonly string[] = []) {
    this.#excerpt = compileExcerpt(secrets);
    open(this.#closed.signal).then(
      (pipes) => this.#attach(pipes, caller),
      (error: unknown) => this.#fail(`cannot be started: ${messageOf(error)}`),
    );
  }

  /** Resolves when the program accepts calls, or has failed. */
  get started(): Promise<void> {
    return this.#started.promise;
  }

  /** Aborts when the program has failed. Its reason describes the failure. */
  get failed(): AbortSignal {
    return this.#failed.signal;
  }

  get log(): string {
    return this.#log.text;
  }

  /** Calls a function. After `limitMs`, the call is canceled and its answer has the code `timeout`. */
  async call(call: Omit<Call, "id">, limitMs: number): Promise<Answer> {
    if (!this.#isReady) await this.started;
    if (this.#closed.signal.aborted) return this.#refusal();
    return await new Promise((resolve) => {
      const id = this.#send(call, (answer) => {
        clearTimeout(timer);
        resolve(answer);
      });
      const timer = setTimeout(
        () => {
          this.#due.set(id, this.#ticks);
          this.#write({ cancel: id });
          resolve({ error: `no answer within ${Math.round(limitMs)} ms`, code: "timeout" });
        },
        Math.max(1, limitMs),
      );
    });
  }

  /** Waits until the program has answered all calls that were sent so far, or has failed. */
  async drained(): Promise<void> {
    const last = this.#lastId;
    while ([...this.#calls.keys()].some((id) => id <= last)) await sleep(tickMs);
  }

  /** @param fromMs The time from which probes count, in ms since the Unix epoch */
  report(fromMs: number): ConnectorReport {
    const delays = Float64Array.from(
      this.#delays.flatMap(({ atMs, delayMs }) => (atMs < fromMs ? [] : delayMs)),
    ).sort();
    const at = (share: number): number => delays[Math.ceil(share * delays.length) - 1] ?? 0;
    const failure = this.failed.aborted && { failure: String(this.failed.reason) };
    return { ...failure, delayMs: { p50: at(0.5), p99: at(0.99), max: at(1) } };
  }

  /** Ends the program, and fails the calls in progress. */
  close(): void {
    this.#closed.abort();
    clearInterval(this.#timer);
    this.#pipes?.close();
    this.#started.resolve();
    for (const { name, settle } of this.#calls.values()) if (name !== probeFunction) settle(this.#refusal());
    this.#calls.clear();
  }

  #refusal() {
    return { error: `the connector ${this.failed.reason ?? "was stopped"}`, code: connectorFailedCode };
  }

  /** @param line The output that caused the failure. The log keeps more of it than the description. */
  #fail(failure: string, line?: string): void {
    if (this.#closed.signal.aborted) return;
    const described = line === undefined ? failure : `${failure}: ${line.slice(0, 2 * maxFailureLength)}`;
    this.#log.add(`orrery: the connector ${failure}${line === undefined ? "" : `: ${line.slice(0, 2 ** 14)}`}\n`);
    this.#failed.abort(this.#excerpt(described, maxFailureLength));
    this.close();
  }

  #attach(pipes: ProgramPipes, caller: Caller): void {
    this.#pipes = pipes;
    if (this.#closed.signal.aborted) pipes.close();
    pipes.log.setEncoding("utf8").on("data", (text: string) => this.#log.add(text));
    const logEnded = finished(pipes.log).catch(() => undefined); // The pipe is destroyed when the session closes.
    const onLine = (line: string): void => {
      const violation = line.trim() === "" ? undefined : this.#receive(line);
      if (violation !== undefined) this.#fail(violation, line);
    };
    const tooLong = () => this.#fail(`wrote an answer of more than ${maxAnswerBytes / 2 ** 20} MiB`);
    readLines(pipes.output, maxAnswerBytes, onLine, tooLong);
    pipes.output.on("end", async () => {
      await Promise.race([logEnded, sleep(logDelayMs)]);
      this.#fail(this.#log.describeExit());
    });
    this.#write({ protocol: protocolVersion, ...caller });
  }

  #send(call: Omit<Call, "id">, settle: PendingCall["settle"]): number {
    this.#lastId += 1;
    this.#calls.set(this.#lastId, { name: call.call, settle });
    this.#write({ id: this.#lastId, ...call });
    return this.#lastId;
  }

  /** The messages of one turn of the event loop share a system call. */
  #write(message: Greeting | Call | Cancellation): void {
    const input = this.#pipes?.input;
    if (input === undefined || input.destroyed) return;
    if (input.writableCorked === 0) {
      input.cork();
      setImmediate(() => input.uncork());
    }
    input.write(`${JSON.stringify(message)}\n`);
  }

  /** @returns the violation of the protocol, if the line is one */
  #receive(line: string): string | undefined {
    let message: unknown;
    try {
      message = parseExactJson(line);
    } catch {
      return `wrote a line that is not JSON to its standard output; ${logAdvice}`;
    }
    if (!this.#isReady) return this.#receiveFirst(message);
    const written = parseAnswer(message);
    if ("violation" in written) return written.violation;
    const call = this.#calls.get(written.id);
    if (call === undefined) return "answered a call twice, or a call that it did not get";
    if (written.code === unknownFunctionCode && call.name !== probeFunction) return `has no function "${call.name}"`;
    // Nothing reads the answer to a probe or to a canceled call, so its form must not affect other answers.
    const answer = this.#due.has(written.id) ? { result: null } : this.#interpreter.interpret(written);
    if ("violation" in answer) return answer.violation;
    this.#calls.delete(written.id);
    this.#due.delete(written.id);
    this.#lastAnswerTick = this.#ticks;
    call.settle(answer);
    return undefined;
  }

  #receiveFirst(message: unknown): string | undefined {
    const { data } = readySchema.safeParse(message);
    const advice = data === undefined ? `; ${logAdvice}` : "";
    if (data?.protocol !== protocolVersion) return `did not start with {"protocol": ${protocolVersion}}${advice}`;
    this.#isReady = true;
    this.#started.resolve();
    return undefined;
  }

  #tick(): void {
    this.#ticks += 1;
    const [oldest] = this.#due;
    if (oldest !== undefined && this.#ticks - oldest[1] > answerLimitTicks) this.#fail(this.#describeLate(oldest[0]));
    else if (this.#isReady) this.#probe();
    else if (this.#ticks > startLimitTicks)
      this.#fail(`did not answer the first message within ${(startLimitTicks * tickMs) / 1000} s, or did not flush it`);
  }

  #probe(): void {
    const atMs = Date.now();
    const sentMs = performance.now();
    const sentTick = this.#ticks;
    const id = this.#send({ call: probeFunction }, () => {
      const delayMs = Math.min(performance.now() - sentMs, (this.#ticks - sentTick + 1) * tickMs);
      this.#delays.push({ atMs, delayMs });
    });
    this.#due.set(id, sentTick);
  }

  #describeLate(id: number): string {
    const limit = `${(answerLimitTicks * tickMs) / 1000} s`;
    const name = this.#calls.get(id)?.name;
    if (this.#ticks - this.#lastAnswerTick > answerLimitTicks / 2)
      return `hung: it did not answer a probe within ${limit}`;
    return name === probeFunction
      ? `ran out of CPU or of threads: its answers fell ${limit} behind`
      : `hung in a call of "${name}": it did not answer within ${limit} after the call was canceled`;
  }
}
