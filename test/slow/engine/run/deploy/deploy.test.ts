import { once } from "node:events";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { withStartupWatch } from "../../../../../engine/run/deploy/deploy.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { SchedulingFailure } from "../../../../../targets/unschedulable-pods.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { ObjectStore } from "../../../../support/stubs/object-store.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

const message = "0/1 nodes are available: 1 Insufficient cpu.";
const pending = (name: string, image: string) => ({
  metadata: { name, namespace: "orrery-kv", uid: name },
  spec: { containers: [{ name: "main", image }] },
  status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }] },
});

test("an unschedulable pod ends the deployment, unless the update has not reached that pod yet", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  const store = new ObjectStore([
    ["pods/conductor-0", pending("conductor-0", "driver:1")],
    ["pods/kv-0", pending("kv-0", "kv:1")],
  ]);
  const onRequest = (path: string) => {
    if (path.endsWith("orrery-kv/pods")) vi.setSystemTime(Date.now() + 45_000);
  };
  const server = await stubCluster({ store, onRequest });
  const onEvent = vi.fn();
  const { signal } = new AbortController();
  const network = {
    loaded: await loadExperiment("examples/kv.yaml"),
    connection: {
      name: "context",
      kubeconfig: await writeKubeconfig(join(await fakeHome(), "kubeconfig"), "it", server),
      context: "it",
    },
    reporter: createReporter(onEvent),
    signals: { command: signal, children: signal },
  };
  const failure = await withStartupWatch(network, signal, async ({ children }, images) => {
    images.add("driver:1");
    await once(children, "abort");
    throw new Error("Pulumi was interrupted");
  }).catch((error: unknown) => error);
  expect(onEvent).toHaveBeenCalledWith(
    expect.objectContaining({ type: "warning", text: expect.stringContaining(message) }),
  );
  expect(failure).toBeInstanceOf(SchedulingFailure);
  expect(String(failure)).toContain(`: conductor-0 in orrery-kv cannot be scheduled: ${message}`);
}, 60_000);
