import { spawn, spawnSync } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { sendSignal } from "../../../../../local/cluster/processes.ts";
import {
  crashCommand,
  crashCommandOf,
  timedPauseCommand,
} from "../../../../../workloads/conductor/faults/signal-scripts.ts";

const namespaces = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc"];
/** macOS has no namespaces, and Ubuntu 24.04 denies them to ordinary users. */
const lacksNamespaces = spawnSync("unshare", [...namespaces, "true"]).status !== 0;

/** A unique sleep duration that distinguishes the member's processes from all other processes on the machine. */
const sleepSeconds = `60.${process.pid}`;

/** Returns the states of the member's processes by PID, as /proc reports them: S is sleeping and T is stopped. */
async function processStates(): Promise<Map<number, string>> {
  const found = new Map<number, string>();
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    // The process may have exited since /proc was listed.
    const read = (file: string) => readFile(`/proc/${pid}/${file}`, "utf8").catch(() => "");
    if ((await read("cmdline")) !== `sleep\0${sleepSeconds}\0`) continue;
    found.set(Number(pid), (await read("stat")).split(" ")[2] ?? "");
  }
  return found;
}

async function untilStates(expected: string): Promise<number[]> {
  for (;;) {
    const found = await processStates();
    if ([...found.values()].join("") === expected) return [...found.keys()];
    await sleep(10);
  }
}

/**
 * Runs a script in a simulated pod that has an init process, a member and the member's child. The script runs in the
 * system's shell, which need not be busybox.
 *
 * @returns The script's output, followed by the member's exit code.
 */
async function inPod({ command }: { readonly command: readonly string[] }): Promise<string> {
  const script = `sh -c 'sleep ${sleepSeconds} & exec sleep ${sleepSeconds}' & member=$!; sleep 0.3; sh -c "$0"; wait $member; echo $?`;
  const args = [...namespaces, "sh", "-c", script];
  const pod = spawn("unshare", [...args, command.at(-1) ?? ""], { stdio: ["ignore", "pipe", "inherit"] });
  return await text(pod.stdout);
}

test.skipIf(lacksNamespaces)(
  "the crash script stops all processes, and kills them when one receives SIGTERM",
  async () => {
    const output = inPod(crashCommand);
    const [first = 0] = await untilStates("TT");
    process.kill(first, "SIGTERM");
    expect(await output).toBe("stopped 2\nkilled 2\n137\n");
  },
);

test.skipIf(lacksNamespaces)(
  "the timed pause script stops all processes and resumes them without another command",
  async () => {
    const output = inPod(timedPauseCommand(3_000));
    await untilStates("TT");
    const pids = await untilStates("SS");
    for (const pid of pids) sendSignal(pid, "SIGTERM"); // The simulated pod exits when the member exits.
    expect(await output).toBe("stopped 2 for 3000 ms\n143\n");
  },
);

test.skipIf(lacksNamespaces)(
  "the crash script for a pod with a hook kills the processes without a SIGTERM",
  async () => {
    expect(await inPod(crashCommandOf({ hasStopHook: true }))).toBe("stopped 2\nkilled 2\n137\n");
  },
);
