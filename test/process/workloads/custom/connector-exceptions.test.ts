import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { analyseRun } from "../../../../analysis/summary.ts";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { locateConnectorExceptions } from "../../../../engine/run/collect/connector-locations.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { execute } from "../../../support/cli.ts";
import { ProcessHarness } from "../../../support/process-harness.ts";
import { environment } from "../../../support/results/results.ts";

const experimentText = `schema: orrery/v1
name: kv
network:
  system: custom
  image: node
  ports: {client: 80}
  connector: !file client.ts
  role: {call: role, leader: body == 'leader'}
  operations: {ping: {call: ping}}
workload: {operations: {ping: 1}, arrival: {rate: 50/s}, phases: {warmup: 1s, measure: 4s, cooldown: 0s}}
faults: [{at: 1s, kind: kill, target: {role: leader}}]
`;

/** Each instance of this module hangs and throws in its 100th `ping`. The first instance throws in its first `role`. */
const connector = (firstLine: string, failure: string) => `${firstLine}
let pings: number = 0;
export const connect = ({ ordinal }: { ordinal: number }) => ({
  ping: async () => (++pings === 100 ? await new Promise(() => setTimeout(() => { ${failure} })) : "pong"),
  role: async () => {
    if (process.env.HAS_THROWN === undefined) setTimeout(() => { throw new Error("role was cut short"); }, 50);
    process.env.HAS_THROWN = "yes";
    return ordinal === 0 ? "leader" : "follower";
  },
});
`;

/** Runs the experiment with a real driver and conductor, and analyzes the files that they produce. */
async function runWith(sources: Readonly<Record<string, string>>) {
  const harness = await ProcessHarness.create();
  onTestFinished(() => harness.destroy());
  const { folder, kubernetes, members, url: conductorUrl } = harness;
  for (const [name, text] of Object.entries({ ...sources, "experiment.yaml": experimentText })) {
    await writeFile(join(folder, name), text);
  }
  const { experiment, source } = await loadExperiment(join(folder, "experiment.yaml"));
  const endpoints = members.map(({ endpoint }) => endpoint);
  const planned = planRun(experiment, "test-1", {
    namespace: "test",
    endpoints,
    podSelector: { app: "kv" },
    conductorUrl,
  });
  const spec = harness.publish(JSON.parse(JSON.stringify(planned)));
  kubernetes.onDeleted = (name) => void kubernetes.create(name, true);
  const conductor = await harness.startConductor();
  const driver = await harness.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  await harness.untilComplete(spec.run, conductor);

  const run = join(folder, "results");
  await mkdir(join(run, "workers/0"), { recursive: true });
  for (const file of ["spec.json", "conductor.json", "workers/0/worker.json", "workers/0/events.parquet"]) {
    await writeFile(join(run, file), await harness.file(spec.run, file));
  }
  const connectorLocations = await locateConnectorExceptions(run, experiment);
  await writeFile(join(run, "experiment.yaml"), source);
  await writeFile(join(run, "environment.json"), JSON.stringify({ ...environment, connectorLocations }));
  const { summary } = await analyseRun(run);
  const warnings = summary.warnings.filter(({ check }) => check === "connector-exception").map(({ text }) => text);
  return { summary, warnings };
}

test.each([
  ["throws from a timer", { "client.ts": connector("", 'throw new Error("bad frame");') }, "client.ts:4"],
  [
    "leaves a rejection unhandled",
    { "client.ts": connector("", 'Promise.reject(new Error("bad frame"));') },
    "client.ts:4",
  ],
  [
    "is bundled with a file that throws",
    {
      "client.ts": connector('import { decode } from "./codec.ts";', "decode();"),
      "codec.ts": '\nexport function decode(): void {\n  throw new Error("bad frame");\n}\n',
    },
    "codec.ts:3",
  ],
])("a run reaches a verdict and names the file and line if its connector %s", async (_, sources, location) => {
  const { summary, warnings } = await runWith(sources);
  // The second exception occurs only if the module was reloaded after the first.
  expect(warnings).toEqual([
    "The connector threw an uncaught exception at client.ts:6, 2 times in a driver and the conductor: role was cut short.",
    `The connector threw an uncaught exception at ${location}, 2 times in a driver: bad frame.`,
  ]);
  expect(summary.properties?.find(({ name }) => name === "service")?.state).toBe("held");
  expect(summary.operations.ping?.errors_by_code).toEqual({ connector_exception: 2 });
  expect(summary.faults[0]?.members).toMatchObject([{ pod: "kv-0", role: "leader" }]);
});

test("an uncaught exception outside a user's code ends the process with exit code 4", async () => {
  const script = `import { surviveUserExceptions } from "./workloads/core/uncaught-exceptions.ts";
    surviveUserExceptions();
    setTimeout(() => { throw new Error("a defect"); });`;
  const { code, stdout, stderr } = await execute(process.execPath, ["--input-type=module", "--eval", script]);
  expect([code, stdout + stderr]).toEqual([4, expect.stringContaining("a defect")]);
});
