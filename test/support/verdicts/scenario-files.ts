/** A scenario file has one wrong case, or the related scenarios that break a law. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import fc from "fast-check";
import { z } from "zod";
import { messageOf } from "../../../schema/errors.ts";
import { noPlannedRestarts } from "./planned-restarts.ts";
import { type Scenario, scenarios } from "./scenarios.ts";

/** Describes each part of a scenario by its name and its fields. */
const shapesOf = (scenario: object): string[] =>
  Object.entries(scenario).map(([part, value]) => `${part}: ${Object.keys(Object(value)).sort().join()}`);

const samples = fc.sample(scenarios, { seed: 1, numRuns: 400 });
/** The shapes that each part can have. A file of an older generator may lack some fields. */
const currentShapes = new Set(samples.flatMap(shapesOf));
const isCurrent = (shapes: readonly string[]): boolean =>
  shapes.length === Object.keys(samples[0] ?? {}).length && shapes.every((shape) => currentShapes.has(shape));

/** The parts that a file may omit. */
const defaultParts: Partial<Scenario> = {
  unknownOutcomes: null,
  clusterOutage: null,
  silence: { missedTurnMs: 0, losesKey: false },
  plannedRestarts: noPlannedRestarts,
};

const scenarioSchema = z.preprocess(
  (value) => ({ ...defaultParts, ...Object(value) }),
  z.custom<Scenario>((value) => isCurrent(shapesOf(Object(value))), "its fields are not those of scenarios.ts"),
);
const fileSchema = z.array(scenarioSchema).min(1);

export async function writeScenarios(file: string, related: readonly Scenario[]): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify(related, null, 2)}\n`);
}

export async function readScenarios(file: string): Promise<Scenario[]> {
  try {
    return fileSchema.parse(JSON.parse((await readFile(file, "utf8")).trim()));
  } catch (error) {
    const why = error instanceof z.ZodError ? error.issues[0]?.message : messageOf(error);
    throw new Error(
      `${file} cannot be read as a list of scenarios: ${why}. Use a file that the benchmark wrote, or the ID of a case, such as 1-42.`,
    );
  }
}

/** @param source The ID of a case, or a scenario file */
export const repeatCommand = (source: string): string => `npm run benchmark -- verdicts --repeat ${source}`;
