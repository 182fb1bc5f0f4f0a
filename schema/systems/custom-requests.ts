import { z } from "zod";
import { ExpressionLanguage, expressionField, templateField } from "../expressions/templates.ts";
import { bracedNumber, digitsInBraces } from "../files/exact-numbers.ts";
import { durationSchema } from "../units.ts";

/** The expression environment of a request: the key and the value of the operation. */
export const requestLanguage = new ExpressionLanguage({ key: "string", value: "string" });
/** The expression environment of a response: its status, its body, and its body parsed as JSON. */
export const responseLanguage = new ExpressionLanguage({ status: "int", body: "string", json: "dyn" });
/** The expression environment of `transaction`, with the variables of both the request and the response. */
export const transactionLanguage = new ExpressionLanguage({
  key: "string",
  value: "string",
  status: "int",
  body: "string",
  json: "dyn",
});

const methods = ["get", "put", "post", "delete", "patch"] as const;
const requestKinds = [...methods, "call"] as const;

/**
 * Returns the schema fields of a request whose templates use the given variables. A request sets exactly one method.
 */
export const requestFields = (
  language: ExpressionLanguage,
  examples: { readonly path: string; readonly text: string },
) => ({
  ...(Object.fromEntries(
    methods.map((method) => [
      method,
      templateField(language, z.string().startsWith("/", { error: 'a path begins with "/"' }))
        .optional()
        .meta({ description: `Path for a ${method.toUpperCase()} request.`, examples: [examples.path] }),
    ]),
  ) as Record<(typeof methods)[number], z.ZodOptional<ReturnType<typeof templateField>>>),
  call: z
    .string()
    .regex(/^[A-Za-z_]\w*$/, { error: "a function name consists of letters, digits and _" })
    .optional()
    .meta({
      description: "Function of `network.connector` to call, for protocols other than HTTP.",
      examples: ["get"],
    }),
  port: z
    .string()
    .optional()
    .meta({ description: "Name of a port in `ports`. Default: the first TCP port.", examples: ["http"] }),
  headers: z
    .record(z.string().min(1), templateField(language))
    .default({})
    .meta({ description: "Headers.", examples: [{ "X-Consistency": "strong" }] }),
  body: templateField(language)
    .optional()
    .meta({ description: "Body as plain text.", examples: [examples.text] }),
  json: z
    .unknown()
    .transform(withoutBigints)
    .optional()
    .meta({
      description: "JSON body; its strings can contain placeholders in braces. Numbers keep all their digits.",
      examples: [{ value: examples.text }],
      exactNumbers: true,
    }),
  form: z
    .record(z.string().min(1), templateField(language))
    .optional()
    .meta({ description: "Body as HTML form fields.", examples: [{ value: examples.text }] }),
});

const request = requestFields(requestLanguage, { path: "/kv/{key}", text: "{value}" });

/** Experiments in TypeScript write large integers as bigints, which JSON cannot hold. */
function withoutBigints(value: unknown): unknown {
  if (typeof value === "bigint") return bracedNumber(value);
  if (Array.isArray(value)) return value.map(withoutBigints);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, withoutBigints(inner)]));
}

type AnyRequest = z.output<z.ZodObject<typeof request>>;

/** Validates that a request has exactly one method, at most one body, and valid templates in its JSON body. */
export function checkRequest(written: AnyRequest, context: z.RefinementCtx, language = requestLanguage): void {
  const add = (message: string) => context.addIssue({ code: "custom", message });
  const named = requestKinds.filter((way) => written[way] !== undefined);
  if (named.length !== 1) add(`a request has one of ${methods.join(", ")} with a path, or call with a function`);
  const bodies = (["body", "json", "form"] as const).filter((kind) => written[kind] !== undefined);
  if (bodies.length > 1) add(`a request has one body, not ${bodies.join(" and ")}`);
  for (const [place, text] of findStrings(written.json)) {
    if (digitsInBraces(text) !== undefined) continue;
    const { error } = templateField(language).safeParse(text);
    for (const { message } of error?.issues ?? [])
      context.addIssue({ code: "custom", path: ["json", ...place], message });
  }
}

/** Returns all strings in a JSON value, with their paths. */
function findStrings(value: unknown, place: readonly (string | number)[] = []): [(string | number)[], string][] {
  if (typeof value === "string") return [[[...place], value]];
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    findStrings(inner, [...place, Array.isArray(value) ? Number(key) : key]),
  );
}

const ok = expressionField(responseLanguage, "bool")
  .optional()
  .meta({
    description:
      "Expression that is true for a successful response. Default: a status below 300 without a JSON-RPC or GraphQL error in the body.",
    examples: ["json.ok"],
  });

/** One operation of a custom network's workload. */
export const operationSchema = z
  .strictObject({
    ...request,
    to: z
      .string()
      .min(1)
      .optional()
      .meta({
        description: "Name of a group in `groups` whose pods receive the operation. Default: the members.",
        examples: ["rpc"],
      }),
    ok,
    resendAfter: z
      .union([z.literal("never"), durationSchema({ min: "10ms", max: "10m" })], {
        error: 'it is a duration from 10ms to 10m, such as 2s, or "never"',
      })
      .optional()
      .meta({
        description:
          "Time without a response after which the request is also sent to another member. With `never`, a request that may have taken effect is not sent to a second member. Default: 1s, but only while the operation normally takes less than 500ms.",
        examples: ["never", "3s"],
      }),
    transaction: expressionField(transactionLanguage, "string")
      .optional()
      .meta({
        description:
          "The operation submits a transaction; this expression, over the request or its response, is how it appears in `chain.block.transactions`. A transaction is sent once.",
        examples: ["(key + '=' + value).base64()", "json.result"],
      }),
    writes: z
      .literal(true)
      .optional()
      .meta({ description: "The operation sets {key} to {value}. It may be sent more than once; see `resendAfter`." }),
    deletes: z
      .literal(true)
      .optional()
      .meta({ description: "The operation deletes {key}. It may also be sent more than once." }),
    reads: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description: "The operation reads {key}; this expression extracts the value from the response.",
        examples: ["body", "json.value"],
      }),
    absent: expressionField(responseLanguage, "bool").optional().meta({
      description: "Expression that is true if the response means that the key has no value. Default: status 404.",
    }),
    mayBeStale: z
      .boolean()
      .optional()
      .meta({ description: "Allow stale reads: the operation does not guarantee the latest value." }),
  })
  .superRefine((written, context) => {
    checkRequest(written, context);
    const effects = (["writes", "deletes", "reads"] as const).filter((name) => written[name] !== undefined);
    const add = (message: string) => context.addIssue({ code: "custom", message });
    if (effects.length > 1) add(`an operation does one thing, not ${effects.join(" and ")}`);
    if (written.call !== undefined && typeof written.resendAfter === "number")
      add("resendAfter with a duration is for HTTP requests; a call is never resent");
    if (written.transaction !== undefined && typeof written.resendAfter === "number")
      add("a transaction is sent once, so it cannot have resendAfter with a duration");
    const needed =
      effects.length === 0 || written.call !== undefined ? [] : written.writes ? ["key", "value"] : ["key"];
    for (const name of needed.filter((one) => !usesVariable(written, one)))
      add(`a request that ${effects[0]} must contain {${name}}`);
    for (const name of ["absent", "mayBeStale"] as const) {
      if (written[name] && written.reads === undefined) add(`${name} is for operations that read`);
    }
  })
  .meta({
    description: "A request that users send, and its effect.",
    examples: [{ get: "/kv/{key}", reads: "body" }],
  });

/** Returns true if one of a request's templates uses the given variable. */
export const usesVariable = (request: AnyRequest, name: string): boolean =>
  new RegExp(`\\{[^}]*\\b${name}\\b`).test(JSON.stringify(request));

const noVariables = new ExpressionLanguage({});

/** The request that initializes a network before the load. */
export const prepareSchema = z
  .strictObject({ ...requestFields(noVariables, { path: "/topics/load", text: "3" }), ok })
  .superRefine((written, context) => checkRequest(written, context, noVariables));

/** The request that determines which member is the leader. */
export const roleSchema = z
  .strictObject({
    ...request,
    leader: z.string().meta({
      description:
        "Expression that is true if the responding member is the leader, or that returns the ID of the leader known to that member; the second form also needs `id`.",
      examples: ["json.isLeader", "json.leader"],
    }),
    id: expressionField(responseLanguage, "string")
      .optional()
      .meta({
        description: "The responding member's own ID: a string or an integer.",
        examples: ["json.header.member_id"],
      }),
  })
  .superRefine((written, context) => {
    checkRequest(written, context);
    const { error } = expressionField(responseLanguage, written.id === undefined ? "bool" : "string").safeParse(
      written.leader,
    );
    for (const { message } of error?.issues ?? []) context.addIssue({ code: "custom", path: ["leader"], message });
  });

/** An operation as drivers receive it, with `resendAfter` in milliseconds. */
export const plannedOperationSchema = z.object({
  ...operationSchema.shape,
  resendAfter: z.union([z.literal("never"), z.number()]).optional(),
});

export type Operation = z.output<typeof operationSchema>;
export type RoleRequest = z.output<typeof roleSchema>;
export type Request = AnyRequest;

/** Returns the HTTP method and the path of a request. */
export function methodOf(request: Request): {
  readonly method: "GET" | "PUT" | "POST" | "DELETE" | "PATCH";
  readonly path: string;
} {
  const method = methods.find((name) => request[name] !== undefined) ?? "get";
  return { method: method.toUpperCase() as "GET", path: request[method] ?? "/" };
}
