import { cp, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { CoreV1Api } from "@kubernetes/client-node";
import { describe, expect, onTestFinished, test } from "vitest";
import { run } from "../../toolchain/exec.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { isExtended } from "../support/level.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Creates a folder for an experiment. The folder and the network are removed when the test ends. */
async function createProject(name: string) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-connectors-"));
  const file = join(folder, `${name}.yaml`);
  const results = join(folder, "results");
  onTestFinished(async () => {
    await removeStack(file, cluster.environment());
    await rm(folder, { recursive: true, force: true });
  });
  const runIt = (...options: string[]) =>
    runExperiment([file, "--results", results, ...options], cluster.environment());
  return { folder, file, results, run: runIt };
}

async function createExample(name: string) {
  const project = await createProject(name);
  const written = await execute(process.execPath, [resolve("cli/orrery.js"), "new", name], { cwd: project.folder });
  expect(written.code, written.stderr).toBe(0);
  const [, packages] = /npm install --prefix (\S+)/.exec(written.stdout) ?? [];
  if (packages !== undefined) await run("npm", ["install", "--prefix", packages], { cwd: project.folder });
  const [, script] = /sh (\S+build\.sh)/.exec(written.stdout) ?? [];
  if (script !== undefined) await run("sh", [script], { cwd: project.folder });
  return project;
}

const defectiveExperiment = `schema: orrery/v1
name: defective-connector
network:
  system: custom
  image: {packages: [dash]}
  cpu: 20m
  command: [httpd, -f, -p, "8080", -h, /tmp]
  setup: {command: [sh, -c, "echo for-clients > /setup/shared/client.txt; echo private > /setup/0/validator.txt"]}
  ports: {http: 8080}
  connector:
    image: {npm: [node@26.11.1], files: {/connector.mjs: ./connector.mjs}}
    command: [sh, -c, "find /setup /run/orrery /var/run/secrets -type f >&2; exec node /connector.mjs $DEFECT"]
    env: {DEFECT: none, PAYER_KEY: {secret: default/connector-payer, key: key}}
    memory: 128Mi
  operations: {ping: {call: ping}}
workload: {operations: {ping: 1}, arrival: {rate: 20/s}, timeout: 2s, phases: {warmup: 1s, measure: 10s}}
`;

describeExtended("the examples of connector programs", () => {
  test.skipIf(!cluster.available).each([
    ["connector-go", "partition"],
    ["connector-typescript", "partition"],
    ["connector-python", "partition"],
    ["connector-rust", "pause"],
    ["neo", "partition"],
  ])("the example %s conforms, and passes with a kill and a %s", async (name, fault) => {
    const project = await createExample(name);
    const conformance = await orrery(["conformance", project.file], cluster.environment());
    expect(conformance.code, conformance.stdout + conformance.stderr).toBe(0);
    expect(conformance.stdout).toContain("kept    the connector answers other calls while one waits");
    expect(conformance.stdout).toContain("kept    the connector reports a failed read as an error");
    const outcome = await project.run();
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults.map(({ kind }) => kind)).toEqual(["kill", fault]);
  });

  test.skipIf(!cluster.available)("Neo fails if its members acknowledge transactions and drop them", async () => {
    const project = await createExample("neo");
    await cp("test/e2e/neo-lossy.py", join(project.folder, "lossy.py"));
    const proxy =
      "{lossy: {image: {packages: [python3], files: {/lossy.py: ./lossy.py}}, command: [python3, /lossy.py], ports: {lossy: 8080}, cpu: 50m}}";
    const sound = await readFile(project.file, "utf8");
    const lossy = sound
      .replace("  chain:\n", `  containers: ${proxy}\n$&`)
      .replace("call: transfer,", "$& port: lossy,");
    await writeFile(project.file, lossy.replace(/^faults:.*/ms, "objectives: [{metric: lost_transactions, max: 0}]"));
    const outcome = await project.run();
    expectVerdict(outcome, "fail");
    expect(outcome.summary.metrics.lost_transactions).toBeGreaterThan(10);
  });
});

describe.skipIf(!cluster.available)("a defective connector program", () => {
  test("a connector gets its Secret and the shared files only, and its failures make runs invalid", async () => {
    const project = await createProject("defective");
    await writeFile(project.file, defectiveExperiment);
    await cp("test/fixtures/connector-program.js", join(project.folder, "connector.mjs"));
    const api = cluster.config().makeApiClient(CoreV1Api);
    const secret = { namespace: "default", name: "connector-payer" };
    const body = { metadata: { name: secret.name }, stringData: { key: "correct-horse-battery" } };
    await api.createNamespacedSecret({ namespace: secret.namespace, body });
    onTestFinished(async () => void (await api.deleteNamespacedSecret(secret)));
    const runWith = async (defect: string, ...more: string[]) => {
      const changes = [`network.connector.env.DEFECT=${defect}`, ...more];
      const outcome = await project.run(...changes.flatMap((change) => ["--set", change]));
      expectVerdict(outcome, "invalid");
      const { experiment, run: id, reasons } = outcome.summary;
      const read = (file: string) => readFile(join(project.results, experiment, id, file), "utf8");
      return { reason: reasons.map(({ text }) => text).join("\n"), read };
    };

    const crash = await runWith("crash");
    expect(crash.reason).toMatch(/exited with code 1 \(RangeError: the nonce is negative for \[redacted\]\)/);
    expect(await crash.read("workers/0/connector.log")).toMatch(/the nonce is negative for 5ec2e7/);
    for (const log of ["workers/0/connector.log", "connector.log"]) {
      const files = (await crash.read(log)).split("\n").filter((line) => /^\/[\w/.]+$/.test(line));
      expect(files.toSorted()).toEqual(["/run/orrery/connector/busybox", "/setup/.shared", "/setup/shared/client.txt"]);
    }
    if (isExtended) {
      expect((await runWith("greedy")).reason).toMatch(/runs out of memory/);
      expect((await runWith("busy", "network.connector.cpuLimit=100m")).reason).toMatch(/ran out of CPU/);
    }
  });
});
