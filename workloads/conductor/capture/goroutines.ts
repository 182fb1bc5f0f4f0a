/** On SIGQUIT, the Go runtime prints the stacks of all goroutines and exits. This needs no endpoint in the program. */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { formatExecResult, shellCommand } from "../faults/signal-scripts.ts";
import type { LogRequest } from "../kubernetes-objects.ts";
import type { CaptureContext, CaptureOutput, CaptureSource } from "./context.ts";

/** The container runtime needs a moment to write the output of a program that has exited. */
const logDelayMs = 500;

/**
 * Prints the node's time, then signals the pod's Go programs, prints their containers, and waits up to 3 s for their exit.
 * A Go executable has its build ID near its start, or the names of its sections near its end.
 */
const quitScript = (uid: string): string => `
date +%s
for folder in /proc/[0-9]*; do
  container=$(sed -n 's|.*/${uid}/containers/\\([^/]*\\)/.*|\\1|p' "$folder/mountinfo" | head -n 1)
  [ -n "$container" ] && [ ! "$folder/root" -ef / ] || continue
  { head -c 8192 "$folder/exe"; tail -c 8192 "$folder/exe"; } | strings |
    grep -q -E '[.]gopclntab|[.]go[.]buildinfo|^([A-Za-z0-9_-]{20}/){3}' || continue
  pids="\${folder#/proc/} $pids"
  echo "$container"
done 2> /dev/null
[ -z "$pids" ] || kill -QUIT $pids 2> /dev/null
tries=0
for pid in $pids; do
  while [ -e "/proc/$pid/exe" ] && [ $((tries += 1)) -le 30 ]; do sleep 0.1; done
done
`;

/** Returns the function that ends a pod's Go programs and reads their stacks from the logs. */
export const goroutineSource =
  ({ pod, uid }: PodRecord, context: CaptureContext): CaptureSource =>
  async (output) => {
    const { spec, plan, kubernetes } = context;
    const result = await kubernetes.exec(spec.pods.namespace, pod, shellCommand(quitScript(uid)));
    if (result.failure !== undefined) throw new Error(formatExecResult(result));
    const [seconds, ...containers] = result.output.split("\n");
    if (containers.length === 0) {
      if (plan.goroutines === true) throw new Error("no Go program is running in the pod");
      return;
    }
    await sleep(logDelayMs);
    const problems: string[] = [];
    for (const container of new Set(containers)) {
      const request = { pod, container, fromMs: 1000 * Number(seconds) };
      // The kubelet may already have restarted the container.
      await copyStacks({ ...request, part: "current" }, output, context).catch((error: unknown) =>
        copyStacks({ ...request, part: "previous" }, output, context).catch(() => problems.push(messageOf(error))),
      );
    }
    if (problems.length > 0) throw new Error(problems.join("; "));
  };

async function copyStacks(request: LogRequest, { write, signal }: CaptureOutput, { spec, kubernetes }: CaptureContext) {
  let hasStarted = false;
  for await (const { text } of kubernetes.logLines(spec.pods.namespace, request, signal)) {
    if (!hasStarted && /SIGQUIT: quit|^goroutine \d+ /.test(text)) {
      hasStarted = true;
      write(Buffer.from(`Orrery sent SIGQUIT to container ${request.container} of ${request.pod} after the run.\n\n`));
    }
    if (hasStarted) write(Buffer.from(`${text}\n`));
  }
  if (!hasStarted) {
    throw new Error(
      `container ${request.container} logged no stacks; its program may handle SIGQUIT or redirect stderr`,
    );
  }
}
