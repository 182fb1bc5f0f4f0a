/** Detects that the program in a pod has stopped, as planned or because it cannot start. */
import { messageOf } from "../../../schema/errors.ts";
import { withTimeLimit } from "../../../schema/expressions/regex.ts";
import { ErrorLineFinder } from "../../../schema/logs/error-lines.ts";
import { lineMatcher } from "../../../schema/logs/line-matcher.ts";
import type { PlannedUpgrade } from "../../../schema/run/spec.ts";
import type { LogRequest } from "../kubernetes-objects.ts";
import { killedExitCode, type Pod } from "../pod.ts";
import type { UpgradedMember, VersionContext } from "./context.ts";

type Container = NonNullable<Pod["containers"]>[number];

/** A program can exit once or twice while it starts, for example until the names of its peers resolve. */
const toleratedRestarts = 2;
const logPollMs = 500;
/** Consecutive reads of a log overlap by this time, because the node's clock can differ from the conductor's. */
const logOverlapMs = 5_000;
const matchLimitMs = 2_000;

export const upgradedContainer = ({ program }: PlannedUpgrade, { containers }: Pod): Container | undefined =>
  containers?.find(({ name }) => name === (program.name ?? name));

/** Returns the reason why a pod will not start without intervention, or undefined if it still may. */
export async function findStartFailure(context: VersionContext, pod: Pod): Promise<UpgradedMember["startFailure"]> {
  const exited = pod.containers?.find(({ isRunning, exitCode }) => !isRunning && exitCode !== undefined);
  if (exited === undefined) {
    const text = pod.startFailure;
    return text === null ? undefined : { text, hasRun: text.includes("CrashLoopBackOff") };
  }
  const prefix = `container ${exited.name} does not start`;
  if (exited.ended === "StartError") return { text: `${prefix}: its command cannot be executed`, hasRun: false };
  if (exited.restarts < toleratedRestarts) return undefined;
  return { text: `${prefix}: it ${await describeExit(context, pod, exited)}`, hasRun: true };
}

/** Describes the last exit of a container, with the line of its log that most likely explains it. */
export async function describeExit(context: VersionContext, pod: Pod, container: Container): Promise<string> {
  const exit = `exited with code ${container.exitCode}${container.ended === "OOMKilled" ? " (out of memory)" : ""}`;
  const part = container.isRunning ? "previous" : "current";
  return `${exit}${await lastErrorClause(context, { pod: pod.name, container: container.name, fromMs: 0, part })}`;
}

/** Returns a clause such as ` after "panic: wrong version"`, or an empty string if the log is empty. */
export async function lastErrorClause(context: VersionContext, request: LogRequest): Promise<string> {
  try {
    const { kubernetes, spec, over } = context;
    const finder = new ErrorLineFinder();
    for await (const { at, text } of kubernetes.logLines(spec.pods.namespace, request, over))
      finder.add(Date.parse(at), text);
    return finder.line === undefined ? "" : ` after "${finder.line.text}"`;
  } catch (error) {
    return `; its log could not be read (${messageOf(error)})`;
  }
}

async function readLog({ kubernetes, spec, over }: VersionContext, request: LogRequest): Promise<string[]> {
  const lines: string[] = [];
  for await (const { text } of kubernetes.logLines(spec.pods.namespace, request, over)) lines.push(text);
  return lines;
}

/** Returns the number of times that a container has exited. */
export const exitCountOf = ({ restarts, isRunning, exitCode }: Container): number =>
  restarts + Number(!isRunning && exitCode !== undefined);

/**
 * Returns true if a program exited before the upgrade's height, and therefore crashed. The old version may not report its last
 * blocks, so the first height of the new version must confirm it. Programs stop up to two blocks short of the height.
 */
export const hasStoppedEarly = (height: number, lastOld = 0, firstNew = height): boolean =>
  Math.max(lastOld, firstNew) < height - 2;

/** Watches one member for the exit or the log line at which a coordinated upgrade switches it. */
export class StopSignal {
  readonly #context: VersionContext;
  readonly #planned: PlannedUpgrade;
  /** The number of exits that came too early to be the planned stop, by pod UID. */
  readonly #earlyExits = new Map<string, number>();
  #logReadAtMs = 0;

  constructor(context: VersionContext, planned: PlannedUpgrade) {
    this.#context = context;
    this.#planned = planned;
  }

  /** Treats the exits so far as crashes. */
  ignoreExits(pod: Pod): void {
    const container = upgradedContainer(this.#planned, pod);
    if (container !== undefined) this.#earlyExits.set(pod.uid, exitCountOf(container));
  }

  /** @throws Error if the log cannot be read */
  async hasCome(pod: Pod): Promise<boolean> {
    const { switch: signal } = this.#planned;
    const container = upgradedContainer(this.#planned, pod);
    if (container === undefined) return false;
    if (typeof signal === "object") return await this.#hasLogged(signal.log, pod, container);
    // A fault or the kernel has killed the program, so it has not stopped by itself.
    if (container.exitCode === killedExitCode) return false;
    return signal === "exit" && exitCountOf(container) > (this.#earlyExits.get(pod.uid) ?? 0);
  }

  async #hasLogged(pattern: string, pod: Pod, { name, isRunning, restarts }: Container): Promise<boolean> {
    const nowMs = this.#context.now();
    if (isRunning && restarts === 0 && nowMs < this.#logReadAtMs + logPollMs) return false;
    const request = { pod: pod.name, container: name, fromMs: Math.max(0, this.#logReadAtMs - logOverlapMs) };
    const matches = lineMatcher(pattern);
    for (const part of isRunning && restarts > 0 ? (["current", "previous"] as const) : (["current"] as const)) {
      const lines = await readLog(this.#context, { ...request, part });
      if (withTimeLimit(matchLimitMs, () => lines.some((line) => matches(line)))) return true;
    }
    this.#logReadAtMs = nowMs;
    return false;
  }
}
