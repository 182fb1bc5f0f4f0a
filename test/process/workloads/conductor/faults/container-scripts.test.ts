import { spawn, spawnSync } from "node:child_process";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import type { PodCommand } from "../../../../../schema/run/spec.ts";
import {
  crashContainerCommand,
  isOnlyStopped,
  parseProcessCounts,
  pauseContainerCommand,
} from "../../../../../workloads/conductor/faults/container-scripts.ts";
import { podOf } from "../../../../../workloads/conductor/pod.ts";

const namespaces = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child", "--mount-proc"];
/** macOS has no namespaces, and Ubuntu 24.04 denies them to ordinary users. */
const lacksNamespaces = spawnSync("unshare", [...namespaces, "true"]).status !== 0;

/** The container names. One is a prefix of the other, to check that the scripts match names exactly. */
const names = ["node", "node-2"];
const pod = podOf({ metadata: { name: "a-0", uid: "uid" }, spec: { containers: names.map((name) => ({ name })) } });

/**
 * Runs a script next to two simulated containers. Each has two processes and the mount that the kubelet would add.
 *
 * @param after A script that runs afterwards. `$first` and `$second` are the main processes of the containers.
 */
async function inPod({ command }: PodCommand, after: string): Promise<string[]> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-containers-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const name of names) await mkdir(join(folder, "uid/containers", name, "log"), { recursive: true });
  const script = `
    mkdir log
    container() { exec unshare --mount sh -c "mount --bind uid/containers/$1/log log; sleep 60 & : > $1.started; exec sleep 60"; }
    container node & first=$!
    container node-2 & second=$!
    until [ -f node.started ] && [ -f node-2.started ]; do sleep 0.05; done
    state() { grep State: /proc/$1/status | grep -c stopped; }
    sh -c "$0" 2>&1
    ${after}`;
  const child = spawn("unshare", [...namespaces, "sh", "-c", script, command.at(-1) ?? ""], { cwd: folder });
  return (await text(child.stdout)).trim().split("\n");
}

const counts = ["node has 0 running and 2 stopped", expect.stringMatching(/^node-2 has \d running and 0 stopped$/)];

describe.skipIf(lacksNamespaces)("in a pod with two containers", () => {
  test("a crash kills all processes of one container and no other", async () => {
    const output = await inPod(crashContainerCommand(pod, "node", false), "wait $first; echo $?; state $second");
    expect(output).toEqual(["stopped 2", ...counts, "killed 2", "137", "0"]);
    expect(isOnlyStopped("node", parseProcessCounts(output.join("\n")))).toBe(true);
  });

  test("a pause stops one container and resumes it", async () => {
    const output = await inPod(pauseContainerCommand(pod, "node", 100), "state $first");
    expect(output).toEqual(["stopped 2", ...counts, "resumed 2", "0"]);
  });

  test("a container without processes is reported, and nothing is signaled", async () => {
    const output = await inPod(crashContainerCommand(pod, "other", false), "state $first; state $second");
    expect(output).toEqual(["container other has no process", "0", "0"]);
  });
});

test.each([
  "",
  "a has 0 running and 0 stopped",
  "a has 1 running and 1 stopped",
  "b has 0 running and 1 stopped",
  "a has 0 running and 1 stopped\nb has 1 running and 1 stopped",
])("the output %j does not prove that only container a was stopped", (output) => {
  expect(isOnlyStopped("a", parseProcessCounts(output))).toBe(false);
});
