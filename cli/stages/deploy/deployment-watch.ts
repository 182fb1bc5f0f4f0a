import type { CoreV1Api, CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { mostListed, plural } from "../../../analysis/report/format.ts";
import { podShell } from "../../../schema/run/spec.ts";
import { isReady } from "../../cluster/pods.ts";
import type { Console } from "../../terminal/console.ts";
import { explain, type ProgramAccess, type ProgramFailure, programFailures, type Seen } from "./failing-program.ts";
import { imageRemedy } from "./refused-image.ts";

/** A pod, or a workload that gets no pods, that something keeps from starting. */
interface Delay {
  readonly object: string;
  /** One word of Kubernetes, the same while the reason is: `Unschedulable`, `ImagePullBackOff`. */
  readonly reason: string;
  readonly message: string;
  /** Its program fails. */
  readonly program?: { readonly pod: V1Pod; readonly failure: ProgramFailure };
}

/** Pods pass through these states by themselves. */
const usualStates = ["ContainerCreating", "PodInitializing"];
/** A pod that has no node or volume for a moment is normal: its claim is bound after it is made. */
const patienceMs = 5_000;
/** Controllers try again at once; a warning that is not repeated for this long has passed. */
const lastingMs = 2_000;

/** A large network changes at every look, which would flood a log. */
const logEveryMs = 15_000;

type Api = Pick<CoreV1Api, "listNamespacedPod" | "listNamespacedEvent">;
type Speaker = Pick<Console, "info" | "live" | "terminal" | "warn">;

/**
 * Looks at a deployment, and says what is new: how many pods are ready, and once of each what keeps it from starting.
 */
export function deploymentWatch(
  api: Api,
  namespace: string,
  console: Speaker,
  access: ProgramAccess,
  now: () => number = Date.now,
): () => Promise<Seen> {
  const beganAtMs = now();
  const newDelays = delayMemory();
  let progress = "";
  let shownAtMs = Number.NEGATIVE_INFINITY;
  return async () => {
    const [{ items: pods }, { items }] = await Promise.all([
      api.listNamespacedPod({ namespace }),
      api.listNamespacedEvent({ namespace, fieldSelector: "type=Warning" }),
    ]);
    const warnings = items.filter((event) => seenAtMs(event) >= beganAtMs);
    const delays = newDelays(delaysOf(pods, warnings, beganAtMs, now()), now());
    for (const [message, same] of Object.entries(Object.groupBy(delays, (delay) => delay.message))) {
      const [{ object, reason, program } = { object: "", reason: "" }, ...others] = same ?? [];
      const more = others.length === 0 ? "" : ` and ${plural(others.length, "other")}`;
      const why = program === undefined ? `${reason}: ${message}` : await explain(access, program.pod, program.failure);
      console.warn(`${object}${more} cannot start: ${why}`);
    }
    const current = `${pods.filter(isUp).length} of ${plural(pods.length, "pod")} ready`;
    const isDue = console.terminal || pods.length <= mostListed || now() - shownAtMs >= logEveryMs;
    if (pods.length > 0 && current !== progress && isDue) {
      [progress, shownAtMs] = [current, now()];
      if (console.terminal) console.live(current);
      else console.info(current);
    }
    return { pods, warnings, beganAtMs };
  };
}

/** Picks the delays that have lasted and were not told before. */
function delayMemory(): (delays: readonly Delay[], nowMs: number) => Delay[] {
  const known = new Map<string, { readonly sinceMs: number; told: boolean }>();
  return (delays, nowMs) => {
    const current = new Map(delays.map((delay) => [`${delay.object} ${delay.reason}`, delay]));
    for (const [key, { told }] of known) {
      if (!current.has(key) && !told) known.delete(key);
    }
    return [...current].flatMap(([key, delay]) => {
      const one = known.get(key) ?? { sinceMs: nowMs, told: false };
      known.set(key, one);
      if (one.told || nowMs - one.sinceMs < patienceMs) return [];
      one.told = true;
      return [delay];
    });
  };
}

/** Reasons why pods do not start, from their status and from warnings about them and about workloads without pods. */
function delaysOf(pods: readonly V1Pod[], warnings: readonly CoreV1Event[], beganAtMs: number, nowMs: number): Delay[] {
  const waiting = pods.filter((pod) => !isUp(pod));
  const failures = warnings.filter(({ reason }) => reason?.startsWith("Failed") || reason === "ProvisioningFailed");
  const ofPods = waiting.flatMap((pod): Delay[] => {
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
    .filter((event) => event.involvedObject.kind !== "Pod" && seenAtMs(event) - firstSeenAtMs(event) >= lastingMs)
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
    ({ state }) => state?.waiting?.reason !== undefined && !usualStates.includes(state.waiting.reason),
  );
  const { reason: current, message } = waiting?.state?.waiting ?? {};
  if (current === undefined) return undefined;
  const reason = current === "ErrImagePull" ? "ImagePullBackOff" : current; // the two alternate, and are told once
  // Commands written for earlier versions name no such image, and clusters with a registry of their own cannot pull it.
  const isShell = waiting?.name === podShell.container && reason === "ImagePullBackOff";
  return { reason, message: isShell ? `${message}. ${imageRemedy(podShell.container)}` : (message ?? "") };
}

/** Pods that have done their work count as ready. */
const isUp = (pod: V1Pod): boolean => pod.status?.phase === "Succeeded" || isReady(pod);

const seenAtMs = ({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number =>
  new Date(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0).getTime();

const firstSeenAtMs = ({ firstTimestamp, eventTime, metadata }: CoreV1Event): number =>
  new Date(firstTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0).getTime();
