import type * as pulumi from "@pulumi/pulumi";
import { fileInputError } from "../../../schema/errors.ts";
import { isPath } from "../../../schema/study/scenarios.ts";
import { requireKnownArguments } from "../arguments.ts";
import type { NetworkInputs } from "../network-inputs.ts";
import type { VerdictOptions } from "../verdict.ts";

/** The arguments of a `ReportCard`. None of them can be a secret. */
export interface ReportCardInputs
  extends Pick<NetworkInputs, "file" | "experiment" | "replicas" | "image" | "set">,
    VerdictOptions {
  /** The start of the name of the temporary networks, and of their folder in the results. @default the name of the resource */
  readonly name?: string;
  /** Further variables of custom and Ceramic members. */
  readonly env?: Readonly<Record<string, pulumi.Input<string>>>;
  /** The scenarios to run after `no-fault`. The card is invalid if one of them cannot run. @default all that can run */
  readonly only?: readonly string[];
  /** The scenarios to omit. */
  readonly skip?: readonly string[];
  /** The lowest factor for all times of the scenarios, for a slow network. @default 1 */
  readonly scale?: number;
  /** The number of networks that may run at once. @default as many as the cluster has capacity for */
  readonly parallel?: number;
  /** Any values whose change starts a new card. */
  readonly triggers?: pulumi.Input<readonly pulumi.Input<unknown>[]>;
}

const cardArguments = {
  file: true,
  experiment: true,
  name: true,
  replicas: true,
  image: true,
  env: true,
  set: true,
  only: true,
  skip: true,
  scale: true,
  parallel: true,
  triggers: true,
  requirePass: true,
  results: true,
} as const;

/** @throws InputError */
export function requireValidArguments(name: string, args: ReportCardInputs): void {
  requireKnownArguments(name, args, cardArguments);
  for (const key of ["scale", "parallel"] as const) {
    const { [key]: value = 1 } = args;
    if (!Number.isInteger(value) || value < 1)
      throw fileInputError(name, `\`${key}\` must be a positive integer.`, "Omit it to get the default.");
  }
  for (const key of ["only", "skip"] as const) {
    const { [key]: names = [] } = args;
    // The key of a verdict does not cover further experiment files.
    if (!Array.isArray(names) || names.some((one) => typeof one !== "string" || isPath(one)))
      throw fileInputError(name, `\`${key}\` must be a list of standard scenarios.`, "Test a file with a Run.");
  }
  if (args.only?.length === 0)
    throw fileInputError(name, "`only` is empty, so the card would test nothing.", "Omit it to run all scenarios.");
}
