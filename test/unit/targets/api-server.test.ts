import { mkdtemp, rm } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadExperiment } from "../../../schema/load.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { apiServerPort } from "../../../targets/api-server.ts";
import { stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

async function portOf(server: string) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-port-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), "it", server);
  return await apiServerPort({ name: "", kubeconfig, context: "it" });
}

test("the conductor's NetworkPolicy allows the API server's endpoint port in addition to the default ports", async () => {
  const target = await portOf(await stubCluster());
  const { experiment } = await loadExperiment("examples/kv.yaml");
  const ports = async (overrides: object) => {
    const policy = (await sampleGraph(experiment, { target: overrides })).find(
      ({ name }) => name === "conductor-traffic",
    );
    const spec = policy?.inputs.spec as { egress: { ports: { port: number }[] }[] } | undefined;
    return spec?.egress[1]?.ports.map(({ port }) => port);
  };
  expect(await ports({})).toEqual([443, 6443]);
  expect(await ports(target)).toEqual([443, 6443, 8443]);
});

test("returns no port if the user may not read the API server's endpoints", async () => {
  const server = createServer((_, response) => response.writeHead(403).end("{}"));
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  onTestFinished(() => void server.close());
  expect(await portOf(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)).toEqual({});
});
