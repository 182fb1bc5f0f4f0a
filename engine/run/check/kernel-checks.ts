import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { KubeConfig, V1Node } from "@kubernetes/client-node";
import type { ClusterTarget } from "../../../components/cluster-target.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { type LinkTrial, tryLinkFaults } from "./link-trial.ts";

/** Whether the nodes' kernels support link faults in general (`queue`) and packet duplication in particular. */
export interface KernelChecks {
  readonly queue: Check;
  readonly duplication: Check;
}

interface KernelOptions {
  readonly images: ClusterTarget["images"];
  /** The advice to show if a test could not run. */
  readonly retry: string;
  /** A folder that caches successful tests, so that they are not repeated until the node reboots. */
  readonly successes?: string | undefined;
}

type NodeTrial = LinkTrial & { readonly node: V1Node };

/**
 * Tests link faults on one node per distinct kernel. A check fails only if the test failed on every node, because an
 * experiment may avoid some nodes. During a run, the fault agents test the kernel again.
 *
 * @throws EnvironmentError if the cluster does not respond
 */
export async function kernelChecks(
  config: KubeConfig,
  nodes: readonly V1Node[],
  { images, retry, successes }: KernelOptions,
): Promise<KernelChecks> {
  const samples = [...new Map(nodes.map((node) => [kernelOf(node), node])).values()];
  const known = samples.filter((node) => successes !== undefined && existsSync(join(successes, bootKeyOf(node))));
  const others = samples.filter((node) => !known.includes(node));
  const results = others.length === 0 ? [] : await tryLinkFaults(config, others.map(nameOf), images);
  const trials: NodeTrial[] = known.map((node) => ({ node, outcome: "supported" }));
  for (const [index, result] of results.entries()) {
    const node = others[index] as V1Node;
    trials.push({ node, ...result });
    if (successes === undefined || result.outcome !== "supported") continue;
    await mkdir(successes, { recursive: true });
    await writeFile(join(successes, bootKeyOf(node)), "");
  }
  return {
    queue: checkOf(trials, ["no-queue"], retry, {
      name: "packet queue",
      needed: "Linux 5.12 or later with nf_tables, nfnetlink_queue, and nft_queue or nft_compat with xt_NFQUEUE",
      fix: `${kernelFix} remove network.links and the link faults.`,
    }),
    duplication: checkOf(trials, ["no-queue", "no-duplication"], retry, {
      name: "packet duplication",
      needed: "the packet queue and nft_dup_ipv4",
      fix: `${kernelFix} remove the faults that duplicate packets.`,
    }),
  };
}

const kernelFix =
  "Load the missing kernel modules with modprobe (for kind and minikube, on Docker's host), use a Docker VM or a cluster with another kernel, or";

function checkOf(
  trials: readonly NodeTrial[],
  failures: readonly LinkTrial["outcome"][],
  retry: string,
  texts: Pick<Check, "name" | "needed" | "fix">,
): Check {
  const describe = (some: readonly NodeTrial[]) =>
    some.map((trial) => `node ${nameOf(trial.node)}${"reason" in trial ? `: ${trial.reason}` : ""}`).join("; ");
  const failed = trials.filter(({ outcome }) => failures.includes(outcome));
  if (failed.length > 0) {
    return { ...texts, status: failed.length === trials.length ? "fail" : "warn", found: describe(failed) };
  }
  const untried = trials.filter(({ outcome }) => outcome === "unknown");
  if (untried.length > 0 || trials.length === 0) {
    return { ...texts, status: "warn", found: `not tried: ${describe(untried) || "no node is available"}`, fix: retry };
  }
  return { ...texts, status: "ok", found: `works on ${trials.map(({ node }) => nameOf(node)).join(", ")}`, fix: "" };
}

const nameOf = ({ metadata }: V1Node): string => metadata?.name ?? "";

function kernelOf({ status }: V1Node): string {
  const { kernelVersion, osImage, architecture, containerRuntimeVersion } = status?.nodeInfo ?? {};
  return JSON.stringify([kernelVersion, osImage, architecture, containerRuntimeVersion]);
}

/** Returns a key for a node that changes when the node reboots. */
const bootKeyOf = (node: V1Node): string =>
  createHash("sha256")
    .update(`${nameOf(node)} ${node.status?.nodeInfo?.bootID} ${kernelOf(node)}`)
    .digest("hex");
