import type { SearchRun } from "../../../analysis/fault-search/history.ts";
import type { FaultAnchor, FaultSchedule, TimedFault, Variant } from "../../../analysis/fault-search/schedule.ts";
import type { RunFindings } from "../../../schema/study/fault-search.ts";
import { uniformRandom } from "../random.ts";
import { type Trace, traceDisk } from "./simulated-disk.ts";

/** A fault as it was executed in a simulated run. Its times are milliseconds after the start of the measure phase. */
export interface ExecutedFault extends Trace {
  readonly name: string;
  readonly kind: string;
  readonly atMs: number;
  readonly backMs: number;
  readonly downMs?: number;
  readonly leaderMs: number;
}

/** Returns the time at which the faults damage the network: null if that time is unknown, undefined if they do not. */
export type Weakness = (
  faults: readonly ExecutedFault[],
  random: () => number,
  variant?: Variant,
) => number | null | undefined;

/** A simulated network. Killed members restart within a few seconds, and a new leader is elected in 1 to 2.5 s. */
export class SimulatedFaults {
  readonly #weaknesses: Readonly<Record<string, Weakness>>;
  readonly #random: () => number;
  /** Returns true if the machine's CPU is saturated during the run with this zero-based index. */
  readonly #isBusy: (run: number) => boolean;
  /** The shortest time that a killed member needs to restart. */
  restartMs = 3_000;
  runs = 0;

  constructor(weaknesses: Readonly<Record<string, Weakness>>, seed: number, isBusy = (_: number) => false) {
    this.#weaknesses = weaknesses;
    this.#random = uniformRandom(seed);
    this.#isBusy = isBusy;
  }

  execute({ faults, repeat = { everyMs: 0, times: 1 }, measureMs, ...variant }: FaultSchedule): SearchRun {
    const executed = faults.flatMap((fault) =>
      Array.from({ length: repeat.times }, (_, turn) => this.#executeFault(fault, turn * repeat.everyMs)),
    );
    followAnchors(faults, executed);
    const conclusive = !this.#isBusy(this.runs);
    this.runs += 1;
    const inOrder = executed.filter(({ window }) => window !== null).sort((a, b) => a.atMs - b.atMs);
    const broken = Object.entries(this.#weaknesses).flatMap(([weaknessName, weakness]) => {
      const atMs = conclusive ? weakness(inOrder, this.#random, variant) : undefined;
      return atMs === undefined ? [] : { what: weaknessName, atMs, text: `${weaknessName} at ${atMs}` };
    });
    const findings: RunFindings = {
      conclusive,
      broken,
      faults: executed.map(({ name, window, ...fault }) => ({
        ...fault,
        whom: name,
        ...(window === null && { atMs: null }),
      })),
    };
    return { run: `run-${this.runs}`, seen: findings, tookMs: measureMs + 15_000, wasBusy: !conclusive };
  }

  #executeFault({ choice, atMs, forMs }: TimedFault, offsetMs: number): ExecutedFault {
    const trace = traceDisk(choice.fault, forMs ?? 0, this.#random);
    const actedMs = atMs + offsetMs + 100 * this.#random() + (trace.window ? (trace.diskActivity?.tracedMs ?? 0) : 0);
    return {
      ...trace,
      name: choice.name,
      kind: choice.fault.kind,
      atMs: actedMs,
      backMs: actedMs + (forMs ?? 0) + (choice.lasts ? 0 : this.restartMs + 2_000 * this.#random()),
      ...(!choice.lasts && forMs !== undefined && { downMs: forMs }),
      leaderMs: actedMs + 1_000 + 1_500 * this.#random(),
    };
  }
}

/** Reschedules faults whose start or end depends on another fault. Each pass fixes at least one more of these times. */
function followAnchors(faults: readonly TimedFault[], executed: ExecutedFault[]): void {
  if (faults[0]?.anchors === undefined) return;
  const planned = [...executed];
  const timeOf = ({ after, event, delayMs }: FaultAnchor) =>
    (executed[after]?.[event === "started" ? "atMs" : "backMs"] ?? 0) + delayMs;
  for (let pass = 0; pass < 2 * faults.length; pass += 1) {
    planned.forEach((fault, index) => {
      const { anchors, forMs = 0 } = faults[index] as TimedFault;
      const atMs = anchors?.start ? timeOf(anchors.start) : fault.atMs;
      const lastsMs = anchors?.until ? timeOf(anchors.until) - atMs : forMs;
      const backMs = atMs + lastsMs + (fault.backMs - fault.atMs - forMs);
      const leaderMs = atMs + fault.leaderMs - fault.atMs;
      executed[index] = { ...fault, atMs, backMs, leaderMs, ...(fault.downMs !== undefined && { downMs: lastsMs }) };
    });
  }
}
