import { leftoversOf } from "../../local/cluster/leftovers.ts";
import { clusterPaths } from "../../local/cluster/paths.ts";
import type { OrreryHome } from "../../toolchain/home.ts";

/** Returns every process of the local cluster in an Orrery home, including the processes in its pods. */
export async function clusterProcesses(home: OrreryHome): Promise<{ pid: number; program: string }[]> {
  const leftovers = await leftoversOf(clusterPaths(home));
  return leftovers.flatMap(({ kind, what: description }) => {
    const [pid, program = ""] = description.split(" ");
    return kind === "process" ? [{ pid: Number(pid), program }] : [];
  });
}
