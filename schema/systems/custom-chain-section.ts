import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { quorumSchema } from "../network/quorum-share.ts";
import { durationSchema } from "../units.ts";
import { type ChainRequests, chainRequests, depthSchema, heightRequest, settleSchema } from "./custom-chain.ts";
import { cometbftRequests, evmFinalizedRequest, evmRequests } from "./custom-chain-presets.ts";
import { defaultAccounts, type EvmSettings, evmFields, privateKeyPattern } from "./custom-evm.ts";
import { mayDifferSchema } from "./custom-whole-answers.ts";

const presets = { evm: evmRequests, cometbft: cometbftRequests };

const writtenChain = z.strictObject({
  preset: z.enum(["evm", "cometbft"]).optional().meta({
    description:
      "Supplies the requests of a known API; explicit fields override them. `evm` also supplies signed operations, and needs `final`. Without a preset, `head`, `block` and `final` are required.",
  }),
  head: chainRequests.shape.head.optional(),
  block: chainRequests.shape.block.optional(),
  final: z
    .union([z.enum(["head", "finalized"]), depthSchema, heightRequest], {
      error:
        'it is "head" if every block is final, a depth such as {depth: 6}, "finalized" for an EVM chain, or a request like `head`',
    })
    .optional()
    .meta({
      description:
        "The blocks that must never change: all (`head`), those at a depth, those up to the tag `finalized` of an EVM chain, or up to the height of a request.",
      examples: [{ depth: 6 }, "head"],
    }),
  state: chainRequests.shape.state,
  validator: chainRequests.shape.validator,
  archive: z
    .boolean()
    .optional()
    .meta({
      description:
        "All members keep every block and its state, so that missing history is a violation. Default: false.",
      examples: [true],
    }),
  replay: z
    .union(
      [
        z.boolean(),
        z.strictObject({
          within: durationSchema({ min: "30s", max: "24h" })
            .optional()
            .meta({ description: "Time limit for the replay. Default: 10m.", examples: ["30m"] }),
          versions: z.enum(["each", "latest"]).optional().meta({
            description:
              "The versions that sync the history: `each` up to its coordinated upgrade, or the `latest` alone. Default: each.",
          }),
        }),
      ],
      { error: "it is true, false, or settings such as {within: 30m}" },
    )
    .optional()
    .meta({
      description:
        "After the load, a node with an empty volume syncs the whole history, and must reach the same blocks and state. Default: false.",
      examples: [true],
    }),
  mayDiffer: mayDifferSchema.optional(),
  quorum: quorumSchema.optional(),
  settle: settleSchema.optional(),
  port: z
    .string()
    .optional()
    .meta({
      description: "Name of the port that serves the preset's API. Default: the first TCP port.",
      examples: ["rpc"],
    }),
  path: z
    .string()
    .regex(/^\/(?!\/)[^\s{}?#\\]*$/, { error: 'a path begins with "/" and has no query or placeholder' })
    .optional()
    .meta({ description: "Path of the preset's API. Default: /.", examples: ["/ext/bc/C/rpc"] }),
  ...evmFields,
});
type WrittenChain = z.output<typeof writtenChain>;

/** A `chain` section in which the preset has supplied the missing requests. */
export interface ChainSection extends ChainRequests, Omit<WrittenChain, keyof ChainRequests> {
  readonly evm?: EvmSettings;
}

/** Reports the requests that neither the section nor its preset has. The other fields may not be valid. */
function requireRequests(written: WrittenChain, context: z.RefinementCtx): void {
  const { preset } = written;
  const isSupplied = (field: string) => preset !== undefined && !(preset === "evm" && field === "final");
  for (const field of ["head", "block", "final"] as const) {
    if (written[field] === undefined && !isSupplied(field))
      context.addIssue({ code: "custom", path: [field], input: undefined });
  }
}

function applyPreset({ preset, head, block, final, state, settle, ...settings }: WrittenChain): ChainSection {
  const explicit = {
    ...settings,
    preset,
    head,
    block,
    final: final === "finalized" ? evmFinalizedRequest(settings) : final,
    state,
    settle,
    evm: preset === "evm" ? { ...settings, accounts: settings.accounts ?? defaultAccounts } : undefined,
  };
  const present = Object.entries(explicit).filter(([, value]) => value !== undefined);
  // requireRequests has verified that no request is missing.
  return { ...(preset && presets[preset](settings)), ...Object.fromEntries(present) } as ChainSection;
}

export const chainSchema = writtenChain
  .superRefine(requireRequests, {
    when: ({ value }) => z.core.util.isPlainObject(value),
  })
  .transform(applyPreset)
  .meta({
    description: "How to read blocks from a member. With this section, every run compares the members' chains.",
    examples: [{ preset: "cometbft" }],
  });

/** Finds the fields that do not fit the preset, or that need one. */
export function presetProblems(chain: ChainSection | undefined): ValidationFinding[] {
  if (chain === undefined) return [];
  const unused = (fields: readonly (keyof ChainSection)[], rule: string) =>
    fields
      .filter((field) => chain[field] !== undefined)
      .map((field) => ({ path: `network.chain.${field}`, rule, fix: { [`network.chain.${field}`]: null } }));
  return collectFindings(
    ...(chain.preset === undefined
      ? unused(["port", "path", "mayDiffer"], "it applies only to the requests of a preset.")
      : []),
    ...(chain.evm === undefined ? unused(["accounts", "fundFrom", "to"], "it needs the evm preset.") : []),
    chain.preset === "cometbft" &&
      isDeepStrictEqual(chain.final, evmFinalizedRequest(chain)) && {
        path: "network.chain.final",
        rule: "only EVM chains have the tag finalized; in CometBFT, every block is final.",
        fix: { "network.chain.final": null },
      },
    typeof chain.fundFrom === "string" &&
      !privateKeyPattern.test(chain.fundFrom) && {
        path: "network.chain.fundFrom",
        rule: "a private key has 64 hex digits.",
        fix: ["correct the key", { "network.chain.fundFrom": { secret: "default/faucet", key: "key" } }],
      },
    chain.evm !== undefined &&
      chain.block.transactions === undefined && {
        path: "network.chain.block",
        rule: "the evm preset looks up its transactions in blocks.",
        fix: [{ "network.chain.block": null }, "add `transactions` to this request"],
      },
  );
}
