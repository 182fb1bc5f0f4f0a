import { createRequire } from "node:module";
import type * as Grammar from "@prometheus-io/lezer-promql";
import { z } from "zod";

/** Descriptions of the expression types that have no instant value, by grammar node name. */
const nonInstantTypes: Readonly<Record<string, string>> = {
  MatrixSelector: "a range of samples",
  SubqueryExpr: "a range of samples",
  StringLiteral: "a text",
};

function parse(expression: string) {
  // The parser is loaded lazily, because few experiments use PromQL.
  const { parser } = createRequire(import.meta.url)("@prometheus-io/lezer-promql") as typeof Grammar;
  // The grammar is that of Prometheus 3, which has no holt_winters. A function name of the same length keeps all positions.
  return parser.parse(expression.replaceAll(/\bholt_winters(?=\s*\()/g, "day_of_month"));
}

/** Returns the syntax error of an expression, if any. The server checks types and function names before the load starts. */
function findPromqlError(expression: string): string | undefined {
  const tree = parse(expression);
  let wrongAt: number | undefined;
  tree.iterate({
    enter: ({ type, from }) => {
      if (type.isError) wrongAt ??= from;
    },
  });
  if (wrongAt !== undefined) {
    const rest = expression.slice(wrongAt).trim();
    return rest === "" ? "it ends unexpectedly" : `syntax error at "${rest.slice(0, 40)}"`;
  }
  let outermost = tree.topNode.firstChild;
  while (outermost?.name === "ParenExpr") outermost = outermost.firstChild;
  const kind = nonInstantTypes[outermost?.name ?? ""];
  return kind && `it is ${kind}, which has no single value: wrap it in a function, such as rate(...)`;
}

/** A PromQL expression. */
export const promqlSchema = z
  .string()
  .max(2_000)
  .superRefine((text, context) => {
    const problem = findPromqlError(text);
    if (problem !== undefined)
      context.addIssue({ code: "custom", message: `not a valid PromQL expression: ${problem}` });
  });

/** A series selector in an expression, such as `requests_total{code="500"}`. */
export interface Selector {
  readonly text: string;
  /** The metric name; undefined if only label matchers select the series. */
  readonly name: string | undefined;
  /** The matchers that choose scrape targets, such as `pod="kv-0"`. */
  readonly targetMatchers: readonly string[];
}

/** The properties of an expression that decide how its missing and late values are treated. */
export interface ExpressionTraits {
  readonly selectors: readonly Selector[];
  /** True if the expression computes over a time range, as `rate` does. */
  readonly hasRange: boolean;
  /** True if the expression drops series on purpose, as `x > 0` does, so an empty result is normal. */
  readonly filters: boolean;
  /** True if the expression defines what an absent metric means, as `x or vector(0)` does. */
  readonly handlesAbsence: boolean;
  /**
   * True if the expression only sums counters or their rates. More events raise its value, and stopping the load
   * cannot.
   */
  readonly countsEvents: boolean;
  /** The functions and syntax in the expression that Prometheus 2.42 does not support. */
  readonly newerSyntax: readonly string[];
}

// These patterns match node names of the grammar.
const filteringNodes = /^(Eql|Neq|Gtr|Gte|Lss|Lte|And|Unless)$/;
const absenceNodes = /^(Or|Unless|Count|Absent|AbsentOverTime|PresentOverTime)$/;
const countingNodes = /^(Sum|Max|Avg|Rate|Irate|Increase|MaxOverTime|Vector|Add|Or)$/;
const newerSyntaxNodes =
  /^(Limit(K|Ratio)|Histogram(Avg|Std.*|Quantiles)|(Mad|First|TsOf.*)OverTime|SortByLabel.*|DoubleExp.*|Info|Start(Fn|Timestamp)|EndFn|Range|Step|Anchored|Smoothed|FillModifier|Trim.*|QuotedLabelName)$/;

export function analyzePromql(expression: string): ExpressionTraits {
  const textOf = ({ from, to }: { from: number; to: number }) => expression.slice(from, to);
  const selectors = new Map<string, Selector>();
  const operations: string[] = [];
  const newerSyntax = new Set<string>();
  let hasRange = false;
  parse(expression).iterate({
    enter: ({ node, name }) => {
      if (newerSyntaxNodes.test(name)) newerSyntax.add(textOf(node));
      if (name === "MatrixSelector" || name === "SubqueryExpr") hasRange = true;
      if (name === "FunctionIdentifier" || name === "AggregateOp") operations.push(node.firstChild?.name ?? name);
      if (name === "UnaryExpr") operations.push(name);
      if (name === "BinaryExpr") {
        operations.push(node.getChild("BoolModifier")?.name ?? node.firstChild?.nextSibling?.name ?? name);
      }
      if (name !== "VectorSelector") return;
      const identifier = node.getChild("Identifier");
      const matchers = node.getChild("LabelMatchers")?.getChildren("UnquotedLabelMatcher").map(textOf) ?? [];
      selectors.set(textOf(node), {
        text: textOf(node),
        name: identifier === null ? undefined : textOf(identifier),
        targetMatchers: matchers.filter((matcher) => /^(pod|job|instance)\b/.test(matcher)),
      });
    },
  });
  const all = [...selectors.values()];
  return {
    selectors: all,
    hasRange,
    filters: operations.some((name) => filteringNodes.test(name)),
    handlesAbsence: operations.some((name) => absenceNodes.test(name)),
    countsEvents:
      all.length > 0 &&
      all.every(({ name }) => name?.endsWith("_total")) &&
      operations.every((name) => countingNodes.test(name)),
    newerSyntax: [...newerSyntax],
  };
}
