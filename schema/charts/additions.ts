/** Decides what Orrery adds to the objects of releases, and lists it for the report. */
import type { Experiment, ExperimentOf } from "../experiment.ts";
import { faultKindsOf, holdsMembers, kindNeeds } from "../faults/faults.ts";
import { holdName, podShell } from "../run/spec.ts";
import { builtImageName } from "../systems/custom-pods.ts";
import { formatCpu } from "../units.ts";

/** Returns true if the members need the shell sidecar, which also makes their containers share a process namespace. */
export const needsShell = (experiment: Experiment): boolean =>
  experiment.capture !== undefined ||
  holdsMembers(experiment) ||
  faultKindsOf(experiment).some((kind) => kindNeeds(kind, "pod-exec"));

/** Returns every difference between the releases and the deployed objects. It is empty for other networks. */
export function chartChangesOf(experiment: Experiment): string[] {
  if (experiment.network.system !== "custom") return [];
  const { rendered, images = {}, nodeSelectorTerms, pullSecret } = (experiment as ExperimentOf<"custom">).network;
  if (rendered === undefined) return [];
  const { maxCpuRequest } = experiment;
  const replaced = Object.entries(images).flatMap(([key, { image, user, entrypoint }]) => {
    const name = typeof image === "string" ? image : `the built image ${builtImageName(image)}`;
    const settings = [
      ...(user === undefined ? [] : [`as user ${user}`]),
      ...(entrypoint ? [`with the entrypoint ${entrypoint.join(" ")}`] : []),
    ];
    return image === key ? [] : [`${key} is replaced by ${name}`, ...settings].join(" ");
  });
  return [
    ...rendered.changes,
    ...replaced,
    ...(needsShell(experiment)
      ? [
          `the pods of StatefulSets have the sidecar ${podShell.container} and share a process namespace, for the faults`,
        ]
      : []),
    ...(holdsMembers(experiment) ? [`they also have the init container ${holdName}, which keeps a member down`] : []),
    ...(nodeSelectorTerms.length > 0 ? ["`nodeSelectorTerms` replaces the pods' node affinity"] : []),
    ...(maxCpuRequest === undefined ? [] : [`no container requests more than ${formatCpu(maxCpuRequest)} of CPU`]),
    ...(pullSecret === undefined ? [] : ["the pods have the pull secret"]),
    "the pods have Orrery's labels and annotations, and restart when a release changes",
    "Services and NetworkPolicies let the drivers reach each member, and the pods reach nothing outside the namespace",
  ];
}
