import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect, test, vi } from "vitest";
import { baseExperiment } from "../../../../../analysis/fault-search/base-experiment.ts";
import { requireSupportedFaults } from "../../../../../cli/stages/check/preflight.ts";
import { chooseTarget } from "../../../../../cli/stages/prepare/target.ts";
import { newStudyRecord } from "../../../../../cli/studies/study.ts";
import { withSupportedFaults } from "../../../../../cli/studies/supported-search.ts";
import { createConsole } from "../../../../../cli/terminal/console.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { loadStudy } from "../../../../../schema/study/load.ts";
import { deployedState, fakeHome, fakePulumi } from "../../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

const { experiment: withPower } = await loadExperiment("examples/custom-power.yaml");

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

/** Prepares a fault search on a cluster with arm64 nodes that uses Chaos Mesh for network faults. */
async function searchOnArm(range: string) {
  const folder = await fakeHome();
  const status = { nodeInfo: { architecture: "arm64" }, conditions: [{ type: "Ready", status: "True" }] };
  const server = await stubCluster({ items: { nodes: [{ metadata: { name: "one" }, status }] } });
  const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), "it", server);
  vi.stubEnv("KUBECONFIG", kubeconfig);
  await fakePulumi(
    folder,
    deployedState("kv-context-it", { name: "orrery-kv", uid: "1" }, { kubeconfig, context: "it" }),
  );
  const file = join(folder, "study.yaml");
  await writeFile(file, `schema: orrery/study/v1\nexperiment: ${resolve("examples/kv.yaml")}\nbreak: ${range}\n`);
  const written = await loadStudy(file);
  const warnings: string[] = [];
  const { signal } = new AbortController();
  const console = { ...createConsole(true), warn: (text: string) => void warnings.push(text) };
  const image = Object.fromEntries(
    ["kv", "driver", "shell", "fault-agent"].map((name) => [name, `example.org/${name}:1`]),
  );
  const options = { context: "it", image, targetOption: { networkFaults: "chaos-mesh" } };
  const study = await withSupportedFaults(written, options, {
    console,
    signals: { command: signal, children: signal },
  });
  return { written, study, warnings };
}

test("a fault search with default settings omits disk faults on arm64 and warns about it, which changes the study's hash", async () => {
  const { written, study, warnings } = await searchOnArm("{for: 1m}");
  expect(baseExperiment(written.base.experiment, written.break).settings.prepareFor).toContain("disk");
  const { prepareFor } = baseExperiment(study.base.experiment, study.break).settings;
  expect(prepareFor).toMatch(/kill.*partition/s);
  expect(prepareFor).not.toContain("disk");
  expect(warnings).toEqual(["the search omits disk on this cluster: nodes are arm64; needed: amd64"]);
  expect(newStudyRecord(study, new Date()).omittedFaults).toEqual(["disk"]);
  expect(study.digest).not.toBe(written.digest);
});

test.each(["[kill, disk]", "all"])(
  "a fault search that explicitly requests the faults %s is not changed on arm64",
  async (kinds) => {
    const { written, study } = await searchOnArm(`{for: 1m, with: ${kinds}}`);
    expect(study).toBe(written);
  },
);
