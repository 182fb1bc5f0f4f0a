import { expect, test } from "vitest";
import { sampleOf } from "../../../../schema/advice/field-advice.ts";
import { type ProblemWithSegments, parseOptions, zodErrorToProblems } from "../../../../schema/advice/zod-issues.ts";
import { experimentSchema } from "../../../../schema/experiment.ts";
import { isNode, type JsonSchema, writtenJsonSchema } from "../../../../schema/json-schema.ts";
import { systemNames } from "../../../../schema/systems/index.ts";
import { applySuggestedFixes, type ExperimentInput, setAtPath } from "../../../support/apply-fixes.ts";
import { experiments } from "../../../support/mistakes.ts";

/** A field, and an experiment in which it may stand. */
interface Field {
  readonly path: string;
  readonly written: ExperimentInput;
}

/** Every field of a schema, over all alternatives; entries of lists and records among them. */
function* fieldsOf(node: JsonSchema, path: string, written: ExperimentInput): Generator<Field> {
  if (path !== "") yield { path, written };
  const alternatives = [node.anyOf, node.oneOf].flatMap((list) => (Array.isArray(list) ? list : [])).filter(isNode);
  for (const alternative of alternatives) {
    yield* fieldsOf(alternative, path, setAtPath(written, path, sampleOf(alternative)));
  }
  const names = isNode(node.propertyNames) && Array.isArray(node.propertyNames.enum) ? node.propertyNames.enum : [];
  const entries = isNode(node.additionalProperties) ? names.map((name) => [name, node.additionalProperties]) : [];
  for (const [name, field] of [...Object.entries(isNode(node.properties) ? node.properties : {}), ...entries]) {
    const place = path === "" ? name : `${path}.${name}`;
    if (isNode(field)) yield* fieldsOf(field, place, setAtPath(written, place, sampleOf(field)));
  }
  if (isNode(node.items)) yield* fieldsOf(node.items, `${path}[0]`, setAtPath(written, path, [sampleOf(node.items)]));
}

const wrong = [null, "", "no such thing", `\${N}`, "$N", "yes", 7, -1, 2.5, 1e300, true, [], ["a"], {}, { a: 1 }];

test.each(systemNames())(
  "every field of %s that has a wrong value is told what was found and what to write",
  (system) => {
    const schema = experimentSchema(system);
    const json = writtenJsonSchema(schema);
    const complaints = (written: ExperimentInput): ProblemWithSegments[] => {
      const { error } = schema.safeParse(written, parseOptions);
      return error === undefined ? [] : zodErrorToProblems(error, json, written);
    };
    const unhelpful = new Set<string>();
    for (const { path, written } of fieldsOf(json, "", experiments[system])) {
      for (const value of path === "network.system" ? [] : wrong) {
        const mistaken = setAtPath(written, path, value);
        for (const problem of complaints(mistaken)) {
          const { rule, fix = "" } = problem;
          if (problem.path.endsWith(".files.a")) continue; // a wrong key: following advice changes values only
          const said = `${path}: ${JSON.stringify(value)}: ${problem.path}: ${rule} ${fix}`;
          if (/expected .*received|invalid|too (small|big)|undefined|\[object/i.test(rule + fix)) unhelpful.add(said);
          const isStillWrong = (after: ExperimentInput) =>
            complaints(after).some((other) => other.path === problem.path);
          const isOfOthers = /^objectives\[0\]\.(max|during)$/.test(problem.path); // examples for other metrics than the one here
          if (fix === "" || (!isOfOthers && applySuggestedFixes(problem, mistaken).some(isStillWrong)))
            unhelpful.add(said);
        }
      }
    }
    expect([...unhelpful]).toEqual([]);
  },
);
