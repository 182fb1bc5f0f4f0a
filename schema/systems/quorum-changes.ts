import type { Problem } from "../errors.ts";
import type { Endpoint } from "../run/spec.ts";
import { type QuorumSection as Network, quorumSize } from "./quorum-network.ts";

/**
 * Returns a problem if a scale-down leaves too few validators for a quorum. The remaining validators must vote out the
 * removed ones.
 */
export function scaleDownProblems({ consensus, nodes }: Network, deployed: readonly Endpoint[]): Problem[] {
  const validators = deployed.filter(({ group }) => group === "validator");
  const staying = validators.filter(({ ordinal }) => ordinal < nodes).length;
  const needed = quorumSize(consensus, validators.length);
  if (staying === validators.length || staying >= needed) return [];
  return [
    {
      path: "network.nodes",
      rule: `${validators.length} validators are deployed, and with only ${staying} of them the chain would halt permanently.`,
      fix: `Write nodes: ${needed} first, and reduce it further a few minutes later, once the others are voted out.`,
    },
  ];
}
