import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { InputError, messageOf } from "../schema/errors.ts";
import { addSystem, type Experiment } from "../schema/experiment.ts";
import { importModule, moduleLoadError } from "../schema/files/experiment-sources.ts";
import { systemNames } from "../schema/systems/index.ts";
import type { NetworkComponent } from "./network-component.ts";
import { registerChecker } from "./workload/project-checkers.ts";
import { type PresetPackage, registerPreset } from "./workload/project-presets.ts";

/** A user-defined system: its definition, and the locations of its component and connector modules. */
export interface SystemPackage {
  readonly definition: Parameters<typeof addSystem>[0];
  /** Module that exports a {@link NetworkComponent} as `network`. */
  readonly component: URL;
  /** The module that exports `connect` and `role`. It is bundled with its imports and sent to the drivers. */
  readonly connector: URL;
}

/** The default export of a project's `orrery.config.ts`. */
export interface OrreryConfig {
  readonly systems?: readonly SystemPackage[];
  /** Modules whose default export is a checker. */
  readonly checkers?: readonly URL[];
  readonly presets?: readonly PresetPackage[];
}

const packages = new Map<string, SystemPackage>();

/** Reserved system names. A connector with one of these names would overwrite a folder of the driver image. */
const reservedSystemNames = ["conductor", "core"];

const url = z.instanceof(URL, { error: 'write new URL("./<file>", import.meta.url)' });
const configSchema = z.strictObject({
  systems: z
    .array(
      z.strictObject({
        definition: z.looseObject({
          system: z
            .string()
            .regex(/^[a-z][a-z0-9-]*$/, { error: "a system's name is small letters, digits and dashes" })
            .refine((name) => !reservedSystemNames.includes(name), {
              error: `a system cannot be called ${reservedSystemNames.join(" or ")}`,
            }),
        }),
        component: url,
        connector: url,
      }),
    )
    .default([]),
  checkers: z.array(url).default([]),
  presets: z.array(z.strictObject({ definition: z.unknown(), driver: url.optional() })).default([]),
});

/**
 * Registers the systems, checkers and presets that an `orrery.config.ts` lists.
 *
 * @throws InputError if the file cannot be loaded or lists an invalid system
 */
export async function loadConfig(file: string): Promise<void> {
  const configError = (path: string, rule: string) => new InputError([{ at: file, path, rule }]);
  const loaded = await importModule(file);
  const config = z.object({ default: configSchema }).safeParse(loaded);
  if (!config.success) throw configError("", z.prettifyError(config.error));
  for (const entry of (loaded as { readonly default: Required<OrreryConfig> }).default.systems ?? []) {
    const { system } = entry.definition;
    if (packages.has(system)) continue;
    if (systemNames().some((name) => name === system))
      throw configError("systems", `there is a system "${system}" already.`);
    try {
      addSystem(entry.definition);
    } catch (error) {
      throw configError("systems", `the definition of "${system}" is not complete: ${messageOf(error)}.`);
    }
    packages.set(system, entry);
  }
  for (const entry of config.data.default.presets) registerPreset(entry as PresetPackage, file);
  for (const module of config.data.default.checkers) await registerChecker(module);
}

/** Returns the package of a user-defined system, or undefined for a built-in system. */
export const packageOf = (system: string): SystemPackage | undefined => packages.get(system);

/**
 * Loads a package's network component on demand, because the component imports Pulumi.
 *
 * @throws InputError if the module cannot be loaded or does not export a network component
 */
export function loadPackageComponent({ component }: SystemPackage): NetworkComponent<Experiment> {
  const file = fileURLToPath(component);
  const loaded = requireModule(file);
  if (typeof loaded.network?.create === "function") return loaded.network;
  const rule = "the module does not export `network` with a function `create`.";
  throw new InputError([{ at: file, path: "", rule }]);
}

function requireModule(file: string) {
  try {
    return createRequire(import.meta.url)(file);
  } catch (error) {
    throw moduleLoadError(file, error);
  }
}
