import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { ChainRequests, GroupChain } from "./custom-chain.ts";
import { type ApiLocation, cometbftRequests, evmRequests } from "./custom-chain-presets.ts";

/** The fields in which correct members of each preset may differ. docs/state.md gives the reasons. */
export const presetMayDiffer = {
  evm: ["totalDifficulty", "size", "miner", "chainId", "v"],
  cometbft: [
    ...["log", "info", "codespace", "events"].map((field) => `txs_results.${field}`),
    ...["begin_block_events", "end_block_events", "finalize_block_events", "block_results.app_hash"],
  ],
} as const;

export const mayDifferSchema = z
  .array(z.string().regex(/^\w+(\.\w+)*$/, { error: "a field is a name, or names joined by periods" }))
  .max(100)
  .meta({
    description:
      "For a preset: further fields of blocks, transactions, receipts and logs in which members may differ. Each is a name, or the end of a path.",
    examples: [["l1BlockNumber", "logs.blockTimestamp"]],
  });

/** The settings that drivers receive for comparing whole answers. */
export const wholeAnswersSchema = z.object({
  preset: z.enum(["evm", "cometbft"]),
  port: z.string().optional(),
  path: z.string().optional(),
  mayDiffer: z.array(z.string()),
});

interface Section {
  readonly chain?:
    | (ApiLocation & {
        readonly preset?: keyof typeof presetMayDiffer | undefined;
        readonly block?: ChainRequests["block"];
        readonly mayDiffer?: readonly string[] | undefined;
      })
    | undefined;
  readonly groups?: Readonly<Record<string, { readonly chain?: GroupChain | undefined }>>;
}

/** Returns true if every compared pod serves the preset's API. A request for blocks of the user's own suggests otherwise. */
export function hasWholeAnswers({ chain, groups }: Section): boolean {
  if (chain?.preset === undefined) return false;
  const { block } = chain.preset === "evm" ? evmRequests(chain) : cometbftRequests(chain);
  const hasOwnBlocks = (group: { readonly chain?: GroupChain | undefined } | undefined) =>
    Object(group?.chain).block !== undefined;
  return isDeepStrictEqual(chain.block ?? block, block) && !Object.values(groups ?? {}).some(hasOwnBlocks);
}

export function wholeAnswersOf(section: Section): z.output<typeof wholeAnswersSchema> | undefined {
  const { preset, mayDiffer = [] } = section.chain ?? {};
  if (preset === undefined || !hasWholeAnswers(section)) return undefined;
  return wholeAnswersSchema.parse({ ...section.chain, mayDiffer: [...presetMayDiffer[preset], ...mayDiffer] });
}
