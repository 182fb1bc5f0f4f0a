import { dirname, join } from "node:path";
import type { TargetConnection } from "../components/cluster-target.ts";
import type { OrreryHome } from "../toolchain/home.ts";

/** Returns the path of Orrery's kubeconfig for a kind cluster. The user's kubeconfig is not modified. */
export function kindKubeconfig(home: OrreryHome, cluster: string): string {
  return join(home.root, "kind", cluster, "kubeconfig");
}

/**
 * Returns the path of the configuration file that a kind cluster was created from. It is in the same folder as the
 * kubeconfig.
 */
export const kindConfig = (home: OrreryHome, cluster: string): string =>
  join(dirname(kindKubeconfig(home, cluster)), "config.json");

/** Returns the connection to a kind cluster. The context name follows kind's convention. */
export const connectionOf = (home: OrreryHome, cluster: string): TargetConnection => ({
  name: "kind",
  kubeconfig: kindKubeconfig(home, cluster),
  context: `kind-${cluster}`,
});
