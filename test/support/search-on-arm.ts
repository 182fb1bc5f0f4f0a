import { writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { vi } from "vitest";
import { createReporter } from "../../engine/events.ts";
import { withSupportedFaults } from "../../engine/studies/supported-faults.ts";
import { loadStudy } from "../../schema/study/load.ts";
import { deployedState, fakeHome, fakePulumi } from "./stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "./stubs/stub-cluster.ts";

/** Prepares a fault search on a cluster with arm64 nodes that uses Chaos Mesh for network faults. */
export async function searchOnArm(range: string) {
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
  const reporter = { ...createReporter(() => {}), warn: (text: string) => void warnings.push(text) };
  const image = Object.fromEntries(
    ["kv", "driver", "shell", "fault-agent"].map((name) => [name, `example.org/${name}:1`]),
  );
  const options = { context: "it", image, targetOption: { networkFaults: "chaos-mesh" } };
  const study = await withSupportedFaults(written, options, {
    reporter,
    signals: { command: signal, children: signal },
  });
  return { written, study, warnings };
}
