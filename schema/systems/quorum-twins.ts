import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { twinOrdinalsProblem, type Validators } from "../network/validators.ts";
import { type QuorumSection, quorumNetwork, validatorCount } from "./quorum-network.ts";

const { shape } = quorumNetwork;
const validatorsSchema = z.object({ nodes: shape.nodes, validators: shape.validators, twins: shape.twins });

/**
 * Returns the validators of a section that may not have been validated yet. Invalid fields yield no validators. Observers have no
 * weight.
 */
export function validatorsIn(section: object): Validators {
  const { data } = validatorsSchema.safeParse(section);
  if (data === undefined) return { weights: [], twins: [] };
  const { nodes, validators = nodes, twins } = data;
  return { weights: Array.from({ length: nodes }, (_, one) => (one < validators ? 1 : 0)), twins: twins?.of ?? [] };
}

/** Finds twins that do not fit the validators, and settings that cannot be combined with twins. */
export function twinProblems(section: QuorumSection): ValidationFinding[] {
  const { twins, consensus, privacy, bootnode, nodes } = section;
  if (twins === undefined) return [];
  const more = { "network.nodes": Math.max(4, nodes), ...(section.validators && { "network.validators": null }) };
  const withoutTwins = { "network.twins": null };
  return collectFindings(
    twinOrdinalsProblem(twins.of, validatorCount(section), more),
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
