import type * as pulumi from "@pulumi/pulumi";
import { Gate } from "./gate.ts";
import { announcedRuns, kebabCase } from "./network.ts";
import type { RunInputs } from "./run-inputs.ts";
import { RunPlanner, runType } from "./run-planner.ts";
import type { Metrics } from "./verdict.ts";

/** A run of load and faults, which ends in a verdict. It is repeated when anything that it tests changes. `requirePass` is true by default. */
export class Run extends Gate {
  /** The metrics of the run, by name. */
  readonly metrics = this.ofJudgement(({ metrics }): Metrics => JSON.parse(metrics));

  constructor(name: string, args: RunInputs, opts?: pulumi.ComponentResourceOptions) {
    const planner = new RunPlanner(name, args, opts);
    const { requirePass = true } = args;
    super(
      runType,
      name,
      { label: `run ${name}`, name: kebabCase(name), requirePass, plan: (run) => planner.plan(run) },
      opts,
    );
    announcedRuns.get(args.network)?.push(planner);
  }
}
