/**
 * Scripts that stop, resume and kill all processes of a pod. They run in the shell container that every member pod has.
 * The pod's containers share a process namespace, so PID 1, which the kernel protects from signals, is not a member
 * process.
 */
import { type PodCommand, podShell } from "../../../schema/run/spec.ts";
import type { ExecResult } from "../exec-result.ts";
import type { Pod } from "../pod.ts";

/**
 * Stops every process except PID 1 and this script. Afterwards, the positional arguments are the member's PIDs, and
 * `shell` is the main process of the shell container. This script dies with that process, so the process must not exit
 * first when the pod is deleted.
 */
const stopProcessesScript = `
kill -STOP -1 2> /dev/null
victims= shell=
for folder in /proc/[0-9]*; do
  pid=\${folder#/proc/}
  read -r name < "$folder/comm" || continue
  case "$pid $name" in
    "1 "* | "$$ "*) ;;
    *" orrery-fault"*) kill -CONT "$pid" ;; # it measures the pod's links
    *) # A member may run busybox too, but from another root file system.
      if [ "$name" = busybox ] && [ "$folder/root" -ef "/proc/$$/root" ]; then shell="$shell $pid"
      elif kill -STOP "$pid"; then victims="$victims $pid" # not those of other users
      fi ;;
  esac
done 2> /dev/null
set -- $victims
[ $# -gt 0 ] || { echo "there is no process that can be stopped" >&2; exit 1; }
`;

/** Waits until the kubelet sends SIGTERM to one of the stopped processes in the arguments, for at most five seconds. */
export const awaitTerminationScript = `
asked() { # true when SIGTERM, which is signal 15, waits for one of them
  for pid; do
    while read -r key signals; do
      case $key in SigPnd: | ShdPnd:) [ $((0x$signals & 1 << 14)) = 0 ] || return 0 ;; esac
    done < "/proc/$pid/status"
  done
  return 1
}
tries=0
until asked "$@" 2> /dev/null || [ $tries -ge 95 ]; do
  tries=$((tries + 1))
  if [ $tries -le 50 ]; then sleep 0.01; else sleep 0.1; fi # a kubelet that takes this long needs the CPU
done
`;

/**
 * Kills the processes in the arguments, and hides their exit from the kubelet for a moment.
 *
 * The kubelet runs the `preStop` hook of every container that it stops, so the processes of such a container must be dead
 * first. It must not restart them either. A container runtime reports an exit only when the container's output has been
 * closed, so the script keeps that output open.
 */
export const silentKillScript = `
for pid; do
  for output in /proc/$pid/fd/1 /proc/$pid/fd/2; do
    [ -p "$output" ] && (sleep 2 &) >> "$output" 2>&1
  done
done 2> /dev/null
kill -KILL "$@"
for pid; do
  tries=0
  while [ -e "/proc/$pid/ns/mnt" ] && [ $tries -lt 100 ]; do
    tries=$((tries + 1))
    sleep 0.01
  done
done
`;

/**
 * Returns a command that crashes a pod's processes with SIGKILL, so they cannot flush data or shut down gracefully.
 *
 * Kubernetes cannot do this. However short the grace period, the kubelet sends SIGTERM first, and a well-behaved member
 * then hands over its leadership. If a process is killed before its pod is deleted, the kubelet restarts it, and it
 * holds the volume that the replacement pod needs. The script therefore stops the processes and prints a line. It kills
 * them once SIGTERM is pending for one of them, or after five seconds. The caller deletes the pod in between.
 *
 * If the pod has a `preStop` hook, the script kills the processes before it prints the line.
 *
 * @param whileStopped A script that runs while the processes are stopped, with their PIDs as its arguments.
 */
export function crashCommandOf({ hasStopHook }: Pick<Pod, "hasStopHook">, whileStopped = ""): PodCommand {
  const report = 'echo "stopped $#"';
  const steps = hasStopHook
    ? [silentKillScript, report, 'echo "killed $#"', "set -- $shell", awaitTerminationScript]
    : [report, awaitTerminationScript, 'kill -KILL "$@"', 'echo "killed $#"'];
  return shellCommand([stopProcessesScript, whileStopped, ...steps, '[ -z "$shell" ] || kill -KILL $shell'].join("\n"));
}

export const crashCommand: PodCommand = crashCommandOf({});

/**
 * Returns a command that stops a pod's processes for `ms` and then resumes them, even if the caller has disconnected.
 */
export const timedPauseCommand = (ms: number): PodCommand =>
  shellCommand(`trap "" TERM HUP INT PIPE
${stopProcessesScript}
sleep ${ms / 1000}
kill -CONT -1
echo "stopped $# for ${Math.round(ms)} ms"
`);

/** Stops a pod's processes until {@link resumeCommand} runs, or until the kubelet considers them dead and restarts them. */
export const pauseCommand: PodCommand = shellCommand(stopProcessesScript);

export const resumeCommand: PodCommand = shellCommand("kill -CONT -1");

/** Formats the output and the failure of a command as a single line. */
export const formatExecResult = ({ output, failure }: ExecResult): string =>
  [output.trim(), failure].filter(Boolean).join(": ").replaceAll("\n", ", ") || "the connection broke off";

export function shellCommand(text: string): PodCommand {
  return { container: podShell.container, command: [...podShell.command, "-c", text] };
}
