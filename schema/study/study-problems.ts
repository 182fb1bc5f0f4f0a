import { isScalar } from "yaml";
import type { Path } from "../advice/zod-issues.ts";
import { InputError } from "../errors.ts";
import { parseYaml } from "../files/parse-yaml.ts";
import { withSourceLocation } from "../files/source-positions.ts";
import type { YamlDocument } from "../files/yaml-documents.ts";
import type { Study } from "./study.ts";

const maxStudyRuns = 2_000;
export const defaultRepeat = 3;

/** The fields that a fault search sets itself, and the sections that contain them. */
const searchedFields =
  /^(faults|actions|objectives|observe|capture|recover|prepareFor|stopOnViolation|workload\.phases)\b|^workload$/;

export const studyError = (document: YamlDocument, path: Path, rule: string, fix: string): InputError =>
  new InputError([withSourceLocation({ segments: path, path: path.join("."), rule, fix }, document.locate)]);

/**
 * Validates the rules that involve several fields of a study.
 *
 * @throws InputError
 */
export function validateStudy(study: Study, name: string, document: YamlDocument): void {
  const { vary, find, repeat, break: faults, scenarios } = study;
  const paths = Object.keys(vary);
  if (paths.length === 0 && (find ?? faults ?? scenarios ?? repeat) === undefined) {
    const fix =
      "Write `vary:` with the values of a field, `repeat:` with a number of runs, `scenarios:`, `find:` or `faultSearch:`.";
    throw studyError(document, [], "nothing varies.", fix);
  }
  if (faults !== undefined && find !== undefined) {
    throw studyError(
      document,
      ["break"],
      "a study searches either for faults or for a limit.",
      "Remove one of the two.",
    );
  }
  if (scenarios !== undefined && (paths.length > 0 || (find ?? faults) !== undefined)) {
    const fix = "Put them into a study of their own.";
    throw studyError(document, ["scenarios"], "a study with scenarios cannot also vary fields or search.", fix);
  }
  const stray = (["skip", "scale"] as const).find((field) => scenarios === undefined && study[field] !== undefined);
  if (stray !== undefined) throw studyError(document, [stray], "it applies only to scenarios.", "Remove it.");
  const searched = faults && paths.find((path) => searchedFields.test(path));
  if (searched !== undefined) {
    throw studyError(document, ["vary", searched], `a fault search sets ${searched} itself.`, "Vary another field.");
  }
  if (!/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/.test(name)) {
    const rule = `"${name}" is not a valid name: use 1 to 40 lower-case letters, digits and dashes, starting with a letter.`;
    throw studyError(document, ["name"], rule, "Set `name:` to a valid name.");
  }
  const fixed = [...paths, find?.most].find((path) => path === "name" || path === "schema");
  if (fixed !== undefined) {
    throw studyError(document, ["vary"], `all runs of a study share their ${fixed}.`, "Vary another field.");
  }
  if (find !== undefined && paths.includes(find.most)) {
    throw studyError(document, ["find", "most"], `${find.most} is already in \`vary\`.`, "Remove it from `vary`.");
  }
  const twice = paths.find((path) => new Set(vary[path]?.map(toYamlValue)).size !== vary[path]?.length);
  if (twice !== undefined) {
    throw studyError(
      document,
      ["vary", twice],
      "a value is listed twice.",
      "List it once; `repeat` sets the number of runs.",
    );
  }
  const runs = Object.values(vary).reduce((count, { length }) => count * length, find?.runs ?? repeat ?? defaultRepeat);
  if (faults === undefined && runs > maxStudyRuns) {
    throw studyError(
      document,
      ["vary"],
      `this results in ${runs} runs.`,
      `A study can have at most ${maxStudyRuns} runs: remove some values.`,
    );
  }
}

/** Formats a value as a YAML string that parses back to the same value. */
export function toYamlValue(value: unknown): string {
  if (typeof value !== "string") return JSON.stringify(value);
  const { trees, errors } = parseYaml(value);
  const read = trees[0]?.contents;
  return errors.length === 0 && isScalar(read) && read.value === value ? value : JSON.stringify(value);
}
