import { hash } from "node:crypto";
import { z } from "zod";
import { upgradedLabels } from "../../../schema/network/member-pods.ts";
import { type PlannedUpgrade, replayClaimName } from "../../../schema/run/spec.ts";
import type { StatefulSet } from "../kubernetes-objects.ts";
import { versionKey } from "../pod.ts";

/** The version that a pod is to run. */
export const podVersionSchema = z.strictObject({
  /** The indexes of its upgrades, in order. */
  upgrades: z.array(z.int()),
  /** The substitute for its persistent volumes: a directory that ends with the pod, or the claim of the replay. */
  scratch: z.enum(["directory", "claim"]).optional(),
});
export type PodVersion = z.output<typeof podVersionSchema>;

/** The template of a StatefulSet for one version. */
export interface VersionTemplate {
  /** The value of the version label. The deployed version keeps the revision that its pods already have. */
  readonly revision: string;
  /** The strategic merge patches that produce the template, in order, from that of any other version. */
  readonly patches: readonly object[];
}

type PodSpec = StatefulSet["spec"]["template"]["spec"];

/** @param deployed The StatefulSet before the run changed it */
export function templateOf(
  deployed: StatefulSet,
  version: PodVersion,
  planned: readonly PlannedUpgrade[],
): VersionTemplate {
  const { metadata, spec } = deployed.spec.template;
  const { scratch } = version;
  const upgrades = planned.filter(({ index }) => version.upgrades.includes(index));
  const programs = changedPrograms(spec, upgrades);
  const revision =
    programs.length === 0 && scratch === undefined
      ? (metadata.labels[versionKey] ?? deployed.status.updateRevision ?? "")
      : hash("sha256", JSON.stringify([programs, scratch])).slice(0, 16);
  const specs = [
    {
      $patch: "replace",
      ...(scratch === undefined ? spec : withScratchVolumes(deployed, scratch)),
      schedulingGates: [{ name: versionKey }],
    },
    ...programs.map(({ initContainers, ...container }) => ({ containers: [container], initContainers })),
  ];
  const patches = specs.map((podSpec, step) => ({
    metadata: { labels: upgradedLabels },
    spec: {
      updateStrategy: { type: "OnDelete", rollingUpdate: null },
      // A pod that is created between two patches must match no version.
      template: {
        metadata: { labels: { [versionKey]: step === specs.length - 1 ? revision : "incomplete" } },
        spec: podSpec,
      },
    },
  }));
  return { revision, patches };
}

/** Returns the latest patch of each container that does not run its deployed version. */
function changedPrograms({ containers }: PodSpec, upgrades: readonly PlannedUpgrade[]): PlannedUpgrade["program"][] {
  return containers.flatMap(({ name, image }) => {
    const latest = upgrades.findLast(({ program }) => (program.name ?? containers[0]?.name) === name);
    if (latest === undefined || latest.isOriginal) return [];
    const { program } = latest;
    return program.image === image && Object.keys(program).length === 1 ? [] : { ...program, name };
  });
}

/** Mounts substitutes in place of the persistent volumes, whose data the pod then cannot change. */
function withScratchVolumes({ spec: set }: StatefulSet, scratch: PodVersion["scratch"]): PodSpec {
  const { containers, initContainers = [], volumes = [] } = set.template.spec;
  const persistent = [
    ...set.volumeClaimTemplates.map(({ metadata }) => metadata.name),
    ...volumes.filter((volume) => "persistentVolumeClaim" in volume).map(({ name }) => name),
  ];
  const substituteOf = (name: string): string => (persistent.includes(name) ? `scratch-${name}` : name);
  const remount = ({ volumeMounts = [], ...container }: PodSpec["containers"][number]) => ({
    ...container,
    volumeMounts: volumeMounts.map((mount) => ({ ...mount, name: substituteOf(mount.name) })),
  });
  const source = scratch === "claim" ? { persistentVolumeClaim: { claimName: replayClaimName } } : { emptyDir: {} };
  return {
    ...set.template.spec,
    containers: containers.map(remount),
    initContainers: initContainers.map(remount),
    volumes: [...volumes, ...persistent.map((name) => ({ name: substituteOf(name), ...source }))],
  };
}
