import { type Check, doctor } from "../../toolchain/doctor.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { kubeConfigOf, serverVersion } from "../kube-client.ts";
import { defaultKubeconfig } from "../kubeconfig.ts";
import type { TargetSettings } from "../module.ts";
import { runCheck } from "../run-check.ts";

/** Checks that this machine has the tools for an external cluster, and that the cluster responds. */
export async function contextPreflight({ context }: TargetSettings): Promise<readonly Check[]> {
  const checks = await doctor(OrreryHome.fromEnvironment(), { target: "context" });
  if (context === undefined) return checks;
  const cluster = await runCheck("cluster", "a reachable cluster", async () => {
    const version = await serverVersion(kubeConfigOf({ name: "context", kubeconfig: defaultKubeconfig(), context }));
    return `context ${context}, Kubernetes ${version}`;
  });
  return [...checks, cluster];
}
