import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { diagnosticsSchema } from "../../schema/results/diagnostics.ts";
import { execute, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { goEnvironment } from "../support/go.ts";
import { runExperiment } from "../support/run-experiment.ts";

/** Runs test/tools/ledger with one of its bugs, and destroys the network. */
async function runLedger(bug: "deadlock" | "crash", capture: object) {
  const env = cluster.environment();
  const name = `ledger-${bug}-${process.pid}`;
  const folder = await mkdtemp(join(tmpdir(), "orrery-diagnostics-"));
  const file = join(folder, "experiment.yaml");
  const build = ["build", "-ldflags", `-X main.bug=${bug}`, "-o", join(folder, "ledger"), "./ledger"];
  const { code, stderr } = await execute("go", build, {
    cwd: "test/tools",
    env: { ...goEnvironment, CGO_ENABLED: "0" },
  });
  expect(code, stderr).toBe(0);
  await writeFile(file, stringify({ ...parse(await readFile("test/e2e/diagnostics.yaml", "utf8")), name, capture }));
  onTestFinished(async () => {
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });
  const { summary } = await runExperiment([file, "--results", folder, "--destroy"], env);
  const pathOf = (path: string) => join(folder, name, summary.run, path);
  const read = (path: string) => readFile(pathOf(path), "utf8");
  return { summary, pathOf, read, ...diagnosticsSchema.parse(JSON.parse(await read("diagnostics.json"))) };
}

describe.skipIf(!cluster.available)("the folder of a failed run", () => {
  test("has the stacks of a deadlocked Go program, and reports a request that hangs", async () => {
    const { summary, read, captures } = await runLedger("deadlock", {
      requests: { transfer: { post: "/transfer" } },
      commands: { host: { command: ["hostname"] } },
      paths: { hosts: "/etc/hosts", program: "/ledger" },
      maxSize: "1Mi",
    });
    expect(summary.verdict).toBe("fail");
    expect(await read("captures/end/member-0/goroutines.txt")).toMatch(
      /Mutex.*\n.*\nmain\.\(\*ledger\)\.snapshotAccounts/,
    );
    expect(await read("captures/end/member-0/host.txt")).toBe("member-0\n");
    expect(await read("captures/end/member-0/hosts.txt")).toContain("member-0");
    expect(captures.filter(({ occasion, problem }) => occasion === "end" && problem)).toMatchObject([
      { item: "transfer", bytes: 0, problem: "it did not finish within 5000 ms" },
      { item: "program", bytes: 2 ** 20, problem: expect.stringContaining("capture.maxSize") },
    ]);
  });

  test("has none of the stack's keys", async () => {
    const env = cluster.environment();
    const results = await mkdtemp(join(tmpdir(), "orrery-diagnostics-"));
    const name = `keys-${process.pid}`;
    const settings = [
      `name=${name}`,
      "faults=[]",
      "workload.phases={warmup: 1s, measure: 5s}",
      "objectives=[{log: never logged, min: 1}]",
      "capture.paths={key: /run/orrery/identity/group-key}",
    ].flatMap((setting) => ["--set", setting]);
    onTestFinished(async () => {
      await removeStack("examples/kv.yaml", env, ...settings);
      await rm(results, { recursive: true });
    });
    const { summary } = await runExperiment(["examples/kv.yaml", "--results", results, ...settings], env);
    const captured = await readFile(join(results, name, summary.run, "captures/end/kv-0/key.txt"), "utf8");
    expect(captured).toBe("".padEnd(64, "5ec2e7"));
  });

  test("has the panic that follows 200 MB of log lines, and the data of the member that keeps crashing", async () => {
    const { summary, pathOf, read, omittedLines } = await runLedger("crash", {
      commands: { files: { command: ["ls", "/data"], container: "shell" } },
      paths: { data: "/data" },
    });
    expect(summary.verdict).toBe("fail");
    const logs = await read("logs.jsonl");
    const wanted = ["applied transfer 1", "panic: runtime error: index out of range", "the index is incomplete"];
    expect(wanted.filter((text) => logs.includes(text))).toEqual(wanted);
    expect((await stat(pathOf("logs.jsonl"))).size).toBeLessThanOrEqual(4 * 2 ** 20);
    expect(omittedLines.length).toBeGreaterThan(0);
    expect(await read("captures/violation/member-0/files.txt")).toContain("rebuilding");
    expect(await read("captures/end/member-0/data.tar")).toContain("started\n");
  });
});
