import { column } from "../../schema/systems/system.ts";

/** The tables of peer-to-peer latency and link traffic, as measured by the peers. */
export const peerTables = {
  pairs: {
    description: "One row for each pair of peers: how long writes from one took to reach the other.",
    columns: [
      column("writer", "INT32", "ordinal of the peer that wrote"),
      column("reader", "INT32", "ordinal of the peer that received"),
      column("hops", "INT32", "hops between them at the end; null if there is no path", true),
      column("written", "INT32", "writes of the measure phase"),
      column("received", "INT32", "writes that arrived"),
      column("p50_ms", "DOUBLE", "median of their latency", true),
      column("p99_ms", "DOUBLE", "its 99th percentile", true),
      column("max_ms", "DOUBLE", "maximum latency", true),
    ],
  },
  message_latencies: {
    description:
      "One row for each period of the measure phase: how long the writes made in it took to reach the other peers.",
    columns: [
      column("from_time", "TIMESTAMP", "start of the period"),
      column("seconds", "DOUBLE", "its length"),
      column("received", "INT32", "arrivals of its writes, summed over all peers"),
      column("p50_ms", "DOUBLE", "median of their latency", true),
      column("p99_ms", "DOUBLE", "its 99th percentile", true),
      column("max_ms", "DOUBLE", "maximum latency", true),
    ],
  },
  outages: {
    description: "One row for each period in which a peer was missing writes that were more than a second old.",
    columns: [
      column("peer", "INT32", "ordinal of the peer"),
      column("from_time", "TIMESTAMP", "when the first missing write was made"),
      column("until_time", "TIMESTAMP", "when it had caught up"),
    ],
  },
  link_use: {
    description:
      "Bytes on each link between peers over time, including headers, as counted by the kernel at each end; and total bytes on each peer's network interfaces, including client traffic.",
    columns: [
      column("peer", "INT32", "ordinal of the peer that counted"),
      column("neighbour", "INT32", "ordinal of the other end; null for the interfaces", true),
      column("from_time", "TIMESTAMP", "start of the interval"),
      column("seconds", "DOUBLE", "its length"),
      column("sent", "DOUBLE", "bytes sent in it"),
      column("received", "DOUBLE", "bytes received in it"),
    ],
  },
  catch_ups: {
    description:
      "One row for each update that a peer sent over a new link, to a peer that rejoined or is a new neighbor.",
    columns: [
      column("peer", "INT32", "ordinal of the sender"),
      column("neighbour", "INT32", "ordinal of the receiver"),
      column("at_time", "TIMESTAMP", "when it was sent"),
      column("sent", "DOUBLE", "its length in bytes"),
      column("whole", "DOUBLE", "length of the whole document"),
    ],
  },
  resyncs: {
    description: "One row for each fault that ended: how peers caught up after it.",
    columns: [
      column("fault", "INT32", "its position in the report's list of faults, from 1"),
      column("end_time", "TIMESTAMP", "when its end was seen"),
      column("peers", "INT32", "peers that were missing writes at that time"),
      column("p50_ms", "DOUBLE", "time until half of them had caught up; null for none", true),
      column("last_ms", "DOUBLE", "time until all had caught up", true),
      column("sent", "DOUBLE", "bytes of the updates sent over new links for it"),
      column("whole", "DOUBLE", "the same if each had been the whole document"),
    ],
  },
} as const;

/** The maximum number of peers for which each pair has a latency metric. Larger networks have only the `pairs` table. */
export const maxPairwisePeers = 24;
