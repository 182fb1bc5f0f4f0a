import { expect, test } from "vitest";
import { planCapture } from "../../../../schema/capture/section.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { systemOf } from "../../../../schema/systems/index.ts";

async function planOf(example: string, capture?: string) {
  const { experiment } = await loadExperiment(`examples/${example}.yaml`, capture === undefined ? {} : { capture });
  return planCapture(experiment.capture, systemOf(experiment.network).captures?.(experiment.network));
}

test.each([
  ["cometbft", ["status", "peers", "consensus", "pool"]],
  ["cosmos", ["status", "peers", "consensus", "pool"]],
  ["geth-clique", ["head", "syncing", "peers", "pool"]],
])("the example %s captures the requests of its preset", async (example, names) => {
  expect((await planOf(example)).items.map(({ name }) => name)).toEqual(names);
});

test("an item replaces the default that has its name", async () => {
  const { items } = await planOf("kv", "{paths: {status: /data/status}}");
  expect(items).toEqual([{ name: "status", path: "/data/status" }]);
});

test("`defaults: false` captures nothing", async () => {
  expect(await planOf("cometbft", "{defaults: false}")).toMatchObject({ items: [], goroutines: false });
});

test.each([
  ["{requests: {heap: {get: /heap, port: pprof}}}", 'there is no port "pprof"'],
  ["{commands: {files: {command: [ls], container: side}}}", 'no container named "side"'],
  ["{requests: {wal: {get: /wal}}, paths: {wal: /data/wal}}", "capture.requests.wal is saved under the same name"],
  ["{paths: {../wal: /data/wal}}", "lower-case letters"],
  ["{paths: {wal: data/wal}}", 'a path begins with "/"'],
])("refuses %s", async (capture, message) => {
  await expect(planOf("cometbft", capture)).rejects.toThrow(message);
});
