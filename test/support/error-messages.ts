import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import ts from "typescript";

/** An error message in the source of schema/, with its location and a pattern that matches it. */
export interface SourceMessage {
  readonly location: string;
  readonly pattern: RegExp;
}

/** Returns every error message in a source folder: a problem's `rule` field, or zod's `error` or `message` option. */
export function errorMessagesIn(folder: string): SourceMessage[] {
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((file) => file.endsWith(".ts"));
  return files.flatMap((file) => messagesIn(join(folder, file)));
}

function messagesIn(file: string): SourceMessage[] {
  const source = ts.createSourceFile(file, readFileSync(file, "utf8"), ts.ScriptTarget.Latest, true);
  const found: SourceMessage[] = [];
  const visit = (node: ts.Node): void => {
    const messageNode =
      ts.isPropertyAssignment(node) && ["rule", "error", "message"].includes(node.name.getText())
        ? node.initializer
        : ts.isShorthandPropertyAssignment(node) && ["rule", "message"].includes(node.name.text)
          ? node.name
          : undefined;
    if (messageNode !== undefined) {
      const line = source.getLineAndCharacterOfPosition(node.getStart()).line + 1;
      const patterns = patternsOf(messageNode, source).filter((pattern) => /[a-z]{3}/.test(pattern));
      found.push(...patterns.map((pattern) => ({ location: `${file}:${line}`, pattern: new RegExp(pattern) })));
    }
    if (!ts.isPropertyAssignment(node) || !node.name.getText().includes("x-kubernetes")) ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}

const escaped = (text: string): string => text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");

/** Returns regex patterns for the strings that an expression can produce from the string literals in its file. */
function patternsOf(node: ts.Node, source: ts.SourceFile): string[] {
  if (ts.isStringLiteralLike(node)) return [escaped(node.text)];
  if (ts.isTemplateExpression(node)) {
    return [[node.head.text, ...node.templateSpans.map(({ literal }) => literal.text)].map(escaped).join("[^]*")];
  }
  if (ts.isConditionalExpression(node))
    return [node.whenTrue, node.whenFalse].flatMap((branch) => patternsOf(branch, source));
  if (ts.isParenthesizedExpression(node)) return patternsOf(node.expression, source);
  if (ts.isArrowFunction(node)) return ts.isBlock(node.body) ? [] : patternsOf(node.body, source);
  if (ts.isCallExpression(node)) return patternsOf(node.expression, source);
  if (!ts.isIdentifier(node)) return [];
  const declared: string[] = [];
  const search = (candidate: ts.Node): void => {
    if (ts.isVariableDeclaration(candidate) && candidate.name.getText() === node.text && candidate.initializer) {
      declared.push(...patternsOf(candidate.initializer, source));
    }
    if (ts.isFunctionDeclaration(candidate) && candidate.name?.text === node.text) {
      candidate.body?.forEachChild((statement) => {
        if (ts.isReturnStatement(statement) && statement.expression) {
          declared.push(...patternsOf(statement.expression, source));
        }
      });
    }
    ts.forEachChild(candidate, search);
  };
  search(source);
  return declared;
}
