/** Selects the Kubernetes events that are evidence, and keeps their number bounded. */
import type { PodEvent, PodRecord } from "../../schema/network/member-pods.ts";
import { restartingProbeOf } from "../../schema/results/probe-restarts.ts";
import type { KubernetesEvent } from "./kubernetes-objects.ts";

/** The limit for the restarts of one pod, and separately for its warnings. */
const maxEvents = 16;
const maxMessageLength = 300;
/** The precision of an event's timestamp. */
const secondMs = 1_000;

/**
 * Adds a warning or a restart by a probe to the record of its pod. A new watch repeats the stored events, which then
 * change nothing.
 *
 * @returns true if the record has changed
 */
export function recordEvent(record: PodRecord, event: KubernetesEvent, nowMs: number): boolean {
  const { type, reason, lastTimestamp, eventTime, involvedObject } = event;
  const isRestart = restartingProbeOf(event) !== undefined;
  const stampMs = Date.parse(lastTimestamp ?? eventTime ?? "");
  const atMs = Math.min(nowMs, stampMs + secondMs - 1);
  // The probes of a pod that is shutting down fail in any case.
  const isExpected = reason === "Unhealthy" && record.goneAtMs !== null;
  if ((type !== "Warning" && !isRestart) || isExpected || !(atMs >= record.seenAtMs)) return false;
  const container = /\{(.+)\}/.exec(involvedObject.fieldPath ?? "")?.[1];
  const message = event.message.replaceAll(/\s+/g, " ").trim().slice(0, maxMessageLength);
  const events = record.events ?? [];
  const same = events.findLast(
    (one) => one.reason === reason && one.container === container && one.message === message,
  );
  if (same !== undefined && same.lastAtMs >= stampMs) return false;
  if (same !== undefined && !isRestart) {
    same.lastAtMs = atMs;
    return true;
  }
  const added: PodEvent = { atMs, lastAtMs: atMs, reason, ...(container !== undefined && { container }), message };
  // The first events show the cause and the last ones the final state, so those in the middle are dropped.
  const alike = events.filter((one) => (restartingProbeOf(one) !== undefined) === isRestart);
  const dropped = alike.length < maxEvents ? undefined : alike[maxEvents / 2];
  record.events = [...events.filter((one) => one !== dropped), added];
  return true;
}
