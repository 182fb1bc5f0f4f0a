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

/**
 * Replaces the plain names in a study with the former ones.
 *
 * @returns a function that gives the path of a problem the names that the file has
 * @throws InputError if a field is written under both names
 */
export function useFormerNames(document: YamlDocument): (problem: Problem) => Problem {
  const renamed: (typeof aliases)[number][] = [];
  for (const alias of aliases) {
    const { section, plain, former } = alias;
    const mapping = document.tree.getIn(section, true);
    const key = isMap(mapping) ? mapping.items.find((item) => String(item.key) === plain)?.key : undefined;
    if (!isMap(mapping) || !isScalar(key)) continue;
    if (mapping.has(former)) {
      const at = document.locate([...section, former]) ?? document.file;
      throw new InputError([{ at, path: former, rule: `it is another name of ${plain}.`, fix: "Remove one of them." }]);
    }
    key.value = former;
    renamed.unshift(alias);
  }
  return (problem) => ({
    ...problem,
    path: renamed.reduce((path, { section, plain, former }) => {
      const prefix = new RegExp(`^${[...section, former].join("\\.")}\\b`);
      return path.replace(prefix, [...section, plain].join("."));
    }, problem.path),
  });
}
