/**
 * Runs the model of the release gate, and prints each violation. ORRERY_GATE_VERBOSE=1 also prints Pulumi's output.
 *
 *     node --import ./test/support/gate/replace-modules.ts test/support/gate/sequences.ts <arguments>
 *
 * - `<seed> [count]` runs random sequences, each with the next seed.
 * - `'[{}, {"set": {"build": "bad"}}]'` runs these steps.
 * - `holes open` and `holes closed` run the sequence of each hole, with and without that hole.
 */

import { rmSync } from "node:fs";
import "../register-checkers.ts";
import { holes, openHoles } from "./holes.ts";
import { counts, runSequence } from "./sequence.ts";
import { randomSteps } from "./steps.ts";
import { folder } from "./world.ts";

const stepsInSequence = 8;
/** The first line of each violation, by the name of its sequence. */
const violations: Record<string, string> = {};

async function report(name: string, ...args: Parameters<typeof runSequence>): Promise<void> {
  const violation = await runSequence(...args);
  if (violation !== undefined) violations[name] = violation.split("\n")[0] ?? "";
  console.error(`${name}: ${violation ?? "ok"}`);
}

const [first = "1", second = "1"] = process.argv.slice(2);
try {
  if (first === "holes") {
    for (const [title, { steps }] of Object.entries(holes)) {
      if (second === "open") openHoles.add(title);
      await report(title, steps);
      openHoles.clear();
    }
  } else if (first.startsWith("[")) {
    await report("Replay", JSON.parse(first));
  } else {
    for (let seed = Number(first); seed < Number(first) + Number(second); seed++)
      await report(`Seed ${seed}`, randomSteps(seed, stepsInSequence), { endsWithRelease: true });
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
// The programs of killed updates are still waiting for their engines.
process.stdout.write(`${JSON.stringify({ ...counts, violations })}\n`, () => process.exit(0));
