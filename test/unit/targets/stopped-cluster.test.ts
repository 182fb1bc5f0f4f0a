import { mkdtemp, rm } from "node:fs/promises";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { linkOf } from "../../../local/cluster/addresses.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { isStoppedCluster } from "../../../targets/stopped-cluster.ts";
import { writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

const serverOf = (index: number) => `https://${linkOf(index).nodeAddress}:6443`;
const networkOf = (index: number) => `${linkOf(index).hostAddress}/30`;

test("a local cluster counts as stopped unless this machine has an interface in the cluster's network", () => {
  const machine = ["127.0.0.1/8", "fe80::1/64", "10.0.0.5/8"];
  expect(isStoppedCluster(serverOf(700), machine)).toBe(true);
  expect(isStoppedCluster(serverOf(700), [...machine, networkOf(699), networkOf(701)])).toBe(true);
  expect(isStoppedCluster(serverOf(700), [...machine, networkOf(700)])).toBe(false);
  // A wider network that contains the address is not the cluster's network.
  expect(isStoppedCluster(serverOf(700), ["198.19.0.1/8"])).toBe(true);
});

test.each(["https://127.0.0.1:6443", "https://198.18.0.1", "https://[::1]:6443", "https://cluster.test", ""])(
  "does not treat the server %j as a stopped local cluster",
  (server) => expect(isStoppedCluster(server, [])).toBe(false),
);

test("refuses to send a request to a stopped local cluster", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-stopped-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const interfaces = JSON.stringify(networkInterfaces());
  const index =
    Array.from({ length: 8192 }, (_, candidate) => candidate).find(
      (candidate) => !interfaces.includes(linkOf(candidate).hostAddress),
    ) ?? 0;
  const kubeconfig = await writeKubeconfig(join(folder, "kubeconfig"), "orrery-local", serverOf(index));
  const config = kubeConfigOf({ name: "", kubeconfig, context: "orrery-local" });
  await expect(config.applyToHTTPSOptions({})).rejects.toThrow(
    /"orrery-local" is not running.*\s+`npx orrery local up`/,
  );
});
