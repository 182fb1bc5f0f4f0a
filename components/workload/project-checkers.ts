import { fileURLToPath } from "node:url";
import { z } from "zod";
import type { RegisteredChecker } from "../../schema/checkers/definition.ts";
import { takenName } from "../../schema/checkers/name-conflicts.ts";
import { addChecker, addedCheckersOf, allCheckers } from "../../schema/checkers/registry.ts";
import { InputError, messageOf } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { bundleModule } from "../../schema/files/bundled-module.ts";
import { importModule } from "../../schema/files/experiment-sources.ts";
import { metricKinds } from "../../schema/objectives/metric-names.ts";
import { runMetricsOf } from "../../schema/objectives/metrics.ts";
import { checkerFile } from "../../schema/run/spec.ts";
import { systemOf, systems } from "../../schema/systems/index.ts";

/**
 * The maximum size of all bundled checkers. They share a ConfigMap, which is limited to 1 MiB, with the run
 * specification.
 */
const maxCheckerBytes = 500_000;

/** The module of each registered checker, by checker name. */
const modules = new Map<string, string>();

const name = z.string().regex(/^[a-z][a-z0-9-]*$/, { error: "write lowercase letters, digits and dashes" });
const metricName = z.string().regex(/^[a-z][a-z0-9_]*$/);
const bound = z.number().optional();
const checkerSchema = z.strictObject({
  name,
  title: z.string(),
  properties: z
    .record(name, z.strictObject({ title: z.string() }))
    .refine((properties) => Object.keys(properties).length > 0, { error: "declare at least one property" })
    .optional(),
  metrics: z.record(metricName, z.looseObject({ kind: z.enum(metricKinds), text: z.string() })),
  violations: z
    .record(
      name,
      z.strictObject({
        description: z.string(),
        property: name.optional(),
        metric: metricName,
        min: bound,
        max: bound,
        strict: z.literal(true).optional(),
      }),
    )
    .default({}),
  appliesTo: z.function().optional(),
  record: z.function().optional(),
  judge: z.function(),
});

/**
 * Registers the default export of a module as a checker.
 *
 * @throws InputError if the export is not a checker, or one of its names is taken
 */
export async function registerChecker(module: URL): Promise<void> {
  const file = fileURLToPath(module);
  if ([...modules.values()].includes(file)) return;
  const refuse = (rule: string) =>
    new InputError([{ at: file, path: "", rule, fix: "See docs/reference/checkers.md." }]);
  const checker: unknown = Object(await importModule(file)).default;
  const { data, error } = checkerSchema.safeParse(checker);
  if (data === undefined) throw refuse(`the default export is not a checker:\n${z.prettifyError(error)}`);
  const others = allCheckers().filter(({ isOptIn }) => !isOptIn);
  const knownMetrics = Object.values(systems).flatMap((system) => Object.keys(runMetricsOf(system, others)));
  const taken = takenName(checker as RegisteredChecker, others, knownMetrics);
  if (taken !== undefined) throw refuse(`the ${taken} already exists; choose another name.`);
  const properties = Object.keys(data.properties ?? { [data.name]: true });
  for (const [kind, { property, metric, min, max }] of Object.entries(data.violations)) {
    if (property === undefined ? properties.length > 1 : !properties.includes(property)) {
      throw refuse(`the violation ${kind} needs \`property\` to be one of ${properties.join(", ")}.`);
    }
    if (!(metric in data.metrics) || (min ?? max) === undefined) {
      throw refuse(`the violation ${kind} needs one of the checker's own metrics, and min or max.`);
    }
  }
  addChecker(checker as RegisteredChecker);
  modules.set(data.name, file);
}

/** Returns the modules of the user-defined checkers that apply to an experiment, by checker name. */
export const checkerModulesOf = ({ network }: Experiment): [name: string, file: string][] =>
  [...modules].filter(([name]) => addedCheckersOf(systemOf(network)).some((checker) => checker.name === name));

/**
 * Bundles the user-defined checkers that record observations in an experiment.
 *
 * @returns the code by file name
 * @throws InputError if an import is missing, or the code is too large
 */
export function bundleCheckers({ network }: Experiment): Record<string, string> {
  let bytes = 0;
  const recording = addedCheckersOf(systemOf(network)).filter(
    (checker) => "record" in checker && checker.record !== undefined,
  );
  return Object.fromEntries(
    recording.map(({ name }) => {
      const file = modules.get(name) ?? name;
      try {
        const code = bundleModule(file);
        bytes += Buffer.byteLength(code);
        if (bytes > maxCheckerBytes)
          throw new Error(`checkers with their imports take ${bytes} bytes, and the limit is ${maxCheckerBytes}`);
        return [checkerFile(name), code];
      } catch (error) {
        throw new InputError([
          { at: file, path: "", rule: `the checker cannot be sent to the drivers: ${messageOf(error)}.` },
        ]);
      }
    }),
  );
}
