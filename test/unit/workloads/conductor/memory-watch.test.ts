import { expect, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { Kubernetes } from "../../../../workloads/conductor/kubernetes.ts";
import { watchMemory } from "../../../../workloads/conductor/memory-watch.ts";
import type { Pod } from "../../../../workloads/conductor/pod.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

/** Watches kv-0 and kv-1, of which the second refuses commands. The run is over at `overAtMs`. */
function watchUntil(overAtMs: number) {
  const records = ["kv-0", "kv-1"].map((pod) => podRecord(pod, { readyAtMs: 0 }));
  const endpoints = records.map(({ pod }) => ({ pod }));
  const spec = { endpoints, pods: { namespace: "test" }, phases: { warmupMs: 0, measureMs: 30_000 } } as RunSpec;
  const over = new AbortController();
  const exec: Kubernetes["exec"] = async (_, pod, { command }, { onOutput } = {}) => {
    over.abort();
    if (pod === "kv-1") throw new Error("forbidden");
    if (command.includes("du"))
      return { output: "du: 1.log: No such file\n8\t/logs\n64\t/data", failure: "exit code 1" };
    for (const chunk of ["RssAnon: 4 kB RssAnon: 1", "0 kB Files: 7\nRssAnon:", " 20 kB Files: 0\n"]) onOutput?.(chunk);
    return { output: "" };
  };
  const pod = async () => ({ volumePaths: ["/logs", "/data"] }) as Partial<Pod> as Pod;
  const now = () => (over.signal.aborted ? overAtMs : 0);
  return watchMemory(spec, records, 0, { kubernetes: { exec, pod }, now, over: over.signal });
}

test("each line is one sample of all processes, and a pod that cannot be sampled has no series", async () => {
  const samples = [
    { atMs: 1_000, bytes: 14 * 1024, files: 7 },
    { atMs: 1_000, bytes: 20 * 1024 },
  ];
  expect(await watchUntil(1_000)).toEqual([{ pod: "kv-0", uid: "uid-kv-0", samples }]);
});

test("a volume is measured after a complete load, even if a file disappears", async () => {
  expect(await watchUntil(30_000)).toMatchObject([{ pod: "kv-0", volumeBytes: 64 * 1024 }]);
});
