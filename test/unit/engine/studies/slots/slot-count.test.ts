import { expect, test } from "vitest";
import { watchCpuUsage } from "../../../../../engine/studies/slots/cpu-usage.ts";
import {
  autoMaximum,
  fewest,
  requestFor,
  slotsByInotify,
  slotsByRequests,
  slotsByUsage,
} from "../../../../../engine/studies/slots/slot-count.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { sampleGraph } from "../../../../../stacks/sample.ts";
import { resourceRequirementsOf } from "../../../../../targets/preflight/resource-requirements.ts";

const member = { workload: "StatefulSet member", cpu: 0.3, memory: 2 ** 30 };
const agent = { workload: "DaemonSet fault-agent", cpu: 0.1, memory: 0 };
const needs = {
  pods: [member, member, member, agent],
  volumes: [1, 1, 1],
  storageClasses: [""],
  containers: 0,
  images: [],
};
const free = { cpu: 10, memory: 2 ** 40, pods: 500, nodes: 1, storageClasses: [] };

test.each([
  [{}, 10, "requests 1.00 CPU"],
  [{ nodes: 11 }, 5, "requests 2.00 CPU"],
  [{ memory: 7 * 2 ** 30 }, 2, "requests 3.0 GiB"],
  [{ pods: 13 }, 3, "requests 4 pods"],
  [{ storageClasses: [{ name: "gp3", isDefault: true, attachments: 12 }] }, 4, "requests 3 volumes"],
  [{ cpu: 0.5 }, 1, "room for 0.50 CPU"],
])("a cluster with %j holds %i networks", (changes, slots, reason) => {
  expect(slotsByRequests(needs, { ...free, ...changes })).toEqual({ slots, reason: expect.stringContaining(reason) });
});

test.each([
  [0.5, 1.7, 2],
  [1.5, 1.7, 1],
  [0.5, 64, 12],
])("runs that use %f of %f free cores get %i slots", (used, cores, slots) => {
  expect(fewest([autoMaximum, slotsByUsage(used, cores)]).slots).toBe(slots);
});

test("copies with lower requests share the room that the first slot leaves", () => {
  const copy = { ...needs, pods: [{ ...member, cpu: 0.2 }] };
  expect(slotsByRequests(copy, { ...free, cpu: 2 }, needs).slots).toBe(6);
});

test.each([
  [0, 0.02],
  [0.041, 0.07],
  [2, 3],
])("a pod that uses %f cores needs a request of %f", (used, request) => {
  expect(requestFor(used)).toBe(request);
});

/** Watches a network whose driver uses these cores, one after the other, and whose member uses a quarter as many. */
function usageOf(readings: (number | Error)[]) {
  const stop = new AbortController();
  const podIn = (namespace: string, name: string, cores: number) => ({
    podRef: { namespace, name },
    cpu: { usageNanoCores: cores * 1e9 },
  });
  const metadata = { name: "member", labels: { "app.kubernetes.io/component": "network" } };
  const api = {
    listNamespacedPod: async () => ({ items: [{ metadata, spec: { nodeName: "a" } }] }),
    async connectGetNodeProxyWithPath() {
      const reading = readings.shift() ?? 0;
      if (readings.length === 0) stop.abort();
      if (reading instanceof Error) throw reading;
      return {
        pods: [podIn("own", "driver", reading), podIn("own", "member", reading / 4), podIn("other", "member", 9)],
      };
    },
  };
  return watchCpuUsage(api as never, "own", stop.signal, 0);
}

test("the usage of a run excludes its deployment and other namespaces", async () => {
  expect(await usageOf([2, new Error("timeout"), 0.4, 0.5, 0.1])).toEqual({
    total: 0.625,
    busiestPod: 0.125,
    latestTotal: 0.125,
  });
});

test("a usage that cannot be read is not taken for zero", async () => {
  await expect(usageOf([0, new Error("forbidden")])).rejects.toThrow("forbidden");
});

test("Ubuntu's 128 inotify instances limit the slots of the CometBFT example, and 1,024 do not", async () => {
  const { experiment } = await loadExperiment("examples/cometbft.yaml");
  const { containers } = resourceRequirementsOf(await sampleGraph(experiment, { run: "a" }));
  expect(slotsByInotify(containers, 1, 128)).toEqual({ slots: 3, reason: expect.stringContaining("sysctl") });
  expect(slotsByInotify(containers, 3, 128).slots).toBe(1);
  expect(fewest([autoMaximum, slotsByInotify(containers, 3, 1_024)])).toEqual(autoMaximum);
});
