import { expect, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { Kubernetes } from "../../../../workloads/conductor/kubernetes.ts";
import { watchMemory } from "../../../../workloads/conductor/memory-watch.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

test("each line is one sample of all processes, and a pod that cannot be sampled has no series", async () => {
  const records = ["kv-0", "kv-1"].map((pod) => podRecord(pod, { readyAtMs: 0 }));
  const endpoints = records.map(({ pod }) => ({ pod }));
  const spec = { endpoints, pods: { namespace: "test" }, phases: { warmupMs: 0, measureMs: 30_000 } } as RunSpec;
  const over = new AbortController();
  const exec: Kubernetes["exec"] = async (_, pod, _command, { onOutput } = {}) => {
    over.abort();
    if (pod === "kv-1") throw new Error("forbidden");
    for (const chunk of ["RssAnon: 4 kB RssAnon: 1", "0 kB\nRssAnon:", " 20 kB\n"]) onOutput?.(chunk);
    return { output: "" };
  };
  expect(await watchMemory(spec, records, 0, { kubernetes: { exec }, now: () => 0, over: over.signal })).toMatchObject([
    { pod: "kv-0", samples: [{ bytes: 14 * 1024 }, { bytes: 20 * 1024 }] },
  ]);
});
