import { messageOf } from "../../../schema/errors.ts";
import { comparedPods } from "../../../schema/network/groups.ts";
import { statefulSetOf } from "../../../schema/network/member-pods.ts";
import type { ReplayEvidence } from "../../../schema/results/replay.ts";
import { type ExecutedUpgrade, upgradeHeightOf } from "../../../schema/results/upgrades.ts";
import { type Endpoint, replayClaimName, versionName } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import type { VersionContext } from "../upgrades/context.ts";
import {
  describeExit,
  exitCountOf,
  findStartFailure,
  hasStoppedEarly,
  lastErrorClause,
  StopSignal,
  upgradedContainer,
} from "../upgrades/program-stops.ts";
import { done, retry } from "../upgrades/retry.ts";
import { compareHistory } from "./compare-history.ts";
import { PeerConnections } from "./peer-connections.ts";
import { type ChainAccess, finalHeightOf, hasSuccessor, ifAnswered, rankWitnesses } from "./witnesses.ts";

export interface ReplayContext extends VersionContext, ChainAccess {
  /** Shows the progress to the user. */
  readonly report: (text: string) => void;
  /** Returns the pod of an earlier replay to its own volume, and deletes the claim that it used. */
  readonly releaseClaim: () => Promise<void>;
}

/** The part of the history that one version syncs. */
interface Stage {
  readonly upgrades: readonly ExecutedUpgrade[];
  /** The height at which the version takes over. */
  readonly fromHeight: number;
  /** The coordinated upgrade that ends the stage. Undefined for the last one. */
  readonly until: ExecutedUpgrade | undefined;
}

type SyncEnd = Pick<ReplayEvidence, "outcome" | "detail" | "peers">;

const upgradesOf = ({ pod }: Endpoint, upgrades: readonly ExecutedUpgrade[]): ExecutedUpgrade[] =>
  upgrades.filter(({ evidence }) => evidence.members.some((member) => member.pod === pod));

/**
 * Returns the pod with the most upgrades from the members and from each group, because they can run different programs.
 * Without upgrades, it returns the last pod, which is a full node if the network has one.
 */
export function replayedPods(endpoints: readonly Endpoint[], upgrades: readonly ExecutedUpgrade[]): Endpoint[] {
  const pods = comparedPods(endpoints);
  const countOf = (pod: Endpoint): number => upgradesOf(pod, upgrades).length;
  const upgraded = pods.filter((pod) => countOf(pod) > 0);
  if (upgraded.length === 0) return pods.slice(-1);
  const sets = Map.groupBy(upgraded, ({ pod }) => statefulSetOf(pod));
  return [...sets.values()].map((set) => set.reduce((best, pod) => (countOf(pod) >= countOf(best) ? pod : best)));
}

/**
 * Restarts one pod on an empty volume, lets it sync the history, and compares it with the other pods. The pod keeps its
 * name and its keys, so its peers accept it. The caller returns it to its own volume.
 */
export async function replayHistory(
  context: ReplayContext,
  node: Endpoint,
  upgrades: readonly ExecutedUpgrade[],
): Promise<ReplayEvidence> {
  const others = comparedPods(context.spec.endpoints).filter(({ pod }) => pod !== node.pod);
  const goal = (await rankWitnesses(context, others))[0]?.final ?? 0;
  const evidence: ReplayEvidence = { pod: node.pod, goal, reached: 0, versions: [], outcome: "incomplete" };
  try {
    if (goal <= 0) throw new Error("no other pod reported a final block");
    await createEmptyClaim(context, node.pod);
    for (const stage of stagesOf(upgradesOf(node, upgrades), context.settings)) {
      const end = await sync(context, node, stage, evidence);
      Object.assign(evidence, end);
      if (end.outcome !== "synced") break;
    }
    if (evidence.outcome !== "synced" && evidence.outcome !== "incomplete") {
      const served = await Promise.all(others.map((pod) => hasSuccessor(context, pod, evidence.reached)));
      if (evidence.reached < goal && !served.includes(true)) evidence.outcome = "pruned";
    }
    context.report(`replay: comparing the history of ${node.pod} with that of the other pods`);
    const comparison = await compareHistory(context, node, others, context.over);
    return { ...evidence, ...(comparison && { comparison }) };
  } catch (error) {
    return { ...evidence, outcome: "incomplete", detail: messageOf(error) };
  }
}

/** A rolling upgrade has no height, so its version must accept all blocks since the last coordinated upgrade. */
function stagesOf(upgrades: readonly ExecutedUpgrade[], { skipsOldVersions }: ChainAccess["settings"]): Stage[] {
  const ends = skipsOldVersions ? [] : upgrades.filter(({ planned }) => planned.switch !== undefined);
  return [...ends, undefined].map((until, index) => {
    const previous = ends[index - 1];
    return {
      upgrades: until === undefined ? upgrades : upgrades.slice(0, upgrades.indexOf(until)),
      fromHeight: (previous && upgradeHeightOf(previous)) ?? 0,
      until,
    };
  });
}

async function createEmptyClaim(context: ReplayContext, pod: string): Promise<void> {
  const { spec, kubernetes, versions, over } = context;
  const { namespace } = spec.pods;
  await context.releaseClaim();
  const [template] = (await versions.deployedSetOf(pod)).spec.volumeClaimTemplates;
  if (template === undefined) return;
  await retry("the volume of an earlier replay could not be deleted", over, async () =>
    (await kubernetes.claims(namespace, [replayClaimName])).size === 0 ? done : "a pod still uses it",
  );
  await kubernetes.applyClaim(namespace, replayClaimName, template.spec);
}

/** Starts the version of a stage, and follows the node until the stage ends. */
async function sync(context: ReplayContext, node: Endpoint, stage: Stage, evidence: ReplayEvidence): Promise<SyncEnd> {
  const { spec, kubernetes, versions, reader, settings, now, over } = context;
  const latest = stage.upgrades.at(-1);
  const name = latest === undefined ? "the deployed version" : versionName(latest.planned);
  const { fromHeight, until } = stage;
  evidence.versions.push({ name, fromHeight });
  context.report(`replay: starting ${node.pod} with ${name}`);
  const upgrades = stage.upgrades.map(({ planned }) => planned.index);
  const { uid } = await versions.replace(node.pod, { upgrades, scratch: "claim" }, over);

  const isAtEnd = createEndTest(context, node, stage, evidence);
  const connections = new PeerConnections(context, node);
  let progressAtMs = now();
  /** The exits before the first answer, which can be part of a normal start. */
  let exitsAtStart: number | undefined;
  return await retry<SyncEnd>("the time limit ended the replay", over, async () => {
    const pod = await kubernetes.pod(spec.pods.namespace, node.pod);
    if (pod?.uid !== uid) return { outcome: "incomplete", detail: `${node.pod} was deleted during the replay` };
    const { containers = [] } = pod;
    const isRunning = containers.every((container) => container.isRunning);
    const head = isRunning ? await ifAnswered(reader.head(node)) : undefined;
    const exits = containers.reduce((sum, container) => sum + exitCountOf(container), 0);
    if (head && hasStoppedEarly(fromHeight, evidence.reached, head))
      return { outcome: "crashed", detail: `the old version stopped at height ${head} instead of ${fromHeight}` };
    if (head !== undefined) exitsAtStart ??= exits;
    if ((head ?? 0) > evidence.reached || !isRunning) progressAtMs = now();
    evidence.reached = Math.max(evidence.reached, head ?? 0);
    context.report(`replay: ${node.pod} is at height ${evidence.reached} of ${evidence.goal}`);

    if ((isRunning || exits > 0) && (await isAtEnd(pod))) {
      const doubt = until && (await doubtAboutExit(context, pod, until, evidence.reached));
      return doubt === undefined ? { outcome: "synced" } : { outcome: "incomplete", detail: doubt };
    }
    const failure = await findStartFailure(context, pod);
    if (failure !== undefined) return { outcome: failure.hasRun ? "crashed" : "incomplete", detail: failure.text };
    const exited = containers.find((container) => exitCountOf(container) > 0);
    if (exited !== undefined && exits > (exitsAtStart ?? exits))
      return { outcome: "crashed", detail: `container ${exited.name} ${await describeExit(context, pod, exited)}` };
    if (head === 0 && evidence.reached === 0) await connections.sample();
    if (now() - Math.max(progressAtMs, connections.firstAtMs) < settings.stallMs)
      return `${node.pod} was at height ${evidence.reached}`;
    const log = { pod: node.pod, container: containers[0]?.name ?? "", fromMs: 0, part: "current" } as const;
    const stall = `it made no progress for ${settings.stallMs / 1000} s${await lastErrorClause(context, log)}`;
    return { outcome: "stalled", detail: stall, ...(evidence.reached === 0 && { peers: connections.recentPeers }) };
  });
}

/** Returns a test for the end of a stage: the signal of its coordinated upgrade, or the final height of the others. */
function createEndTest(context: ReplayContext, node: Endpoint, { until }: Stage, evidence: ReplayEvidence) {
  const signal = until && new StopSignal(context, until.planned);
  const height = (until && upgradeHeightOf(until)) ?? 0;
  return async (pod: Pod): Promise<boolean> => {
    if (signal === undefined)
      return evidence.reached >= evidence.goal && ((await finalHeightOf(context, node)) ?? 0) >= evidence.goal;
    if (until?.planned.switch !== "height") return await signal.hasCome(pod);
    const liveHeights = until.evidence.members.map(({ switchHeight = 0 }) => switchHeight);
    if (Math.max(evidence.reached, ...liveHeights) > height) evidence.overranHeight ??= height;
    return evidence.reached >= height;
  };
}

/**
 * A node can sync and crash between two polls. An exit therefore counts as the planned stop only if the node was seen at
 * the upgrade's height, or if its exit code is that of a planned stop under load.
 */
async function doubtAboutExit(context: ReplayContext, pod: Pod, upgrade: ExecutedUpgrade, reached: number) {
  const height = upgradeHeightOf(upgrade) ?? 0;
  const container = upgradedContainer(upgrade.planned, pod);
  const codes = upgrade.evidence.members.flatMap(({ plannedStop }) => plannedStop?.exitCode ?? []);
  if (container?.exitCode === undefined || codes.length === 0 || codes.includes(container.exitCode)) return undefined;
  if (!hasStoppedEarly(height, reached, reached)) return undefined;
  const exit = await describeExit(context, pod, container);
  return `the old version ${exit}, and was not seen at height ${height}, where the members exited with code ${codes[0]}`;
}
