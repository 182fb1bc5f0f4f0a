import type { TargetConnection } from "../../../components/cluster-target.ts";
import { agentName } from "../../../components/names.ts";
import { changesLinks, faultsNeed } from "../../../components/workload/run-spec.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { faultKindsOf, kindNeeds, type WrittenFaultKind } from "../../../schema/faults/faults.ts";
import { linkFaults } from "../../../schema/faults/link-faults.ts";
import { tolerationsOf } from "../../../schema/placement/declared-zones.ts";
import { findImages } from "../../../targets/images.ts";
import { coreApi, kubeConfigOf, serverVersion, withClusterErrors } from "../../../targets/kube-client.ts";
import { usableNodes } from "../../../targets/preflight/free-capacity.ts";
import { faultChecks, type NodeFacts } from "../../../targets/preflight/node-checks.ts";
import { folderVolumesCheck, powerFaultCheck } from "../../../targets/preflight/volume-file-systems.ts";
import { targetProgram, targetTraits } from "../../../targets/registry.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { type KernelChecks, kernelChecks } from "./kernel-checks.ts";

/** Returns the cluster's Kubernetes version and the nodes that can run the experiment's pods. */
async function fetchNodeFacts(connection: TargetConnection, experiment: Experiment | undefined): Promise<NodeFacts> {
  const config = kubeConfigOf(connection);
  const { items } = await withClusterErrors(config, () => coreApi(config).listNode());
  const tolerations = experiment === undefined ? [] : tolerationsOf(experiment);
  const nodes = usableNodes(items, tolerations);
  return { version: await serverVersion(config), nodes };
}

/** Checks for faults that the target cannot support. It runs before a cluster is created or an image is built. */
export async function earlyFaultChecks(
  chosen: ChosenTarget,
  running: TargetConnection | undefined,
  experiment: Experiment,
): Promise<Check[]> {
  const needsFileSystems = faultsNeed(experiment, "own-file-system");
  const hasFolderVolumes = needsFileSystems && (await targetProgram(chosen.name)).hasFolderVolumes;
  if (running === undefined) return hasFolderVolumes ? [folderVolumesCheck(chosen.name)] : [];
  const checks: Check[] = [];
  if (faultsNeed(experiment, "x86-64")) {
    const kinds = faultKindsOf(experiment);
    const facts = await fetchNodeFacts(running, experiment);
    if (facts.nodes.length > 0) checks.push(...faultChecks(kinds, facts)); // Nodes may still be starting.
  }
  if (hasFolderVolumes) checks.push(await fileSystemCheck(chosen, running));
  return checks;
}

async function fileSystemCheck(chosen: ChosenTarget, connection: TargetConnection): Promise<Check> {
  const { storageClass } = await targetTraits(chosen.name, chosen.settings.options);
  return await powerFaultCheck(kubeConfigOf(connection), storageClass);
}

/**
 * Tests link fault support on the cluster's nodes. Returns undefined if the target uses Chaos Mesh instead of the fault
 * agents.
 */
async function testKernels(
  { name, module, settings }: ChosenTarget,
  connection: TargetConnection,
  { nodes }: NodeFacts,
  successes?: string,
): Promise<KernelChecks | undefined> {
  if ((await targetTraits(name, settings.options)).networkFaults !== undefined) return undefined;
  const { images } = await findImages(module, settings, [agentName, "shell"]);
  const provide = module.takesImages
    ? `run \`npx orrery images load ${agentName} shell --target ${name}\``
    : `pass --image ${agentName}=<reference>`;
  const retry = `If an image is missing, ${provide}. \`up\` and \`run\` try again if the experiment has link faults.`;
  return await kernelChecks(kubeConfigOf(connection), nodes, { images, retry, successes });
}

/**
 * Tests that the nodes support the experiment's link faults. Nodes that have passed since their last boot are skipped.
 */
export async function linkFaultChecks(
  chosen: ChosenTarget,
  connection: TargetConnection,
  experiment: Experiment,
): Promise<Check[]> {
  if (!changesLinks(experiment)) return [];
  const facts = await fetchNodeFacts(connection, experiment);
  const kernels = await testKernels(chosen, connection, facts, OrreryHome.fromEnvironment().linkTrials);
  if (kernels === undefined) return [];
  const needsDuplication = kernels.queue.status !== "fail" && faultsNeed(experiment, "packet-duplication");
  return needsDuplication ? [kernels.queue, kernels.duplication] : [kernels.queue];
}

/**
 * Tests link fault support for `orrery doctor`, ignoring cached results. A missing feature that the experiment does not
 * need is only a warning.
 */
export async function doctorLinkFaultChecks(
  chosen: ChosenTarget,
  connection: TargetConnection,
  experiment: Experiment | undefined,
): Promise<Check[]> {
  const kernels = await testKernels(chosen, connection, await fetchNodeFacts(connection, experiment));
  if (kernels === undefined) return [];
  const downgradeUnlessNeeded = (check: Check, isNeeded: boolean): Check =>
    check.status === "fail" && !isNeeded ? { ...check, status: "warn" } : check;
  const queue = downgradeUnlessNeeded(kernels.queue, experiment !== undefined && changesLinks(experiment));
  if (kernels.duplication.found === queue.found && queue.status !== "ok") return [queue];
  return [
    queue,
    downgradeUnlessNeeded(
      kernels.duplication,
      experiment !== undefined && faultsNeed(experiment, "packet-duplication"),
    ),
  ];
}

/** Returns the given fault kinds that the cluster does not support, each with the reason. */
export async function unsupportedFaults(
  chosen: ChosenTarget,
  connection: TargetConnection,
  experiment: Experiment,
  kinds: readonly WrittenFaultKind[],
): Promise<Map<WrittenFaultKind, string>> {
  const facts = await fetchNodeFacts(connection, experiment);
  if (facts.nodes.length === 0) return new Map(); // The preflight checks report this.
  const kernels = await testKernels(chosen, connection, facts, OrreryHome.fromEnvironment().linkTrials);
  const unsupported = new Map<WrittenFaultKind, string>();
  for (const kind of kinds) {
    const kernel = kindNeeds(kind, "packet-duplication") ? kernels?.duplication : kernels?.queue;
    const checks = kind in linkFaults ? [kernel] : faultChecks([kind], facts);
    if (kindNeeds(kind, "own-file-system")) checks.push(await fileSystemCheck(chosen, connection));
    const failed = checks.find((check) => check?.status === "fail");
    if (failed !== undefined) unsupported.set(kind, `${failed.found}; needed: ${failed.needed}`);
  }
  return unsupported;
}
