/**
 * Three fields of a study have two names. The manual uses the plain ones. The schema uses those of the first releases,
 * which are part of stored digests and records.
 */
import { isMap, isScalar } from "yaml";
import { InputError, type Problem } from "../errors.ts";
import type { YamlDocument } from "../files/yaml-documents.ts";

/** A section precedes its fields. */
const aliases = [
  { section: [], plain: "faultSearch", former: "break" },
  { section: ["break"], plain: "maxConcurrent", former: "atOnce" },
  { section: ["find"], plain: "maximize", former: "most" },
] as const;

type Alias = (typeof aliases)[number];

/**
 * Replaces the plain names in a study with the former ones.
 *
 * @returns a function that gives a problem the plain names, except where the file has a former one
 * @throws InputError if a field is written under both names
 */
export function useFormerNames(document: YamlDocument): (problem: Problem) => Problem {
  const shownPlain: Alias[] = [];
  for (const alias of aliases) {
    const { section, plain, former } = alias;
    const mapping = document.tree.getIn(section, true);
    const hasFormer = isMap(mapping) && mapping.has(former);
    if (!hasFormer) shownPlain.unshift(alias);
    const key = isMap(mapping) ? mapping.items.find((item) => String(item.key) === plain)?.key : undefined;
    if (!isScalar(key)) continue;
    if (hasFormer) {
      const at = document.locate([...section, former]) ?? document.file;
      throw new InputError([{ at, path: former, rule: `it is another name of ${plain}.`, fix: "Remove one of them." }]);
    }
    key.value = former;
  }
  return (problem) => shownPlain.reduce(withPlainName, problem);
}

function withPlainName(problem: Problem, { section, plain, former }: Alias): Problem {
  const prefix = new RegExp(`^${[...section, former].join("\\.")}\\b`);
  // Two of the former names are also ordinary words, so they are replaced only in a path, a list, a mapping or code.
  const asField = new RegExp(
    `(?<=\\w\\.|one of |Write |, |[{\`])${former}(?=[,:\`]|\\.?$)|\\b${former}(?=\\.\\w)`,
    "g",
  );
  return {
    ...problem,
    path: problem.path.replace(prefix, [...section, plain].join(".")),
    rule: problem.rule.replace(asField, plain),
    ...(problem.fix !== undefined && { fix: problem.fix.replace(asField, plain) }),
  };
}
