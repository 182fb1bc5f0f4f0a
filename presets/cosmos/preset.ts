import { z } from "zod";
import { collectFindings } from "../../schema/advice/fixes.ts";
import type { BuiltInPreset } from "../../schema/presets/definition.ts";
import { cometbft } from "../cometbft/preset.ts";

const denomSchema = z.string().regex(/^[a-zA-Z][a-zA-Z0-9/:._-]{2,127}$/, {
  error: "a denomination has 3 to 128 letters, digits and / : . _ -, and begins with a letter",
});

export const maxGasPrice = 1e15;

const fields = {
  prefix: z
    .string()
    .regex(/^[a-z][a-z0-9]{0,19}$/, { error: "a prefix is up to 20 lower-case letters and digits, such as cosmos" })
    .default("cosmos")
    .meta({ description: "For `cosmos`: Bech32 prefix of account addresses. Default: cosmos.", examples: ["wasm"] }),
  denom: denomSchema
    .default("stake")
    .meta({ description: "For `cosmos`: denomination of stake. Default: stake.", examples: ["uatom"] }),
  sendDenom: denomSchema.default("utest").meta({
    description:
      "For `cosmos`: denomination that the load sends, and whose balances are checked. Nothing else may move it. Default: utest.",
    examples: ["utoken"],
  }),
  feeDenom: denomSchema.optional().meta({
    description: "For `cosmos`: denomination of fees. Default: `denom`, unless the chain asks for another one.",
    examples: ["uphoton"],
  }),
  gasPrice: z
    .number()
    .min(0)
    .max(maxGasPrice)
    .default(0)
    .meta({
      description:
        "For `cosmos`: fixed fee per unit of gas. With the default of 0, the price is found before the load, and a later rise makes the run invalid.",
      examples: [0.025],
    }),
};

export const cosmosSettingsSchema = z.object(fields);
export type CosmosSettings = z.output<typeof cosmosSettingsSchema>;

/** Returns the name of the account that operates a member's validator. */
export const operatorAccount = (member: number): string => `operator-${member}`;

export const cosmos: BuiltInPreset<typeof fields> = {
  name: "cosmos",
  extends: "cometbft",
  fields,
  operations: ["send", "stake", "unusual"],
  addressOf: async (key, { prefix }) => (await (await import("./account.ts")).Account.fromKey(key, prefix)).address,
  otherAccounts: (members) => Array.from({ length: members }, (_, member) => operatorAccount(member)),
  setupKeysVariable: "ORRERY_OPERATOR_KEYS",
  mayDiffer: [...cometbft.mayDiffer, ...["log", "info", "codespace", "events"].map((field) => `tx_result.${field}`)],
  hasStateRules: true,
  hasLatestState: true,
  readsValidatorSet: true,
  // A log in JSON has a backslash before each quote.
  haltLine: (proposal) => `UPGRADE \\\\?"${proposal.replaceAll(/[^\w -]/g, "\\$&")}\\\\?" NEEDED`,
  problems: ({ denom, feeDenom, sendDenom }) =>
    collectFindings(
      feeDenom === sendDenom &&
        denom !== sendDenom && {
          path: "network.chain.feeDenom",
          rule: "it must differ from `sendDenom`, whose balances are predicted without fees.",
          fix: { "network.chain.feeDenom": null },
        },
      denom === sendDenom && {
        path: "network.chain.sendDenom",
        rule: "it must differ from `denom`, because rewards, fees and slashing change those balances.",
        fix: { "network.chain.sendDenom": [denom, feeDenom].includes("utest") ? "uload" : "utest" },
      },
    ),
};
