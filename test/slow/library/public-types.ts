import ts from "typescript";

const format =
  ts.TypeFormatFlags.NoTruncation |
  ts.TypeFormatFlags.InTypeAlias |
  ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope;

/** Longer lines are truncated. Such long types describe experiments, summaries and other files with their own tests. */
const maxLineLength = 340;

/**
 * Lists each module's name followed by its exports, one per line, as `name: type`. For this project's classes and
 * interfaces, the list also has one line per member, as `Name.member: type`.
 */
export function publicTypes(files: readonly string[]): string[] {
  const { config } = ts.readConfigFile("tsconfig.json", ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent(config, ts.sys, ".");
  const program = ts.createProgram([...files], { ...options, incremental: false });
  return files.flatMap((file) => [`# ${file}`, ...typesOf(file, program)]);
}

const isProtected = ({ valueDeclaration }: ts.Symbol): boolean =>
  valueDeclaration !== undefined && (ts.getCombinedModifierFlags(valueDeclaration) & ts.ModifierFlags.Protected) !== 0;

function typesOf(file: string, program: ts.Program): string[] {
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(file);
  const module = source && checker.getSymbolAtLocation(source);
  if (source === undefined || module === undefined) throw new Error(`${file} is not a module`);

  const textOf = (symbol: ts.Symbol): string =>
    checker.typeToString(checker.getTypeOfSymbolAtLocation(symbol, source), source, format).replaceAll(/\s+/g, " ");
  const isDeclaredInProject = (symbol: ts.Symbol): boolean =>
    symbol.declarations?.every((declaration) => !declaration.getSourceFile().fileName.includes("node_modules")) ===
    true;
  const membersOf = (symbol: ts.Symbol): string[] =>
    checker
      .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
      .filter((member) => isDeclaredInProject(member) && !member.name.includes("#") && !isProtected(member))
      .map((member) => {
        const optional = member.flags & ts.SymbolFlags.Optional ? "?" : "";
        return `${symbol.name}.${member.name}${optional}: ${textOf(member)}`;
      });

  const lines = checker.getExportsOfModule(module).flatMap((exported) => {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const lines: string[] = [];
    if (symbol.flags & ts.SymbolFlags.TypeAlias) {
      lines.push(
        `type ${exported.name} = ${checker.typeToString(checker.getDeclaredTypeOfSymbol(symbol), source, format)}`,
      );
    }
    if (symbol.flags & ts.SymbolFlags.Class) {
      const [signature] = checker.getTypeOfSymbolAtLocation(symbol, source).getConstructSignatures();
      if (signature !== undefined)
        lines.push(`new ${exported.name}${checker.signatureToString(signature, source, format)}`);
    } else if (symbol.flags & ts.SymbolFlags.Value) {
      lines.push(`${exported.name}: ${textOf(symbol)}`);
    }
    return symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface) ? [...lines, ...membersOf(symbol)] : lines;
  });
  return lines.map((line) => (line.length > maxLineLength ? `${line.slice(0, line.search(/[:=] /) + 1)} …` : line));
}
