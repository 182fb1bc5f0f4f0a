/** Identifies the programs and the initial data of an experiment by their content, so that no result is credited to another build. */

import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { bundleProjectCode } from "../../../components/systems.ts";
import { checkerModulesOf } from "../../../components/workload/project-checkers.ts";
import { contentTag } from "../../../images/archives.ts";
import { hashTree } from "../../../images/parts.ts";
import { imageOverrideOf } from "../../../images/source.ts";
import { isImageName, upstreamImage } from "../../../images/table.ts";
import { InputError, RunFailure } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { bundleModule } from "../../../schema/files/bundled-module.ts";
import { writtenPathOf } from "../../../schema/files/included-files.ts";
import { checkerFile } from "../../../schema/run/spec.ts";
import { layoutOf, savedNetworkOf } from "../../../schema/saved/layout.ts";
import { presetIn } from "../../../schema/systems/custom-preset.ts";
import { targetTraits } from "../../../targets/registry.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { chosenReferenceOf, imageUsesOf } from "./image-uses.ts";
import { contentOfTag, isMovableTag } from "./pinned-images.ts";

/** Digests by a name that fits in a sentence, such as `image driver`. */
export type ProgramDigests = Readonly<Record<string, string>>;

interface Program {
  /** Names the program by its place in the experiment, which is the same on every machine. */
  readonly role: string;
  /** Names the program by where it comes from. The experiments of a study can have different programs in one role. */
  readonly source: string;
  readonly digest: string;
}

/**
 * Returns the digests of everything that an experiment names but does not contain. A file that is included with
 * `!file`, and a reference with a digest, are part of the experiment. Builds nothing and needs no stack.
 *
 * @throws InputError if a file of an image cannot be read
 */
export async function digestsOf(experiment: Experiment, chosen: ChosenTarget): Promise<ProgramDigests> {
  return Object.fromEntries((await programsOf(experiment, chosen)).map(({ role, digest }) => [role, digest]));
}

/** @throws RunFailure if a program was edited or rebuilt between two readings, so that neither identifies what ran */
export function requireSamePrograms(before: ProgramDigests, after: ProgramDigests): void {
  const changed = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
  if (changed.length === 0) return;
  throw new RunFailure(
    `the ${changed.join(" and the ")} changed during the update, so there is no verdict. Run \`pulumi up\` again.`,
  );
}

/** Returns the programs behind {@link digestsOf}. */
export async function programsOf(experiment: Experiment, chosen: ChosenTarget): Promise<Program[]> {
  return [
    ...(await imagesOf(experiment, chosen)),
    ...releasesOf(experiment),
    ...(await initialDataOf(experiment)),
    ...(await projectCodeOf(experiment)),
  ];
}

async function imagesOf(experiment: Experiment, chosen: ChosenTarget): Promise<Program[]> {
  const { name, module, settings } = chosen;
  const { pullsImages } = await targetTraits(name, settings.options);
  // The driver image contains the built-in connectors and checkers.
  const uses = imageUsesOf(experiment, pullsImages).set("driver", { name: "driver" });
  const programs: Program[] = [];
  for (const [place, use] of uses) {
    const role = `image ${place}`;
    if ("name" in use) {
      const digest = imageOverrideOf(settings.images, use.name) ?? (await imageDigest(use.name));
      programs.push({ role, source: `image ${use.name}`, digest });
    }
    const reference = "name" in use ? (await chosenReferenceOf(use.name, chosen))?.reference : use.reference;
    if (reference === undefined || !isMovableTag(reference)) continue;
    // Without an answer, only the tag in the experiment identifies the image, so a study continues offline.
    const { dockerId, digest } = await contentOfTag(reference, module.takesImages && pullsImages);
    for (const [where, found] of Object.entries({ "in Docker": dockerId, "in its registry": digest })) {
      if (found !== undefined)
        programs.push({ role: `${role} ${where}`, source: `image ${reference} ${where}`, digest: found });
    }
  }
  return programs;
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

function releasesOf({ network }: Experiment): Program[] {
  const { digests = {} } = (network.system === "custom" && network.rendered) || {};
  return Object.entries(digests).map(([name, digest]) => ({
    role: `release ${name}`,
    source: `release ${name}`,
    digest,
  }));
}

async function initialDataOf({ network }: Experiment): Promise<Program[]> {
  const saved = savedNetworkOf(network);
  if (saved !== undefined)
    return [{ role: "saved network", source: `saved network ${basename(saved.path)}`, digest: saved.id }];
  const programs: Program[] = [];
  for (const { section, source, pods } of layoutOf(network)?.volumes ?? []) {
    if (source === undefined) continue;
    const paths = Array.from({ length: pods }, (_, ordinal) => source.replaceAll("{ordinal}", String(ordinal)));
    for (const [ordinal, path] of [...new Set(paths)].entries()) {
      programs.push({
        role: `data ${ordinal} of ${section}.volume.from`,
        source: `data in ${writtenPathOf(source).replaceAll("{ordinal}", String(ordinal))}`,
        digest: await hashTree(path, () => true),
      });
    }
  }
  return programs;
}

async function projectCodeOf(experiment: Experiment): Promise<Program[]> {
  const { network } = experiment;
  const { connector, checkers } = await bundleProjectCode(experiment, { rereads: true });
  const preset = presetIn(network);
  const sources: (readonly [name: string, code: string | undefined])[] = [
    [`connector of ${network.system}`, connector],
    [`driver of the preset ${preset?.name}`, preset?.driverCode?.()],
    // A checker that only judges is not sent to the drivers, but it decides the verdict too.
    ...checkerModulesOf(experiment).map(
      ([name, file]) => [`checker ${checkerFile(name)}`, checkers[checkerFile(name)] ?? judgeCodeOf(file)] as const,
    ),
  ];
  return sources.flatMap(([name, code]) =>
    code === undefined ? [] : { role: name, source: name, digest: hash("sha256", code) },
  );
}

/** A checker that runs only on this machine may import what cannot be bundled, such as a native add-on. */
function judgeCodeOf(file: string): string {
  try {
    return bundleModule(file);
  } catch {
    return readFileSync(file, "utf8");
  }
}
