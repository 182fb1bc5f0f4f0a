/** Derives what the preset of a `chain` section adds to a custom network. */
import { z } from "zod";
import { orLess, orMore, type ValidationFinding } from "../advice/fixes.ts";
import type { PresetSettings } from "../presets/definition.ts";
import { presetNamed, type RegisteredPreset } from "../presets/registry.ts";
import type { Load } from "./system.ts";

export const defaultAccounts = 64;
/** The addresses of all accounts are in one environment variable, which Linux limits to 128 KiB. */
const maxAccounts = 2_000;

/** The fields of `network.chain` that apply to every preset with accounts or operations. */
export const loadFields = {
  accounts: z
    .int()
    .min(1)
    .max(maxAccounts)
    .optional()
    .meta({
      description: `For a preset with signed operations: number of accounts that send the load, over all workers. Default: ${defaultAccounts}.`,
      unit: "accounts",
    }),
  to: z
    .string()
    .min(1)
    .optional()
    .meta({
      description:
        "For a preset with operations: name of a group in `groups` whose pods receive the transactions. Default: the members.",
      examples: ["rpc"],
    }),
};

/** The parts of a parsed `chain` section that concern its preset. */
export type ChainSection = Readonly<Record<string, unknown>> & { readonly accounts?: number | undefined };

/** A preset with the settings of one experiment. */
export interface PresetUse {
  readonly preset: RegisteredPreset;
  readonly settings: PresetSettings;
  /** The number of the load's accounts. Undefined if the preset has none. */
  readonly accounts: number | undefined;
}

export function presetOf(chain: ChainSection | undefined): PresetUse | undefined {
  const preset = presetNamed(chain?.preset);
  if (chain === undefined || preset === undefined) return undefined;
  const accounts = preset.addressOf && (chain.accounts ?? defaultAccounts);
  return { preset, settings: (chain[preset.name] ?? chain) as PresetSettings, accounts };
}

/** The settings that drivers receive for a preset. The keys are in their credentials. */
export const presetClientSchema = z.object({
  name: z.string(),
  port: z.string().optional(),
  path: z.string().optional(),
  to: z.string().optional(),
  operations: z.array(z.string()),
  settings: z.record(z.string(), z.unknown()),
  /** The driver of a preset that the user's project defines. */
  code: z.string().optional(),
});

export function presetClientOf(chain: ChainSection | undefined): z.output<typeof presetClientSchema> | undefined {
  const { preset, settings = {} } = presetOf(chain) ?? {};
  if (preset?.operations === undefined) return undefined;
  const { name, operations, fields = {} } = preset;
  const own = Object.fromEntries(Object.entries(settings).filter(([field]) => field in fields));
  const code = preset.driverCode?.();
  const driverSettings = preset.driverSettings?.(settings) ?? own;
  return presetClientSchema.parse({ ...chain, name, operations, settings: driverSettings, code });
}

/** Returns the operations of the preset that the section does not replace. The section may not be validated yet. */
export const presetOperationsIn = ({ chain, operations }: Readonly<Record<string, unknown>>): string[] =>
  presetNamed(Object(chain).preset)?.operations?.filter((name) => !(name in Object(operations))) ?? [];

/** Returns the preset that the `network` section of any system names, if there is one. */
export const presetIn = ({ chain }: Readonly<Record<string, unknown>>) => presetNamed(Object(chain).preset);

export function accountProblems(chain: ChainSection | undefined, { workers }: Load): ValidationFinding[] {
  const { accounts = workers } = presetOf(chain) ?? {};
  if (accounts >= workers) return [];
  return [
    {
      path: "network.chain.accounts",
      rule: `each of the ${workers} workers needs its own account, and there are only ${accounts}.`,
      fix: [{ "network.chain.accounts": orMore(workers) }, { "workload.workers": orLess(accounts) }],
    },
  ];
}
