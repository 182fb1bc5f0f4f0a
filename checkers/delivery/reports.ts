import { z } from "zod";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { Measurements } from "../../schema/results/run-files.ts";
import { endOfFault, type FaultEvidence, type RunSpec } from "../../schema/run/spec.ts";
import type { Tables } from "../../workloads/core/write-parquet.ts";
import { delivery } from "./checker.ts";
import { maxPairwisePeers, peerTables } from "./tables.ts";

const bytes = z.array(z.int().min(0));
const histogram = z.array(z.tuple([z.number(), z.int()]));

/**
 * A peer's response to `GET /report` (see nodes/mesh/README.md). Times are in Unix milliseconds. Fields with a default
 * are optional.
 */
export const peerReportSchema = z.object({
  name: z.string(),
  plan: z.string().nullable(),
  restarted: z.boolean().default(false),
  neighbours: z.array(z.string()),
  /** The number of writes that this peer made during the measure phase. */
  written: z.int(),
  /** The longest interval between two of this peer's writes. */
  longestGapMs: z.number().optional(),
  /**
   * A latency histogram for each other writer, as pairs of microseconds and count. If a write was overwritten before it
   * arrived, its latency runs until the newer write arrived.
   */
  received: z.array(z.object({ writer: z.string(), latency: histogram })),
  /** The same latencies of all writers together, by the period in which the writes were made. */
  timeline: z.array(z.object({ fromMs: z.number(), slotMs: z.number().positive(), latency: histogram })).default([]),
  /** The periods in which the peer was missing writes that were more than a second old. */
  outages: z.array(z.object({ fromMs: z.number(), untilMs: z.number() })).default([]),
  /** The updates that the peer sent over new links, each with the size of the full document for comparison. */
  catchUps: z
    .array(z.object({ neighbour: z.string(), atMs: z.number(), sentBytes: z.int(), wholeBytes: z.int() }))
    .default([]),
  links: z
    .array(
      z.object({
        /** Null for the total traffic on the peer's network interfaces. */
        neighbour: z.string().nullable(),
        fromMs: z.number(),
        slotMs: z.number(),
        sent: bytes,
        received: bytes,
      }),
    )
    .default([]),
});
export type PeerReport = z.output<typeof peerReportSchema>;

/** The maximum number of writer-reader pairs to track, which is enough for all pairs of 200 peers. */
const maxPairs = 40_000;

/**
 * Returns the peers whose writes are tracked to all other peers. If there are too many pairs, an evenly spaced sample
 * is returned.
 */
export function trackedWriters<Peer>(peers: readonly Peer[]): Peer[] {
  const every = Math.ceil(peers.length ** 2 / maxPairs);
  return peers.filter((_, index) => index % every === 0);
}

/** A latency histogram, as pairs of microseconds and count. */
type Latencies = readonly (readonly [us: number, count: number])[];

interface Pair {
  readonly writer: number;
  readonly reader: number;
  readonly hops: number | null;
  readonly written: number;
  readonly latencies: Latencies;
}

/** Combines the reports of all peers into metrics and tables. */
export class PeerReports {
  readonly #reports: ReadonlyMap<number, PeerReport>;
  readonly #ordinals: ReadonlyMap<string, number>;
  readonly #faults: readonly FaultEvidence[];
  readonly #pairs: readonly Pair[];

  /** @param reports The reports by peer ordinal. Peers that did not respond are absent. */
  constructor(
    { endpoints }: Pick<RunSpec, "endpoints">,
    reports: ReadonlyMap<number, PeerReport>,
    faults: readonly FaultEvidence[],
  ) {
    this.#reports = reports;
    this.#faults = faults;
    this.#ordinals = new Map(endpoints.map(({ pod, ordinal }) => [pod, ordinal]));
    this.#pairs = this.#buildPairs();
  }

  measurements(): Measurements {
    const all = this.#pairs.flatMap(({ latencies }) => latencies);
    const near = this.#pairs.flatMap(({ hops, latencies }) => (hops === 1 ? latencies : []));
    const catchUps = this.#catchUps();
    const resyncs = this.#resyncs();
    const behind = resyncs.reduce((sum, { peers }) => sum + peers, 0);
    const reports = [...this.#reports.values()];
    const gaps = reports.flatMap(({ written, longestGapMs }) => (written > 1 ? (longestGapMs ?? []) : []));
    const hasWritten = this.#pairs.some(({ written }) => written > 0);
    const writers = trackedWriters([...this.#ordinals]).length;
    const peers = this.#ordinals.size;
    const sample = writers < peers && {
      note: `a sample: the writes of ${writers} of ${peers} peers, followed to every peer`,
    };
    return {
      ...latencyMeasurement("message_latency", all, 0.5, hasWritten),
      ...latencyMeasurement("message_latency_p99", all, 0.99, hasWritten),
      ...latencyMeasurement("neighbour_latency", near, 0.5, hasWritten),
      ...Object.assign({}, ...(this.#ordinals.size > maxPairwisePeers ? [] : this.#pairs).map(pairLatency)),
      delivered_ratio: this.#findMissingData() ?? {
        part: this.#pairs.reduce((sum, { latencies }) => sum + countOf(latencies), 0),
        of: this.#pairs.reduce((sum, { written }) => sum + written, 0),
        ...sample,
      },
      ...(gaps.length === 0 ? {} : { write_gap: { value: Math.max(...gaps) } }),
      ...(resyncs.length === 0 || !hasWritten
        ? {}
        : {
            resync_time: this.#behindAtTheEnd() ?? {
              value: Math.max(0, ...resyncs.map(({ last_ms }) => last_ms ?? 0)),
              note: `${behind} ${behind === 1 ? "peer was" : "peers were"} behind`,
            },
          }),
      ...(catchUps.length === 0
        ? {}
        : { resync_bytes_ratio: { ...bytesOf(catchUps), note: `${catchUps.length} times` } }),
      ...this.#invalidateIfReportMissing(),
    };
  }

  tables(): Tables {
    const { pairs, message_latencies, outages, link_use, catch_ups, resyncs } = peerTables;
    const each = <Row>(rowsOf: (peer: number, report: PeerReport) => readonly Row[]): Row[] =>
      [...this.#reports].flatMap(([peer, report]) => rowsOf(peer, report));
    return {
      pairs: {
        ...pairs,
        rows: this.#pairs.map(({ latencies, ...pair }) => ({ ...pair, ...latencyColumns(latencies) })),
      },
      message_latencies: { ...message_latencies, rows: this.#latencyOverTime() },
      outages: {
        ...outages,
        rows: each((peer, report) =>
          report.outages.map(({ fromMs, untilMs }) => ({
            peer,
            from_time: new Date(fromMs),
            until_time: new Date(untilMs),
          })),
        ),
      },
      link_use: {
        ...link_use,
        rows: each((peer, report) =>
          report.links.flatMap(({ neighbour, fromMs, slotMs, sent, received }) =>
            sent.map((bytes, slot) => ({
              peer,
              neighbour: this.#ordinalOf(neighbour),
              from_time: new Date(fromMs + slot * slotMs),
              seconds: slotMs / 1000,
              sent: bytes,
              received: received[slot] ?? 0,
            })),
          ),
        ),
      },
      catch_ups: {
        ...catch_ups,
        rows: this.#catchUps().map(({ peer, neighbour, atMs, sentBytes, wholeBytes }) => ({
          peer,
          neighbour: this.#ordinalOf(neighbour),
          at_time: new Date(atMs),
          sent: sentBytes,
          whole: wholeBytes,
        })),
      },
      resyncs: { ...resyncs, rows: this.#resyncs() },
    };
  }

  /**
   * Invalidates all network-wide metrics if a peer that was not killed has no report, because that peer may have had
   * the worst values.
   */
  #invalidateIfReportMissing(): Measurements {
    const [pod] =
      [...this.#ordinals].find(
        ([, ordinal]) => !this.#reports.has(ordinal) && !this.#faults.some((fault) => restartsPeer(fault, ordinal)),
      ) ?? [];
    return pod === undefined
      ? {}
      : Object.fromEntries(Object.keys(delivery.metrics).map((name) => [name, missingReportProblem(pod)]));
  }

  /** Returns a problem if a peer has no report or restarted unexpectedly. Such a peer may have received nothing. */
  #findMissingData(): { readonly problem: string } | undefined {
    for (const [pod, ordinal] of this.#ordinals) {
      const report = this.#reports.get(ordinal);
      if (report === undefined) return missingReportProblem(pod);
      if (report.restarted && !this.#faults.some((fault) => restartsPeer(fault, ordinal))) {
        return {
          problem: `${pod} restarted unexpectedly during the run; \`orrery pods ${pod}\` has the reason`,
        };
      }
    }
    return undefined;
  }

  /** Returns a problem if a peer was still missing writes at the end, in which case its catch-up time is undefined. */
  #behindAtTheEnd(): { readonly problem: string } | undefined {
    const behind = this.#pairs.find(({ written, latencies }) => countOf(latencies) < written);
    if (behind === undefined) return undefined;
    const [reader, writer] = [behind.reader, behind.writer].map((ordinal) => this.#reports.get(ordinal)?.name);
    return { problem: `${reader} still lacked writes of ${writer ?? `peer ${behind.writer}`} at the end` };
  }

  /**
   * Returns a neighbor's ordinal, or -1 if it is not a member of the network (for example, an application that joined
   * it).
   */
  #ordinalOf(neighbour: string | null): number | null {
    return neighbour === null ? null : (this.#ordinals.get(neighbour) ?? -1);
  }

  /** Merges the peers' histograms of each period. Restarted peers are omitted, as they are from the pairs. */
  #latencyOverTime() {
    const slots = [...this.#reports.values()].flatMap(({ timeline, restarted }) => (restarted ? [] : timeline));
    return [...Map.groupBy(slots, ({ fromMs }) => fromMs)]
      .sort(([a], [b]) => a - b)
      .map(([fromMs, ofPeers]) => {
        const latencies = ofPeers.flatMap(({ latency }) => latency);
        return {
          from_time: new Date(fromMs),
          seconds: Math.max(...ofPeers.map(({ slotMs }) => slotMs)) / 1000,
          ...latencyColumns(latencies),
        };
      });
  }

  #catchUps() {
    return [...this.#reports].flatMap(([peer, { catchUps }]) => catchUps.map((one) => ({ peer, ...one })));
  }

  /** Returns the writer-reader pairs, except those whose reader lost its records in a restart. */
  #buildPairs(): Pair[] {
    const latencies = new Map<number, ReadonlyMap<number, Latencies>>();
    for (const [reader, { received, restarted }] of this.#reports) {
      const known = received.flatMap(({ writer, latency }) => {
        const ordinal = this.#ordinals.get(writer);
        return ordinal === undefined ? [] : [[ordinal, latency] as const];
      });
      if (!restarted) latencies.set(reader, new Map(known));
    }
    return trackedWriters([...this.#ordinals.values()]).flatMap((writer) => {
      const hops = this.#hopsFrom(writer);
      const counts = [...latencies.values()].map((from) => countOf(from.get(writer) ?? []));
      // A writer that restarted has lost part of its count.
      const written = Math.max(this.#reports.get(writer)?.written ?? 0, ...counts);
      return [...latencies].flatMap(([reader, from]) =>
        reader === writer
          ? []
          : [{ writer, reader, hops: hops.get(reader) ?? null, written, latencies: from.get(writer) ?? [] }],
      );
    });
  }

  #hopsFrom(start: number): ReadonlyMap<number, number> {
    const hops = new Map([[start, 0]]);
    for (const [peer, distance] of hops) {
      for (const name of this.#reports.get(peer)?.neighbours ?? []) {
        const neighbour = this.#ordinals.get(name);
        if (neighbour !== undefined && !hops.has(neighbour)) hops.set(neighbour, distance + 1);
      }
    }
    return hops;
  }

  /**
   * Returns one row for each fault with a confirmed end: how many peers were behind, and the time and bytes that they
   * needed to catch up.
   */
  #resyncs() {
    return this.#faults.flatMap((fault, position) => {
      const endMs = endOfFault(fault);
      if (endMs === null) return [];
      const liftedMs = Math.min(endMs, (fault.actedAtMs ?? endMs) + (fault.forMs ?? Number.POSITIVE_INFINITY));
      const times = [...this.#reports]
        .flatMap(([peer, report]) => timeBehind(report, liftedMs, endMs, restartsPeer(fault, peer)))
        .toSorted((a, b) => a - b);
      const lastMs = times.at(-1) ?? 0;
      const caughtUp = this.#catchUps().filter(
        ({ atMs }) => atMs >= (fault.actedAtMs ?? endMs) && atMs <= endMs + lastMs + reconnectMs,
      );
      const { part, of } = bytesOf(caughtUp);
      return {
        fault: position + 1,
        end_time: new Date(endMs),
        peers: times.length,
        p50_ms: times[Math.ceil(times.length / 2) - 1] ?? null,
        last_ms: times.at(-1) ?? null,
        sent: part,
        whole: of,
      };
    });
  }
}

/** The time within which separated neighbors are expected to reconnect. */
const reconnectMs = 2_000;

const missingReportProblem = (pod: string) => ({
  problem: `${pod} did not report the writes it received; check its log`,
});

const restartsPeer = ({ kind, members }: FaultEvidence, peer: number): boolean =>
  (faultTraits[kind].erases ?? faultTraits[kind].startsLate) !== undefined &&
  members.some(({ ordinal }) => ordinal === peer);

/**
 * Returns how long a peer was still missing writes after a fault ended, or after its restart if the fault killed it.
 * The end of a fault is confirmed some time after the fault is removed. A peer that caught up between those two times
 * counts as 0 ms.
 */
function timeBehind({ outages, restarted }: PeerReport, liftedMs: number, endMs: number, isKilled: boolean): number[] {
  const [first] = outages;
  if (isKilled) return restarted && first !== undefined ? [first.untilMs - first.fromMs] : [];
  return outages
    .filter(({ fromMs, untilMs }) => fromMs < endMs && liftedMs < untilMs)
    .map(({ untilMs }) => Math.max(0, untilMs - endMs));
}

const bytesOf = (catchUps: PeerReport["catchUps"]): { readonly part: number; readonly of: number } => ({
  part: catchUps.reduce((sum, { sentBytes }) => sum + sentBytes, 0),
  of: catchUps.reduce((sum, { wholeBytes }) => sum + wholeBytes, 0),
});

const countOf = (latencies: Latencies): number => latencies.reduce((sum, [, count]) => sum + count, 0);

const latencyColumns = (latencies: Latencies) => ({
  received: countOf(latencies),
  p50_ms: percentile(latencies, 0.5),
  p99_ms: percentile(latencies, 0.99),
  max_ms: percentile(latencies, 1),
});

/**
 * Returns a latency percentile as a measurement. The measurement is omitted if no peer wrote, and is a problem if
 * writes were made but none arrived.
 */
const latencyMeasurement = (name: string, latencies: Latencies, share: number, hasWritten: boolean): Measurements => {
  const value = percentile(latencies, share);
  if (value !== null) return { [name]: { value } };
  return hasWritten ? { [name]: { problem: "no write reached another peer" } } : {};
};

const pairLatency = ({ writer, reader, written, latencies }: Pair): Measurements =>
  latencyMeasurement(`message_latency.${writer}.${reader}`, latencies, 0.5, written > 0);

/** Returns a latency percentile in milliseconds, or null if there are no samples. */
function percentile(latencies: Latencies, share: number): number | null {
  const rank = Math.max(1, Math.ceil(countOf(latencies) * share));
  let seen = 0;
  for (const [us, count] of latencies.toSorted(([a], [b]) => a - b)) {
    seen += count;
    if (seen >= rank) return us / 1000;
  }
  return null;
}
