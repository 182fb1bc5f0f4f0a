import { z } from "zod";
import { type Finding, found } from "../fixes.ts";
import { twinsOfProblem, twinsOfSchema, type Validators } from "../validators.ts";
import { type QuorumSection, validatorsOf } from "./quorum-network.ts";

const count = z.int().min(1).max(100);
const validatorsSchema = z.object({
  nodes: count.catch(4),
  validators: count.optional().catch(undefined),
  twins: z.object({ of: twinsOfSchema }).optional().catch(undefined),
});

/** Returns the validators of a section, which may not have been checked yet. Observers have no weight. */
export function validatorsIn(section: object): Validators {
  const { nodes, validators = nodes, twins } = validatorsSchema.parse(section);
  return { weights: Array.from({ length: nodes }, (_, one) => (one < validators ? 1 : 0)), twins: twins?.of ?? [] };
}

/** Finds twins that do not fit the validators, and settings that cannot be combined with twins. */
export function twinProblems(section: QuorumSection): Finding[] {
  const { twins, consensus, privacy, bootnode, nodes } = section;
  if (twins === undefined) return [];
  const more = { "network.nodes": Math.max(4, nodes), ...(section.validators && { "network.validators": null }) };
  const withoutTwins = { "network.twins": null };
  return found(
    twinsOfProblem(twins.of, validatorsOf(section), more),
    consensus === "raft" && {
      path: "network.twins",
      rule: "raft does not tolerate Byzantine members, and its nodes do not vote with signatures.",
      fix: [{ "network.consensus": "qbft" }, withoutTwins],
    },
    privacy !== "none" && {
      path: "network.privacy",
      rule: "twins do not support private transactions, because the two copies would have different private states.",
      fix: [withoutTwins, "do not use private transactions"],
    },
    bootnode === true && {
      path: "network.bootnode",
      rule: "a twin has the network identity of its member, so discovery would connect nodes to the wrong copy.",
      fix: [{ "network.bootnode": null }, withoutTwins],
    },
  );
}
