import type { BuiltInJudgement, EvidenceGap } from "../../analysis/checkers/judgement.ts";
import { haltingStolenShare, wasShortOfCpu } from "../../analysis/checks/cpu-starvation.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatNames, plural } from "../../analysis/report/format.ts";
import { comparedPods, isGroupPod } from "../../schema/network/groups.ts";
import type { ReplayEvidence } from "../../schema/results/replay.ts";
import type { Endpoint } from "../../schema/run/spec.ts";

const fixes = {
  first: "Fix the other problems of the run first.",
  keep: "Let the members keep all blocks, and turn off state sync and snap sync.",
  longer:
    "If the node only needs more time, increase network.chain.replay.within. If it exited at the upgrade's height, use `switch: {log: <pattern>}`.",
  peers: "Check that a member with an empty volume finds its peers, for example with a `wipe` fault.",
  stop: "Let the old version stop at the upgrade's height.",
  quieter: "Run again on a machine with more free CPU.",
  serve: "Check that a node that has synced serves the state of its latest final blocks.",
} as const;

/** The CPU supply is known only for the measure phase, so its last seconds stand for the replay. */
const lastSupplyMs = 10_000;

type Finding = Pick<BuiltInJudgement, "held" | "violations" | "unknown">;

export function judge(run: MeasuredRun): BuiltInJudgement {
  const loadEndMs = run.measureFromMs + run.spec.phases.measureMs;
  const isBusy = wasShortOfCpu(run, loadEndMs - lastSupplyMs, loadEndMs, haltingStolenShare);
  const { replays } = run.conductor;
  return {
    metrics: {},
    ...judgeReplays(replays, isBusy),
    blindSpots: blindSpotsOf(run.spec.endpoints, replays ?? []),
    coverage: "A node was started on an empty volume.",
    section: () => null,
  };
}

/** The members and each group can run different programs, so the replay of one says nothing about the others. */
function blindSpotsOf(endpoints: readonly Endpoint[], replays: readonly ReplayEvidence[]): string[] {
  const sets = Map.groupBy(comparedPods(endpoints), (pod) =>
    isGroupPod(pod) ? `the group ${pod.group}` : "the members",
  );
  const skipped = [...sets].filter(([, pods]) => !pods.some(({ pod }) => replays.some((one) => one.pod === pod)));
  return skipped.map(([name]) => `whether a new pod of ${name} can sync: none of them replayed the history`);
}

const unknown = (text: string, fix: string, more?: Pick<EvidenceGap, "machine">): Finding => ({
  unknown: [{ text: `${text}.`, fix, property: "replay", ...more }],
});

const violated = (cause: string, detail: string | undefined): Finding => ({
  violations: [{ kind: "failed-replay", cause, text: `${cause}: ${detail}` }],
});

/** @param isBusy True if the machine was short of CPU */
export function judgeReplays(replays: readonly ReplayEvidence[] | undefined, isBusy: boolean): Finding {
  if (replays === undefined)
    return unknown(
      "the history was not replayed, because the run ended early or an upgrade did not complete",
      fixes.first,
    );
  const findings = replays.map((evidence) => judgeReplay(evidence, isBusy));
  const failed = findings.find(({ violations }) => violations) ?? findings.find(({ held }) => held === undefined);
  return failed ?? { held: { replay: findings.map(({ held }) => held?.replay).join(". ") } };
}

function judgeReplay(evidence: ReplayEvidence, isBusy: boolean): Finding {
  const { pod, goal, reached, outcome, detail, comparison, peers = [], overranHeight = Infinity } = evidence;
  const overrun = `but the old version ran past height ${overranHeight}, which may be the cause`;
  if (comparison?.difference !== undefined) {
    const { height, subject, replayed, expected, witness } = comparison.difference;
    const cause = `${pod} synced the history on an empty volume and differs at height ${height}`;
    if (height > overranHeight) return unknown(`${cause}, ${overrun}`, fixes.stop);
    return violated(cause, `${subject} is ${replayed}, and ${expected} at ${witness}`);
  }
  if (outcome === "synced") return judgeCoverage(evidence);
  if (outcome === "incomplete") return unknown(`the replay did not finish: ${detail}`, fixes.longer);
  const cause = `${pod} ${outcome === "crashed" ? "crashed" : "stopped"} after height ${reached} of ${goal} while it synced on an empty volume with ${evidence.versions.at(-1)?.name}`;
  if (outcome === "pruned") return unknown(`${cause}, but no other pod serves the next block`, fixes.keep);
  if (Number.isFinite(overranHeight) && (outcome === "crashed" || reached >= overranHeight))
    return unknown(`${cause}, ${overrun}`, fixes.stop);
  if (outcome === "stalled" && reached === 0 && peers.length === 0)
    return unknown(`${cause}, and may have had no peer: ${detail}`, fixes.peers);
  if (outcome === "stalled" && isBusy) return unknown(`${cause}, but CPU was short`, fixes.quieter, { machine: true });
  return violated(peers.length === 0 ? cause : `${cause}, although it reached ${formatNames(peers)}`, detail);
}

/** A node that has reached the goal may have skipped blocks, or may serve nothing that could be compared. */
function judgeCoverage({ pod, goal, versions, comparison }: ReplayEvidence): Finding {
  if (comparison === undefined) return unknown(`${pod} reached height ${goal}, but returned no block`, fixes.serve);
  const { firstHeight, startsAtGenesis, missingHeight, compared } = comparison;
  if (!startsAtGenesis)
    return unknown(`${pod} has no block below height ${firstHeight}, so it may have skipped them`, fixes.keep);
  const lacking = compared.find(({ highest }) => highest < goal);
  if (lacking !== undefined)
    return unknown(`the ${lacking.subject} of ${pod} could not be compared at height ${goal} or above`, fixes.serve);
  if (missingHeight !== undefined)
    return unknown(
      `${pod} does not return the block at height ${missingHeight}, so it may have skipped it`,
      fixes.keep,
    );
  const names = versions.map(({ name, fromHeight }) => (fromHeight === 0 ? name : `from height ${fromHeight} ${name}`));
  const counts = compared.map(({ subject, heights }) => `${subject} at ${plural(heights, "height")}`);
  const reached = Math.max(goal, ...compared.map(({ highest }) => highest));
  const text = `${pod} synced heights ${firstHeight} to ${reached} with ${names.join(", and ")}; compared: ${counts.join(", ")}`;
  return { held: { replay: text } };
}
