import type { KeyAccess } from "../../../checkers/linearizability/search.ts";
import { uniformRandom } from "../random.ts";

export type ClientAccess = KeyAccess & { readonly client: number };

export interface Register {
  readonly seed: number;
  readonly accesses: number;
  /** The number of clients. Each client has one access in flight at a time. */
  readonly clients: number;
  /** The number of distinct values to write, or "unique" for a new value in every write. */
  readonly values: number | "unique";
  /** The fraction of writes that are deletes. */
  readonly deletes: number;
  /** The fraction of reads that return the previous value instead of the current one. */
  readonly stale?: number;
  /** The fraction of writes whose response is lost. Half of these writes take effect. */
  readonly unanswered?: number;
  /** A period in which clients wait and no access takes effect. */
  readonly pause?: { readonly fromUs: number; readonly toUs: number };
}

/**
 * Simulates clients that access one register. Each access takes effect at one instant between its start and its end,
 * so the history is linearizable unless `stale` is set.
 */
export function simulateRegister(register: Register): ClientAccess[] {
  const { seed, accesses, clients, values, deletes, stale = 0, unanswered = 0, pause } = register;
  const random = uniformRandom(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  const idleFromUs = Array.from({ length: clients }, () => below(100));
  const planned = Array.from({ length: accesses }, (_, index) => {
    const client = idleFromUs.indexOf(Math.min(...idleFromUs));
    const startUs = (idleFromUs[client] ?? 0) + 1 + below(50);
    const soonUs = startUs + below(40);
    const isHeld = pause !== undefined && soonUs >= pause.fromUs && soonUs < pause.toUs;
    const atUs = isHeld ? pause.toUs + below(accesses) : soonUs;
    const endUs = atUs + below(40);
    idleFromUs[client] = endUs;
    const isWrite = random() < 0.4;
    const value = random() < deletes ? null : values === "unique" ? index + 1 : 1 + below(values);
    return { client, startUs, atUs, endUs, isWrite, value, isLost: isWrite && random() < unanswered };
  });
  const past: (number | null)[] = [null];
  const history: ClientAccess[] = [];
  for (const { client, startUs, endUs, isWrite, value, isLost } of planned.sort((a, b) => a.atUs - b.atUs)) {
    if (isWrite) {
      if (!isLost || random() < 0.5) past.push(value);
      history.push({ client, kind: "write", value, startUs, endUs: isLost ? Number.POSITIVE_INFINITY : endUs });
    } else {
      const readValue = past.at(random() < stale ? -2 : -1) ?? null;
      history.push({ client, kind: "read", value: readValue, startUs, endUs });
    }
  }
  return history.sort((a, b) => a.startUs - b.startUs);
}
