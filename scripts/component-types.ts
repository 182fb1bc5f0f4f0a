/** Derives the Pulumi package schema and the component reference from the types of the components. */

import { readFileSync } from "node:fs";
import ts from "typescript";

interface Member {
  readonly name: string;
  readonly description: string;
  readonly isOptional: boolean;
  readonly isPlain: boolean;
  readonly text: string;
}

const entry = "library/components.ts";
const components = {
  Network: "NetworkInputs",
  Run: "RunInputs",
  ReportCard: "ReportCardInputs",
  Simulation: "SimulationArgs",
};

function readComponents() {
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile("tsconfig.json", ts.sys.readFile).config,
    ts.sys,
    ".",
  );
  const program = ts.createProgram([entry], { ...options, incremental: false });
  const checker = program.getTypeChecker();
  const module = checker.getSymbolAtLocation(program.getSourceFile(entry) as ts.SourceFile) as ts.Symbol;
  const exported = (name: string) =>
    checker.getAliasedSymbol(checker.tryGetMemberInModuleExports(name, module) as ts.Symbol);
  const describe = (symbol: ts.Symbol): string => {
    const defaults = symbol
      .getJsDocTags()
      .filter(({ name }) => name === "default")
      .map(({ text }) => ` Default: ${ts.displayPartsToString(text)}.`);
    return `${ts.displayPartsToString(symbol.getDocumentationComment(checker))}${defaults}`.replaceAll(/\s+/g, " ");
  };
  const valueTypeOf = (output: ts.Node): string => {
    const get = checker.getTypeOfSymbol(checker.getTypeAtLocation(output).getProperty("get") as ts.Symbol);
    return get
      .getCallSignatures()
      .map((one) => checker.typeToString(one.getReturnType()))
      .join()
      .replace(/\{.*\}/, "object");
  };
  const membersOf = (name: string): Member[] =>
    checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(exported(name))).flatMap((symbol) => {
      const [node] = symbol.declarations ?? []; // A member that `Pick` selects has no `valueDeclaration`.
      const isProperty =
        node !== undefined &&
        (ts.isPropertySignature(node) || ts.isPropertyDeclaration(node) || ts.isGetAccessor(node));
      if (!isProperty || symbol.name.includes("#") || node.getSourceFile().fileName.includes("node_modules")) return [];
      const written = node.type?.getText() ?? `Output<${valueTypeOf(node)}>`;
      const text = written.replaceAll(/pulumi\.|readonly | \| undefined/g, "").replaceAll(/\s+/g, " ");
      const isPlain = !/^(In|Out)put</.test(text);
      return {
        name: symbol.name,
        description: describe(symbol),
        isOptional: node.questionToken !== undefined,
        isPlain,
        text,
      };
    });
  return Object.entries(components).map(([name, args]) => ({
    name,
    description: describe(exported(name)),
    inputs: membersOf(args),
    outputs: membersOf(name),
  }));
}

/** The parts of an experiment stay untyped, because the component validates them. */
function schemaTypeOf(text: string, numberType = "integer"): object {
  const [, wrapped] = /^(?:Input|Output|Readonly)<(.*)>$/.exec(text) ?? [];
  const [, values] = /^Record<string, (.*)>$/.exec(text) ?? [];
  if (wrapped !== undefined) return schemaTypeOf(wrapped, numberType);
  // Single numbers are counts, but the values of a map are metrics.
  if (values !== undefined) return { type: "object", additionalProperties: schemaTypeOf(values, "number") };
  // A union, such as one path or a list of paths, stays untyped, because not every language can express it.
  if (text.endsWith("[]") && !text.includes(" | ")) return { type: "array", items: schemaTypeOf(text.slice(0, -2)) };
  if (/^(string$|DriftPolicy$|")/.test(text)) return { type: "string" };
  if (text === "number" || text === "boolean") return { type: text === "number" ? numberType : text };
  return { $ref: text === "Network" ? "#/resources/orrery:index:Network" : "pulumi.json#/Any" };
}

export function componentFiles(): [path: string, text: string][] {
  const all = readComponents();
  const properties = (members: readonly Member[], areInputs: boolean) =>
    Object.fromEntries(
      members.map(({ name, description, text, isPlain }) => [
        name,
        { ...schemaTypeOf(text), description, ...(areInputs && isPlain && { plain: true }) },
      ]),
    );
  const resources = all
    .filter(({ name }) => name !== "Simulation")
    .map(({ name, description, inputs, outputs }) => [
      `orrery:index:${name}`,
      {
        isComponent: true,
        description,
        inputProperties: properties(inputs, true),
        requiredInputs: inputs.flatMap((one) => (one.isOptional ? [] : one.name)),
        properties: properties(outputs, false),
      },
    ]);
  const { version, license } = JSON.parse(readFileSync("package.json", "utf8"));
  const schema = { name: "orrery", version, license, resources: Object.fromEntries(resources) };
  const table = (heading: string, members: readonly Member[]) => [
    `\n| ${heading} | Type | Meaning |\n| --- | --- | --- |`,
    ...members.map(
      ({ name, isOptional, text, description }) =>
        `| \`${name}${isOptional ? "?" : ""}\` | \`${text.replaceAll("|", "\\|")}\` | ${description} |`,
    ),
  ];
  const page = [
    "<!-- Generated by `npm run generate` from the types in library/pulumi. Do not edit. -->\n# Pulumi components\n",
    "Import these from `orrery/components`. [Pulumi programs](../guides/pulumi.md) explains how they behave.",
    ...all.flatMap(({ name, description, inputs, outputs }) => [
      `\n## ${name}\n\n${description}`,
      ...table("Argument", inputs),
      ...table("Output", outputs),
    ]),
  ];
  return [
    ["library/pulumi/schema.json", `${JSON.stringify(schema, null, 2)}\n`],
    ["docs/reference/components.md", `${page.join("\n")}\n`],
  ];
}
