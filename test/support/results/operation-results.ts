import { logNormal, uniformRandom } from "../random.ts";

/** Shared start of every made run, ms since 1970. */
export const startAtMs = Date.UTC(2026, 0, 15, 12, 0, 0);

/** An operation as simulated; ms after the shared start. */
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
  /** Its access to a key; null where it only tells its times. */
  readonly access?: SimulatedAccess | null;
}

interface SimulatedAccess {
  readonly key: string;
  /** Stands for the value; null for none. */
  readonly value: number | null;
  /** Of a write, as `events.parquet` has it. */
  readonly effect: string | null;
}

/** A stretch in which writes are not served; the truth that failover is compared with. */
interface Outage {
  /** After the start of the measure phase. */
  readonly fromMs: number;
  readonly forMs: number;
  /**
   * `held`: writes wait and are all answered when it ends. `refused`: they fail at once. `hung`: they fail, but only
   * after the time-out.
   */
  readonly manner: "held" | "refused" | "hung";
}

/** The load of a made run, and how the network takes it. */
export interface LoadOptions {
  readonly seed?: number;
  readonly workers?: number;
  readonly ratePerSecond?: number;
  readonly operations?: Readonly<Record<string, number>>;
  readonly warmupMs?: number;
  readonly measureMs?: number;
  readonly timeoutMs?: number;
  /** Time the network takes for one operation; `random` is uniform in [0, 1). */
  readonly serviceMs?: (random: () => number, operation: string, intendedMs: number) => number;
  /** Delay before sending, made by the driver. */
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

/** Operations of all workers in order of intended time: even spacing, worker i offset by i/(n·rate). */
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
    const { outcome, completedMs } = suffer(settings, operation, sentMs, served);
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

/** Each operation has a key of its own, so that histories are good; reads find what an earlier run has left there. */
function accessOf(operation: string, index: number, outcome: string): SimulatedAccess | null {
  const key = `k${index}`;
  if (operation === "get") {
    return outcome === "ok" ? { key, value: index + 1, effect: null } : null;
  }
  return { key, value: index + 1, effect: outcome === "ok" ? "once" : "unknown" };
}

function pick(weights: Readonly<Record<string, number>>, at: number): string {
  const entries = Object.entries(weights);
  let left = at * entries.reduce((sum, [, weight]) => sum + weight, 0);
  for (const [name, weight] of entries) {
    left -= weight;
    if (left < 0) {
      return name;
    }
  }
  return entries.at(-1)?.[0] ?? "";
}

type Answer = { readonly outcome: string; readonly completedMs: number };

/** Applies the outage to a write that was sent in it; reads go on. */
function suffer(settings: typeof defaultLoad & LoadOptions, operation: string, sentMs: number, served: Answer): Answer {
  const { outage, warmupMs, timeoutMs } = settings;
  const fromMs = warmupMs + (outage?.fromMs ?? 0);
  const toMs = fromMs + (outage?.forMs ?? 0);
  // A write still under way when the outage begins is caught by it too.
  const caught = operation !== "get" && served.completedMs > fromMs && sentMs < toMs;
  if (outage === undefined || !caught) {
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
