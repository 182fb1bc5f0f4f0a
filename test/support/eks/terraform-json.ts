/** Translates between the names and shapes of `@pulumi/aws` and those of the Terraform provider that it wraps. */

export const providerSource = "registry.terraform.io/hashicorp/aws";

export type Values = Record<string, unknown>;

/** The schema of a resource or of a nested block, from `tofu providers schema -json`. */
export interface Block {
  readonly attributes?: Values;
  readonly block_types?: Readonly<Record<string, { readonly block: Block }>>;
}

export type ProviderSchema = Readonly<
  Record<"resource_schemas" | "data_source_schemas", Readonly<Record<string, { readonly block: Block }>>>
>;

/** The names that do not follow from Pulumi's by a rule. */
const irregularTypes: Readonly<Record<string, string>> = {
  aws_iam_open_id_connect_provider: "aws_iam_openid_connect_provider",
  aws_instance_type_offerings: "aws_ec2_instance_type_offerings",
};
const irregularOutputs: Readonly<Record<string, string>> = { upgrade_policy: "upgradePolicies" };

export const snakeCase = (name: string): string => name.replaceAll(/(?<=.)[A-Z]/g, "_$&").toLowerCase();
export const camelCase = (name: string): string =>
  irregularOutputs[name] ?? name.replaceAll(/_(.)/g, (_, letter: string) => letter.toUpperCase());

/** Returns the Terraform type of a resource or function, such as `aws_eks_node_group` for `aws:eks/nodeGroup:NodeGroup`. */
export function terraformTypeOf(token: string): string {
  const [, module = "", name = ""] = /^aws:(\w+)\/\w+:(?:get)?(\w+)$/.exec(token) ?? [];
  const type = ["aws", ...(["ec2", "index"].includes(module) ? [] : [module]), snakeCase(name)].join("_");
  return irregularTypes[type] ?? type;
}

/** Converts Pulumi inputs. Pulumi pluralizes the names of lists, and flattens blocks that occur only once. */
export function toArguments(inputs: Values, block: Block | undefined, path: string): Values {
  const entries = Object.entries(inputs).map(([key, value]) => {
    const candidates = [snakeCase(key), snakeCase(key).replace(/s$/, "")];
    const name = candidates.find((one) => block?.attributes?.[one] ?? block?.block_types?.[one]);
    if (name === undefined) throw new Error(`${path}.${key} is not in the schema of the provider`);
    const nested = block?.block_types?.[name]?.block;
    if (nested === undefined) return [name, value];
    return [name, [value].flat().map((one) => toArguments(one as Values, nested, `${path}.${key}`))];
  });
  return Object.fromEntries(entries);
}

/** Converts the result of a data source. */
export function toOutputs(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toOutputs);
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [camelCase(key), toOutputs(inner)]));
}
