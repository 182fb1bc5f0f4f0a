import type { z } from "zod";
import type { Problem } from "../errors.ts";
import { type JsonSchema, schemaKeysAt } from "../json-schema.ts";
import { fieldAdvice } from "./field-advice.ts";
import { toProblem } from "./format-fix.ts";

export type Path = readonly PropertyKey[];

type Issue = z.core.$ZodIssue;
/** A problem with its path as segments, since keys may contain dots. */
export type ProblemWithSegments = Problem & { readonly segments: Path };

/**
 * The zod options for parsing user input. They keep the input and drop zod's messages, so that {@link zodErrorToProblems} can
 * write its own.
 */
export const parseOptions = { reportInput: true, error: () => "" } as const;

/**
 * Converts the issues from a parse with {@link parseOptions} to problems.
 *
 * @param jsonSchema Describes the valid values at each path. See `writtenJsonSchema`.
 * @param written The parsed value. It selects the alternatives of the schema that the advice refers to.
 */
export function zodErrorToProblems(error: z.ZodError, jsonSchema: JsonSchema, written: unknown): ProblemWithSegments[] {
  const issues = error.issues.flatMap(flattenIssue);
  const problems = issues.slice(0, maxProblems).map((issue) => issueToProblem(issue, jsonSchema, written));
  const texts = problems.map(({ path, rule }) => `${path}: ${rule}`);
  const distinct = problems.filter((_, index) => texts.indexOf(texts[index] ?? "") === index);
  const omitted = { segments: [], path: "", rule: `${issues.length - maxProblems} more problems are not shown.` };
  return issues.length > maxProblems ? [...distinct, omitted] : distinct;
}

const maxProblems = 50;

/**
 * Returns the issues to show to the user. For a union, these are the issues of the alternative that the user clearly
 * intended.
 */
function flattenIssue(issue: Issue): Issue[] {
  if (issue.code !== "invalid_union" || issue.errors.length === 0) {
    return [issue];
  }
  const isWithin = (error: Issue) => error.code !== "unrecognized_keys" && error.path.length > 0;
  const isOfContent = (error: Issue) => error.code === "custom" && error.params !== undefined;
  const only =
    findUnique(issue.errors, (errors) => errors.every(isWithin)) ??
    findUnique(issue.errors, (errors) => errors.every(isOfContent));
  if (only === undefined) return [issue];
  return only.map((error) => ({ ...error, path: [...issue.path, ...error.path] })).flatMap(flattenIssue);
}

function findUnique<Item>(items: readonly Item[], fits: (item: Item) => boolean): Item | undefined {
  const [only, second] = items.filter(fits);
  return second === undefined ? only : undefined;
}

function issueToProblem(issue: Issue, jsonSchema: JsonSchema, written: unknown): ProblemWithSegments {
  if (issue.code === "unrecognized_keys") {
    const key = issue.keys[0] ?? "";
    const segments = [...issue.path, key];
    const path = pathText(segments);
    const known = schemaKeysAt(jsonSchema, issue.path, written).filter((name) => !issue.keys.includes(name));
    const mapping = issue.input ?? {};
    const unknown = issue.keys.map((name) => `"${name}"`).join(", ");
    const isOfOtherKind = typeof mapping.kind === "string" && schemaKeysAt(jsonSchema, issue.path).includes(key);
    const rule = `unknown ${issue.keys.length > 1 ? "keys" : "key"} ${unknown}${isOfOtherKind ? ` with kind: ${mapping.kind}` : ""}.`;
    const others = known.some((name) => !(name in mapping)) ? [`write one of ${known.join(", ")}`] : [];
    return { segments, ...toProblem({ path, rule, fix: [...others, { [path]: null }] }) };
  }
  const path = pathText(issue.path);
  if (issue.code === "invalid_key") {
    const message = issue.issues[0]?.message ?? issue.message; // The path already ends with the key.
    return { segments: issue.path, path, rule: `${message}.` };
  }
  return { segments: issue.path, ...toProblem({ path, ...fieldAdvice(issue, jsonSchema, path, written) }) };
}

/** Formats a path, for example as `workload.faults[0].at`. */
export function pathText(path: Path): string {
  return path
    .map((segment, index) =>
      typeof segment === "number" ? `[${segment}]` : `${index === 0 ? "" : "."}${String(segment)}`,
    )
    .join("");
}

/** Splits a path that {@link pathText} has formatted into its segments. */
export function parsePath(path: string): Path {
  return path === ""
    ? []
    : path
        .split(/[.[\]]+/)
        .filter((part) => part !== "")
        .map((part) => (/^\d+$/.test(part) ? Number(part) : part));
}
