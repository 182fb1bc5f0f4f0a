import { expect, test } from "vitest";
import { driverCpu } from "../../../../components/workload/cpu-requests.ts";
import { inSlot } from "../../../../engine/studies/slots/slot-names.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { resourceRequirementsOf } from "../../../../targets/preflight/resource-requirements.ts";
import { objectsOf } from "../../../support/graph.ts";

test.for([
  ["{rate: 20/s}", 0.05],
  ["{rate: 200/s}", 0.09],
  ["{rate: 20/s, peaks: {rate: 200/s, every: 10s, for: 1s}}", 0.09],
  ["{rate: 5000/s}", 0.2],
  ["{users: 4, thinkTime: 200ms}", 0.05],
  ["{users: 4}", 0.2],
] as const)("each of two drivers of the load %s requests %f cores", async ([arrival, cores]) => {
  const { experiment } = await loadExperiment("examples/kv.yaml", { "workload.arrival": arrival });
  expect(driverCpu(experiment)).toBe(cores);
});

test.for(["kv", "mesh", "dht", "quorum", "ceramic", "cometbft"])(
  "maxCpuRequest changes only the requests of the network's pods in %s",
  async (example) => {
    const loaded = await loadExperiment(`examples/${example}.yaml`);
    const [written, lowered] = await Promise.all(
      [undefined, 0.002].map((cores) => sampleGraph(inSlot(loaded, 2, cores).experiment, { run: "a" })),
    );
    if (written === undefined || lowered === undefined) return expect.fail("no graph");
    const withoutRequests = (graph: typeof written) =>
      JSON.stringify([...objectsOf(graph).values()], (key, value) => (key === "requests" ? undefined : value));
    expect(withoutRequests(lowered)).toBe(withoutRequests(written));
    const [before, after] = [written, lowered].map((graph) =>
      Object.groupBy(resourceRequirementsOf(graph).pods, ({ component }) =>
        component === "network" ? "own" : "other",
      ),
    );
    expect(after?.other).toEqual(before?.other);
    expect(Math.max(...(after?.own ?? []).map(({ cpu }) => cpu))).toBeLessThan(0.01);
  },
);

test("a copy keeps a lower maxCpuRequest of its experiment, and the first slot keeps its requests", async () => {
  const loaded = await loadExperiment("examples/kv.yaml", { maxCpuRequest: "30m" });
  expect(inSlot(loaded, 2, 0.05).changes.maxCpuRequest).toBe("30m");
  expect(inSlot(loaded, 2, 0.02).changes.maxCpuRequest).toBe("20m");
  expect(inSlot(loaded, 1, 0.02)).toBe(loaded);
});
