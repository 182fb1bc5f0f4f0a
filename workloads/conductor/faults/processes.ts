/**
 * Scripts that stop, resume and kill all processes of a pod, for the shell that every member's pod has. Its containers
 * share their processes, so the first one, which the kernel protects from signals, is none of the network's.
 */
import { type PodCommand, podShell } from "../../../schema/run/spec.ts";
import type { CommandEnd } from "../exec-result.ts";

/**
 * Stops every process but the first and this script: those of members are the arguments from then on, `shell` is the
 * first one of the shell's container. This script ends with that one, which must not go first when the pod is deleted.
 */
const stop = `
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

/**
 * Ends a pod's processes as a crash would: SIGKILL, no chance to flush or to say good-bye.
 *
 * Kubernetes cannot do that: however short the grace period, the kubelet sends SIGTERM first, on which a good member hands
 * over its leadership. And a process that is killed before its pod is deleted is started again by the kubelet, and then
 * holds the volume that the pod's replacement needs. So the processes are stopped, which is said, and killed once SIGTERM
 * waits for one of them, or after five seconds; whoever runs this deletes the pod in between.
 *
 * @param meanwhile A script that runs while the processes are stopped, with their IDs as its arguments. It must print nothing
 *   until it is done, because the first output makes the conductor delete the pod.
 */
export const crashAfter = (meanwhile: string): PodCommand =>
  script(`${stop}${meanwhile}
echo "stopped $#"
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
kill -KILL "$@"
echo "killed $#"
[ -z "$shell" ] || kill -KILL $shell
`);

export const crash: PodCommand = crashAfter("");

/** Stops a pod's processes for a while, as a machine does that hangs, and resumes them even if nobody waits for it. */
export const pauseFor = (ms: number): PodCommand =>
  script(`trap "" TERM HUP INT PIPE
${stop}
sleep ${ms / 1000}
kill -CONT -1
echo "stopped $# for ${Math.round(ms)} ms"
`);

/** Stops a pod's processes until {@link resume}, or until the kubelet takes the pod for dead and starts them again. */
export const pause: PodCommand = script(stop);

export const resume: PodCommand = script("kill -CONT -1");

/** The words of a script on one line. */
export const wordsOf = ({ output, failure }: CommandEnd): string =>
  [output.trim(), failure].filter(Boolean).join(": ").replaceAll("\n", ", ") || "the connection broke off";

function script(text: string): PodCommand {
  return { container: podShell.container, command: [...podShell.command, "-c", text] };
}
