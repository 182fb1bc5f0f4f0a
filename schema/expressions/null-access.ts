/** Explains an expression that reads a field of null, which CEL reports like a missing field. */
import { type ASTNode, EvaluationError } from "@marcbachmann/cel-js";

/** Evaluates a part of the failed expression with the same variables. It throws if that part fails too. */
type Evaluate = (text: string) => unknown;

const textOf = ({ input, range }: ASTNode): string => input.slice(range.start, range.end);

/** Returns a message that names the null value, or undefined if the error has another cause. */
export function nullAccessText(error: unknown, root: ASTNode, evaluate: Evaluate): string | undefined {
  if (!(error instanceof EvaluationError) || error.code !== "no_such_key" || error.node?.op !== ".") return undefined;
  const [target, field] = error.node.args;
  const { base, path } = splitPath(target);
  const list = base.op === "id" ? listOfVariable(base.args, error.node, root) : undefined;
  try {
    if (list === undefined)
      return evaluate(textOf(target)) === null ? `${textOf(target)} is null, so it has no ${field}` : undefined;
    const elements = evaluate(textOf(list));
    if (!Array.isArray(elements)) return undefined;
    const targets = elements.map((element) => path.reduce((value, key) => Object(value)[key], element));
    // If another element lacks the field, the expression may already skip the null ones.
    if (!targets.includes(null) || targets.some((value) => value != null && !(field in Object(value))))
      return undefined;
    const place = [`${textOf(list)}[${targets.indexOf(null)}]`, ...path].join(".");
    return `${place} is null; skip such elements with .filter(${textOf(base)}, ${textOf(target)} != null)`;
  } catch {
    // The part depends on the variable of an outer macro, so the original error stands.
    return undefined;
  }
}

/** Splits `a.b.c` into the node of `a` and the field names. */
function splitPath(node: ASTNode): { readonly base: ASTNode; readonly path: readonly string[] } {
  if (node.op !== ".") return { base: node, path: [] };
  const { base, path } = splitPath(node.args[0]);
  return { base, path: [...path, node.args[1]] };
}

const isNode = (value: unknown): value is ASTNode => typeof value === "object" && value !== null && "op" in value;

const childrenOf = (node: ASTNode): ASTNode[] => [node.args as unknown].flat(3).filter(isNode);

const contains = (outer: ASTNode, inner: ASTNode): boolean =>
  outer.range.start <= inner.range.start && inner.range.end <= outer.range.end;

/** Returns the list of the innermost macro, such as `list.map(name, ...)`, that declares a variable for a use of it. */
function listOfVariable(name: string, use: ASTNode, node: ASTNode): ASTNode | undefined {
  const child = childrenOf(node).find((one) => contains(one, use));
  const inner = child && listOfVariable(name, use, child);
  if (inner !== undefined || node.op !== "rcall") return inner;
  const [, receiver, [variable, body]] = node.args;
  const declares = variable?.op === "id" && variable.args === name && body !== undefined;
  return declares && child !== receiver ? receiver : undefined;
}
