import { existsSync, readFileSync } from "node:fs";
import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { z } from "zod";
import { contentTag } from "../images/archives.ts";
import { imageSource } from "../images/source.ts";
import { isImageName } from "../images/table.ts";
import { EnvironmentError } from "../schema/errors.ts";
import type { TargetSettings } from "../targets/module.ts";
import { tryParseJson } from "../toolchain/exec.ts";
import { eksLocationOf } from "./location.ts";

/** The images that `orrery eks up` pushed to a cluster's repositories, so that runs need no `--image`. */
const recordSchema = z.object({
  architecture: z.enum(["amd64", "arm64"]),
  references: z.record(z.string(), z.string()),
});
type PublishedRecord = z.output<typeof recordSchema>;
type Location = Pick<TargetSettings, "options">;

const publishCommand = "npx orrery eks up <experiment>";

const recordFile = (location: Location): string =>
  join(dirname(eksLocationOf(location).connection.kubeconfig), "images.json");

function readRecord(location: Location): PublishedRecord | undefined {
  const file = recordFile(location);
  if (!existsSync(file)) return undefined;
  const parsed = recordSchema.safeParse(tryParseJson(readFileSync(file, "utf8")));
  if (parsed.success) return parsed.data;
  throw new EnvironmentError(
    `The list of published images in ${file} is damaged.`,
    `Write it again: ${publishCommand}`,
  );
}

export async function recordPublishedImages(location: Location, record: PublishedRecord): Promise<void> {
  const file = recordFile(location);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify(record, null, 2)}\n`);
}

export const forgetPublishedImages = (location: Location): Promise<void> => rm(recordFile(location), { force: true });

/** Adds the published images to the settings. An image that the user named takes precedence. */
export const withPublishedImages = (settings: TargetSettings): TargetSettings => ({
  ...settings,
  images: { ...readRecord(settings)?.references, ...settings.images },
});

/**
 * Checks that the cluster can pull every image that is built here, and that the published ones match their sources.
 * A run on an outdated image would judge another program than the experiment describes.
 *
 * @throws EnvironmentError that lists the images to publish
 */
export async function requirePublishedImages(settings: TargetSettings, names: readonly string[]): Promise<void> {
  const record = readRecord(settings);
  const missing = names.filter((name) => isImageName(name) && !imageSource(name, { named: settings.images }));
  if (missing.length > 0) {
    throw new EnvironmentError(
      `The cluster pulls its images from a registry and cannot run images of this machine: ${missing.join(", ")}.`,
      `Publish them with \`${publishCommand}\`, or pass references: ${missing.map((name) => `--image ${name}=<reference>`).join(" ")}`,
    );
  }
  const outdated: string[] = [];
  for (const name of names.filter(isImageName)) {
    const reference = record?.references[name];
    if (reference === undefined || reference !== settings.images[name]) continue;
    if (!reference.includes(`:${await contentTag(name, record?.architecture)}@`)) outdated.push(name);
  }
  if (outdated.length === 0) return;
  throw new EnvironmentError(
    `The sources of these images have changed since they were published: ${outdated.join(", ")}.`,
    `Publish them again: ${publishCommand}`,
  );
}
