import type { KubeConfig } from "@kubernetes/client-node";
import { type Check, check } from "../../toolchain/doctor.ts";
import { answered, coreApi } from "../kube-client.ts";
import { closedBecause } from "./free-capacity.ts";

/** The processors that agents can change clocks and disks on. */
const needed = "amd64";

/**
 * Checks that members can have wrong clocks and bad disks in a cluster. Where only some nodes are fit, the agent of another one says so.
 *
 * @throws EnvironmentError when the cluster does not answer
 */
export async function processorCheck(config: KubeConfig): Promise<Check> {
  return await answered(config, async () => {
    const { items } = await coreApi(config).listNode();
    const open = items.filter((node) => closedBecause(node) === undefined);
    const found = [...new Set(open.map(({ status }) => status?.nodeInfo?.architecture ?? "unknown"))];
    const fix = "Remove the clock and disk faults, or use another cluster.";
    return check("clocks and disks", found.includes(needed), `nodes are ${found.join(", ")}`, needed, fix);
  });
}
