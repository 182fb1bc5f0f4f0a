import { join } from "node:path";
import { expect, test } from "vitest";
import type { TargetConnection } from "../../../../../components/cluster-target.ts";
import { createReporter } from "../../../../../engine/events.ts";
import * as checks from "../../../../../engine/run/check/cluster-checks.ts";
import { planFor } from "../../../../../engine/run/plan/plan.ts";
import type { ChosenTarget } from "../../../../../engine/run/prepare/target.ts";
import { chooseTarget } from "../../../../../engine/run/prepare/target.ts";
import { sessionOf } from "../../../../../engine/session.ts";
import type { Experiment } from "../../../../../schema/experiment.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { searchOnArm } from "../../../../support/search-on-arm.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

const { experiment: withPower } = await loadExperiment("examples/custom-power.yaml");

async function requireSupportedFaults(
  chosen: ChosenTarget,
  running: TargetConnection | undefined,
  experiment: Experiment,
) {
  await checks.requireSupportedFaults({
    ...sessionOf(createReporter(() => {})),
    caller: "command",
    chosen,
    plan: await planFor(chosen, { experiment }),
    kept: undefined,
    findCluster: async () => running,
  });
}

test.each(["kind", "minikube"])("rejects power faults before creating a %s cluster", async (target) => {
  const chosen = await chooseTarget({ target });
  await expect(requireSupportedFaults(chosen, undefined, withPower)).rejects.toThrow(
    new RegExp(`volumes of ${target} are folders.*remove the power faults`),
  );
  await requireSupportedFaults(chosen, undefined, { ...withPower, faults: [] });
  await requireSupportedFaults(await chooseTarget({ target: "local" }), undefined, withPower);
});

test("decides from the StorageClass whether a running kind cluster supports power faults", async () => {
  const folder = await fakeHome();
  const check = async (provisioner: string) => {
    const server = await stubCluster({ items: { storageclasses: [{ metadata: { name: "standard" }, provisioner }] } });
    const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), "it", server);
    const connection = { name: "kind", context: "it", kubeconfig };
    await requireSupportedFaults(await chooseTarget({ target: "kind" }), connection, withPower);
  };
  await expect(check("rancher.io/local-path")).rejects.toThrow("are folders");
  await check("topolvm.io");
});

test.each(["[kill, disk]", "all"])(
  "a fault search that explicitly requests the faults %s is not changed on arm64",
  async (kinds) => {
    const { written, study } = await searchOnArm(`{for: 1m, with: ${kinds}}`);
    expect(study).toBe(written);
  },
);
