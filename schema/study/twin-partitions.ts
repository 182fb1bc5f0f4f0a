import { splitTwinSides, type Validators } from "../network/validators.ts";

type Sides = readonly [number[], number[]];

/** A partition up to symmetry: member counts keyed by weight, number of pods, and number of pods on the first side. */
type Shape = Readonly<Record<string, number>>;

const keyOf = (shape: Shape): string =>
  Object.keys(shape)
    .sort()
    .map((group) => `${group}:${shape[group]}`)
    .join();

const distinct = <Item>(all: readonly Item[], key: (item: Item) => string): Item[] =>
  [...Map.groupBy(all, key).values()].flatMap((same) => same.slice(0, 1));

/** Bounds the work for networks with many different weights. */
const maxCandidates = 2_000;
const maxPartitions = 8;

/**
 * Lists partitions that separate at least one member from its twin, other than `links: twins`. Two partitions are equivalent if one
 * results from the other by exchanging the sides, the copies of a twin, or members of equal weight; only one of them is listed.
 * Those whose lighter side has the most weight come first, because both sides need a quorum for a fork.
 */
export function twinPartitions(validators: Validators): Sides[] {
  const { weights, twins } = validators;
  const podsOf = (member: number): number[] =>
    twins.includes(member) ? [member, weights.length + twins.indexOf(member)] : [member];
  const countsOn = (side: readonly number[]): number[] => {
    const pods = new Set(side);
    return weights.map((_, member) => podsOf(member).filter((pod) => pods.has(pod)).length);
  };
  const withMember = (shape: Shape, count: number, member: number): Shape => {
    const group = `${weights[member]} ${podsOf(member).length} ${count}`;
    return { ...shape, [group]: (shape[group] ?? 0) + 1 };
  };
  const classOf = (sides: Sides): string =>
    String(sides.map((side) => keyOf(countsOn(side).reduce(withMember, {}))).sort());
  const lighterSide = (sides: Sides): number =>
    Math.min(
      ...sides.map((side) => countsOn(side).reduce((sum, count, one) => sum + (count && (weights[one] ?? 0)), 0)),
    );

  // Each candidate carries its shape, because computing it from the sides takes too long for hundreds of members.
  let candidates: { readonly sides: Sides; readonly shape: Shape }[] = [{ sides: [[], []], shape: {} }];
  for (const member of new Set([...twins, ...weights.keys()])) {
    const pods = podsOf(member);
    const extended = candidates.flatMap(({ sides: [one, other], shape }) =>
      (pods.length > 1 ? [1, 2, 0] : [1, 0]).map((count) => ({
        sides: [one.concat(pods.slice(0, count)), other.concat(pods.slice(count))] as const,
        shape: withMember(shape, count, member),
      })),
    );
    candidates = distinct(extended, ({ shape }) => keyOf(shape)).slice(0, maxCandidates);
  }
  const separating = candidates
    .map(({ sides }) => sides)
    .filter(([one]) => countsOn(one).some((count, member) => count === 1 && twins.includes(member)));
  return distinct([splitTwinSides(validators), ...separating], classOf)
    .slice(1)
    .map((sides) => ({ sides, weight: lighterSide(sides) }))
    .sort((one, other) => other.weight - one.weight)
    .slice(0, maxPartitions)
    .map(({ sides }) => sides.map((side) => side.toSorted((one, other) => one - other)) as unknown as Sides);
}
