import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { planRun } from "../../../../components/workload/run-spec.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { checkDeployedNetwork } from "../../../../workloads/custom/deployed-conformance.ts";
import { ProcessHarness } from "../../../support/process-harness.ts";

const experimentText = `schema: orrery/v1
name: kv
network:
  system: custom
  image: node
  ports: {client: 80}
  connector: {command: [connector]}
  operations: {get: {call: get, reads: body}}
workload: {operations: {get: 1}, arrival: {rate: 1/s}, phases: {measure: 4s}}
`;

/** Returns a program whose member on port 80 has no keys. It answers with `failure` if another member fails. */
const programWith = (failure: string) => `
const send = (message) => console.log(JSON.stringify(message));
require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
  const { protocol, id, member } = JSON.parse(line);
  if (protocol) send({ protocol });
  else if (id && (member?.port ?? 80) === 80) send({ id, result: null, error: "" });
  else if (id) {
    const socket = require("node:net").connect(member.port, member.host);
    socket.setTimeout(1000, () => socket.destroy()).on("close", () => send(${failure})).resume();
  }
});`;

async function problemsOf(failure: string) {
  const harness = await ProcessHarness.create();
  onTestFinished(() => harness.destroy());
  const file = join(harness.folder, "experiment.yaml");
  await writeFile(file, experimentText);
  const { experiment } = await loadExperiment(file);
  const endpoints = [{ group: "member", ordinal: 0, pod: "member-0", url: "http://127.0.0.1:80" }];
  const place = { namespace: "test", endpoints, podSelector: { app: "kv" }, conductorUrl: harness.url };
  const variables = await harness.startConnector([process.execPath, "-e", programWith(failure)]);
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  const { findings } = await checkDeployedNetwork(JSON.parse(JSON.stringify(planRun(experiment, "test-1", place))));
  return findings.flatMap(({ problem }) => problem ?? []);
}

test.each([
  ["has only a code", "{ id, result: null, error: '', code: 'TimeoutError' }", undefined],
  ["looks like an absent key", "{ id, result: null, error: '' }", /^get answered null, .* `error` or a `code`/],
  ["has a malformed field", "{ id, error: 'closed', noEffect: 1 }", /`noEffect` is not true or false/],
  ["is a log line", "{ level: 'warn' }", /logs belong on the standard error: \{"level":"warn"\}/],
])("conformance judges a program whose report of a failed read %s", async (_, failure, problem) => {
  expect(await problemsOf(failure)).toEqual(problem === undefined ? [] : [expect.stringMatching(problem)]);
});
