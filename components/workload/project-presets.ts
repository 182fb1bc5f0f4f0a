import { fileURLToPath } from "node:url";
import { z } from "zod";
import { InputError, messageOf } from "../../schema/errors.ts";
import { bundleModule, compressModule } from "../../schema/files/bundled-module.ts";
import type { ChainPreset } from "../../schema/presets/definition.ts";
import { allPresets, presetNamed } from "../../schema/presets/registry.ts";
import { commonChainFields } from "../../schema/systems/custom-chain-section.ts";
import { addPresets } from "../../schema/systems/index.ts";

/** A user-defined chain preset: its definition, and the location of its driver module. */
export interface PresetPackage {
  readonly definition: ChainPreset;
  /** The module that exports `connect`. It is bundled with its imports and sent to the drivers. */
  readonly driver?: URL;
}

/** The compressed driver is part of the run specification, whose ConfigMap is limited to 1 MiB. */
const maxDriverBytes = 400_000;

const definitionSchema = z.strictObject({
  name: z.string().regex(/^[a-z][a-z0-9-]{0,29}$/, { error: "write up to 30 lowercase letters, digits and dashes" }),
  extends: z.string().optional(),
  fields: z.record(z.string(), z.instanceof(z.ZodType, { error: "write a zod schema" })).optional(),
  requests: z.function().optional(),
  captures: z.function().optional(),
  operations: z
    .array(z.string().regex(/^[a-z][a-z0-9_]{0,31}$/))
    .min(1)
    .optional(),
  addressOf: z.function().optional(),
  hasStateRules: z.literal(true).optional(),
});

const registered = new Set<ChainPreset>();

/**
 * Registers a preset of the user's project.
 *
 * @param file The configuration file that lists it
 * @throws InputError if the definition is not valid, or one of its names is taken
 */
export function registerPreset({ definition, driver }: PresetPackage, file: string): void {
  if (registered.has(definition)) return;
  const refuse = (rule: string) =>
    new InputError([{ at: file, path: "presets", rule, fix: "See docs/guides/presets.md." }]);
  const { error } = definitionSchema.safeParse(definition);
  if (error !== undefined) throw refuse(`the definition is not a preset:\n${z.prettifyError(error)}`);
  const { name, fields = {}, operations, hasStateRules } = definition;
  const usedNames = [commonChainFields, ...allPresets().map((one) => ({ ...one.fields, [one.name]: true }))];
  const taken = [name, ...Object.keys(fields)].find((one) => usedNames.some((used) => one in used));
  if (presetNamed(name) !== undefined) throw refuse(`there is a preset "${name}" already.`);
  if (taken !== undefined || name in fields)
    throw refuse(`"${taken ?? name}" is already the name of a preset or of a field of the chain section.`);
  if ((operations === undefined) !== (driver === undefined) || (hasStateRules && driver === undefined))
    throw refuse(
      `the preset "${name}" needs both \`operations\` and a \`driver\`, or neither of them and no state rules.`,
    );
  let code: string | undefined;
  const driverCode = (): string | undefined => {
    code ??= driver && bundleDriver(fileURLToPath(driver));
    return code;
  };
  try {
    addPresets([{ ...definition, driverCode }]);
  } catch (cause) {
    throw refuse(`the preset "${name}" cannot be registered: ${messageOf(cause)}.`);
  }
  registered.add(definition);
}

function bundleDriver(file: string): string {
  try {
    const code = compressModule(bundleModule(file));
    if (code.length <= maxDriverBytes) return code;
    throw new Error(
      `with its imports it takes ${code.length} bytes after compression, and the limit is ${maxDriverBytes}`,
    );
  } catch (error) {
    throw new InputError([
      { at: file, path: "", rule: `the preset cannot be sent to the drivers: ${messageOf(error)}.` },
    ]);
  }
}
