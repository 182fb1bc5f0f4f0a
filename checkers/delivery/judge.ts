import type { BuiltInJudgement, Connection } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount } from "../../analysis/report/format.ts";
import { latencyByFault } from "./latency-over-time.ts";
import { type PeerTables, readPeerTables } from "./read.ts";
import { peersSection } from "./report-section.ts";

/**
 * Adds the checker's parts of the reports. The metrics are not computed here, because they are merged from the workers'
 * measurements by their `merge` rules.
 */
export async function judge(run: AnalyzedRun): Promise<BuiltInJudgement | undefined> {
  const tables = await readPeerTables(run.folder);
  if (tables === null) return undefined;
  const judgement: BuiltInJudgement = {
    metrics: {},
    coverage: "",
    section: (summary) => peersSection(tables, summary, run),
  };
  if ("reason" in tables) return judgement;
  return {
    ...judgement,
    tables: latencyByFault(tables.latencies, run),
    caveats: caveatsOf(tables.pairs),
    connectionsAt: (atMs) => connectionsAt(tables, atMs, run),
  };
}

function caveatsOf(pairs: PeerTables["pairs"]): string[] {
  const expected = pairs.reduce((sum, { written }) => sum + written, 0);
  const received = pairs.reduce((sum, pair) => sum + pair.received, 0);
  return received < expected
    ? [
        `peers received only ${formatCount(received)} of the ${formatCount(expected)} writes that were due to reach them`,
      ]
    : [];
}

/** Returns the links that carried traffic in the last interval that ended by that time. */
function connectionsAt(
  { linkUse, pairs }: PeerTables,
  atMs: number,
  { conductor }: AnalyzedRun,
): Connection[] | undefined {
  const used = linkUse.flatMap(({ peer, neighbour, from_time, seconds, sent, received }): Connection[] => {
    const intervalsAgo = (atMs - from_time.getTime()) / (seconds * 1000);
    return neighbour !== null && sent + received > 0 && intervalsAgo >= 1 && intervalsAgo < 2
      ? [[peer, neighbour]]
      : [];
  });
  if (used.length > 0) return used;
  // A custom peer may report only its neighbors at the end, which were the same throughout unless a fault moved peers.
  if (conductor.faults.some(({ kind }) => kind === "rewire")) return undefined;
  return pairs.flatMap(({ writer, reader, hops }): Connection[] => (hops === 1 ? [[writer, reader]] : []));
}
