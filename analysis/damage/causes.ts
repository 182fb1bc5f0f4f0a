/** Ranks the findings of all checkers by how likely each is to have caused the others. */
import type { Endpoint } from "../../schema/run/spec.ts";
import type { JudgedViolation } from "../measured-run.ts";

/**
 * Damage of an earlier rank can cause that of a later one. The last two ranks are symptoms: a member or the network
 * stopped working, which is also the usual result of a crash or a fork.
 */
export const ranks = ["crash", "defect", "forbidden line", "member", "network"] as const;
export type Rank = (typeof ranks)[number];

export const isSymptom = (rank: Rank): boolean => rank === "member" || rank === "network";

type Pods = readonly Pick<Endpoint, "pod" | "ordinal">[];

/** Returns the pods that a text names, by their name or as `member 1`. Custom checkers report members only in this way. */
export function podsNamedIn(text: string, endpoints: Pods): string[] {
  const words = text.split(/[^\w-]+/);
  const ordinals = [...text.matchAll(/\bmembers? (\d+(, \d+)*)/g)].flatMap(([, list = ""]) => list.split(", "));
  return endpoints
    .filter(({ pod, ordinal }) => words.includes(pod) || ordinals.includes(String(ordinal)))
    .map(({ pod }) => pod);
}

/** A symptom that most members share belongs to the network, even if its text starts with one of them. */
export function rankOf({ rule, text }: Pick<JudgedViolation, "rule" | "text">, endpoints: Pods): Rank {
  if (!rule.needsHealthyCluster || rule.isCause) return "defect";
  const named = podsNamedIn(text, endpoints).length;
  const isOfFew = named === 1 || (named > 1 && 2 * named < endpoints.length && !/\d others\b/.test(text));
  return rule.isOfMember || isOfFew ? "member" : "network";
}
