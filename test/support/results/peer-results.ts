import { join } from "node:path";
import { peerTables } from "../../../checkers/delivery/tables.ts";
import { writeTable } from "../../../workloads/core/write-parquet.ts";
import { uniformRandom } from "../random.ts";

/** Peers in a ring, each also connected with the one five further on, and a time in which a half was cut off. */
export interface SimulatedPeers {
  readonly peers: number;
  /** Both in ms since 1970. */
  readonly measureFromMs: number;
  readonly measureToMs: number;
  readonly cut: { readonly fromMs: number; readonly toMs: number };
}

const second = 1_000;
/** Peers look at their links once a second, at any time in it. */
const lookedAt = 400;

/** Puts the tables that such peers deliver into a run folder. */
export async function writePeerTables(
  folder: string,
  { peers, measureFromMs, measureToMs, cut }: SimulatedPeers,
): Promise<void> {
  const random = uniformRandom(3);
  const ordinals = Array.from({ length: peers }, (_, ordinal) => ordinal);
  const seconds = Array.from({ length: Math.ceil((measureToMs - measureFromMs) / second) }, (_, at) => at * second);
  const neighbours = (peer: number) => [1, 5, peers - 1, peers - 5].map((step) => (peer + step) % peers);
  const isFar = (a: number, b: number) => a < peers / 2 !== b < peers / 2;
  const use = ordinals.flatMap((peer) =>
    seconds.flatMap((at) => {
      const from_time = new Date(measureFromMs + at);
      const lookMs = from_time.getTime() + lookedAt; // at what came in the second before
      const isCut = lookMs - second >= cut.fromMs && lookMs <= cut.toMs;
      const links = neighbours(peer).map((neighbour) => {
        const bytes = isCut && isFar(peer, neighbour) ? 0 : Math.round(2_000 + 1_000 * random());
        return { peer, neighbour, from_time, seconds: 1, sent: bytes, received: bytes };
      });
      const all = links.reduce((sum, { sent }) => sum + sent, 0) + 500;
      return [...links, { peer, neighbour: null, from_time, seconds: 1, sent: all, received: all }];
    }),
  );
  const pairs = ordinals.flatMap((writer) =>
    ordinals
      .filter((reader) => reader !== writer)
      .map((reader) => {
        const hops = Math.min((reader - writer + peers) % peers, (writer - reader + peers) % peers);
        const p50_ms = hops * (0.3 + 0.2 * random());
        return { writer, reader, hops, written: 30, received: 30, p50_ms, p99_ms: 3 * p50_ms, max_ms: 5 * p50_ms };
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
  const rows = { pairs, link_use: use, resyncs: [resync] };
  for (const [name, of] of Object.entries(rows)) {
    const { columns } = peerTables[name as keyof typeof rows];
    await writeTable(join(folder, "workers", "0", `${name}.parquet`), { columns, rows: of });
  }
}
