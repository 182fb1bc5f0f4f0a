/** Finds the settings that need releases in a network without them, and the upgrades that a release cannot have. */
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import type { Experiment, ExperimentOf } from "../experiment.ts";
import { kindNeeds } from "../faults/faults.ts";
import { faultOccurrences } from "../faults/timing.ts";
import { systemOf } from "../systems/index.ts";
import { changesRelease, splitUpgrade, upgradedReleases } from "./upgrades.ts";

export function chartProblems(experiment: Experiment): ValidationFinding[] {
  if (experiment.network.system !== "custom") return [];
  const { network, faults, actions } = experiment as ExperimentOf<"custom">;
  const { deploy } = network;
  const needsReleases = (path: string) => ({
    path,
    rule: "it applies only to a network with `deploy`.",
    fix: { [path]: null },
  });
  if (deploy === undefined) {
    const fields = (["members", "images", "rendered"] as const).filter((field) => network[field] !== undefined);
    const ofUpgrades = actions.flatMap(({ upgrade = {} }, index) =>
      Object.keys(splitUpgrade(upgrade).change).map((field) => `actions[${index}].upgrade.${field}`),
    );
    return [...fields.map((field) => `network.${field}`), ...ofUpgrades].map(needsReleases);
  }
  const changes = faults.flatMap((fault) =>
    kindNeeds(fault.kind, "chart") ? faultOccurrences(fault).map(() => ("to" in fault && fault.to) || {}) : [],
  );
  const path = "actions";
  const names = upgradedReleases(deploy).map(({ name }) => name);
  const upgraded = changes.flatMap((change) => upgradedReleases(deploy, change).map(({ name }) => name));
  return collectFindings(
    systemOf(network).replaysHistory === true && {
      path: "network",
      rule: "`replay` does not work with `deploy`, because it changes the members' StatefulSet.",
      fix: "Remove `replay`.",
    },
    // The upgrades that a release can have are faults by now.
    actions.some(({ upgrade }) => upgrade !== undefined) && {
      path,
      rule: "the chart carries out its own upgrade during the load, so an upgrade has only release, helm, repo, version, values and set, and is not at `start`.",
      fix: "To test a new image, set the chart's value for it, as in `upgrade: {set: {image.tag: v2}}`.",
    },
    changes.some((change) => {
      const count = upgradedReleases(deploy, change).length;
      return count === 0 || (count > 1 && changesRelease(change));
    }) && {
      path,
      rule: "an upgrade must name one Helm release in `release`.",
      fix: names.length === 0 ? "Remove the upgrade." : `Choose among ${names.join(", ")}.`,
    },
    new Set(upgraded).size < upgraded.length && {
      path,
      rule: "a run upgrades each release at most once.",
      fix: "Test the later upgrade in another experiment.",
    },
  );
}
