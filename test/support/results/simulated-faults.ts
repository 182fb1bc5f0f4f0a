import type { SearchRun } from "../../../analysis/fault-search/history.ts";
import type { FaultAnchor, FaultSchedule, TimedFault, Variant } from "../../../analysis/fault-search/schedule.ts";
import type { RunFindings } from "../../../schema/study/fault-search.ts";
import { uniformRandom } from "../random.ts";
import { type Trace, traceDisk } from "./simulated-disk.ts";

/** A fault of a simulated run, as it happened; ms after the measure phase began. */
export interface Happened extends Trace {
  readonly name: string;
  readonly kind: string;
  readonly atMs: number;
  readonly backMs: number;
  readonly downMs?: number;
  readonly leaderMs: number;
}

/** Returns when the faults damage the network, null if the evidence does not show the time, or undefined without damage. */
export type Weakness = (
  faults: readonly Happened[],
  random: () => number,
  variant?: Variant,
) => number | null | undefined;

/** A network that was never deployed. Its killed members come back within some seconds, and others elect a leader within one or two. */
export class SimulatedFaults {
  readonly #weaknesses: Readonly<Record<string, Weakness>>;
  readonly #random: () => number;
  /** Numbers of the runs, from 0, in which the machine had no CPU left. */
  readonly #isBusy: (run: number) => boolean;
  #isDamaged = false;
  #settings: string | undefined;
  /** The time for replacing a damaged network before the next run. */
  redeployMs = 0;
  /** The shortest time that a killed member needs to restart. */
  restartMs = 3_000;
  runs = 0;

  constructor(weaknesses: Readonly<Record<string, Weakness>>, seed: number, isBusy = (_: number) => false) {
    this.#weaknesses = weaknesses;
    this.#random = uniformRandom(seed);
    this.#isBusy = isBusy;
  }

  make({ faults, repeat = { everyMs: 0, times: 1 }, measureMs, ...variant }: FaultSchedule): SearchRun {
    const happened = faults.flatMap((fault) =>
      Array.from({ length: repeat.times }, (_, turn) => this.#happen(fault, turn * repeat.everyMs)),
    );
    followAnchors(faults, happened);
    const conclusive = !this.#isBusy(this.runs);
    this.runs += 1;
    const inOrder = happened.filter(({ window }) => window !== null).sort((a, b) => a.atMs - b.atMs);
    const broken = Object.entries(this.#weaknesses).flatMap(([what, weakness]) => {
      const atMs = conclusive ? weakness(inOrder, this.#random, variant) : undefined;
      return atMs === undefined ? [] : { what, atMs, text: `${what} at ${atMs}` };
    });
    const seen: RunFindings = {
      conclusive,
      broken,
      faults: happened.map(({ name, window, ...fault }) => ({
        ...fault,
        whom: name,
        ...(window === null && { atMs: null }),
      })),
    };
    const settings = JSON.stringify(variant.settings);
    const deployMs = this.#isDamaged || settings !== this.#settings ? this.redeployMs : 0;
    this.#settings = settings;
    this.#isDamaged = broken.length > 0;
    return { run: `run-${this.runs}`, seen, tookMs: measureMs + 15_000 + deployMs };
  }

  #happen({ choice, atMs, forMs }: TimedFault, laterMs: number): Happened {
    const trace = traceDisk(choice.fault, forMs ?? 0, this.#random);
    const actedMs = atMs + laterMs + 100 * this.#random() + (trace.window ? (trace.diskActivity?.tracedMs ?? 0) : 0);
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

/** Moves the faults that wait for events. Each pass resolves at least one more start or end. */
function followAnchors(faults: readonly TimedFault[], happened: Happened[]): void {
  if (faults[0]?.anchors === undefined) return;
  const planned = [...happened];
  const timeOf = ({ after, event, delayMs }: FaultAnchor) =>
    (happened[after]?.[event === "started" ? "atMs" : "backMs"] ?? 0) + delayMs;
  for (let pass = 0; pass < 2 * faults.length; pass += 1) {
    planned.forEach((one, index) => {
      const { anchors, forMs = 0 } = faults[index] as TimedFault;
      const atMs = anchors?.start ? timeOf(anchors.start) : one.atMs;
      const lastsMs = anchors?.until ? timeOf(anchors.until) - atMs : forMs;
      const backMs = atMs + lastsMs + (one.backMs - one.atMs - forMs);
      const leaderMs = atMs + one.leaderMs - one.atMs;
      happened[index] = { ...one, atMs, backMs, leaderMs, ...(one.downMs !== undefined && { downMs: lastsMs }) };
    });
  }
}
