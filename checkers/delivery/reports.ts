import { z } from "zod";
import type { Measurements } from "../../schema/results/run-files.ts";
import { endOfFault, type FaultEvidence, type RunSpec } from "../../schema/run/spec.ts";
import type { Tables } from "../../workloads/core/tables.ts";
import { delivery } from "./checker.ts";
import { mostPairedPeers, peerTables } from "./tables.ts";

const bytes = z.array(z.int().min(0));

/** `GET /report` of a peer, see nodes/mesh/README.md. Times are ms since 1970; fields with a default are optional. */
export const reportSchema = z.object({
  name: z.string(),
  plan: z.string().nullable(),
  restarted: z.boolean().default(false),
  neighbours: z.array(z.string()),
  /** Own writes of the measured time. */
  written: z.int(),
  /** Between two own writes. */
  longestGapMs: z.number().optional(),
  /**
   * How long the writes of others took to come, in µs, and how often. One that was overwritten before it came counts until the
   * one in its place was there.
   */
  received: z.array(z.object({ writer: z.string(), latency: z.array(z.tuple([z.number(), z.int()])) })),
  /** Periods in which the peer lacked writes over a second old. */
  outages: z.array(z.object({ fromMs: z.number(), untilMs: z.number() })).default([]),
  /** Updates that it sent over new links, with the length of the full document. */
  catchUps: z
    .array(z.object({ neighbour: z.string(), atMs: z.number(), sentBytes: z.int(), wholeBytes: z.int() }))
    .default([]),
  links: z
    .array(
      z.object({
        /** Null for all that went over the peer's network interfaces. */
        neighbour: z.string().nullable(),
        fromMs: z.number(),
        slotMs: z.number(),
        sent: bytes,
        received: bytes,
      }),
    )
    .default([]),
});
export type Report = z.output<typeof reportSchema>;

/** All pairs of 200 peers. */
const mostPairs = 40_000;

/** Returns the peers whose writes are followed to all others: all of them, or evenly spaced ones in a network with too many pairs. */
export function followedWriters<Peer>(peers: readonly Peer[]): Peer[] {
  const every = Math.ceil(peers.length ** 2 / mostPairs);
  return peers.filter((_, index) => index % every === 0);
}

/** µs and how often. */
type Latencies = readonly (readonly [us: number, count: number])[];

interface Pair {
  readonly writer: number;
  readonly reader: number;
  readonly hops: number | null;
  readonly written: number;
  readonly latencies: Latencies;
}

/** Reports of all peers, put together. */
export class Reports {
  readonly #reports: ReadonlyMap<number, Report>;
  readonly #ordinals: ReadonlyMap<string, number>;
  readonly #faults: readonly FaultEvidence[];
  readonly #pairs: readonly Pair[];

  /** @param reports By the ordinals of their peers; those of peers that did not answer are absent. */
  constructor(
    { endpoints }: Pick<RunSpec, "endpoints">,
    reports: ReadonlyMap<number, Report>,
    faults: readonly FaultEvidence[],
  ) {
    this.#reports = reports;
    this.#faults = faults;
    this.#ordinals = new Map(endpoints.map(({ pod, ordinal }) => [pod, ordinal]));
    this.#pairs = this.#makePairs();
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
    const writers = followedWriters([...this.#ordinals]).length;
    const peers = this.#ordinals.size;
    const sample = writers < peers && {
      note: `a sample: the writes of ${writers} of ${peers} peers, followed to every peer`,
    };
    return {
      ...durationAt("message_latency", all, 0.5, hasWritten),
      ...durationAt("message_latency_p99", all, 0.99, hasWritten),
      ...durationAt("neighbour_latency", near, 0.5, hasWritten),
      ...Object.assign({}, ...(this.#ordinals.size > mostPairedPeers ? [] : this.#pairs).map(pairLatency)),
      delivered_ratio: this.#unknown() ?? {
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
      ...this.#withoutAllReports(),
    };
  }

  tables(): Tables {
    const { pairs, outages, link_use, catch_ups, resyncs } = peerTables;
    const each = <Row>(rowsOf: (peer: number, report: Report) => readonly Row[]): Row[] =>
      [...this.#reports].flatMap(([peer, report]) => rowsOf(peer, report));
    return {
      pairs: {
        ...pairs,
        rows: this.#pairs.map(({ latencies, ...pair }) => ({
          ...pair,
          received: countOf(latencies),
          p50_ms: percentile(latencies, 0.5),
          p99_ms: percentile(latencies, 0.99),
          max_ms: percentile(latencies, 1),
        })),
      },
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

  /** Removes the value of every metric of the whole mesh if a peer that was not killed has no report. It may be the worst peer. */
  #withoutAllReports(): Measurements {
    const [pod] =
      [...this.#ordinals].find(
        ([, ordinal]) => !this.#reports.has(ordinal) && !this.#faults.some((fault) => hits(fault, ordinal)),
      ) ?? [];
    return pod === undefined
      ? {}
      : Object.fromEntries(Object.keys(delivery.metrics).map((name) => [name, noReport(pod)]));
  }

  /** A peer without a report, which may have received nothing. */
  #unknown(): { readonly problem: string } | undefined {
    for (const [pod, ordinal] of this.#ordinals) {
      const report = this.#reports.get(ordinal);
      if (report === undefined) return noReport(pod);
      if (report.restarted && !this.#faults.some((fault) => hits(fault, ordinal))) {
        return {
          problem: `${pod} restarted unexpectedly during the run; \`kubectl describe pod ${pod}\` has the reason`,
        };
      }
    }
    return undefined;
  }

  /** A peer that has not caught up has no time in which it did. */
  #behindAtTheEnd(): { readonly problem: string } | undefined {
    const behind = this.#pairs.find(({ written, latencies }) => countOf(latencies) < written);
    if (behind === undefined) return undefined;
    const [reader, writer] = [behind.reader, behind.writer].map((ordinal) => this.#reports.get(ordinal)?.name);
    return { problem: `${reader} still lacked writes of ${writer ?? `peer ${behind.writer}`} at the end` };
  }

  /** -1 for one that is no member of the network, such as an application that has joined it. */
  #ordinalOf(neighbour: string | null): number | null {
    return neighbour === null ? null : (this.#ordinals.get(neighbour) ?? -1);
  }

  #catchUps() {
    return [...this.#reports].flatMap(([peer, { catchUps }]) => catchUps.map((one) => ({ peer, ...one })));
  }

  /** All pairs but those with a reader that lost its records in a restart. */
  #makePairs(): Pair[] {
    const latencies = new Map<number, ReadonlyMap<number, Latencies>>();
    for (const [reader, { received, restarted }] of this.#reports) {
      const known = received.flatMap(({ writer, latency }) => {
        const ordinal = this.#ordinals.get(writer);
        return ordinal === undefined ? [] : [[ordinal, latency] as const];
      });
      if (!restarted) latencies.set(reader, new Map(known));
    }
    return followedWriters([...this.#ordinals.values()]).flatMap((writer) => {
      const hops = this.#hopsFrom(writer);
      const counts = [...latencies.values()].map((from) => countOf(from.get(writer) ?? []));
      const written = Math.max(this.#reports.get(writer)?.written ?? 0, ...counts); // a restarted one has forgotten some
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

  /** For each fault whose end was seen: the peers that were behind, and the time and bytes it took them to catch up. */
  #resyncs() {
    return this.#faults.flatMap((fault, position) => {
      const endMs = endOfFault(fault);
      if (endMs === null) return [];
      const liftedMs = Math.min(endMs, (fault.actedAtMs ?? endMs) + (fault.forMs ?? Number.POSITIVE_INFINITY));
      const times = [...this.#reports]
        .flatMap(([peer, report]) => timeBehind(report, liftedMs, endMs, hits(fault, peer)))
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

/** Neighbours that could not reach each other have their link again by then. */
const reconnectMs = 2_000;

const noReport = (pod: string) => ({ problem: `${pod} did not report the writes it received; check its log` });

const hits = ({ kind, members }: FaultEvidence, peer: number): boolean =>
  (kind === "kill" || kind === "start") && members.some(({ ordinal }) => ordinal === peer);

/**
 * Returns how long a peer still lacked writes after the end of a fault, or after its restart if the fault killed it. The end is
 * confirmed only after the fault was lifted, and a peer that caught up between these two times needed 0 ms.
 */
function timeBehind({ outages, restarted }: Report, liftedMs: number, endMs: number, isKilled: boolean): number[] {
  const [first] = outages;
  if (isKilled) return restarted && first !== undefined ? [first.untilMs - first.fromMs] : [];
  return outages
    .filter(({ fromMs, untilMs }) => fromMs < endMs && liftedMs < untilMs)
    .map(({ untilMs }) => Math.max(0, untilMs - endMs));
}

const bytesOf = (catchUps: Report["catchUps"]): { readonly part: number; readonly of: number } => ({
  part: catchUps.reduce((sum, { sentBytes }) => sum + sentBytes, 0),
  of: catchUps.reduce((sum, { wholeBytes }) => sum + wholeBytes, 0),
});

const countOf = (latencies: Latencies): number => latencies.reduce((sum, [, count]) => sum + count, 0);

/** Has no value if no peer wrote, unlike when writes were made and none arrived. */
const durationAt = (name: string, latencies: Latencies, share: number, hasWritten: boolean): Measurements => {
  const value = percentile(latencies, share);
  if (value !== null) return { [name]: { value } };
  return hasWritten ? { [name]: { problem: "no write reached another peer" } } : {};
};

const pairLatency = ({ writer, reader, written, latencies }: Pair): Measurements =>
  durationAt(`message_latency.${writer}.${reader}`, latencies, 0.5, written > 0);

/** In ms; null where there are none. */
function percentile(latencies: Latencies, share: number): number | null {
  const rank = Math.max(1, Math.ceil(countOf(latencies) * share));
  let seen = 0;
  for (const [us, count] of latencies.toSorted(([a], [b]) => a - b)) {
    seen += count;
    if (seen >= rank) return us / 1000;
  }
  return null;
}
