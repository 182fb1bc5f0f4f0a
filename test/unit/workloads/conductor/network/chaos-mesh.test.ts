import { describe, expect, test } from "vitest";
import { shapeOf } from "../../../../../schema/faults/link-faults.ts";
import { ChaosMesh, networkChaosSpecs } from "../../../../../workloads/conductor/network/chaos-mesh.ts";

const singleLink = [{ from: "a", to: "b" }];

/** Returns the NetworkChaos action for a fault, without the selectors, direction and duration. */
function action(fault: Parameters<typeof shapeOf>[0]) {
  const [spec] = networkChaosSpecs("n", singleLink, shapeOf(fault), 10_500);
  expect(spec).toMatchObject({
    mode: "all",
    selector: { pods: { n: ["a"] } },
    target: { mode: "all", selector: { pods: { n: ["b"] } } },
    direction: "to",
    duration: "11s",
  });
  const { mode, selector, target, direction, duration, ...rest } = spec as Record<string, unknown>;
  return rest;
}

describe("link faults with Chaos Mesh", () => {
  test("maps each fault kind to a partition or netem action", () => {
    const correlation = "0";
    expect(action({ kind: "partition" })).toEqual({ action: "partition" });
    expect(action({ kind: "delay", delay: 50, jitter: 10 })).toEqual({
      action: "netem",
      delay: { latency: "50ms", jitter: "10ms", correlation },
    });
    expect(action({ kind: "loss", share: 0.07 })).toEqual({ action: "netem", loss: { loss: "7", correlation } });
    expect(action({ kind: "duplicate", share: 0.001 })).toEqual({
      action: "netem",
      duplicate: { duplicate: "0.1", correlation },
    });
    expect(action({ kind: "bandwidth", rate: 64_000 })).toEqual({ action: "netem", rate: { rate: "64000bit" } });
  });

  test("reports the required version if Chaos Mesh does not support bandwidth limits", async () => {
    const apiError =
      'making a NetworkChaos: the API server returned 400: strict decoding error: unknown field "spec.rate"';
    const api = {
      createNetworkChaos: () => Promise.reject(new Error(apiError)),
      deleteNetworkChaos: () => Promise.resolve(),
      networkChaos: () => Promise.resolve([]),
    };
    const spec = { run: "r", pods: { namespace: "n" }, faults: [] } as unknown as ConstructorParameters<
      typeof ChaosMesh
    >[0];
    const limited = new ChaosMesh(spec, api).put(0, singleLink, shapeOf({ kind: "bandwidth", rate: 64_000 }));
    await expect(limited).rejects.toThrow(/^bandwidth limits need Chaos Mesh 2\.7 or later$/);
  });

  test("implements reordering by delaying the given share of packets and sending the rest immediately", () => {
    expect(action({ kind: "reorder", share: 0.05, by: 20 })).toEqual({
      action: "netem",
      delay: { latency: "20ms", jitter: "0ms", correlation: "0", reorder: { reorder: "95", correlation: "0", gap: 1 } },
    });
  });

  test("uses one NetworkChaos object for senders that have the same receivers", () => {
    const across = (from: string[], to: string[]) => from.flatMap((sender) => to.map((to) => ({ from: sender, to })));
    const halves = [...across(["a", "b"], ["d", "c"]), ...across(["c", "d"], ["a", "b"])];
    const selectedPods = networkChaosSpecs("n", halves, shapeOf({ kind: "partition" }), 1_000).map((spec) => {
      const { selector, target } = spec as Record<"selector", Selector> & { target: { selector: Selector } };
      return [selector.pods.n, target.selector.pods.n];
    });
    expect(selectedPods).toEqual([
      [
        ["a", "b"],
        ["c", "d"],
      ],
      [
        ["c", "d"],
        ["a", "b"],
      ],
    ]);
  });
});

interface Selector {
  readonly pods: Readonly<Record<string, readonly string[]>>;
}
