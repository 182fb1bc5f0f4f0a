import { readFile } from "node:fs/promises";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { z } from "zod";
import { InputError } from "../../../schema/errors.ts";
import { parseExperiment } from "../../../schema/load.ts";
import { applyVariation } from "../../../scripts/release/variations.ts";
import { recorded, recordedPath, releases } from "../../support/releases.ts";
import { sliceOf } from "../../support/slice.ts";

/** Rules that reject experiments which earlier versions accepted, each with the reason why such a run could not work. */
const corrections: readonly (readonly [rule: RegExp, before: string])[] = [
  [/^query filters by a field that small documents do not have/, "every query failed"],
  [/^update needs documents, and none are created/, "every update failed"],
  [/^min is greater than max/, "no run met the objective"],
  [/^\d+ members cannot be hit: at most 1 can be a leader/, "the fault was not applied, so the run was invalid"],
  [/^\d+ accounts are too few for \d+ workers/, "the drivers used the same nonces"],
  [/^it needs [\d,]+ operations/, "the run was invalid, because it had too few operations"],
  [/^members of a \w+ network do not report the writes they receive/, "the drivers ended with an error"],
  [/^contract_call needs a contract, which must be in a block/, "the drivers gave up before the load"],
  [/^all members are named, so no other is left/, "above 100 members, a role selected only the first three"],
];

const acceptedSchema = z.record(
  z.string(),
  z.array(z.object({ path: z.array(z.union([z.string(), z.int()])), value: z.unknown() })),
);

const accepted = await Promise.all(
  releases.map(async (release) => ({ release, examples: await recorded(release, "accepted.json.gz", acceptedSchema) })),
);

describe.each(accepted)("experiments of $release", ({ release, examples }) => {
  test.each(Object.entries(examples))(
    "variations of %s that the release accepted are still accepted",
    async (name, variations) => {
      const refused: string[] = [];
      const example: unknown = parse(await readFile(recordedPath(release, "examples", name), "utf8"), {
        logLevel: "error",
      });
      for (const variation of sliceOf(variations, 4)) {
        try {
          parseExperiment(JSON.stringify(applyVariation(example, variation)), name);
        } catch (error) {
          if (!(error instanceof InputError)) throw error;
          const unexplained = error.problems.filter(({ rule }) => !corrections.some(([known]) => known.test(rule)));
          const change = `${name}, ${variation.path.join(".")} = ${JSON.stringify(variation.value)}`;
          refused.push(...unexplained.map(({ path, rule }) => `${change}: ${path}: ${rule}`));
        }
      }
      expect(refused).toEqual([]);
    },
  );
});
