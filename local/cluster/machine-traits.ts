import { readFile } from "node:fs/promises";
import { takesOverlay } from "../../toolchain/overlay.ts";
import type { MachineTraits } from "./config.ts";

/** Bit of CAP_SYS_RESOURCE in the kernel's capability masks. */
const capSysResource = 24n;

/** True when an effective capability mask, as /proc/<pid>/status writes it, holds CAP_SYS_RESOURCE. */
export function holdsSysResource(status: string): boolean {
  const mask = /^CapEff:\s*([0-9a-f]+)$/m.exec(status)?.[1];
  return mask !== undefined && ((BigInt(`0x${mask}`) >> capSysResource) & 1n) === 1n;
}

/**
 * Finds the machine's abilities.
 *
 * @param snapshotter The storage driver an existing cluster keeps its images with; it cannot change later.
 * @param folder Where a new cluster's images will be; tried out when `snapshotter` is not given.
 */
export async function machineTraits(
  snapshotter: MachineTraits["snapshotter"] | undefined,
  folder = "/",
): Promise<MachineTraits> {
  return {
    canLowerOomScore: holdsSysResource(await readFile("/proc/self/status", "utf8")),
    snapshotter: snapshotter ?? ((await takesOverlay(folder)) ? "overlayfs" : "native"),
  };
}
