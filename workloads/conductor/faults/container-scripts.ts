/**
 * Scripts that signal the processes of one container. They run in the pod's shell container, which sees the processes
 * of all containers. The kubelet mounts each container's termination log from `<pod UID>/containers/<name>/`, so the
 * mount table of a process identifies its container with every container runtime.
 */
import type { FaultEvidence, PodCommand } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import { awaitTerminationScript, shellCommand, silentKillScript } from "./signal-scripts.ts";

type ProcessCounts = NonNullable<FaultEvidence["members"][number]["processes"]>;

/** Returns the definition of the function `pids`, which lists the processes of one container of a pod. */
export const pidsFunction = (uid: string): string =>
  `pids() { grep -l "/${uid}/containers/$1/" /proc/[0-9]*/mountinfo 2> /dev/null | cut -d / -f 3; }`;

/**
 * Returns a script that stops a container's processes. Afterwards, the positional arguments
 * are their PIDs, and the function `report` prints the process counts of all containers. The signal is repeated until
 * no process runs, because a process may fork before it stops.
 */
const stopContainerScript = ({ uid, containers = [] }: Pod, container: string): string => `
trap "" TERM HUP INT PIPE
${pidsFunction(uid)}
count() {
  running=0 stopped=0
  for pid in $(pids "$1"); do
    case $(grep State: "/proc/$pid/status" 2> /dev/null) in
      *"(running)" | *"(sleeping)") running=$((running + 1)) ;;
      *"(stopped)") stopped=$((stopped + 1)) ;;
    esac
  done
}
report() {
  for name in ${containers.map(({ name }) => name).join(" ")}; do
    count "$name"
    echo "$name has $running running and $stopped stopped"
  done
}
tries=0
while :; do
  kill -STOP $(pids ${container}) 2> /dev/null
  count ${container}
  set -- $(pids ${container})
  [ $# -gt 0 ] || { echo "container ${container} has no process" >&2; exit 1; }
  [ $running = 0 ] && [ $stopped -gt 0 ] && break
  tries=$((tries + 1))
  [ $tries -lt 100 ] || { kill -CONT "$@"; echo "the processes of container ${container} do not stop" >&2; exit 1; }
  sleep 0.02
done
`;

const reportStop = 'echo "stopped $#"';

/**
 * Returns a command that crashes the processes of one container with SIGKILL.
 *
 * @param awaitsKubelet Whether the processes stay stopped until the kubelet starts to terminate the container. The
 * caller can then prevent the restart first. With a `preStop` hook, the processes are killed before the caller acts.
 */
export function crashContainerCommand(pod: Pod, container: string, awaitsKubelet: boolean): PodCommand {
  const steps =
    awaitsKubelet && pod.hasStopHook
      ? ["report", silentKillScript, reportStop]
      : [reportStop, "report", awaitsKubelet ? awaitTerminationScript : "", 'kill -KILL "$@"'];
  return shellCommand([stopContainerScript(pod, container), ...steps, 'echo "killed $#"'].join("\n"));
}

/** Returns a command that stops one container's processes for `ms`, and resumes them even if the caller has disconnected. */
export const pauseContainerCommand = (pod: Pod, container: string, ms: number): PodCommand =>
  shellCommand(`${stopContainerScript(pod, container)}${reportStop}
sleep ${ms / 1000}
report
kill -CONT "$@"
echo "resumed $#"
`);

/** Returns true if a chunk of a command's output reports that the container's processes are stopped. */
export const reportsStop = (text: string): boolean => /^stopped/m.test(text);

/** Extracts the process counts from a command's output. */
export const parseProcessCounts = (output: string): ProcessCounts =>
  [...output.matchAll(/^(\S+) has (\d+) running and (\d+) stopped$/gm)].map(([, container = "", running, stopped]) => {
    return { container, running: Number(running), stopped: Number(stopped) };
  });

/** Returns true if all processes of a container were stopped, and no process of another container. */
export const isOnlyStopped = (container: string, counts: ProcessCounts = []): boolean =>
  counts.some((one) => one.container === container && one.stopped > 0 && one.running === 0) &&
  counts.every((one) => one.container === container || one.stopped === 0);
