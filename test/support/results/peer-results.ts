import { join } from "node:path";
import { peerTables } from "../../../checkers/delivery/tables.ts";
import { writeTable } from "../../../workloads/core/write-parquet.ts";
import { uniformRandom } from "../random.ts";

/** A ring of peers, each also linked to the peers five positions away. During `cut`, the ring is split in half. */
export interface SimulatedPeers {
  readonly peers: number;
  /** The bounds of the measure phase, in milliseconds since the Unix epoch. */
  readonly measureFromMs: number;
  readonly measureToMs: number;
  readonly cut: { readonly fromMs: number; readonly toMs: number };
  /** The number of writes, of 30, that each peer received from each other peer. @default 30 */
  readonly received?: number;
}

const second = 1_000;
/** Peers sample their links once per second, at an arbitrary offset within the second. */
const sampleOffsetMs = 400;

/** Writes the simulated peers' report tables to a run folder. */
export async function writePeerTables(
  folder: string,
  { peers, measureFromMs, measureToMs, cut, received = 30 }: SimulatedPeers,
): Promise<void> {
  const random = uniformRandom(3);
  const ordinals = Array.from({ length: peers }, (_, ordinal) => ordinal);
  const seconds = Array.from({ length: Math.ceil((measureToMs - measureFromMs) / second) }, (_, at) => at * second);
  const neighbours = (peer: number) => [1, 5, peers - 1, peers - 5].map((step) => (peer + step) % peers);
  const crossesPartition = (a: number, b: number) => a < peers / 2 !== b < peers / 2;
  const linkUse = ordinals.flatMap((peer) =>
    seconds.flatMap((at) => {
      const from_time = new Date(measureFromMs + at);
      const sampleMs = from_time.getTime() + sampleOffsetMs; // A sample covers the traffic of the preceding second.
      const isCut = sampleMs - second >= cut.fromMs && sampleMs <= cut.toMs;
      const links = neighbours(peer).map((neighbour) => {
        const bytes = isCut && crossesPartition(peer, neighbour) ? 0 : Math.round(2_000 + 1_000 * random());
        return { peer, neighbour, from_time, seconds: 1, sent: bytes, received: bytes };
      });
      const total = links.reduce((sum, { sent }) => sum + sent, 0) + 500;
      return [...links, { peer, neighbour: null, from_time, seconds: 1, sent: total, received: total }];
    }),
  );
  const pairs = ordinals.flatMap((writer) =>
    ordinals
      .filter((reader) => reader !== writer)
      .map((reader) => {
        const hops = Math.min((reader - writer + peers) % peers, (writer - reader + peers) % peers);
        const p50_ms = hops * (0.3 + 0.2 * random());
        return {
          writer,
          reader,
          hops: neighbours(writer).includes(reader) ? 1 : hops,
          written: 30,
          received,
          p50_ms,
          p99_ms: 3 * p50_ms,
          max_ms: 5 * p50_ms,
        };
      }),
  );
  const resync = {
    fault: 1,
    end_time: new Date(cut.toMs),
    peers,
    p50_ms: 180,
    last_ms: 420,
    sent: 61_000,
    whole: 944_000,
  };
  // A write that is made during the cut reaches the other half when the cut ends.
  const message_latencies = seconds.map((at) => {
    const fromMs = measureFromMs + at;
    const p99_ms = fromMs >= cut.fromMs && fromMs < cut.toMs ? cut.toMs - fromMs : 4;
    return {
      from_time: new Date(fromMs),
      seconds: 1,
      received: peers * (peers - 1),
      p50_ms: p99_ms / 2,
      p99_ms,
      max_ms: p99_ms,
    };
  });
  const rows = { message_latencies, pairs, link_use: linkUse, resyncs: [resync] };
  for (const [name, tableRows] of Object.entries(rows)) {
    const { columns } = peerTables[name as keyof typeof rows];
    await writeTable(join(folder, "workers", "0", `${name}.parquet`), { columns, rows: tableRows });
  }
}
