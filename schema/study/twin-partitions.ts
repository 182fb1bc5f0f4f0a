import { sidesOf, type Validators } from "../validators.ts";

type Sides = readonly [number[], number[]];

/** Bounds the work for networks with many different weights. */
const mostCandidates = 2_000;
const mostPartitions = 8;

/**
 * Lists partitions that separate at least one member from its twin, other than `links: twins`. Two partitions are equivalent if one
 * results from the other by exchanging the sides, the copies of a twin, or members of equal weight; only one of them is listed.
 * Those whose lighter side has the most weight come first, because both sides need a quorum for a fork.
 */
export function twinPartitions(validators: Validators): Sides[] {
  const { weights, twins } = validators;
  const podsOf = (member: number): number[] =>
    twins.includes(member) ? [member, weights.length + twins.indexOf(member)] : [member];
  const countOn = (side: readonly number[], member: number): number =>
    podsOf(member).filter((pod) => side.includes(pod)).length;
  const shapeOf = (sides: Sides): string =>
    String(weights.map((weight, member) => [weight, ...sides.map((side) => countOn(side, member))].join(" ")).sort());
  const classOf = ([one, other]: Sides): string => String([shapeOf([one, other]), shapeOf([other, one])].sort());
  const distinct = (all: readonly Sides[], keyOf: (sides: Sides) => string): Sides[] =>
    [...Map.groupBy(all, keyOf).values()].flatMap((same) => same.slice(0, 1));
  const lighterSide = (sides: Sides): number =>
    Math.min(...sides.map((side) => weights.reduce((sum, weight, one) => sum + (countOn(side, one) && weight), 0)));

  let candidates: Sides[] = [[[], []]];
  for (const member of new Set([...twins, ...weights.keys()])) {
    const pods = podsOf(member);
    const extended = candidates.flatMap(([one, other]) =>
      (pods.length > 1 ? [1, 2, 0] : [1, 0]).map(
        (count): Sides => [one.concat(pods.slice(0, count)), other.concat(pods.slice(count))],
      ),
    );
    candidates = distinct(extended, shapeOf).slice(0, mostCandidates);
  }
  const separating = candidates.filter(([one]) => twins.some((member) => countOn(one, member) === 1));
  return distinct([sidesOf(validators), ...separating], classOf)
    .slice(1)
    .map((sides) => ({ sides, weight: lighterSide(sides) }))
    .sort((one, other) => other.weight - one.weight)
    .slice(0, mostPartitions)
    .map(({ sides }) => sides.map((side) => side.toSorted((one, other) => one - other)) as unknown as Sides);
}
