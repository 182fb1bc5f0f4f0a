import type * as pulumi from "@pulumi/pulumi";
import { Gate, namesOf } from "../gate.ts";
import { kebabCase } from "../network.ts";
import type { ReportCardInputs } from "./inputs.ts";

const type = "orrery:index:ReportCard";

/** Runs the standard scenarios on temporary networks, and ends in a verdict. It is repeated when anything that it tests changes. `requirePass` is true by default. */
export class ReportCard extends Gate {
  /** The result of each scenario, by its name: `pass`, `fail`, `invalid`, `skipped` or `not run`. */
  readonly scenarios = this.ofJudgement(({ scenarios = {} }) => scenarios);

  constructor(name: string, args: ReportCardInputs, opts?: pulumi.ComponentResourceOptions) {
    const plan = async (resource: pulumi.Resource) => {
      const { planCard } = await import("./planner.ts"); // It loads slowly.
      return await planCard(resource, kebabCase(name), args, { type, names: await namesOf(name, opts) });
    };
    const { requirePass = true } = args;
    super(type, name, { label: `report card ${name}`, name: kebabCase(name), requirePass, plan }, opts);
  }
}
