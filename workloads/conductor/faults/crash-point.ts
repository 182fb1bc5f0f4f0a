/** Waits until a member reaches a disk operation. Its fault agent then blocks all its disk operations until the crash. */
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { messageOf } from "../../../schema/errors.ts";
import {
  activityText,
  type CrashPoint,
  diskActivitySchema,
  operationText,
} from "../../../schema/faults/crash-points.ts";
import type { Pod } from "../pod.ts";
import type { ActiveAgentFault } from "./agent-faults.ts";
import { addObservation, type FaultContext, type MutableEvidence } from "./context.ts";

const pollMs = 20;

const reportSchema = z.object({ operations: diskActivitySchema.shape.operations, reached: z.string().nullable() });

interface Trace {
  readonly point: CrashPoint;
  readonly pods: readonly Pod[];
  /** True if the pods are new, and are to be traced from their start. */
  readonly isRecovery: boolean;
}

/**
 * Calls `crash` as soon as one of the pods reaches the crash point. If none does, the evidence gets the reason.
 *
 * @param crash Receives the path of the file for each pod that is at the crash point, in the order of the pods
 */
export async function crashAtPoint(
  context: FaultContext,
  evidence: MutableEvidence,
  trace: Trace,
  crash: (paths: readonly (string | null)[]) => Promise<void>,
): Promise<void> {
  const { within, ...crashPoint } = trace.point;
  const injections = trace.pods.map((pod) => {
    const starting = trace.isRecovery ? (pod.containers ?? []).map(({ name }) => name) : undefined;
    return context.byAgent(pod, { disk: { crashPoint, starting } }, trace.isRecovery);
  });
  try {
    const paths = await awaitCrashPoint(context, evidence, trace, await Promise.all(injections));
    if (paths !== undefined) return await crash(paths);
    const names = trace.pods.map(({ name }) => name).join(", ");
    const subject = trace.isRecovery ? `${names} crashed once, but then` : names;
    const limit = context.over.aborted ? "before the run ended" : `within ${within / 1000} s`;
    evidence.reason = `${subject} did not reach ${operationText(crashPoint)} ${limit}${activityText(evidence)}`;
  } finally {
    for (const injection of await Promise.allSettled(injections)) {
      if (injection.status === "rejected") continue;
      await injection.value
        .release(z.unknown())
        .catch((error: unknown) => addObservation(evidence, context, messageOf(error)));
    }
  }
}

async function awaitCrashPoint(
  { now, over }: FaultContext,
  evidence: MutableEvidence,
  { point, isRecovery }: Trace,
  tracers: readonly ActiveAgentFault[],
): Promise<(string | null)[] | undefined> {
  const fromMs = now();
  for (;;) {
    const reports = await Promise.all(tracers.map(({ seen }) => seen(reportSchema)));
    const tracedMs = Math.round(now() - fromMs);
    const stopped = reports.find(({ reached }) => reached !== null);
    if (stopped !== undefined || tracedMs >= point.within || over.aborted) {
      const [busiest] = reports.toSorted((one, other) => other.operations.length - one.operations.length);
      evidence.diskActivity = { tracedMs, isRecovery, operations: (stopped ?? busiest)?.operations ?? [] };
      return stopped && reports.map(({ reached }) => reached);
    }
    await sleep(pollMs);
  }
}
