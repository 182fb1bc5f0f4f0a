import type { ValidationFinding } from "../advice/fixes.ts";
import { volumeFaultKinds } from "../faults/faults.ts";

/** Finds the faults that need a volume, in a custom network whose members have none. */
export const missingVolumeProblems = (
  { deploy }: { readonly deploy?: unknown },
  faults: readonly { readonly kind: string; readonly sparesMembers?: boolean }[],
): ValidationFinding[] =>
  faults.flatMap(({ kind, sparesMembers }, index) => {
    if (sparesMembers || !volumeFaultKinds.some((one) => one === kind)) return [];
    const addition = deploy
      ? "Enable a volume claim template in the release."
      : { "network.volume": { path: "/data" } };
    const fix = kind === "wipe" ? { [`faults[${index}].kind`]: "kill" } : addition;
    return { path: `faults[${index}]`, rule: "the members have no volume.", fix };
  });
