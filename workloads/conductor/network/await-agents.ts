import { setTimeout as sleep } from "node:timers/promises";
import { linkAgentToken } from "../../../schema/derived-keys.ts";
import { formatNameList, messageOf } from "../../../schema/errors.ts";
import { faultNeeds } from "../../../schema/faults/faults.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { RunDependencies } from "../scheduled-faults.ts";
import { AgentDirectory } from "./agent-directory.ts";

/** A new agent needs time to pull its image, and the cluster's DNS may cache the absence of its address for 30 s. */
const defaultTimeoutMs = 60_000;
const pauseMs = 500;
/** Waits shorter than this are normal and are not shown to the user. */
const noticeAfterMs = 5_000;

interface AwaitAgentsOptions {
  readonly over: AbortSignal;
  /** Shows a line to the user. */
  readonly notice: (text: string) => void;
  readonly limitMs?: number;
}

/**
 * Waits until an agent is running on the node of every member that a fault may target. The deployment does not wait for
 * the agents, because one full or broken node without members would block it.
 *
 * @returns the reason why the run cannot start, or undefined if it can
 */
export async function awaitAgents(
  spec: RunSpec,
  {
    kubernetes,
    runKey,
    now,
  }: Pick<RunDependencies, "runKey" | "now"> & { kubernetes: Pick<RunDependencies["kubernetes"], "pods"> },
  { over, notice, limitMs = defaultTimeoutMs }: AwaitAgentsOptions,
): Promise<string | undefined> {
  const forLinks = spec.linkAgents?.changedBy === undefined ? spec.linkAgents : undefined;
  const service = forLinks ?? spec.memberAgents;
  if (service === undefined) return undefined;
  const directory = new AgentDirectory(service, linkAgentToken(runKey));
  const needed = new Set(
    spec.endpoints.filter(({ ordinal }) => forLinks || mayNeedAgent(ordinal, spec)).map(({ pod }) => pod),
  );
  const problemsNow = async (): Promise<string[]> => {
    const { pods } = await kubernetes.pods(spec.pods.namespace);
    const byNode = Map.groupBy(
      pods.filter(({ metadata, spec }) => needed.has(metadata.name) && spec.nodeName !== undefined),
      ({ spec }) => spec.nodeName ?? "",
    );
    const attempts = [...byNode].map(([node, nodePods]) =>
      directory.connect(node, forLinks === undefined).then(
        (agent) => void agent.close(),
        (error: unknown) =>
          `${messageOf(error)} (node of ${formatNameList(nodePods.map(({ metadata }) => metadata.name))})`,
      ),
    );
    return (await Promise.all(attempts)).filter((problem) => problem !== undefined);
  };
  const beganAtMs = now();
  while (!over.aborted) {
    const problems = await problemsNow().catch((error: unknown) => [messageOf(error)]);
    if (problems.length === 0) break;
    if (now() - beganAtMs > limitMs) {
      const where = `\`orrery pods --namespace ${spec.pods.namespace}-faults\``;
      return `the fault agents were not ready within ${limitMs / 1000} s: ${formatNameList(problems)}. ${where} shows why; the node may be full, or have a NoExecute taint that placement.tolerations lacks`;
    }
    if (now() - beganAtMs > noticeAfterMs) notice(`waiting for the fault agents: ${formatNameList(problems)}`);
    await sleep(pauseMs);
  }
  return undefined;
}

const mayNeedAgent = (ordinal: number, { faults }: RunSpec): boolean =>
  faults.some(
    (fault) =>
      "crashes" in fault ||
      ("target" in fault &&
        faultNeeds(fault, "agents") &&
        (!("ordinals" in fault.target) || fault.target.ordinals.includes(ordinal))),
  );
