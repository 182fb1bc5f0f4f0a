/** Renders the releases of an experiment once, to learn its StatefulSets and images before anything is deployed. */
import type { ValidationFinding } from "../advice/fixes.ts";
import { messageOf } from "../errors.ts";
import { stringifyExactJson } from "../files/exact-numbers.ts";
import { secretInputPrefix } from "../files/pending-values.ts";
import { parseBytes, parseCores } from "../units.ts";
import { type ChartObject, containersOfObject, hasPods, isHook, objectId } from "./objects.ts";
import type { Release } from "./releases.ts";
import { type ReleaseSource, readRelease, renderRelease } from "./render.ts";
import type { Rendered, RenderedSet } from "./sections.ts";
import { refusalProblems, selectObjects } from "./select-objects.ts";
import { upgradeKeyOf } from "./upgrades.ts";

/** The releases that one loader has read. A study loads its experiment many times, and must see the same content. */
export type ReadReleases = Map<string, ReleaseSource>;

/** A release with the path of its settings in the experiment. */
export interface PlacedRelease {
  readonly release: Release;
  readonly place: string;
  readonly isUpgrade?: true;
}

/** The description is the same for every copy of a network, so it does not use a real namespace. */
const namespace = "orrery";

export function describeReleases(placed: readonly PlacedRelease[], known: ReadReleases) {
  const problems: ValidationFinding[] = [];
  const unrendered = new Set<string>();
  const all = placed.flatMap(({ release, place, isUpgrade }) => {
    if (isUpgrade && unrendered.has(release.name)) return [];
    try {
      const key = stringifyExactJson(release);
      const source = known.get(key) ?? readRelease(release);
      known.set(key, source);
      const selection = selectObjects(renderRelease(source, { name: release.name, namespace }), release, namespace);
      problems.push(...refusalProblems(selection, release, place));
      return { ...selection, release, place, digest: source.digest, isUpgrade };
    } catch (error) {
      const rule = `the release ${release.name} cannot be rendered: ${messageOf(error).replace(/\.$/, "")}.`;
      problems.push({ path: place, rule, fix: "Correct its source, its values or its templates." });
      unrendered.add(release.name);
      return [];
    }
  });
  const installed = all.flatMap(({ objects, isUpgrade }) => (isUpgrade ? [] : objects));
  const containers = all.flatMap(({ objects }) => objects.flatMap(containersOfObject));
  const rendered: Rendered = {
    digests: Object.fromEntries(
      all.map(({ release, digest, isUpgrade }) => [isUpgrade ? upgradeKeyOf(release) : release.name, digest]),
    ),
    sets: installed.filter(hasPods).map(describeSet),
    images: [...new Set(containers.flatMap(({ image }) => image ?? []))],
    changes: [...new Set(all.flatMap(({ changes }) => changes))],
  };
  for (const { release, place, objects } of all.filter(({ isUpgrade }) => isUpgrade)) {
    const [before, after] = [all.find((one) => one.release.name === release.name)?.objects ?? [], objects].map(
      sizesText,
    );
    const rule = `the upgrade would change the pods from ${before} to ${after}, but a run has a fixed set of pods.`;
    if (before !== after)
      problems.push({ path: place, rule, fix: "Keep the names and the replicas of the StatefulSets." });
  }
  const refused = [...new Set(all.flatMap(({ refusals }) => refusals.map(({ entry }) => entry)))];
  return { rendered, refused, problems: [...problems, ...conflictsIn(installed, rendered)] };
}

function sizesText(objects: readonly ChartObject[]): string {
  const sizes = objects.filter(hasPods).map(({ metadata, spec }) => `${spec?.replicas ?? 1} of ${metadata.name}`);
  return sizes.sort().join(", ") || "none";
}

function conflictsIn(objects: readonly ChartObject[], { images }: Rendered): ValidationFinding[] {
  const path = "network.deploy";
  const ids = objects.filter((object) => !isHook(object)).map(objectId);
  const repeated = ids.find((id, index) => ids.indexOf(id) !== index);
  if (repeated !== undefined)
    return [{ path, rule: `${repeated} is defined twice.`, fix: "Rename one of them, or add one to `omit`." }];
  const fix = "Use pulumi.unsecret(), or pass the image in `network.images`.";
  return images.some((image) => image.includes(secretInputPrefix))
    ? [{ path, rule: "a secret value is part of an image's name.", fix }]
    : [];
}

function describeSet({ metadata, spec = {} }: ChartObject): RenderedSet {
  const { containers = [] } = spec.template?.spec ?? {};
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const ports = containers
    .flatMap((container) => container.ports ?? [])
    .filter(({ protocol = "TCP" }) => protocol === "TCP");
  return {
    name: metadata.name,
    replicas: spec.replicas ?? 1,
    containers: containers.map(({ name, image = "", resources }) => ({
      name,
      image,
      cpuLimit: parseCores(resources?.limits?.cpu ?? "0"),
    })),
    claims: (spec.volumeClaimTemplates ?? []).map(({ metadata: { name }, spec: claim }) => ({
      name,
      bytes: parseBytes(claim?.resources?.requests?.storage ?? "0"),
      path: mounts.find((mount) => mount.name === name)?.mountPath,
    })),
    ports: Object.fromEntries(
      ports.map(({ name = "", containerPort }) => [
        /^[a-z]/.test(name) ? name : `port-${containerPort}`,
        containerPort,
      ]),
    ),
    ...(spec.updateStrategy?.type === "OnDelete" && { isManual: true }),
  };
}
