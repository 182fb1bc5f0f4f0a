import { InputError } from "../errors.ts";
import { splitByWeight } from "../network/split-by-weight.ts";

/**
 * Divides a number of members among fleets, in proportion to their sizes.
 *
 * @param total The value of the override `network.replicas`
 * @throws InputError if a fleet would have no member
 */
export function resizeFleets<Fleet extends { readonly count: number }>(
  fleets: readonly Fleet[],
  total: string,
): Fleet[] {
  const sizes = fleets.map(({ count }) => count);
  const counts = splitByWeight(Number(total), sizes);
  if (!Number.isInteger(Number(total)) || counts.some((count) => count < 1)) {
    const rule = `${total} members cannot be divided in the proportion ${sizes.join(":")} so that every fleet has one.`;
    const fix = "Write a larger whole number, or set the sizes in network.fleets.";
    throw new InputError([{ at: "--set", path: "network.replicas", rule, fix }]);
  }
  return fleets.map((fleet, index) => ({ ...fleet, count: counts[index] }));
}
