import { z } from "zod";
import { ExpressionLanguage, expressionField } from "../expressions/templates.ts";
import { durationSchema } from "../units.ts";
import { checkRequest, type Request, requestFields, responseLanguage, usesVariable } from "./custom-requests.ts";

/** The expression environment of the request for a block. */
export const blockLanguage = new ExpressionLanguage({ height: "int" });
/** The expression environment of height requests, which have no variables. */
export const headLanguage = new ExpressionLanguage({});

export const heightRequest = z
  .strictObject({
    ...requestFields(headLanguage, { path: "/status", text: "latest" }),
    height: expressionField(responseLanguage, "string", "int").meta({
      description: "Expression for the height in the response: a number, a decimal string or a hex string with 0x.",
      examples: ["json.result.sync_info.latest_block_height"],
    }),
  })
  .superRefine((written, context) => checkRequest(written, context, headLanguage));

const blockRequest = z
  .strictObject({
    ...requestFields(blockLanguage, { path: "/block?height={height}", text: "{height}" }),
    hash: expressionField(responseLanguage, "string")
      .optional()
      .meta({ description: "Expression for the hash of the block.", examples: ["json.result.block_id.hash"] }),
    parent: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description: "Expression for the hash of the previous block. It proves which heights have no block.",
        examples: ["json.result.block.header.last_block_id.hash"],
      }),
    height: expressionField(responseLanguage, "string", "int")
      .optional()
      .meta({
        description:
          "Expression for the block's own height. A response with another height means that `{height}` has no block.",
        examples: ["json.result.block.header.height"],
      }),
    absent: expressionField(responseLanguage, "bool")
      .optional()
      .meta({
        description:
          "Condition for a response that means that `{height}` has no block. Status 404 and a JSON-RPC result of null always mean that.",
        examples: ["has(json.error) && json.error.code == -32007"],
      }),
    entry: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description:
          "For a replicated log, instead of `hash` and `transactions`: expression for the entry at position `{height}`.",
        examples: ["json.value"],
      }),
    transactions: expressionField(responseLanguage, "list")
      .optional()
      .meta({
        description: "Expression for the transactions of the block, as a list of strings.",
        examples: ["json.result.block.data.txs"],
      }),
    proposer: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description: "Expression for the validator that proposed the block.",
        examples: ["json.result.block.header.proposer_address"],
      }),
    signers: expressionField(responseLanguage, "list")
      .optional()
      .meta({
        description: "Expression for the validators whose signatures the block contains, as a list of strings.",
        examples: ["json.commit.filter(vote, vote != null).map(vote, vote.validator)"],
      }),
    validators: expressionField(responseLanguage, "list")
      .optional()
      .meta({
        description:
          "Expression for the validator set, as a list of strings. It shows that a silent validator was removed. An empty string stands for a validator that the block does not name.",
        examples: ["json.validators"],
      }),
    evidence: expressionField(responseLanguage, "list")
      .optional()
      .meta({
        description:
          "Expression for the validators that the block has evidence of double signing against, as a list of strings.",
        examples: ["json.slashings.map(one, one.validator)"],
      }),
  })
  .superRefine((written, context) => {
    const isLog = written.entry !== undefined;
    if (isLog ? (written.hash ?? written.parent ?? written.transactions) !== undefined : written.hash === undefined) {
      const message = "a block needs `hash`, and a replicated log has `entry` instead of hash, parent and transactions";
      const value = { get: "/block/{height}", ...(isLog ? { entry: "body" } : { hash: "json.hash" }) };
      return context.addIssue({ code: "custom", message, params: { value } });
    }
    checkRequestAtHeight(written, context, "a block");
  });

const stateRequest = z
  .strictObject({
    ...requestFields(blockLanguage, { path: "/state?height={height}", text: "{height}" }),
    value: expressionField(responseLanguage, "string", "int", "double", "list", "map").meta({
      description: "Expression for the part of the response that must be the same at all members.",
      examples: ["json.result"],
    }),
    optionalValue: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description:
          "Expression for a further value that only some versions return. It is compared among the members for which it is not empty.",
        examples: ["has(json.root) ? json.root : ''"],
      }),
    absent: expressionField(responseLanguage, "bool")
      .optional()
      .meta({
        description:
          "Condition for a response that means that the member lacks the state at `{height}`. An error, null and an empty string always mean that.",
        examples: ["json.result.response.code != 0"],
      }),
  })
  .superRefine((written, context) => checkRequestAtHeight(written, context, "the state"));

const validatorRequest = z
  .strictObject({
    ...requestFields(headLanguage, { path: "/status", text: "latest" }),
    id: expressionField(responseLanguage, "string").meta({
      description: "Expression for the member's validator, as it appears in `proposer` and `signers` of a block.",
      examples: ["json.result.validator_info.address"],
    }),
  })
  .superRefine((written, context) => checkRequest(written, context, headLanguage));

function checkRequestAtHeight(written: Request, context: z.RefinementCtx, subject: string): void {
  checkRequest(written, context, blockLanguage);
  if (written.call === undefined && !usesVariable(written, "height"))
    context.addIssue({ code: "custom", message: `the request for ${subject} must contain {height} or {height.hex()}` });
}

export const depthSchema = z.strictObject({
  depth: z
    .int()
    .min(0)
    .max(10_000)
    .meta({
      description: "Number of blocks that must follow a block before it is final.",
      unit: "blocks",
      examples: [6],
    }),
});

export const settleSchema = durationSchema({ min: "1s", max: "1h" }).meta({
  description:
    "Longest wait after the load for pending transactions, members that are behind and silent validators. Default: 60s.",
  examples: ["2m"],
});

/** The requests that read a member's chain. */
export const chainRequests = z.object({
  head: heightRequest.meta({
    description: "Request for the height of a member's latest block.",
    examples: [{ get: "/status", height: "json.result.sync_info.latest_block_height" }],
  }),
  block: blockRequest.meta({
    description: "Request for the block at `{height}`. `{height.hex()}` is the same height in hex, with 0x.",
    examples: [{ get: "/block?height={height}", hash: "json.result.block_id.hash" }],
  }),
  final: z.union([z.literal("head"), depthSchema, heightRequest]),
  state: stateRequest.optional().meta({
    description:
      "Request for application state at `{height}`. All members must return the same value at final heights.",
    examples: [{ get: "/supply?height={height}", value: "json.supply" }],
  }),
  validator: validatorRequest.optional().meta({
    description:
      "Request for the validator that a member is. Results then name members, recognize twins, and find a validator that is in no block.",
    examples: [{ get: "/status", id: "json.result.validator_info.address" }],
  }),
});
export type ChainRequests = z.output<typeof chainRequests>;

/** The `chain` field of a group. */
export const groupChainSchema = z
  .union(
    [
      z.literal(true),
      z.strictObject({
        head: chainRequests.shape.head.optional(),
        block: chainRequests.shape.block.optional(),
        final: heightRequest.optional().meta({
          description: "Request for the height of the latest final block, if `network.chain.final` is a request.",
          examples: [{ get: "/finalized", height: "json.height" }],
        }),
        state: chainRequests.shape.state,
      }),
    ],
    {
      error:
        "it is true, or has the requests `head`, `block`, `final` or `state` that differ from network.chain; a group without it is not compared",
    },
  )
  .meta({
    description:
      "Compare the pods' blocks with the members' and require the pods to keep up: true, or the requests that differ from `network.chain`.",
    examples: [true],
  });
export type GroupChain = z.output<typeof groupChainSchema>;

/** Returns the requests of a `chain` section with their paths. */
export const chainRequestsIn = (
  chain: { [Name in keyof ChainRequests]?: ChainRequests[Name] | undefined } | undefined,
) =>
  (["head", "block", "final", "state", "validator"] as const).flatMap((name) => {
    const request = chain?.[name];
    return typeof request === "object" && "headers" in request ? [[`chain.${name}`, request] as const] : [];
  });
