import { logNormal, uniformRandom } from "../random.ts";

/** The start time of every simulated run, in milliseconds since the Unix epoch. */
export const startAtMs = Date.UTC(2026, 0, 15, 12, 0, 0);

/** A simulated operation. Its times are milliseconds after the start of the run. */
export interface SimulatedOperation {
  readonly worker: number;
  readonly operation: string;
  readonly phase: "warmup" | "measure";
  readonly endpoint: number;
  readonly intendedMs: number;
  readonly sentMs: number;
  readonly completedMs: number;
  readonly outcome: string;
  readonly attempts: number;
  /** The key and value that the operation read or wrote, or null if only the operation's timing is recorded. */
  readonly access?: SimulatedAccess | null;
}

interface SimulatedAccess {
  readonly key: string;
  /** A number that identifies the value, or null if there is no value. */
  readonly value: number | null;
  /** Indicates whether a write took effect, such as `once` or `unknown`, as stored in `events.parquet`. */
  readonly effect: string | null;
}

/** A period in which writes are not served. Tests compare the measured failover time with it. */
interface Outage {
  /** The start of the outage, relative to the start of the measure phase. */
  readonly fromMs: number;
  readonly forMs: number;
  /**
   * `held`: writes wait and all succeed when the outage ends. `refused`: writes fail immediately. `hung`: writes fail
   * after the timeout.
   */
  readonly manner: "held" | "refused" | "hung";
}

/** The load of a simulated run, and the network's response to it. */
export interface LoadOptions {
  readonly seed?: number;
  readonly workers?: number;
  readonly ratePerSecond?: number;
  readonly operations?: Readonly<Record<string, number>>;
  readonly warmupMs?: number;
  readonly measureMs?: number;
  readonly timeoutMs?: number;
  /** Returns the network's service time for one operation. `random` is uniform in [0, 1). */
  readonly serviceMs?: (random: () => number, operation: string, intendedMs: number) => number;
  /** Returns the delay that the driver adds before it sends an operation. */
  readonly latenessMs?: (random: () => number) => number;
  readonly outage?: Outage;
  readonly members?: number;
  readonly editOperations?: (operations: SimulatedOperation[]) => SimulatedOperation[];
}

export const defaultLoad: Required<Omit<LoadOptions, "outage" | "editOperations">> = {
  seed: 7,
  workers: 2,
  ratePerSecond: 300,
  operations: { put: 1, get: 9 },
  warmupMs: 5_000,
  measureMs: 30_000,
  timeoutMs: 5_000,
  serviceMs: (random, name) => logNormal(random, name === "put" ? 4 : 2, 0.5),
  latenessMs: (random) => random(),
  members: 3,
};

/** Returns the operations of all workers, ordered by intended time. They are evenly spaced and assigned round-robin. */
export function simulate(options: LoadOptions = {}): SimulatedOperation[] {
  const settings = { ...defaultLoad, ...options };
  const random = uniformRandom(settings.seed);
  const { warmupMs, measureMs, workers, ratePerSecond } = settings;
  const gapMs = 1000 / ratePerSecond;
  const count = Math.floor((warmupMs + measureMs) / gapMs);
  const operations = Array.from({ length: count }, (_, index) => {
    const intendedMs = index * gapMs;
    const operation = pick(settings.operations, random());
    const sentMs = intendedMs + settings.latenessMs(random);
    const served = { outcome: "ok", completedMs: sentMs + settings.serviceMs(random, operation, intendedMs) };
    const { outcome, completedMs } = applyOutage(settings, operation, sentMs, served);
    return {
      worker: index % workers,
      operation,
      phase: intendedMs < warmupMs ? ("warmup" as const) : ("measure" as const),
      endpoint: index % settings.members,
      intendedMs,
      sentMs,
      completedMs,
      outcome,
      attempts: outcome === "ok" && completedMs === served.completedMs ? 1 : 2,
      access: accessOf(operation, index, outcome),
    };
  });
  return options.editOperations?.(operations) ?? operations;
}

/** Gives each operation a unique key, so the history is linearizable. Reads find a value left by an earlier run. */
function accessOf(operation: string, index: number, outcome: string): SimulatedAccess | null {
  const key = `k${index}`;
  if (operation === "get") {
    return outcome === "ok" ? { key, value: index + 1, effect: null } : null;
  }
  return { key, value: index + 1, effect: outcome === "ok" ? "once" : "unknown" };
}

function pick(weights: Readonly<Record<string, number>>, at: number): string {
  const entries = Object.entries(weights);
  let remaining = at * entries.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [name, weight] of entries) {
    remaining -= weight;
    if (remaining < 0) {
      return name;
    }
  }
  return entries.at(-1)?.[0] ?? "";
}

type Completion = { readonly outcome: string; readonly completedMs: number };

/** Applies the outage to a write that overlaps it. Reads are not affected. */
function applyOutage(
  settings: typeof defaultLoad & LoadOptions,
  operation: string,
  sentMs: number,
  served: Completion,
): Completion {
  const { outage, warmupMs, timeoutMs } = settings;
  const fromMs = warmupMs + (outage?.fromMs ?? 0);
  const toMs = fromMs + (outage?.forMs ?? 0);
  // The outage also affects a write that is still in flight when the outage starts.
  const isAffected = operation !== "get" && served.completedMs > fromMs && sentMs < toMs;
  if (outage === undefined || !isAffected) {
    return served;
  }
  switch (outage.manner) {
    case "held":
      return { outcome: "ok", completedMs: toMs + (served.completedMs - sentMs) };
    case "refused":
      return { outcome: "no_leader", completedMs: served.completedMs };
    case "hung":
      return { outcome: "timeout", completedMs: sentMs + timeoutMs };
  }
}
