import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { AppsV1Api, CoreV1Api, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { MemberLog } from "../../cli/kv/client.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { documentedSessions, replaySession } from "../support/documented-sessions.ts";

/** Runs the demos of docs/reference/kv.md in order on one network. The page provides the commands and their expected output. */
const name = `e2e-demos-${process.pid}`;
const namespace = `orrery-${name}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 5
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 50m, memory: 64Mi}
workload: {operations: {get: 1}, arrival: {rate: 1/s}, phases: {measure: 1s}}
`;

describe.skipIf(!cluster.available)("the demos of the key-value store", () => {
  let folder: string;
  let page: string;
  let env: NodeJS.ProcessEnv;
  const file = () => join(folder, "experiment.yaml");

  /** Runs the shell commands of a demo and checks their output. */
  async function runShellCommands(demo: string): Promise<void> {
    for (const { command, outputLines } of documentedSessions(page, demo, "$").flat()) {
      const replicas = /^kubectl .* scale .*--replicas=(\d)$/.exec(command)?.[1];
      if (replicas !== undefined) {
        await scale(Number(replicas));
        continue;
      }
      // Each command has the form `npx orrery <verb> <experiment> ...`.
      const [, , verb = "", , ...words] = command.split(" ");
      const { code, stdout, stderr } = await orrery([verb, file(), ...words], env);
      const isFailure = outputLines.some((line) => line.startsWith("orrery: "));
      expect(code, stderr).toBe(isFailure ? 4 : 0);
      if (outputLines.length > 0) {
        expect(`${stdout}${stderr}`.trim().split("\n").map(normalize), command).toEqual(outputLines.map(normalize));
      }
    }
  }

  /** Runs a demo's commands at the `orrery kv` prompt. Each session starts when all members are ready. */
  async function runPromptSessions(demo: string): Promise<void> {
    for (const session of documentedSessions(page, demo, "kv>")) {
      await untilReady(3);
      const args = [resolve("cli/orrery.js"), "kv", name];
      const prompt = spawn(process.execPath, args, { env: { ...process.env, ...env } });
      const closed = once(prompt, "close");
      try {
        await replaySession(session, { input: prompt.stdin, outputs: [prompt.stdout, prompt.stderr] }, normalize);
      } finally {
        prompt.stdin.end();
        await closed;
      }
    }
  }

  async function log(member: string): Promise<MemberLog> {
    const { code, stdout, stderr } = await orrery(["kv", file(), "log", member, "--json"], env);
    expect(code, stderr).toBe(0);
    return JSON.parse(stdout);
  }

  /** Waits until exactly `count` members are ready and none is terminating. */
  async function untilReady(count: number): Promise<void> {
    const labelSelector = "app.kubernetes.io/name=kv";
    const pods = async () =>
      (await cluster.config().makeApiClient(CoreV1Api).listNamespacedPod({ namespace, labelSelector })).items.map(
        ({ metadata, status }) =>
          metadata?.deletionTimestamp === undefined &&
          status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True") === true,
      );
    await eventually(`${count} members`, pods, (ready) => ready.length === count && ready.every(Boolean));
  }

  async function scale(replicas: number): Promise<void> {
    const api = cluster.config().makeApiClient(AppsV1Api);
    const merge = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
    await api.patchNamespacedStatefulSetScale({ namespace, name: "kv", body: { spec: { replicas } } }, merge);
    await untilReady(replicas);
  }

  beforeAll(async () => {
    env = cluster.environment();
    page = await readFile("docs/reference/kv.md", "utf8");
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    await writeFile(file(), experiment);
    const up = await orrery(["up", file()], env);
    expect(up.code, up.stderr).toBe(0);
  });

  afterAll(async () => {
    await removeStack(file(), env);
    await rm(folder, { recursive: true, force: true });
  });

  test("demo 0: commands fail while no server runs, and the data is intact after the servers restart", async () => {
    await runShellCommands("Demo 0");
  });

  test("demo 1: commands succeed with a majority, and all servers end with the same entries in the same order", async () => {
    await runPromptSessions("Demo 1");
    const digests = async () =>
      await Promise.all(["8001", "8002", "8003"].map(async (member) => (await log(member)).digest));
    await eventually("equal digests", digests, (found) => new Set(found).size === 1);
  });

  test("demo 2: the log is compacted after five entries, and the data that these entries wrote is kept", async () => {
    await runShellCommands("Demo 2");
    await runPromptSessions("Demo 2");
    expect((await log("8003")).compactedIndex).toBeGreaterThan(0);
  });

  test("a fourth server that joins has the data written earlier", async () => {
    const { stdout, stderr } = await orrery(["kv", name], env, "reconfigure 4\nget a 8004");
    expect(stdout, stderr).toBe("the members are kv-0, kv-1, kv-2, kv-3\n3\n");
    await untilReady(4);
    expect((await orrery(["status", file()], env)).stdout).toContain("4 of 4 members are ready");
  });
});

/** Removes the parts of a line of `orrery kv` output that vary between runs of the demos in docs/reference/kv.md. */
function normalize(line: string): string {
  if (/^(no member is available: kv-|kv-\d: no majority confirmed a leader)/.test(line)) return "no majority answers";
  // The length of a member's log depends on whether the member lagged, and duplicate entries shift later indexes.
  if (/^ *\d+ {2}(put \w+ \w+|delete \w+) +by kv-\d(, duplicate, ignored)?$/.test(line)) return "entries";
  if (/^entries 1 to \d+ are compacted; their effects are kept$/.test(line)) return "entries";
  return line
    .replace(/by kv-\d/, "by a member")
    .replace(/(entry|digest of all) \d+/, "$1 n")
    .replace(/: [\da-f]{16}$/, ": the digest");
}
