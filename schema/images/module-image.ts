import { createHash } from "node:crypto";
import { resolve } from "node:path";
import type { AssembledImage } from "./assembled-image.ts";
import { imageNameSlug, nameOfSources } from "./folder-image.ts";

/** A connector module and the files that it reads, by their absolute paths. */
export interface ModuleSources {
  readonly module: string;
  readonly files: readonly string[];
}

/** The folder of the image that takes the place of the module's own folder. */
export const moduleFolder = "/app/connector";
/** The name of the bundled module in {@link moduleFolder}. */
export const bundledModuleName = "orrery-connector.mjs";

/** Sources by the names of their images, for the experiments that this process has read. */
const modules = new Map<string, ModuleSources>();

/** Registers a connector module and returns the name of its image. The name is the same in every checkout. */
export function moduleImage(module: string, files: readonly string[]): AssembledImage {
  const sources = { module: resolve(module), files: files.map((file) => resolve(file)) };
  const name = nameOfSources((pathOf) => {
    const identity = JSON.stringify([sources.module, ...sources.files].map(pathOf));
    const hash = createHash("sha256").update(identity).digest("hex").slice(0, 8);
    return `custom__${imageNameSlug(module)}-${hash}` as const;
  });
  modules.set(name, sources);
  return name;
}

export const moduleSourcesOf = (name: string): ModuleSources | undefined => modules.get(name);
