import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { analyseRun } from "../../../../analysis/summary.ts";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { fileListSchema } from "../../../../schema/run/conductor-api.ts";
import { secretVariablePrefix } from "../../../../schema/run/connector-protocol.ts";
import { ProcessHarness } from "../../../support/process-harness.ts";
import { environment } from "../../../support/results/results.ts";

const experimentText = (workers: number) => `schema: orrery/v1
name: kv
network:
  system: custom
  image: node
  ports: {client: 80, admin: 81}
  connector: {command: [connector]}
  role: {call: role, leader: body == 'leader'}
  operations: {ping: {call: ping}}
workload:
  operations: {ping: 1}
  workers: ${workers}
  arrival: {rate: 50/s}
  timeout: 1s
  phases: {warmup: 1s, measure: 4s, cooldown: 0s}
faults: [{at: 2s, kind: kill, target: {role: leader}}]
`;

const fixture = (defect: string) => [process.execPath, resolve("test/fixtures/connector-program.js"), defect];
const payerKey = "correct-horse-battery";

/** Runs the experiment with real drivers and a real conductor, each with its own connector, and analyzes their files. */
async function runWith(command: readonly string[], { workers = 1, ofConductor = command } = {}) {
  const harness = await ProcessHarness.create();
  onTestFinished(() => harness.destroy());
  const { folder, kubernetes, members, url: conductorUrl } = harness;
  const run = join(folder, "results");
  await mkdir(run);
  await writeFile(join(run, "experiment.yaml"), experimentText(workers));
  await writeFile(join(run, "environment.json"), JSON.stringify(environment));
  const { experiment } = await loadExperiment(join(run, "experiment.yaml"));
  const endpoints = members.map(({ endpoint }) => endpoint);
  const place = { namespace: "test", endpoints, podSelector: { app: "kv" }, conductorUrl };
  const spec = harness.publish(JSON.parse(JSON.stringify(planRun(experiment, "test-1", place))));
  kubernetes.onDeleted = (name) => void kubernetes.create(name, true);
  const connectorFor = async (program: readonly string[]) => ({
    ...(await harness.startConnector(program, { PAYER_KEY: payerKey })),
    [`${secretVariablePrefix}0`]: payerKey,
  });
  const conductor = await harness.startConductor(await connectorFor(ofConductor));
  const drivers = [];
  for (let worker = 0; worker < workers; worker += 1)
    drivers.push(await harness.startDriver(spec, worker, undefined, await connectorFor(command)));
  for (const driver of drivers) expect(await driver.exitCode(), driver.output).toBe(0);
  await harness.untilComplete(spec.run, conductor);

  const { files } = fileListSchema.parse(await (await harness.request(spec.run, "files")).json());
  for (const { path } of files) {
    await mkdir(dirname(join(run, path)), { recursive: true });
    await writeFile(join(run, path), await harness.file(spec.run, path));
  }
  const { summary } = await analyseRun(run);
  return { summary, read: (file: string) => readFile(join(run, file), "utf8") };
}

test("a program serves the operations of two workers and the conductor's role queries, and learns whom it works for", async () => {
  const { summary, read } = await runWith(fixture("none"), { workers: 2 });
  expect(summary.operations.ping).toMatchObject({ errors: 0, count: 200 });
  expect(summary.faults[0]?.members).toMatchObject([{ pod: "kv-0", role: "leader" }]);
  expect(summary.checks.find(({ check }) => check === "connector")?.outcome).toMatch(/passed|warned/);
  expect(await read("workers/1/connector.log")).toBe(
    'greeting {"protocol":1,"worker":1,"workers":2,"conductor":false}\nports {"client":80,"admin":81}\n',
  );
  expect(await read("connector.log")).toContain('"workers":2,"conductor":true');
});

test.each([
  ["crash", /worker 0 exited with code 1 \(RangeError: the nonce is negative for \[redacted\]\)/, /RangeError/],
  ["start", /^The connector exited with code 1 \(Error: the wallet cannot be opened\)/, /connector-program\.js:\d+/],
  ["hang", /worker 0 hung: it did not answer a probe within 10 s/, /greeting/],
  [
    "malformed",
    /not JSON to its standard output; logs belong on the standard error: connected to member-0/,
    /connected to member-0/,
  ],
  ["oversized", /wrote an answer of more than 16 MiB/, /greeting/],
  ["busy", /worker 0 ran out of CPU/, /greeting/],
])(
  "the defect %s of a connector makes the run invalid for that reason alone, and keeps the log",
  async (defect, reason, logged) => {
    const { summary, read } = await runWith(fixture(defect));
    expect(summary.verdict).toBe("invalid");
    expect(summary.reasons).toMatchObject([{ check: "connector", text: expect.stringMatching(reason) }]);
    expect(summary.damage).toEqual([]);
    expect(summary.properties ?? []).toEqual([]);
    expect(await read("workers/0/connector.log")).toMatch(logged);
  },
  120_000,
);

test("a command that does not exist in the conductor's pod makes the run invalid", async () => {
  const { summary } = await runWith(fixture("none"), { ofConductor: ["no-such-connector"] });
  expect(summary.reasons).toMatchObject([
    { text: "The conductor's connector cannot be started, because its image has no program no-such-connector." },
  ]);
});

test("a module that runs as a program can print to the standard output and read its files", async () => {
  const serve = resolve("workloads/custom/serve-module.ts");
  const module = resolve("test/fixtures/connector-module.js");
  const { summary, read } = await runWith([process.execPath, serve, module]);
  // Member 1 refuses every call without an effect, so those calls go to the next member.
  expect(summary.operations.ping).toMatchObject({ errors: 0, count: 200 });
  expect(await read("workers/0/connector.log")).toContain("worker 0 of 1 connects to member 2 with the admin port 81");
});
