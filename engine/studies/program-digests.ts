/** Identifies the programs that an experiment runs by their content, so that a study never mixes two builds. */

import { hash } from "node:crypto";
import { basename } from "node:path";
import { bundleProjectCode } from "../../components/systems.ts";
import { contentTag } from "../../images/archives.ts";
import { imageOverrideOf } from "../../images/source.ts";
import { isImageName, upstreamImage } from "../../images/table.ts";
import { versionsOf } from "../../schema/actions/upgrades.ts";
import { InputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { imagesNamedIn } from "../../schema/images/image-references.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import { presetIn } from "../../schema/systems/custom-preset.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { imageId } from "../../toolchain/docker-engine.ts";
import { withStoredOptions } from "../network/pulumi/find-stack.ts";
import { planFor } from "../run/plan/plan.ts";
import { chooseTarget } from "../run/prepare/target.ts";
import type { TargetOptions } from "../session.ts";

/** Digests by a name that fits in a sentence, such as `image driver`. */
export type ProgramDigests = Readonly<Record<string, string>>;

/**
 * Returns the digests of the images and the project code of experiments that share a stack. Builds nothing. A connector
 * that is included with `!file` is part of the experiment's text, and needs no digest.
 *
 * @throws InputError if a file of an image cannot be read
 */
export async function programDigests(
  experiments: readonly [LoadedExperiment, ...LoadedExperiment[]],
  options: TargetOptions,
): Promise<ProgramDigests> {
  const chosen = await chooseTarget(await withStoredOptions(experiments[0].experiment.name, options));
  const digests: Record<string, string> = {};
  const byNetwork = new Map(experiments.map((loaded) => [JSON.stringify(versionsOf(loaded.experiment)), loaded]));
  for (const loaded of byNetwork.values()) {
    const { experiment, traits } = await planFor(chosen, loaded);
    const references = imagesNamedIn(versionsOf(experiment));
    const images = versionsOf(experiment).flatMap((network) => systemOf(network).images(network, traits.pullsImages));
    // The driver image contains the built-in connectors.
    for (const name of [...images, "driver"]) {
      const override = imageOverrideOf(chosen.settings.images, name);
      if (override !== undefined) references.push(override);
      digests[`image ${name}`] ??= override ?? (await imageDigest(name));
    }
    // Nodes in Docker receive the image that Docker has under a tag, and `docker build` moves that tag.
    for (const reference of chosen.module.takesImages && traits.pullsImages ? references : []) {
      const id = await imageId(reference);
      if (id !== undefined) digests[`image ${reference} in Docker`] = id;
    }
    const saved = savedNetworkOf(experiment.network);
    if (saved !== undefined) digests[`saved network ${basename(saved.path)}`] = saved.id;
    Object.assign(digests, await projectCodeDigests(experiment));
  }
  return digests;
}

async function imageDigest(name: string): Promise<string> {
  const published = upstreamImage(name);
  if (!isImageName(name)) return published ?? name;
  return await contentTag(name).catch((error: unknown) => {
    // An image that is pulled does not need the files of its substitute.
    if (error instanceof InputError && published !== undefined) return published;
    throw error;
  });
}

async function projectCodeDigests(experiment: Experiment): Promise<ProgramDigests> {
  const { network } = experiment;
  const { connector, checkers } = await bundleProjectCode(experiment, { rereads: true });
  const preset = presetIn(network);
  const sources = [
    [`connector of ${network.system}`, connector],
    [`driver of the preset ${preset?.name}`, preset?.driverCode?.()],
    ...Object.entries(checkers).map(([file, code]) => [`checker ${file}`, code]),
  ];
  return Object.fromEntries(
    sources.flatMap(([name, code]) => (code === undefined ? [] : [[name, hash("sha256", code)]])),
  );
}

/** Describes the programs that both sides have with different content, or returns undefined if there are none. */
export function changedProgramsText(before: ProgramDigests, now: ProgramDigests): string | undefined {
  const changed = Object.keys(now).filter((name) => name in before && before[name] !== now[name]);
  return changed.length === 0 ? undefined : `the ${changed.join(" and the ")} changed`;
}
