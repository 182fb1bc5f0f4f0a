import { spawn, spawnSync } from "node:child_process";
import { readdir, readFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { sendSignal } from "../../../../local/cluster/processes.ts";
import { crashCommand, timedPauseCommand } from "../../../../workloads/conductor/faults/signal-scripts.ts";

const namespaces = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc"];
/** macOS has no namespaces, and Ubuntu 24.04 denies them to ordinary users. */
const lacksNamespaces = spawnSync("unshare", [...namespaces, "true"]).status !== 0;

/** A length of sleep that tells the members' processes from all others of the machine. */
const length = `60.${process.pid}`;

/** States of the members' processes by process id, as /proc has them: S sleeps, T is stopped. */
async function members(): Promise<Map<number, string>> {
  const found = new Map<number, string>();
  for (const pid of (await readdir("/proc")).filter((name) => /^\d+$/.test(name))) {
    const read = (file: string) => readFile(`/proc/${pid}/${file}`, "utf8").catch(() => ""); // it may have ended
    if ((await read("cmdline")) !== `sleep\0${length}\0`) continue;
    found.set(Number(pid), (await read("stat")).split(" ")[2] ?? "");
  }
  return found;
}

async function untilStates(wanted: string): Promise<number[]> {
  for (;;) {
    const found = await members();
    if ([...found.values()].join("") === wanted) return [...found.keys()];
    await sleep(10);
  }
}

/**
 * Runs a script among the processes of a pod: a member and its child, below a first process. It need not be busybox that
 * does.
 *
 * @returns what the script says, and the member's exit code
 */
async function inPod({ command }: { readonly command: readonly string[] }): Promise<string> {
  const script = `sh -c 'sleep ${length} & exec sleep ${length}' & member=$!; sleep 0.3; sh -c "$0"; wait $member; echo $?`;
  const args = [...namespaces, "sh", "-c", script];
  const pod = spawn("unshare", [...args, command.at(-1) ?? ""], { stdio: ["ignore", "pipe", "inherit"] });
  return await text(pod.stdout);
}

test.skipIf(lacksNamespaces)(
  "a crash stops all processes, and kills them when the kubelet asks one to end",
  async () => {
    const said = inPod(crashCommand);
    const [first = 0] = await untilStates("TT");
    process.kill(first, "SIGTERM");
    expect(await said).toBe("stopped 2\nkilled 2\n137\n");
  },
);

test.skipIf(lacksNamespaces)("a pause lets all processes go on by itself", async () => {
  const said = inPod(timedPauseCommand(3_000));
  await untilStates("TT");
  const pids = await untilStates("SS");
  for (const pid of pids) sendSignal(pid, "SIGTERM"); // the pod ends with its member, and takes the child along
  expect(await said).toBe("stopped 2 for 3000 ms\n143\n");
});
