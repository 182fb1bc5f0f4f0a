import { isUnshaped, type NetworkEvidence } from "../../../schema/links/links.ts";
import type { PlacedPod } from "../kubernetes-objects.ts";
import type { AgentReport } from "./agent-connection.ts";
import type { ShapedLink } from "./probe-sample.ts";
import { LinkTally } from "./tally.ts";

/** Probes per second: the budget for all links together, and the maximum and minimum for one link. */
const probeRates = { all: 400, most: 50, least: 8 };
/** After this time a period has enough samples, and the rate drops to one probe per second. */
const fullRateMs = 60_000;
/** How long after the end of a period its probes may still arrive. Faults can delay them by several seconds. */
const lateProbeLimitMs = 60_000;
/**
 * Returns the size in bytes of the packet train that measures bandwidth: what the link carries in 50 ms, clamped to a
 * range.
 */
const trainBytes = (bitsPerSecond: number): number =>
  Math.round(Math.min(250_000, Math.max(16 * 1_400, (bitsPerSecond / 8) * 0.05)));

/** Returns the current number of probes per second for each link of a period. */
export function probeRate(period: ProbePeriod, nowMs: number): number {
  if (nowMs - period.fromAtMs > fullRateMs) return 1;
  return Math.max(probeRates.least, Math.min(probeRates.most, Math.floor(probeRates.all / Math.max(1, period.links))));
}

interface ProbePeriodArgs {
  readonly number: number;
  readonly fromAtMs: number;
  /** The indexes of the active link faults. */
  readonly faults: readonly number[];
  /** The UIDs of the pods to measure, by pod name. */
  readonly pods: Readonly<Record<string, string>>;
  readonly links: readonly ShapedLink[];
}

/** A time span in which no link was changed and no pod was replaced, together with its probe results. */
export class ProbePeriod {
  readonly number: number;
  readonly fromAtMs: number;
  /** The UIDs of the measured pods, by pod name. */
  readonly pods: Readonly<Record<string, string>>;
  readonly #faults: readonly number[];
  readonly #tallies: readonly LinkTally[];
  /** The pods whose counts were received after the period ended. An agent discards the counts of a pod that dies. */
  readonly #reportedAfterEnd = new Set<string>();
  #toAtMs: number | undefined;
  #isFinished = false;

  constructor({ number, fromAtMs, faults, pods, links }: ProbePeriodArgs) {
    this.number = number;
    this.fromAtMs = fromAtMs;
    this.pods = pods;
    this.#faults = faults;
    this.#tallies = links.map(({ link, shape }) => new LinkTally(link, isUnshaped(shape) ? undefined : shape));
  }

  get isOpen(): boolean {
    return this.#toAtMs === undefined;
  }

  /** The number of measured links. */
  get links(): number {
    return this.#tallies.length;
  }

  /**
   * Ends the period.
   *
   * @param pods The pods that can still be measured. All other pods terminated before the end.
   */
  end(atMs: number, pods: ProbePeriod["pods"]): void {
    if (!this.isOpen) return;
    this.#toAtMs = atMs;
    this.#cutShort((pod) => this.pods[pod] !== pods[pod]);
  }

  /** Discards the raw samples once no more probes can arrive, so that memory use stays bounded in a long run. */
  finish(nowMs: number): void {
    if (this.#isFinished || this.#toAtMs === undefined || nowMs - this.#toAtMs < lateProbeLimitMs) return;
    this.#isFinished = true;
    this.#cutShort((pod) => !this.#reportedAfterEnd.has(pod));
    for (const tally of this.#tallies) tally.finish();
  }

  probesFrom(pod: string): { readonly to: string; readonly trainBytes: number }[] {
    return this.#tallies
      .filter(({ link }) => link.from === pod)
      .map(({ link, shape }) => ({
        to: link.to,
        trainBytes: shape?.bitsPerSecond == null || shape.cut ? 0 : trainBytes(shape.bitsPerSecond),
      }));
  }

  /**
   * Adds the probe counts of one pod from an agent's report.
   *
   * @param names The pod names by address
   */
  addReport(
    { name: pod, uid }: Pick<PlacedPod, "name" | "uid">,
    report: AgentReport["pods"][string],
    names: ReadonlyMap<string, string>,
  ): void {
    if (this.#isFinished || uid !== this.pods[pod]) return;
    if (!this.isOpen) this.#reportedAfterEnd.add(pod);
    for (const [address, counts] of Object.entries(report.sent)) {
      const count = counts[this.number];
      if (count !== undefined) this.#tally(pod, names.get(address))?.sent(count);
    }
    for (const { from, period, sequence, us } of report.received) {
      if (period === this.number) this.#tally(names.get(from), pod)?.received(sequence, us);
    }
    for (const { from, period, bytes, us } of report.trains) {
      if (period === this.number) this.#tally(names.get(from), pod)?.train(bytes, us);
    }
  }

  result(): NetworkEvidence["periods"][number] {
    return {
      fromAtMs: this.fromAtMs,
      toAtMs: this.#toAtMs ?? this.fromAtMs,
      faults: [...this.#faults],
      pods: { ...this.pods },
      links: this.#tallies.map((tally) => tally.result()),
    };
  }

  #cutShort(isGone: (pod: string) => boolean): void {
    for (const tally of this.#tallies) if (isGone(tally.link.from) || isGone(tally.link.to)) tally.cutShort();
  }

  #tally(from: string | undefined, to: string | undefined): LinkTally | undefined {
    return this.#tallies.find(({ link }) => link.from === from && link.to === to);
  }
}
