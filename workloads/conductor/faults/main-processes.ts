/**
 * Finds out whether the main process of each container handles SIGTERM.
 *
 * The kernel delivers no signal to PID 1 of a container unless that process handles it. Members share a process namespace,
 * so the same process ends at once here, which would hide the defect.
 */
import type { FaultEvidence, PodCommand } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import { pidsFunction } from "./container-scripts.ts";
import { shellCommand } from "./signal-scripts.ts";

type Programs = NonNullable<FaultEvidence["members"][number]["programs"]>;

/** Prints one line for each process: its container, PID, parent, blocked and caught signals, kernel function and name. */
export const listProcessesCommand = ({ uid, containers = [] }: Pod): PodCommand =>
  shellCommand(`${pidsFunction(uid)}
for container in ${containers.map(({ name }) => name).join(" ")}; do
  for pid in $(pids "$container"); do
    name= waits=
    while read -r key value; do
      case $key in Name:) name=$value ;; PPid:) parent=$value ;; SigBlk:) blocked=$value ;; SigCgt:) caught=$value ;; esac
    done < "/proc/$pid/status"
    read -r waits < "/proc/$pid/wchan"
    [ -z "$name" ] || echo "$container $pid $parent $blocked $caught \${waits:-0} $name"
  done
done 2> /dev/null
`);

const sigtermMask = 1n << 14n;
const includesSigterm = (mask: string): boolean => (BigInt(`0x${mask}`) & sigtermMask) !== 0n;
/** These init programs wait for signals without a handler, which not every kernel shows. */
const initPattern = /^(tini|docker-init|dumb-init|catatonit)/;

/** Returns the main process of each container from the output of {@link listProcessesCommand}. */
export function parseMainProcesses(output: string): Programs {
  const lines = output.matchAll(/^(\S+) (\d+) (\d+) ([0-9a-f]+) ([0-9a-f]+) (\S+) (.+)$/gm);
  const processes = [...lines].map(
    ([, container = "", pid, parent, blocked = "0", caught = "0", waits = "", name = ""]) => {
      const handlesSigterm =
        [blocked, caught].some(includesSigterm) || /sigtimedwait/.test(waits) || initPattern.test(name);
      return { container, name, handlesSigterm, pid: Number(pid), parent: Number(parent) };
    },
  );
  processes.sort((one, other) => one.pid - other.pid);
  return [...Map.groupBy(processes, ({ container }) => container).values()].flatMap((own) => {
    // The container runtime is outside the namespace. It also starts the commands of probes, but later.
    const main = own.find(({ parent }) => parent === 0);
    if (main === undefined) return [];
    const { container, name, handlesSigterm } = main;
    const child = own.find(({ parent }) => parent === main.pid)?.name;
    return { container, name, handlesSigterm, ...(child !== undefined && { child }) };
  });
}
