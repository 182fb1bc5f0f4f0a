import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { quorumSchema } from "../network/quorum-share.ts";
import type { ApiLocation, SecretKey } from "../presets/definition.ts";
import { allPresets, defaultSettingsOf, presetNamed, type RegisteredPreset } from "../presets/registry.ts";
import { requestsOf } from "../presets/requests.ts";
import { durationSchema } from "../units.ts";
import { type ChainRequests, chainRequests, depthSchema, heightRequest, settleSchema } from "./custom-chain.ts";
import { defaultAccounts, loadFields, presetOf } from "./custom-preset.ts";
import { mayDifferSchema } from "./custom-whole-answers.ts";

/** The fields that do not belong to a particular preset. */
export const commonChainFields = {
  preset: z.string().optional(),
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
  clockSlots: z
    .boolean()
    .optional()
    .meta({
      description:
        "The chain counts slots by the clock, so it may be unable to continue from a saved network, which is then not a failure. Default: true if setup has a start time.",
      examples: [true],
    }),
  archive: z
    .boolean()
    .optional()
    .meta({
      description:
        "All members keep every block and its state, so that missing history is a violation. By default, members may prune, but a saved chain that was complete must stay so; false allows that too.",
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
  ...loadFields,
};

type CommonFields = z.ZodObject<typeof commonChainFields>;
/** The fields of presets are known only at run time. */
type PresetFields = Readonly<Record<string, unknown>>;
type WrittenChain = z.output<CommonFields> & PresetFields;

/**
 * A `chain` section in which the preset has supplied the missing requests. The settings of a preset with operations or
 * fields are stored under its name, with their defaults.
 */
export interface ChainSection extends ChainRequests, Omit<z.output<CommonFields>, keyof ChainRequests>, PresetFields {
  /** These two types were released before presets could be registered. */
  readonly fundFrom?: string | SecretKey | undefined;
  readonly evm?: ApiLocation & Pick<ChainSection, "fundFrom" | "to"> & { readonly accounts: number };
}

/** Returns the fields of a preset without their defaults, which apply only if the section names that preset. */
const optionalFieldsOf = ({ fields = {} }: RegisteredPreset) =>
  Object.entries(fields).map(([name, field]) => {
    const optional = z.optional(field instanceof z.ZodDefault ? field.unwrap() : field);
    return [name, optional.meta(z.globalRegistry.get(field) ?? {})] as const;
  });

/** Reports the requests that neither the section nor its preset has, and the missing fields of the preset. */
function requireFields(written: WrittenChain, context: z.RefinementCtx): void {
  const { supplied = [], fields = {} } = presetNamed(written.preset) ?? {};
  if (written.preset !== undefined && presetNamed(written.preset) === undefined) return;
  const required = [
    ...["head", "block", "final"].filter((request) => !supplied.includes(request)),
    ...Object.entries(fields).flatMap(([name, field]) => (z.safeParse(field, undefined).success ? [] : name)),
  ];
  for (const field of required.filter((name) => written[name] === undefined))
    context.addIssue({ code: "custom", path: [field], input: undefined });
}

function applyPreset(written: WrittenChain, context: z.RefinementCtx): ChainSection {
  const { preset: name, head, block, final, state, settle, ...others } = written;
  const preset = presetNamed(name);
  const settings: PresetFields = {
    ...(preset && defaultSettingsOf(preset)),
    ...(preset?.addressOf && { accounts: defaultAccounts }),
    ...withoutUndefined(others),
  };
  const explicit = {
    ...others,
    preset: name,
    head,
    block,
    final: final === "finalized" ? finalizedRequestOf(preset, settings) : final,
    state,
    settle,
    ...(preset && (preset.operations ?? preset.fields) && { [preset.name]: settings }),
  };
  // requireFields has verified that no request is missing.
  return { ...(preset && requestsOf(preset, settings, context)), ...withoutUndefined(explicit) } as ChainSection;
}

const withoutUndefined = (fields: object): PresetFields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** A section without a preset can use the tag too. It then gets the request of the first preset that has the tag. */
const finalizedRequestOf = (preset: RegisteredPreset | undefined, api: ApiLocation) =>
  [preset, ...allPresets()].find((one) => one?.finalizedRequest)?.finalizedRequest?.(api);

/** Returns the schema of the section, with the fields of the presets that are registered now. */
export function createChainSchema(): z.ZodType<ChainSection, z.input<CommonFields> & PresetFields> {
  const presets = allPresets();
  const names = presets.map(({ name }) => name);
  const withoutFinality = presets
    .filter(({ supplied }) => !supplied.includes("final"))
    .map(({ name }) => `\`${name}\``);
  const preset = z
    .enum(names)
    .optional()
    .meta({
      description: `Supplies the requests of a known API, and often signed operations; explicit fields override them. ${withoutFinality.join(", ")} needs \`final\`. Without a preset, \`head\`, \`block\` and \`final\` are required.`,
    });
  return z
    .strictObject({ ...commonChainFields, preset, ...Object.fromEntries(presets.flatMap(optionalFieldsOf)) })
    .superRefine(requireFields, { when: ({ value }) => z.core.util.isPlainObject(value) })
    .transform(applyPreset)
    .meta({
      description: "How to read blocks from a member. With this section, every run compares the members' chains.",
      examples: [{ preset: "cometbft" }],
    });
}

/** Returns the fields that a preset accepts, in addition to those that every section does. */
const fieldsOf = ({ fields = {}, operations, addressOf }: RegisteredPreset): string[] => [
  ...(addressOf ? ["accounts"] : []),
  ...(operations ? ["to"] : []),
  ...Object.keys(fields),
];

/** Finds the fields that do not fit the preset, or that need one. */
export function presetProblems(chain: ChainSection | undefined): ValidationFinding[] {
  if (chain === undefined) return [];
  const { preset, settings = {} } = presetOf(chain) ?? {};
  const refuse = (field: string, rule: string) =>
    chain[field] !== undefined && { path: `network.chain.${field}`, rule, fix: { [`network.chain.${field}`]: null } };
  const foreign = [...new Set(allPresets().flatMap(fieldsOf))].filter(
    (field) => preset === undefined || !fieldsOf(preset).includes(field),
  );
  const ownersOf = (field: string) => allPresets().flatMap((one) => (fieldsOf(one).includes(field) ? one.name : []));
  return collectFindings(
    ...(preset === undefined ? ["port", "path", "mayDiffer"] : []).map((field) =>
      refuse(field, "it applies only to the requests of a preset."),
    ),
    ...foreign.map((field) => refuse(field, `it needs the ${ownersOf(field).join(" or ")} preset.`)),
    preset !== undefined &&
      preset.finalizedRequest === undefined &&
      isDeepStrictEqual(chain.final, finalizedRequestOf(preset, chain)) &&
      refuse("final", `the chains of the ${preset.name} preset have no tag finalized.`),
    ...(preset?.problems?.(settings) ?? []),
    preset?.operations !== undefined &&
      chain.block.transactions === undefined && {
        path: "network.chain.block",
        rule: `the ${preset.name} preset looks up its transactions in blocks.`,
        fix: [{ "network.chain.block": null }, "add `transactions` to this request"],
      },
  );
}
