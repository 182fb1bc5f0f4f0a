import { z } from "zod";
import { SuggestedValue, type ValidationFinding } from "../advice/fixes.ts";
import type { Edit } from "../errors.ts";
import type { LinkEnd } from "../links/links.ts";
import { maxMemberPods } from "./member-pods.ts";

/** The voting weight of each member, and the members that have a twin. Twin `n` is the pod with the ordinal `weights.length + n`. */
export interface Validators {
  readonly weights: readonly number[];
  readonly twins: readonly number[];
  /** The weights are those of the genesis, and faults select by the weights that the chain has when they start. */
  readonly isReadFromChain?: true;
}

export const weightsSchema = z
  .array(z.int().min(0).max(1_000_000_000))
  .min(1)
  .max(maxMemberPods)
  .meta({
    description: "Voting weight of each member, which `setup` receives as ORRERY_WEIGHTS. Default: 1 for each member.",
    examples: [[7, 2, 2]],
  });

export const twinsOfSchema = z
  .array(
    z
      .int()
      .min(0)
      .max(maxMemberPods - 1),
  )
  .min(1)
  .max(64)
  .meta({ description: "Ordinals of the members that run twice. Twins get the next free ordinals.", examples: [[0]] });

/**
 * Returns a problem if `twins.of` has duplicate or unknown ordinals, or leaves fewer than two honest members.
 *
 * @param more The edit that adds members to a network that is too small
 */
export const twinOrdinalsProblem = (of: readonly number[], members: number, more: Edit): ValidationFinding | false =>
  (new Set(of).size < of.length || of.some((ordinal) => ordinal >= members) || members - of.length < 2) && {
    path: "network.twins.of",
    rule: `it must name distinct members from 0 to ${members - 1}, and leave at least two honest members to compare.`,
    fix: members < 3 ? more : { "network.twins.of": [0] },
  };

const total = (weights: readonly number[]): number => weights.reduce((sum, weight) => sum + weight, 0);

/** Returns the ordinals of the twin pods. */
const twinOrdinals = ({ weights, twins }: Validators): number[] => twins.map((_, index) => weights.length + index);

const honestOrdinals = ({ weights, twins }: Validators): number[] =>
  [...weights.keys()].filter((one) => !twins.includes(one));

export const heaviestFirst = (ordinals: readonly number[], { weights }: Pick<Validators, "weights">): number[] =>
  ordinals.toSorted((one, other) => (weights[other] ?? 0) - (weights[one] ?? 0));

/** Returns the additional fields of a pod's endpoint. Networks without weights and twins have none. */
export function validatorFields(ordinal: number, validators: Validators) {
  const { weights, twins } = validators;
  const twin = twins[ordinal - weights.length] ?? twinOrdinals(validators)[twins.indexOf(ordinal)];
  return { ...(twins.length > 0 && { weight: weights[ordinal] ?? 0 }), ...(twin !== undefined && { twin }) };
}

/** Returns whether a pod is a twin or the member that a twin duplicates. */
export const isTwin = ({ twin }: { readonly twin?: number | undefined }): boolean => twin !== undefined;

/** Returns whether a pod is the additional copy of a member, and therefore not a validator of its own. */
export const isTwinCopy = ({
  ordinal,
  twin = ordinal,
}: {
  readonly ordinal: number;
  readonly twin?: number | undefined;
}): boolean => twin < ordinal;

interface ExemptionFields {
  readonly twin?: number | undefined;
  readonly removed?: true | undefined;
}

/** Returns whether a pod is not judged, because it is Byzantine or because the experiment takes it out of service. */
export const isExempt = (pod: ExemptionFields): boolean => isTwin(pod) || pod.removed === true;

/** Returns the members that are judged: not the twins and their members, the removed members, or the pods of groups. */
export const honestMembers = <Member extends ExemptionFields & { readonly groupOrdinal?: number | undefined }>(
  members: readonly Member[],
): Member[] => members.filter((member) => !isExempt(member) && member.groupOrdinal === undefined);

/** Selects members, heaviest first, while their combined weight stays under `numerator / denominator` of the total. */
function selectUnderWeight(numerator: number, denominator: number, validators: Validators): number[] {
  const { weights } = validators;
  let taken = 0;
  return heaviestFirst([...weights.keys()], validators).filter((ordinal) => {
    const weight = weights[ordinal] ?? 0;
    const fits = weight > 0 && (taken + weight) * denominator < numerator * total(weights);
    if (fits) taken += weight;
    return fits;
  });
}

const bounds = ["under 1/3", "over 1/3", "under 2/3", "over 2/3"] as const;

export type WeightBound = (typeof bounds)[number];

export const weightBoundSchema = z
  .enum(bounds)
  .meta({ description: "Members with just under or just over this share of the voting weight." });

/** Returns the ordinals of the members with that share of the weight, and those of their twins. */
export function selectByWeight(bound: WeightBound, validators: Validators): number[] {
  const { weights, twins } = validators;
  const thirds = bound.endsWith("1/3") ? 1 : 2;
  const rest = selectUnderWeight(3 - thirds, 3, validators);
  const chosen = bound.startsWith("under")
    ? selectUnderWeight(thirds, 3, validators)
    : [...weights.keys()].filter((ordinal) => weights[ordinal] !== 0 && !rest.includes(ordinal));
  const copies = twinOrdinals(validators).filter((_, index) => chosen.includes(twins[index] ?? -1));
  return [...chosen, ...copies].sort((one, other) => one - other);
}

/** Puts each member that has a twin on one side and its twin on the other, and divides the honest weight as evenly as possible. */
export function splitTwinSides(validators: Validators): [number[], number[]] {
  const sides: [number[], number[]] = [[], []];
  const weightOf = (side: readonly number[]): number => total(side.map((ordinal) => validators.weights[ordinal] ?? 0));
  for (const ordinal of heaviestFirst(honestOrdinals(validators), validators))
    sides[weightOf(sides[0]) <= weightOf(sides[1]) ? 0 : 1].push(ordinal);
  return [
    [...validators.twins, ...sides[0]],
    [...twinOrdinals(validators), ...sides[1]],
  ];
}

const ordinalsSuggestion = new SuggestedValue({ ordinals: [0] }, "{ordinals: [0]} or other members");

function addTargetIssue(context: z.RefinementCtx, message: string, value = ordinalsSuggestion): never {
  context.addIssue({ code: "custom", message, continue: true, params: { value } });
  return { ordinals: [0] } as never;
}

/**
 * Returns the schemas of the member selectors that depend only on the validator set. They are resolved to ordinals when
 * the file is parsed.
 *
 * @param defaultCount The number of members of a role if the file specifies none. Default: all
 */
export function validatorTargets(validators: Validators | undefined, defaultCount?: number) {
  if (validators === undefined) return [];
  const role = z
    .strictObject({
      role: z.enum(["twin", "honest"]).meta({
        description: "twin: the additional pods, then the members that they duplicate. honest: all other members.",
      }),
      count: z
        .int()
        .min(1)
        .max(maxMemberPods)
        .optional()
        .meta({ description: "Number of members with this role.", unit: "members" }),
    })
    .transform(({ role, count = defaultCount }, context) => {
      const all = role === "honest" ? honestOrdinals(validators) : [...twinOrdinals(validators), ...validators.twins];
      if (all.length >= (count ?? 1)) return { ordinals: all.slice(0, count) };
      return addTargetIssue(
        context,
        `the network has ${all.length} pods with the role ${role}, as set by network.twins`,
      );
    });
  const weight = z.strictObject({ weight: weightBoundSchema }).transform(({ weight }, context) => {
    const ordinals = selectByWeight(weight, validators);
    if (ordinals.length === 0) addTargetIssue(context, `no member has ${weight} of the voting weight`);
    return { ordinals: ordinals.length === 0 ? [0] : ordinals, ...(validators.isReadFromChain && { weight }) };
  });
  return [role, weight];
}

/** A link selection that isolates one group of members, and another group on every second repetition. */
export interface AlternatingLinks {
  readonly isolate: LinkEnd;
  readonly alternate: LinkEnd;
}

/** Returns the schemas of the link patterns that separate twins. */
export function twinLinks(validators: Validators | undefined) {
  if (validators === undefined) return [];
  const pattern = z.enum(["twins", "alternating-twins"]).meta({
    description:
      "twins: each copy stays with a different part of the honest members. alternating-twins: one copy is isolated, and the other one on every second repetition.",
  });
  return [
    pattern.transform((name, context): AlternatingLinks | { between: [LinkEnd, LinkEnd] } => {
      if (validators.twins.length === 0)
        addTargetIssue(
          context,
          "the network has no twins, because network.twins is not set",
          new SuggestedValue("halves", "halves or other links"),
        );
      const [one, other] = splitTwinSides(validators);
      if (name === "twins") return { between: [{ ordinals: one }, { ordinals: other }] };
      return { isolate: { ordinals: twinOrdinals(validators) }, alternate: { ordinals: [...validators.twins] } };
    }),
  ];
}
