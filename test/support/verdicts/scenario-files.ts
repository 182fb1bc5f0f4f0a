/** A scenario file has one wrong case, or the related scenarios that break a law. */
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import fc from "fast-check";
import { z } from "zod";
import { messageOf } from "../../../schema/errors.ts";
import { type Scenario, scenarios } from "./scenarios.ts";

/** Returns the paths of the fields of a scenario and of its parts. */
const fieldsOf = (scenario: unknown): string =>
  Object.entries(Object(scenario))
    .flatMap(([part, value]) => [part, ...Object.keys(Object(value)).map((field) => `${part}.${field}`)])
    .sort()
    .join();

/** The fields of chains and of stores, with and without damage. A file of an older generator may lack some. */
const currentFields = new Set(fc.sample(scenarios, { seed: 1, numRuns: 400 }).map(fieldsOf));

const fileSchema = z
  .array(z.custom<Scenario>((value) => currentFields.has(fieldsOf(value)), "its fields are not those of scenarios.ts"))
  .min(1);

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
