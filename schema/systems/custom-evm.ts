import { z } from "zod";
import { orLess, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { plainText } from "../files/plain-text.ts";
import type { ApiLocation } from "./custom-chain-presets.ts";
import { secretValue } from "./custom-pods.ts";
import type { Load, NeededSecret } from "./system.ts";

/** The signed operations of the `evm` preset. */
export const evmOperations = ["transfer", "token_transfer", "call", "unusual"] as const;
export type EvmOperation = (typeof evmOperations)[number];

export const defaultAccounts = 64;
/** The addresses of all accounts are in one environment variable, which Linux limits to 128 KiB. */
const maxAccounts = 2_000;

export const privateKeyPattern = /^(0x)?[\da-fA-F]{64}$/;

/** The fields of `network.chain` that apply only to the `evm` preset. */
export const evmFields = {
  accounts: z
    .int()
    .min(1)
    .max(maxAccounts)
    .optional()
    .meta({
      description: `For \`evm\`: number of accounts that send the load, over all workers. Default: ${defaultAccounts}.`,
      unit: "accounts",
    }),
  fundFrom: z
    .union([plainText, secretValue])
    .optional()
    .meta({
      description:
        "For `evm`: Secret with the private key that funds the accounts, or a public test key in hex. Without it, the genesis must fund the addresses in ORRERY_ACCOUNTS.",
      examples: [{ secret: "default/faucet", key: "key" }],
    }),
  to: z
    .string()
    .min(1)
    .optional()
    .meta({
      description: "For `evm`: name of a group in `groups` whose pods receive the transactions. Default: the members.",
      examples: ["rpc"],
    }),
};

export interface EvmSettings extends ApiLocation, z.output<z.ZodObject<typeof evmFields>> {
  readonly accounts: number;
}

/** The settings that drivers receive. The keys are in their credentials. */
export const evmClientSchema = z.object({
  port: z.string().optional(),
  path: z.string().optional(),
  to: z.string().optional(),
  hasFunder: z.boolean(),
});

export const evmClientOf = (settings: EvmSettings) =>
  evmClientSchema.parse({ ...settings, hasFunder: settings.fundFrom !== undefined });

/** Returns the operations of the preset that the section does not replace. The section may not be validated yet. */
export const signedOperationsIn = ({ chain, operations }: Readonly<Record<string, unknown>>): EvmOperation[] =>
  Object(chain).preset === "evm" ? evmOperations.filter((name) => !(name in Object(operations))) : [];

export function funderSecretsIn(settings: EvmSettings | undefined): NeededSecret[] {
  if (typeof settings?.fundFrom !== "object") return [];
  const { secret, key } = settings.fundFrom;
  return [
    {
      setting: "chain.fundFrom",
      path: secret,
      holds: `a private key of 64 hex digits under the key ${key}`,
      isUsable: (data) => privateKeyPattern.test(atob(data[key] ?? "").trim()),
    },
  ];
}

export function evmLoadProblems(settings: EvmSettings | undefined, { workers }: Load): ValidationFinding[] {
  if (settings === undefined || settings.accounts >= workers) return [];
  return [
    {
      path: "network.chain.accounts",
      rule: `each of the ${workers} workers needs its own account, and there are only ${settings.accounts}.`,
      fix: [{ "network.chain.accounts": orMore(workers) }, { "workload.workers": orLess(settings.accounts) }],
    },
  ];
}
