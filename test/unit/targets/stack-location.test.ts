import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { requireSameCluster } from "../../../targets/stack-location.ts";
import { stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

/** The namespace of the deployed stack. */
const namespace = { name: "orrery-kv", uid: "1b6a" };

// This check also protects users who run `pulumi up` directly, without Orrery's CLI.
test("rejects an update with changed cluster connection settings, which would make Pulumi delete the deployed resources", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-place-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const access = async (file: string, server: string) => ({
    kubeconfig: await writeKubeconfig(join(folder, file), "default", server),
    context: "default",
  });
  const server = await stubCluster({ namespaces: { "orrery-kv": "1b6a" } });
  const deployed = { stack: "kv-context-default", namespace, access: await access("first", server) };
  const sameSettings = await access("copy", server);
  const sameCluster = await access("tunnel", server.replace("127.0.0.1", "localhost"));
  const other = await access("other", await stubCluster());

  await requireSameCluster(deployed, sameSettings);
  await expect(requireSameCluster(deployed, sameCluster)).rejects.toThrow(/or run `npx orrery up`/);
  await expect(requireSameCluster(deployed, other)).rejects.toThrow(/is deployed to another cluster/);
  await requireSameCluster({ ...deployed, namespace: { ...namespace, uid: "gone" } }, other);
});
