import { versionChangeLimitMs } from "../../schema/run/time-limits.ts";
import type { BuiltInChecker } from "../checker.ts";
import { limits } from "../shared/liveness/limits.ts";

const defaultLimitMs = 600_000;
/** A node needs time to find its peers before it makes any progress. */
const minStallMs = 30_000;

/** Judges the node that the conductor lets sync the whole history after the load. */
export const historyReplay: BuiltInChecker = {
  name: "history-replay",
  title: "Replay",
  check: { name: "history-replay", title: "Could a new node sync the whole history, and be compared?" },
  appliesTo: ({ replaysHistory }) => replaysHistory === true,
  isOptIn: true,
  properties: { replay: { title: "A node with an empty volume syncs the same history" } },
  metrics: {},
  violations: {
    "failed-replay": {
      description: "A new node did not reach the same blocks and state.",
      property: "replay",
      needsHealthyCluster: true,
    },
  },
  problems: ({ network }, { members, groups }) => {
    const path = "network.chain.replay";
    const hasWitness = members(network) > 1 || groups?.(network).some(({ followsChain }) => followsChain);
    return hasWitness ? [] : [{ path, rule: "the only member has no peer to sync from.", fix: { [path]: null } }];
  },
  plan: ({ network, waive }, system) => {
    if (waive?.includes("replay")) return undefined;
    const { depth = 0, settle = limits.settleMs, replay: written = {} } = system.finality?.(network) ?? {};
    const { within: limitMs = defaultLimitMs, versions } = written;
    const replay = { limitMs, stallMs: Math.max(minStallMs, settle), depth, skipsOldVersions: versions === "latest" };
    return { spec: { replay }, afterLoadMs: limitMs + versionChangeLimitMs };
  },
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
