import { z } from "zod";
import type { ClusterTarget } from "../components/cluster-target.ts";
import { EnvironmentError, type Problem } from "../schema/errors.ts";
import type { TargetModule, TargetOptionsSchema, TargetSettings } from "./module.ts";

/** Returns the schema of an option that is an integer from 1 to `max`. */
export const numberOption = (max: number) =>
  z
    .string()
    .refine((text) => /^[1-9]\d*$/.test(text) && Number(text) <= max, `must be an integer from 1 to ${max}`)
    .transform(Number);

/** The options of targets whose clusters the CLI does not create. */
export const clusterOptions = {
  ingressClass: z.string().optional().describe("IngressClass; defaults to the cluster's"),
  storageClass: z.string().optional().describe("StorageClass; defaults to the cluster's"),
  networkFaults: z
    .literal("chaos-mesh", { error: 'is not "chaos-mesh"' })
    .optional()
    .describe("chaos-mesh shapes links with Chaos Mesh; defaults to Orrery's fault agents"),
  autoscaling: z
    .enum(["true", "false"], { error: "is not true or false" })
    .optional()
    .describe("true if the cluster adds nodes on demand; a lack of capacity is then only a warning"),
};

/** Returns the cluster traits that the options specify. */
export function traitsFromOptions({
  ingressClass,
  storageClass,
  networkFaults,
}: TargetSettings["options"]): Pick<ClusterTarget, Exclude<keyof typeof clusterOptions, "autoscaling">> {
  return {
    ...(ingressClass === undefined ? {} : { ingressClass }),
    ...(storageClass === undefined ? {} : { storageClass }),
    ...(networkFaults === "chaos-mesh" ? { networkFaults } : {}),
  };
}

/** Validates a target's settings without accessing the machine or the cluster, and returns all problems. */
export function settingsProblems(target: string, module: TargetModule, settings: TargetSettings): Problem[] {
  const { managesContext, options } = module;
  const fix = `Omit --context, or omit --target ${target} to use that context directly.`;
  const context = { path: "--context", rule: `target ${target} uses its own context.`, fix };
  return [
    ...(managesContext && settings.context !== undefined ? [context] : []),
    ...optionProblems(target, options, settings.options),
  ];
}

function optionProblems(target: string, schema: TargetOptionsSchema, options: TargetSettings["options"]): Problem[] {
  const issues = schema.safeParse(options).error?.issues ?? [];
  return issues.map((issue) => {
    if (issue.code === "unrecognized_keys") {
      const rule = `target ${target} has no option ${issue.keys.join(", ")}.`;
      return { path: "--target-option", rule, fix: `It has ${formatOptions(schema)}.` };
    }
    const name = String(issue.path[0]);
    const meaning = schema.shape[name]?.description;
    return {
      path: `--target-option ${name}`,
      rule: `"${options[name]}" ${issue.message}.`,
      fix: `${name}: ${meaning}.`,
    };
  });
}

/** Formats the available options, for example `nodes (number of nodes), cluster (its name)`. */
function formatOptions({ shape }: TargetOptionsSchema): string {
  const options = Object.entries(shape).map(([name, { description }]) => `${name} (${description})`);
  return options.length === 0 ? "none" : options.join(", ");
}

/**
 * Checks that the given options match those that an existing cluster was created with. Omitted options match any value.
 *
 * @throws EnvironmentError listing each difference
 */
export function requireMatchingOptions(
  cluster: string,
  creationOptions: Readonly<Record<string, string>>,
  given: TargetSettings["options"],
  fix: string,
): void {
  const mismatches = Object.entries(creationOptions).filter(
    ([key, value]) => given[key] !== undefined && given[key] !== value,
  );
  if (mismatches.length === 0) return;
  const list = (values: readonly (readonly [string, string | undefined])[]) =>
    values.map(([key, value]) => `${key}=${value || "none"}`).join(", ");
  const requested = list(mismatches.map(([key]) => [key, given[key]]));
  throw new EnvironmentError(`${cluster} was created with ${list(mismatches)}, but you requested ${requested}.`, fix);
}
