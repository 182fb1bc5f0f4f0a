/** A worker thread that answers each scenario with its outcome. */
import { parentPort } from "node:worker_threads";
import "../../test/support/register-checkers.ts";
import { judgeScenario } from "../../test/support/verdicts/cases.ts";
import type { Scenario } from "../../test/support/verdicts/scenarios.ts";

parentPort?.on("message", async (scenario: Scenario) => parentPort?.postMessage(await judgeScenario(scenario)));
