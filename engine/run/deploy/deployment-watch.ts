import type { CoreV1Api, CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { plural } from "../../../analysis/report/format.ts";
import { podShell } from "../../../schema/run/spec.ts";
import { seenAtMs } from "../../../targets/unschedulable-pods.ts";
import type { Reporter } from "../../events.ts";
import { isReady } from "../../network/cluster/pods.ts";
import {
  type DeploymentSnapshot,
  describeProgramFailure,
  type ProgramAccess,
  type ProgramFailure,
  programFailures,
} from "./failing-program.ts";
import { imageRemedy } from "./refused-image.ts";

/** A pod that is blocked from starting, or a workload whose pods cannot be created. */
interface StartupBlocker {
  readonly object: string;
  /**
   * The Kubernetes reason code, such as `Unschedulable` or `ImagePullBackOff`. It is stable while the cause persists.
   */
  readonly reason: string;
  readonly message: string;
  /** Set if the cause is a failure of the pod's program. */
  readonly program?: { readonly pod: V1Pod; readonly failure: ProgramFailure };
}

/** Waiting reasons that are part of a normal pod startup. */
const normalWaitingReasons = ["ContainerCreating", "PodInitializing"];
/**
 * How long a blocker must last before it is reported. A new pod normally lacks a node or volume briefly, until its
 * claim is bound.
 */
const reportAfterMs = 5_000;
/** Controllers retry immediately, so a warning counts as transient unless it keeps recurring for this long. */
const minWarningDurationMs = 2_000;

type Api = Pick<CoreV1Api, "listNamespacedPod" | "listNamespacedEvent">;

/**
 * Returns a function that polls a deployment once and reports what has changed: the number of ready pods and, once per
 * cause, why a pod cannot start.
 */
export function createDeploymentPoller(
  api: Api,
  namespace: string,
  reporter: Pick<Reporter, "emit" | "warn">,
  access: ProgramAccess,
  now: () => number = Date.now,
): () => Promise<DeploymentSnapshot> {
  const beganAtMs = now();
  const newBlockers = createBlockerFilter();
  let progress = "";
  return async () => {
    const [{ items: pods }, { items }] = await Promise.all([
      api.listNamespacedPod({ namespace }),
      api.listNamespacedEvent({ namespace, fieldSelector: "type=Warning" }),
    ]);
    const warnings = items.filter((event) => seenAtMs(event) >= beganAtMs);
    const blockers = newBlockers(findBlockers(pods, warnings, beganAtMs, now()), now());
    for (const [message, same] of Object.entries(Object.groupBy(blockers, (blocker) => blocker.message))) {
      const [{ object, reason, program } = { object: "", reason: "" }, ...others] = same ?? [];
      const more = others.length === 0 ? "" : ` and ${plural(others.length, "other")}`;
      const why =
        program === undefined
          ? `${reason}: ${message}`
          : await describeProgramFailure(access, program.pod, program.failure);
      reporter.warn(`${object}${more} cannot start: ${why}`);
    }
    const ready = pods.filter(isUp).length;
    const text = `${ready} of ${plural(pods.length, "pod")} ready`;
    if (pods.length > 0 && text !== progress) reporter.emit({ type: "pods", text, ready, total: pods.length });
    progress = text;
    return { pods, warnings, beganAtMs };
  };
}

/** Returns a stateful filter that selects the blockers that have persisted and have not been reported yet. */
function createBlockerFilter(): (blockers: readonly StartupBlocker[], nowMs: number) => StartupBlocker[] {
  const known = new Map<string, { readonly sinceMs: number; isReported: boolean }>();
  return (blockers, nowMs) => {
    const current = new Map(blockers.map((blocker) => [`${blocker.object} ${blocker.reason}`, blocker]));
    for (const [key, { isReported }] of known) {
      if (!current.has(key) && !isReported) known.delete(key);
    }
    return [...current].flatMap(([key, blocker]) => {
      const one = known.get(key) ?? { sinceMs: nowMs, isReported: false };
      known.set(key, one);
      if (one.isReported || nowMs - one.sinceMs < reportAfterMs) return [];
      one.isReported = true;
      return [blocker];
    });
  };
}

/** Finds the reasons why pods do not start, from pod statuses and from warning events about pods and workloads. */
function findBlockers(
  pods: readonly V1Pod[],
  warnings: readonly CoreV1Event[],
  beganAtMs: number,
  nowMs: number,
): StartupBlocker[] {
  const waiting = pods.filter((pod) => !isUp(pod));
  const failures = warnings.filter(({ reason }) => reason?.startsWith("Failed") || reason === "ProvisioningFailed");
  const ofPods = waiting.flatMap((pod): StartupBlocker[] => {
    const object = pod.metadata?.name ?? "";
    const event = failures.findLast(({ involvedObject }) => involvedObject.uid === pod.metadata?.uid);
    const [failure] = programFailures(pod, warnings, beganAtMs, nowMs);
    if (failure !== undefined) {
      return [{ object, reason: failure.reason, message: failure.found, program: { pod, failure } }];
    }
    const found = reasonOf(pod) ?? event;
    return found === undefined ? [] : [{ object, reason: found.reason ?? "", message: found.message ?? "" }];
  });
  const ofOthers = failures
    .filter(
      (event) => event.involvedObject.kind !== "Pod" && seenAtMs(event) - firstSeenAtMs(event) >= minWarningDurationMs,
    )
    .map(({ involvedObject: { kind, name }, reason = "", message = "" }) => ({
      object: `${kind} ${name}`,
      reason,
      message,
    }));
  return [...ofPods, ...ofOthers];
}

function reasonOf({ status }: V1Pod): { readonly reason?: string; readonly message?: string } | undefined {
  const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
  if (scheduled?.status === "False") return scheduled;
  const waiting = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].find(
    ({ state }) => state?.waiting?.reason !== undefined && !normalWaitingReasons.includes(state.waiting.reason),
  );
  const { reason: current, message } = waiting?.state?.waiting ?? {};
  if (current === undefined) return undefined;
  // Kubernetes alternates between these two reasons, so they are merged and reported once.
  const reason = current === "ErrImagePull" ? "ImagePullBackOff" : current;
  // Command lines written for earlier versions do not pass the shell image, and clusters with a private registry cannot
  // pull the default.
  const isShell = waiting?.name === podShell.container && reason === "ImagePullBackOff";
  return { reason, message: isShell ? `${message}. ${imageRemedy(podShell.container)}` : (message ?? "") };
}

/** Returns true if a pod is ready or has completed successfully. */
const isUp = (pod: V1Pod): boolean => pod.status?.phase === "Succeeded" || isReady(pod);

const firstSeenAtMs = ({ firstTimestamp, eventTime, metadata }: CoreV1Event): number =>
  new Date(firstTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0).getTime();
