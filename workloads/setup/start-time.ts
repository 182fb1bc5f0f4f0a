import { writeFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { type AwaitStep, type ClockStep, startTimeSecret, startTimeVariable } from "../../schema/network/setup.ts";
import type { Kubernetes } from "../conductor/kubernetes.ts";
import { isMemberContainer, type PodObject } from "../conductor/pod.ts";
import { inputsInUse, type SetupStorage } from "./store.ts";

/**
 * Chooses the start time and stores it in a Secret, from which the kubelet passes it to all later containers. The start
 * time of a result that members may already use is kept.
 */
export async function chooseStartTime(
  kubernetes: SetupStorage,
  { namespace, startsInSeconds, file }: ClockStep,
  now: () => number = Date.now,
): Promise<void> {
  if ((await inputsInUse(kubernetes, namespace)) !== undefined) return;
  const time = String(Math.ceil(now() / 1_000) + startsInSeconds);
  await writeFile(file, `${time}\n`);
  await kubernetes.applySecret(namespace, startTimeSecret, { [startTimeVariable]: btoa(time) });
}

/**
 * Waits for the start time, and checks that every program of the network has been running since then.
 *
 * @param startTime In seconds since the Unix epoch
 * @throws Error that names the latest pod if a program missed the start time
 */
export async function awaitStartTime(
  kubernetes: Pick<Kubernetes, "pods">,
  { namespace, startsInSeconds, sets }: AwaitStep,
  startTime: number,
): Promise<void> {
  if (!Number.isInteger(startTime)) throw new Error(`the Secret ${startTimeSecret} holds no start time.`);
  await delay(Math.max(0, 1_000 * startTime - Date.now()));
  const { pods } = await kubernetes.pods(namespace);
  const podsByName = new Map(pods.map((pod) => [pod.metadata.name, pod]));
  const late = Object.entries(sets)
    .flatMap(([set, count]) => Array.from({ length: count }, (_, ordinal) => `${set}-${ordinal}`))
    .map((name) => ({ name, seconds: runningSince(podsByName.get(name)) - startTime }))
    .filter(({ seconds }) => seconds > 0);
  if (late.length === 0) return;

  const { name, seconds } = late.reduce((latest, one) => (one.seconds > latest.seconds ? one : latest));
  const missed = `${late.length === 1 ? "1 pod" : `${late.length} pods`} missed the start time, which was ${startsInSeconds} s after setup began`;
  const again = "run the command again with --discard-data, because the result of setup contains the old start time";
  throw new Error(
    Number.isFinite(seconds)
      ? `${missed}: ${name} started ${seconds} s late. Raise network.setup.startsIn well above ${startsInSeconds + seconds}s and ${again}.`
      : `${missed}: ${name} is not running. Fix its program, and destroy the network to get a new start time.`,
  );
}

/** Returns the Unix time in seconds since which all programs of a pod have been running, or Infinity if one is not. */
function runningSince(pod: PodObject | undefined): number {
  const programs = pod?.status?.containerStatuses?.filter(isMemberContainer) ?? [];
  const times = programs.map(({ state }) => Date.parse(state?.running?.startedAt ?? "") / 1_000);
  return times.length === 0 || times.some(Number.isNaN) ? Number.POSITIVE_INFINITY : Math.max(...times);
}
