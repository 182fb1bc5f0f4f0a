import type { LogLine } from "../../../schema/logs/log-format.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";
import type { RunStore } from "../result-store.ts";
import { judgedLineFilter } from "./judged-lines.ts";
import { LogSpool } from "./log-spool.ts";
import { MemberLogs } from "./member-logs.ts";

/** The interval for checking for new pods, and the delay before a log request is retried. */
const pauseMs = 500;
/** Each stream takes a connection to the API server, so a run that did not ask for logs streams only this many pods. */
const maxStreamedPods = 50;
const maxSpoolBytes = 256 * 2 ** 20;
const maxSegmentBytes = 64 * 2 ** 10;
/** The share of a pod holds at least this many segments, so that it can cover several events. */
const segmentsPerShare = 32;

interface LogCollectionOptions {
  readonly pods: readonly PodRecord[];
  readonly store: RunStore;
  readonly kubernetes: Pick<Kubernetes, "logLines" | "pod">;
  /** The time from which every line is read, in ms since the Unix epoch. */
  readonly fromMs: number;
  readonly notice: (line: LogLine) => void;
}

/** Starts reading the members' logs into a new spool. */
export async function startLogs(
  spec: RunSpec,
  { limitBytes, containerLimitBytes = limitBytes, patterns = [], isBestEffort }: NonNullable<RunSpec["logs"]>,
  { pods, store, kubernetes, fromMs, notice }: LogCollectionOptions,
): Promise<{ readonly reader: MemberLogs; readonly spool: LogSpool; readonly fromMs: number }> {
  const { namespace } = spec.pods;
  const { folder, existed } = await store.createSpool();
  const spool = new LogSpool({
    folder,
    diskBytes: Math.min(maxSpoolBytes, await store.spareBytes()),
    segmentBytes: Math.min(maxSegmentBytes, limitBytes / spec.endpoints.length / segmentsPerShare),
    limitBytes,
    containerLimitBytes,
    judged: judgedLineFilter(patterns),
  });
  // The logs are read again, but those of deleted pods are lost.
  if (existed) spool.problem = "the conductor restarted during the run";
  const reader = new MemberLogs(fromMs, {
    pods,
    spool,
    notice,
    pauseMs,
    isBestEffort: isBestEffort === true,
    isStreamed: isBestEffort ? limitStreams(spec) : () => true,
    lines: (request, signal) => kubernetes.logLines(namespace, request, signal),
    uidOf: async (name) => (await kubernetes.pod(namespace, name))?.uid,
  });
  return { reader, spool, fromMs };
}

/** Prefers the targets of faults, because the log of a deleted pod cannot be read later. */
function limitStreams({ faults, endpoints }: RunSpec): (record: PodRecord) => boolean {
  const ordinals = new Set(
    faults.flatMap((one) => ("target" in one && "ordinals" in one.target ? one.target.ordinals : [])),
  );
  const targets = endpoints.filter(({ ordinal }) => ordinals.has(ordinal)).map(({ pod }) => pod);
  const streamed = new Set(targets.slice(0, maxStreamedPods));
  return ({ pod }) => {
    if (streamed.size < maxStreamedPods) streamed.add(pod);
    return streamed.has(pod);
  };
}
