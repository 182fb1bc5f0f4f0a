import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { CoreV1Api } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { linkedProject, openPulumiStack } from "../support/pulumi-project.ts";

const experiment = {
  schema: "orrery/v1",
  name: "growing",
  network: { system: "quorum", consensus: "raft", nodes: 3, bootnode: true, privacy: "constellation", cpu: "50m" },
  workload: { operations: { transfer: 1, private_transfer: 1 }, arrival: { rate: "6/s" }, phases: { measure: "15s" } },
};

/** Returns a text for each node's pod that changes if the pod is replaced or one of its containers restarts. */
async function nodeIncarnations(): Promise<string[]> {
  const namespace = namespaceOf(experiment.name);
  const { items } = await cluster.config().makeApiClient(CoreV1Api).listNamespacedPod({ namespace });
  return items
    .filter(({ metadata }) => /^quorum-\d+$/.test(metadata?.name ?? ""))
    .map(({ metadata, status }) => `${metadata?.uid} ${status?.containerStatuses?.map((one) => one.restartCount)}`);
}

describe.skipIf(!cluster.available)("a Quorum network in a Pulumi program", () => {
  describeExtended("that grows", () => {
    test("passes a run with private transactions in the same update, and restarts no existing node", async () => {
      const folder = await linkedProject(`
        const network = new orrery.Network("growing", { file: "quorum.yaml", replicas: Number(env.NODES) });
        export const { verdict } = new orrery.Run("load", { network });`);
      await writeFile(join(folder, "quorum.yaml"), JSON.stringify(experiment));
      const { env, up, outputs } = await openPulumiStack(folder, "local", cluster.environment());
      env.NODES = "3";
      expect(await up()).toMatch(/PASS[:,] /);
      const before = await nodeIncarnations();

      env.NODES = "4";
      expect(await up()).toMatch(/PASS[:,] /);
      expect(await outputs()).toEqual({ verdict: "pass" });
      const after = await nodeIncarnations();
      expect(after).toHaveLength(4);
      expect(after.slice(0, 3)).toEqual(before);
    }, 900_000);
  });
});
