/** Describes an experiment in a way that is the same in every checkout. */

import { dirname, relative } from "node:path";
import type { Release } from "../../../schema/charts/releases.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { mapLeaves } from "../../../schema/files/pending-values.ts";
import { isGoFolder } from "../../../schema/images/assembled-image.ts";
import { type ImageField, mapImages } from "../../../schema/images/image-places.ts";
import { builtInSystems } from "../../../schema/systems/index.ts";

/** Stands for a path whose content `digestsOf` identifies. */
const localPath = "(local)";

/** The fields of a `network` section or of a group that name local files, other than its images. */
interface PathFields {
  readonly from?: string;
  readonly deploy?: readonly Partial<Release>[];
  readonly volume?: { readonly from?: string };
  readonly groups?: Readonly<Record<string, PathFields>>;
  readonly connector?: { readonly module?: string; readonly files?: readonly string[] };
}

/**
 * Returns an experiment as plain data without any path of this machine. Only together with `digestsOf` does it identify
 * what a run tests. It can contain bigints, so serialize it with `stringifyExactJson`.
 */
export function portableExperiment(experiment: Experiment): unknown {
  const { network, faults, ...rest } = mapImages(experiment, portableImage);
  // The system of a package may give these fields another meaning.
  const section = builtInSystems.includes(network.system) ? portableSection(network as PathFields) : network;
  const portable = faults.map((fault) => ("to" in fault ? { ...fault, to: withoutSource(fault.to ?? {}) } : fault));
  return { ...rest, faults: portable, network: section };
}

/** The digests in `network.rendered` identify the files and the values of a release. */
const withoutSource = ({ helm: _h, kustomize: _k, manifests: _m, values: _v, ...release }: Partial<Release>) => release;

function portableImage(image: ImageField): unknown {
  if (typeof image === "string" || "builtIn" in image) return image;
  if ("build" in image) return { build: localPath };
  const { go, files } = image;
  return {
    ...image,
    ...(typeof go === "string" && isGoFolder(go) && { go: localPath }),
    ...(files && { files: mapLeaves(files, () => localPath) }),
  };
}

function portableSection(section: PathFields): PathFields {
  const { from, deploy, volume, groups, connector } = section;
  const { module, files = [] } = connector ?? {};
  return {
    ...section,
    ...(from !== undefined && { from: localPath }),
    ...(deploy !== undefined && { deploy: deploy.map(withoutSource) }),
    ...(volume?.from !== undefined && { volume: { ...volume, from: localPath } }),
    ...(groups?.constructor === Object && {
      groups: Object.fromEntries(Object.entries(groups).map(([name, group]) => [name, portableSection(group)])),
    }),
    // The module finds its files by their relative paths, which the image's tag does not cover.
    ...(module !== undefined && {
      connector: { ...connector, module: localPath, files: files.map((file) => relative(dirname(module), file)) },
    }),
  };
}
