import { expect, test } from "vitest";
import { sampleOf } from "../../../../schema/advice/field-advice.ts";
import { type ProblemWithSegments, parseOptions, zodErrorToProblems } from "../../../../schema/advice/zod-issues.ts";
import { experimentSchema } from "../../../../schema/experiment.ts";
import { isNode, type JsonSchema, writtenJsonSchema } from "../../../../schema/json-schema.ts";
import { systemNames } from "../../../../schema/systems/index.ts";
import { applySuggestedFixes, type ExperimentInput, setAtPath } from "../../../support/apply-fixes.ts";
import { experiments } from "../../../support/mistakes.ts";
import { sliceOf } from "../../../support/slice.ts";

/** The path of a field, with an experiment in which the field is allowed. */
interface Field {
  readonly path: string;
  readonly written: ExperimentInput;
}

/** Yields every field in all alternatives of a schema, including the entries of lists and records. */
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

const wrongValues = [null, "", "no such thing", `\${N}`, "$N", "yes", 7, -1, 2.5, 1e300, true, [], ["a"], {}, { a: 1 }];

test.each(systemNames())(
  "a wrong value in a field of the system %s gets an error that describes the value and suggests a working fix",
  (system) => {
    const schema = experimentSchema(system);
    const json = writtenJsonSchema(schema);
    const problemsIn = (written: ExperimentInput): ProblemWithSegments[] => {
      const { error } = schema.safeParse(written, parseOptions);
      return error === undefined ? [] : zodErrorToProblems(error, json, written);
    };
    const unhelpful = new Set<string>();
    for (const { path, written } of sliceOf(fieldsOf(json, "", experiments[system]), 12)) {
      for (const value of path === "network.system" ? [] : wrongValues) {
        const mistaken = setAtPath(written, path, value);
        for (const problem of problemsIn(mistaken)) {
          const { rule, fix = "" } = problem;
          // This problem is a wrong key, and applySuggestedFixes can only change values.
          if (problem.path.endsWith(".files.a")) continue;
          const report = `${path}: ${JSON.stringify(value)}: ${problem.path}: ${rule} ${fix}`;
          if (/expected .*received|invalid|too (small|big)|undefined|\[object/i.test(rule + fix)) unhelpful.add(report);
          const isStillWrong = (after: ExperimentInput) =>
            problemsIn(after).some((other) => other.path === problem.path);
          // These fixes suit other experiments: those with another metric, or with `deploy` in place of an image.
          const isForOthers = /^(objectives\[0\]\.(max|during)|network\.image)$/.test(problem.path);
          if (fix === "" || (!isForOthers && applySuggestedFixes(problem, mistaken).some(isStillWrong)))
            unhelpful.add(report);
        }
      }
    }
    expect([...unhelpful]).toEqual([]);
  },
);
