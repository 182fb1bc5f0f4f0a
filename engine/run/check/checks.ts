/** The checks before a deployment, for every entry point. See docs/decisions/0055-one-list-of-checks.md. */

import { requirePrerequisites } from "../prepare/find-cluster.ts";
import {
  requireImagesOfPlan,
  requireLinkFaults,
  requireOwnFileSystems,
  requirePreflight,
  requireSupportedFaults,
} from "./cluster-checks.ts";
import { requireInitialData } from "./initial-data.ts";
import {
  requireKeptData,
  requireNoActiveRun,
  requireNoOtherNetwork,
  requireSupportedChange,
} from "./network-checks.ts";
import type { Caller, Proposal, ProposalOnCluster } from "./proposal.ts";
import {
  requireAllowedChangesByHand,
  requireAvailableNetwork,
  requireIdleStack,
  requireOwnStack,
  requireUnusedNamespace,
} from "./stack-checks.ts";

export interface DeploymentCheck<Subject> {
  /** @throws InputError, EnvironmentError or RunFailure if the deployment must not start */
  readonly check: (subject: Subject) => Promise<void>;
  /** The callers that skip the check, each with the reason. */
  readonly skippedBy?: Readonly<Partial<Record<Caller, string>>>;
}

const programs = (reason: string) => ({ update: reason, preview: reason });

/** These checks need neither a cluster nor credentials. They run before a cluster is started or an image is built. */
export const planChecks: readonly DeploymentCheck<Proposal>[] = [
  {
    check: requireCapableMachine,
    skippedBy: {
      command: "The command runs this check while it looks for the cluster.",
      preview: "A preview starts no cluster.",
      mocks: "Mocks start no cluster.",
    },
  },
  { check: requireSupportedFaults, skippedBy: { mocks: "A running cluster may support more faults than a new one." } },
  { check: requireKeptData },
  { check: requireSupportedChange },
  { check: requireInitialData, skippedBy: { mocks: "The data can be large, and need not be on the machine." } },
];

/** These checks need the cluster, so the first preview of a network cannot run them. */
export const clusterChecks: readonly DeploymentCheck<ProposalOnCluster>[] = [
  // These two run again, because a cluster that was stopped can hold a network, and its volumes may be unable to grow.
  { check: requireKeptData },
  { check: requireSupportedChange },
  { check: requirePreflight },
  { check: requireOwnFileSystems, skippedBy: programs("A Run with `fresh` replaces the volumes later in the update.") },
  { check: requireLinkFaults, skippedBy: { preview: "The check starts a pod on each node." } },
  { check: requireIdleStack, skippedBy: programs("Pulumi has already locked the stack for this program.") },
  { check: requireNoActiveRun, skippedBy: { preview: "A preview does not disturb a run." } },
  { check: requireOwnStack, skippedBy: programs("The name of a user's stack is not derived from the experiment.") },
  { check: requireNoOtherNetwork },
  {
    check: requireUnusedNamespace,
    skippedBy: programs("A program may use a namespace that an administrator has created for it."),
  },
  { check: requireAvailableNetwork, skippedBy: programs("The network in a program's stack belongs to that program.") },
  { check: requireImagesOfPlan },
  {
    check: requireAllowedChangesByHand,
    skippedBy: programs("The update may undo these changes, so a Run checks them after the deployment."),
  },
];

export const checkPlan = (proposal: Proposal): Promise<void> => runChecks(planChecks, proposal);
export const checkOnCluster = (proposal: ProposalOnCluster): Promise<void> => runChecks(clusterChecks, proposal);

async function runChecks<Subject extends Proposal>(checks: readonly DeploymentCheck<Subject>[], subject: Subject) {
  for (const { check, skippedBy = {} } of checks) if (!(subject.caller in skippedBy)) await check(subject);
}

async function requireCapableMachine({ chosen, findCluster }: Proposal): Promise<void> {
  if ((await findCluster()) === undefined) await requirePrerequisites(chosen);
}
