import { readFile } from "node:fs/promises";
import { supportsOverlay } from "../../toolchain/overlay.ts";
import type { MachineTraits } from "./config.ts";

/** The bit number of CAP_SYS_RESOURCE in the kernel's capability masks. */
const capSysResource = 24n;

/** Returns true if the effective capability mask in the content of /proc/<pid>/status includes CAP_SYS_RESOURCE. */
export function hasCapSysResource(status: string): boolean {
  const mask = /^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return mask !== undefined && ((BigInt(`0x${mask}`) >> capSysResource) & 1n) === 1n;
}

/**
 * Detects the machine's capabilities.
 *
 * @param snapshotter The storage driver of an existing cluster, which cannot be changed
 * @param folder The folder for a new cluster's images, which is tested for overlayfs support if `snapshotter` is
 * undefined
 */
export async function machineTraits(
  snapshotter: MachineTraits["snapshotter"] | undefined,
  folder = "/",
): Promise<MachineTraits> {
  return {
    canLowerOomScore: hasCapSysResource(await readFile("/proc/self/status", "utf8")),
    snapshotter: snapshotter ?? ((await supportsOverlay(folder)) ? "overlayfs" : "native"),
  };
}
