/** Explains the exits and the unready containers of a pod with the events that Kubernetes has reported about it. */
import type { PodEvent, PodRecord } from "../network/member-pods.ts";

/** A probe for which the kubelet has stopped a container. */
export interface ProbeRestart {
  readonly type: "liveness" | "startup";
  /** The time at which the kubelet began to stop the container. */
  readonly atMs: number;
  /** What the probe does, such as `GET /health`. */
  readonly check: string | undefined;
  /** The probe's last message. The kubelet drops the warnings about a pod that has had too many. */
  readonly message: string | undefined;
}

/** The time of an event is precise only to a second, and an event can arrive after the exit that it explains. */
const eventDelayMs = 1_000;

/** Returns the type of the probe if an event announces a restart by a probe. */
export const restartingProbeOf = ({ reason, message }: Pick<PodEvent, "reason" | "message">) =>
  reason === "Killing"
    ? (["liveness", "startup"] as const).find((type) => message.includes(`failed ${type} probe`))
    : undefined;

/** Returns the latest message of a probe of this type that had failed by a time. */
export function probeMessageOf(events: readonly PodEvent[], type: string, byMs = Infinity): string | undefined {
  const prefix = new RegExp(`^${type} probe (failed|errored[^:]*): *`, "i");
  const failures = events.filter(({ atMs, message }) => atMs <= byMs && prefix.test(message));
  const latest = failures
    .toSorted((one, other) => Math.min(one.lastAtMs, byMs) - Math.min(other.lastAtMs, byMs))
    .at(-1);
  return latest?.message.replace(prefix, "") || undefined;
}

/** Returns the probe that caused an exit, or undefined if the kubelet did not stop the container. */
export function probeRestartOf(record: PodRecord, end: PodRecord["ends"][number]): ProbeRestart | undefined {
  const events = (record.events ?? []).filter(({ container }) => container === end.container);
  const ends = record.ends.filter(({ container }) => container === end.container);
  const previousMs = ends[ends.indexOf(end) - 1]?.atMs ?? -Infinity;
  const killing = events.findLast(
    (event) =>
      restartingProbeOf(event) !== undefined &&
      event.atMs > previousMs + eventDelayMs &&
      event.atMs <= end.atMs + eventDelayMs,
  );
  const type = killing && restartingProbeOf(killing);
  if (killing === undefined || type === undefined) return undefined;
  const check = record.containers.find(({ name }) => name === end.container)?.probes?.[type];
  return { type, atMs: killing.atMs, check, message: probeMessageOf(events, type, killing.atMs + eventDelayMs) };
}

/**
 * Returns a predicate for the container or its pod.
 *
 * @param occasion A phrase such as ` after fault 1 (kill)`
 */
export const probeRestartText = ({ type, check, message }: ProbeRestart, occasion = ""): string =>
  `was restarted by its ${type} probe${check === undefined ? "" : ` (${check})`}${occasion}${message === undefined ? "" : `, which failed with "${message}"`}`;
