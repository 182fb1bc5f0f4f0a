import type { KeyAccess } from "../../../checkers/linearizability/search.ts";
import { uniformRandom } from "../random.ts";

export type Served = KeyAccess & { readonly client: number };

export interface Register {
  readonly seed: number;
  readonly accesses: number;
  /** Each has one access under way at a time. */
  readonly clients: number;
  /** Values to write, of so many or each its own. */
  readonly values: number | "unique";
  /** Share of writes that delete. */
  readonly deletes: number;
  /** Share of reads that are answered with a value from before the present one. */
  readonly stale?: number;
  /** Share of writes whose answer is lost; half of them took effect. */
  readonly unanswered?: number;
  /** Time in which nothing takes effect, while clients wait. */
  readonly pause?: { readonly fromUs: number; readonly toUs: number };
}

/**
 * Clients at one register that is what it should be, or, with `stale`, is not: each access takes effect at one instant
 * between its start and its end.
 */
export function simulateRegister(register: Register): Served[] {
  const { seed, accesses, clients, values, deletes, stale = 0, unanswered = 0, pause } = register;
  const random = uniformRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const free = Array.from({ length: clients }, () => below(100));
  const planned = Array.from({ length: accesses }, (_, index) => {
    const client = free.indexOf(Math.min(...free));
    const startUs = (free[client] ?? 0) + 1 + below(50);
    const soonUs = startUs + below(40);
    const isHeld = pause !== undefined && soonUs >= pause.fromUs && soonUs < pause.toUs;
    const atUs = isHeld ? pause.toUs + below(accesses) : soonUs;
    const endUs = atUs + below(40);
    free[client] = endUs;
    const isWrite = random() < 0.4;
    const value = random() < deletes ? null : values === "unique" ? index + 1 : 1 + below(values);
    return { client, startUs, atUs, endUs, isWrite, value, isLost: isWrite && random() < unanswered };
  });
  const past: (number | null)[] = [null];
  const served: Served[] = [];
  for (const { client, startUs, endUs, isWrite, value, isLost } of planned.sort((a, b) => a.atUs - b.atUs)) {
    if (isWrite) {
      if (!isLost || random() < 0.5) past.push(value);
      served.push({ client, kind: "write", value, startUs, endUs: isLost ? Number.POSITIVE_INFINITY : endUs });
    } else {
      const seen = past.at(random() < stale ? -2 : -1) ?? null;
      served.push({ client, kind: "read", value: seen, startUs, endUs });
    }
  }
  return served.sort((a, b) => a.startUs - b.startUs);
}
