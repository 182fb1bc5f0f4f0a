/**
 * Divides replicas in proportion to weights. Shares are rounded down, and the remainder goes to the highest weights,
 * one replica each. Weights that sum to the number of replicas are used as is.
 */
export function splitByWeight(replicas: number, weights: readonly number[]): number[] {
  const sum = weights.reduce((total, weight) => total + weight, 0);
  // The epsilon absorbs floating-point error.
  const shares = weights.map((weight) => Math.floor((weight * replicas) / sum + 1e-9));
  const heaviest = weights.map((_, index) => index).sort((a, b) => (weights[b] ?? 0) - (weights[a] ?? 0) || a - b);
  const left = replicas - shares.reduce((total, share) => total + share, 0);
  for (const index of heaviest.slice(0, left)) shares[index] = (shares[index] ?? 0) + 1;
  return shares;
}
