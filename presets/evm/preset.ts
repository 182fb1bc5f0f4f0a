import { z } from "zod";
import { collectFindings } from "../../schema/advice/fixes.ts";
import { plainText } from "../../schema/files/plain-text.ts";
import { type BuiltInPreset, rpcRequest } from "../../schema/presets/definition.ts";
import { secretValue } from "../../schema/systems/custom-pods.ts";
import { evmFinalizedRequest, evmRequests } from "./requests.ts";

const operations = ["transfer", "token_transfer", "call", "unusual"] as const;
export type EvmOperation = (typeof operations)[number];

export const privateKeyPattern = /^(0x)?[\da-fA-F]{64}$/;

const fields = {
  fundFrom: z
    .union([plainText, secretValue])
    .optional()
    .meta({
      description:
        "For `evm`: Secret with the private key that funds the accounts, or a public test key in hex. Without it, the genesis must fund the addresses in ORRERY_ACCOUNTS.",
      examples: [{ secret: "default/faucet", key: "key" }],
    }),
};

export const evm: BuiltInPreset<typeof fields> = {
  name: "evm",
  fields,
  requests: evmRequests,
  captures: (api) => ({
    head: rpcRequest(api, "eth_getBlockByNumber", ["latest", true]),
    syncing: rpcRequest(api, "eth_syncing", []),
    peers: rpcRequest(api, "admin_peers", []),
    pool: rpcRequest(api, "txpool_content", []),
  }),
  finalizedRequest: evmFinalizedRequest,
  mayDiffer: ["totalDifficulty", "size", "miner", "chainId", "v"],
  operations,
  tokenOperations: ["token_transfer"],
  addressOf: async (key) => (await import("./transaction.ts")).checksumAddressOf(key),
  otherAccounts: () => ["deployer"],
  funder: ({ fundFrom }) => fundFrom,
  driverSettings: ({ fundFrom }) => ({ hasFunder: fundFrom !== undefined }),
  secrets: ({ fundFrom }) =>
    typeof fundFrom !== "object"
      ? []
      : [
          {
            setting: "chain.fundFrom",
            path: fundFrom.secret,
            holds: `a private key of 64 hex digits under the key ${fundFrom.key}`,
            isUsable: (data) => privateKeyPattern.test(atob(data[fundFrom.key] ?? "").trim()),
          },
        ],
  problems: ({ fundFrom }) =>
    collectFindings(
      typeof fundFrom === "string" &&
        !privateKeyPattern.test(fundFrom) && {
          path: "network.chain.fundFrom",
          rule: "a private key has 64 hex digits.",
          fix: ["correct the key", { "network.chain.fundFrom": { secret: "default/faucet", key: "key" } }],
        },
    ),
};
