/** The checks that a cluster can run an experiment. They turn the findings that `orrery doctor` lists into errors. */

import { ApiException } from "@kubernetes/client-node";
import { namespaceOf } from "../../../components/names.ts";
import { faultsNeed } from "../../../components/workload/run-spec.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { requireImages } from "../../../targets/images.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { architectureCheckName } from "../../../targets/preflight/image-architectures.ts";
import { controllerCheckName } from "../../../targets/preflight/ingress-checks.ts";
import { deployedVolumesCheck } from "../../../targets/preflight/volume-file-systems.ts";
import type { Check } from "../../../toolchain/doctor.ts";
import { earlyFaultChecks, linkFaultChecks } from "./fault-support.ts";
import { capabilityChecks, conflictChecks, renderPlan } from "./preflight.ts";
import type { Proposal, ProposalOnCluster } from "./proposal.ts";

/** The other warnings are of interest only in `orrery doctor`. */
const reportedWarnings = [architectureCheckName, controllerCheckName];

/** @throws EnvironmentError for faults that the target does not support */
export async function requireSupportedFaults({ chosen, plan: { experiment }, findCluster }: Proposal): Promise<void> {
  if (!faultsNeed(experiment, "own-file-system") && !faultsNeed(experiment, "x86-64")) return;
  const running = await findCluster();
  const cluster = running === undefined ? `target ${chosen.name}` : `context "${running.context}"`;
  requirePassed(await earlyFaultChecks(chosen, running, experiment), experiment.name, cluster);
}

/** @throws EnvironmentError that lists what the cluster lacks, and the conflicts with its objects */
export async function requirePreflight(proposal: ProposalOnCluster): Promise<void> {
  const { plan, later = [], connection, reporter } = proposal;
  for (const one of [plan, ...later]) {
    const rendered = await renderPlan(proposal, one);
    const capabilities = await ifPermitted(proposal, capabilityChecks(rendered));
    const checks = [...enforced(proposal, capabilities), ...(await ifPermitted(proposal, conflictChecks(rendered)))];
    for (const { name, status, found, needed } of checks)
      if (status === "warn" && reportedWarnings.includes(name)) reporter.warn(`${found}; needed: ${needed}`);
    requirePassed(checks, one.experiment.name, `context "${connection.context}"`);
  }
}

/** @throws EnvironmentError if a power fault was added to a network whose volumes are folders */
export async function requireOwnFileSystems({
  plan: { experiment },
  kept,
  connection,
}: ProposalOnCluster): Promise<void> {
  if (kept === undefined || !faultsNeed(experiment, "own-file-system")) return;
  const volumes = await deployedVolumesCheck(kubeConfigOf(connection), namespaceOf(experiment.name));
  requirePassed([volumes], experiment.name, `context "${connection.context}"`);
}

/** @throws EnvironmentError if the kernels of the nodes do not support the experiment's link faults */
export async function requireLinkFaults(proposal: ProposalOnCluster): Promise<void> {
  const { chosen, plan, later = [], connection, reporter } = proposal;
  for (const { experiment } of [plan, ...later]) {
    const checks = await ifPermitted(proposal, linkFaultChecks(chosen, connection, experiment));
    requirePassed(enforced(proposal, checks), experiment.name, `context "${connection.context}"`);
    for (const { name, status, found } of checks) if (status === "warn") reporter.warn(`${name}: ${found}`);
  }
}

/** @throws EnvironmentError if an image has neither been built nor been given a reference */
export async function requireImagesOfPlan({ caller, chosen, plan }: ProposalOnCluster): Promise<void> {
  // The update builds the images that its preview lacks.
  if (caller === "preview" && chosen.module.takesImages) return;
  await requireImages(chosen.module, chosen.settings, plan.images);
}

/**
 * Returns true for a program that deploys to a cluster that Orrery has not created. Such a program may add nodes or
 * StorageClasses in the same update, and its credentials may be limited to the namespace.
 */
const mayProvideForItself = ({ caller, chosen }: Proposal): boolean =>
  caller !== "command" && chosen.name === "context";

/** Returns the checks of the cluster's capabilities whose failure stops the deployment. Other failures become warnings. */
function enforced(proposal: Proposal, checks: readonly Check[]): readonly Check[] {
  if (!mayProvideForItself(proposal)) return checks;
  for (const check of checks.filter(hasFailed)) proposal.reporter.warn(failureText(check));
  return checks.filter((check) => !hasFailed(check));
}

async function ifPermitted(proposal: Proposal, checks: Promise<Check[]>): Promise<Check[]> {
  try {
    return await checks;
  } catch (error) {
    const isDenied =
      error instanceof EnvironmentError && error.cause instanceof ApiException && error.cause.code === 403;
    if (!isDenied || !mayProvideForItself(proposal)) throw error;
    proposal.reporter.warn(`Some preflight checks were skipped. ${error.what}`);
    return [];
  }
}

const hasFailed = ({ status }: Check): boolean => status === "fail";
const failureText = ({ name, found, needed, fix }: Check): string => `${name}: ${found}; needed: ${needed}. ${fix}`;

function requirePassed(checks: readonly Check[], experiment: string, cluster: string): void {
  const lines = checks.filter(hasFailed).map(failureText);
  if (lines.length > 0)
    throw new EnvironmentError(`${experiment} failed the preflight checks for ${cluster}.`, lines.join("\n  "));
}
