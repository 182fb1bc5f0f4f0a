import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { isStudy } from "../schema/study/study.ts";
import { sourceRoot } from "../toolchain/source-root.ts";

export const examplePath = (file: string): string => join(sourceRoot, "examples", file);

const readExample = (file: string): string => readFileSync(examplePath(file), "utf8");

/** The names of the example experiments and studies. Each built-in system has an example of the same name. */
export const exampleNames = readdirSync(join(sourceRoot, "examples"))
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => file.replace(/\.yaml$/, ""))
  .sort();

/** Returns the names of the examples under their headings, chains first. */
export function exampleGroups(): [heading: string, names: string[]][] {
  const headingOf = (name: string): string => {
    const text = readExample(`${name}.yaml`);
    if (isStudy(text)) return "Studies";
    if (name.startsWith("connector-")) return "Connectors";
    return /^ {2}chain\b/m.test(text) ? "Chains" : "Built-in systems and other networks";
  };
  const groups = Object.groupBy(exampleNames, headingOf);
  return ["Chains", "Connectors", "Studies", "Built-in systems and other networks"].map((heading) => [
    heading,
    groups[heading] ?? [],
  ]);
}

export interface ExampleCopy {
  /** The contents of the files to write, by path. */
  readonly files: Map<string, string>;
  /** The files of the user that take the place of the example's own. */
  readonly reused: readonly string[];
}

/** Returns the files that an example needs in the working directory. A study runs the user's experiment, if it exists. */
export function exampleCopy(file: string): ExampleCopy {
  const text = readExample(file);
  if (!isStudy(text)) return experimentCopy(file);
  const study = [resolve(file), text] as const;
  const [, experiment = ""] = /^experiment: (\S+)/m.exec(text) ?? [];
  if (existsSync(experiment)) return { files: new Map([study]), reused: [experiment] };
  const { files, reused } = experimentCopy(experiment);
  return { files: new Map([study, ...files]), reused };
}

/** Returns the files of a connector's folder, without what a build in a checkout has left there. */
const sourceFilesIn = (folder: string): string[] =>
  readdirSync(examplePath(folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.isFile()) return [path];
    return entry.name === "src" ? sourceFilesIn(path) : [];
  });

/** Variants of an example share included files, so an included file that already exists is kept. */
function experimentCopy(experiment: string): ExampleCopy {
  const named = (pattern: RegExp) => [...readExample(experiment).matchAll(pattern)].map(([, path = ""]) => path);
  const ofPrograms = [...new Set(named(/\.\/(connectors\/[\w-]+)/g))].flatMap(sourceFilesIn);
  const included = [...named(/!file ([\w./-]+)/g), ...ofPrograms];
  const missing = included.filter((file) => !existsSync(file));
  const reused = included.filter((file) => existsSync(file) && readFileSync(file, "utf8") !== readExample(file));
  const files = new Map([
    [resolve(experiment), withSchemaPath(readExample(experiment))],
    ...missing.map((file) => [resolve(file), readExample(file)] as const),
  ]);
  return { files, reused };
}

/** Returns an experiment with a relative path to the JSON Schema, which editors use for completion and validation. */
export function withSchemaPath(experiment: string): string {
  const schema = relative(process.cwd(), join(sourceRoot, "schema/experiment.schema.json"));
  const text = experiment.replace(/^# yaml-language-server:.*\n/, "");
  return `# yaml-language-server: $schema=${schema.startsWith(".") ? schema : `./${schema}`}\n${text}`;
}

/** The experiment for which the Pulumi template is written. */
export interface ProgramSubject {
  /** The paths from the working directory: one experiment file, or Keramik's files. */
  readonly files: readonly string[];
  readonly name: string | undefined;
  /** The arguments of `Network` that the experiment's system does not support. */
  readonly unsupported?: readonly string[];
}

/**
 * Returns the program and the stack files of the Pulumi template. The project and the network get the experiment's
 * name, so that two projects share neither stacks nor a namespace.
 */
export function pulumiProject({ files, name: own = "testnet", unsupported = [] }: ProgramSubject): Map<string, string> {
  const names = readdirSync(examplePath("pulumi")).filter((name) => name.startsWith("Pulumi."));
  const quoted = files.map((file) => JSON.stringify(file)).join(", ");
  const argument = files.length === 1 ? quoted : `[${quoted}]`;
  const adapt = (name: string) =>
    readExample(`pulumi/${name}`)
      .replaceAll(/^ +(\w+): config\.get.*\n/gm, (line, setting) => (unsupported.includes(setting) ? "" : line))
      .replaceAll("testnet", own)
      .replaceAll(/("?)\b[a-z]+\.yaml\b\1/g, (_, quote) => (quote === "" ? files.join(" ") : argument))
      .replace(/^template:.*/ms, "");
  return new Map([...names, "index.mts"].map((name) => [resolve(name), adapt(name)]));
}

export const pulumiDependencies = (): Record<string, string> =>
  JSON.parse(readExample("pulumi/package.json")).dependencies;
