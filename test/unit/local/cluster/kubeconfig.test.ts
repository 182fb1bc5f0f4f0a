import { mkdir, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { expect, test } from "vitest";
import { markIfStopped } from "../../../../local/cluster/index.ts";
import { markStopped, readKubeconfig } from "../../../../local/cluster/kubeconfig.ts";
import { clusterPaths } from "../../../../local/cluster/paths.ts";
import { writeFileAtomically } from "../../../../local/cluster/state.ts";
import { temporaryHome } from "../../../support/toolchain.ts";

test.skipIf(process.getuid?.() !== 0)(
  "replaces the credentials in a stopped cluster's kubeconfig with a hint on how to start the cluster",
  async () => {
    const home = await temporaryHome();
    const paths = clusterPaths(home);
    await markStopped(paths); // The kubeconfig does not exist yet.
    expect(await readKubeconfig(paths)).toBeUndefined();
    const clusters = [{ name: "orrery-local", cluster: { server: "https://127.0.0.1:9" } }];
    const users = [{ name: "orrery-local", user: { "client-certificate-data": "AA==", "client-key-data": "AA==" } }];
    await mkdir(dirname(paths.kubeconfig), { recursive: true });
    await writeFileAtomically(paths.kubeconfig, JSON.stringify({ clusters, users }), 0o600);
    expect(await readKubeconfig(paths)).toContain("client-key-data");
    await markIfStopped(home);
    expect(await readKubeconfig(paths)).toBeUndefined();
    expect(JSON.parse(await readFile(paths.kubeconfig, "utf8"))).toEqual({
      clusters, // If this entry changed, Pulumi would treat it as a different cluster.
      users: [
        {
          name: "orrery-local",
          user: { exec: expect.objectContaining({ installHint: expect.stringContaining("local up") }) },
        },
      ],
    });
  },
);
