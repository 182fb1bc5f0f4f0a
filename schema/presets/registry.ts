import { z } from "zod";
import type { BuiltInPreset, PresetSettings } from "./definition.ts";

/** A preset together with what it inherits. */
export interface RegisteredPreset extends BuiltInPreset {
  requests(settings: PresetSettings): ReturnType<NonNullable<BuiltInPreset["requests"]>>;
  /** The names of the requests that the preset supplies. */
  readonly supplied: readonly string[];
  /** The preset whose driver compares whole answers, if any. */
  readonly wholeAnswersFrom: string | undefined;
  /** For a preset of the user's project: returns the bundled code of its driver, if it has one. */
  readonly driverCode?: () => string | undefined;
}

const presets = new Map<string, RegisteredPreset>();

export const allPresets = (): RegisteredPreset[] => [...presets.values()];

/** Returns the preset that a value of `chain.preset` names. The value may not be validated yet. */
export const presetNamed = (name: unknown): RegisteredPreset | undefined => presets.get(String(name));

/** Returns the values of the fields that a preset has if the experiment omits them. */
export const defaultSettingsOf = ({ fields = {} }: BuiltInPreset): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, field]) => {
      const value = z.safeParse(field, undefined).data;
      return value === undefined ? [] : [[name, value]];
    }),
  );

/**
 * Stores a preset. Use `addPresets`, which also adds its fields to the experiment schema.
 *
 * @throws Error if it extends an unknown preset
 */
export function storePreset(preset: BuiltInPreset & Pick<RegisteredPreset, "driverCode">): void {
  const base = presetNamed(preset.extends);
  if (preset.extends !== undefined && base === undefined)
    throw new Error(`it extends "${preset.extends}", which is none of ${[...presets.keys()].join(", ")}`);
  const defaults = defaultSettingsOf(preset);
  const requests = (settings: PresetSettings) => ({
    ...base?.requests({ ...defaultSettingsOf(base), ...settings }),
    ...preset.requests?.(settings),
  });
  // Whole answers belong to the API that serves the blocks.
  const inherited = preset.requests?.(defaults).block === undefined ? base?.wholeAnswersFrom : undefined;
  presets.set(preset.name, {
    ...(base?.finalizedRequest && { finalizedRequest: base.finalizedRequest }),
    ...preset,
    requests,
    captures: (settings) => ({
      ...base?.captures?.({ ...defaultSettingsOf(base), ...settings }),
      ...preset.captures?.(settings),
    }),
    supplied: Object.keys(requests(defaults)),
    wholeAnswersFrom: preset.mayDiffer === undefined ? inherited : preset.name,
  });
}
