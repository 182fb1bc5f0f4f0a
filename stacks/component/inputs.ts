/** Turns the inputs of a component into the plain values that an experiment consists of. */

import * as pulumi from "@pulumi/pulumi";
import { InputError } from "../../schema/errors.ts";
import { mapLeaves, pendingValue } from "../../schema/files/pending-values.ts";

/** Pulumi has no public way to learn that a value is unknown: `apply` just never calls its function. */
interface OutputInternals<Value> {
  readonly isKnown: Promise<boolean>;
  promise(withUnknowns?: boolean): Promise<Value>;
  allResources(): Promise<Set<pulumi.Resource>>;
}

/** Waits for an input. The result is undefined if a preview does not know it. */
export async function knownValue<Value>(input: Value): Promise<pulumi.Unwrap<Value> | undefined> {
  const output = pulumi.output(input) as unknown as OutputInternals<pulumi.Unwrap<Value>>;
  return (await output.isKnown) ? await output.promise() : undefined;
}

/** A preview marks every absent output of a resource as unknown. This distinguishes it from a value that is pending. */
export const isAbsent = async (output: pulumi.Output<unknown>): Promise<boolean> =>
  (await (output as unknown as OutputInternals<unknown>).promise(true)) === undefined;

export const unknownOutput = <Value>(): pulumi.Output<Value> => pulumi.output(pulumi.unknown) as never;

/** The Secret that an experiment names in place of the program's secret variables. Only its copy is ever created. */
export const inputSecretPath = "pulumi/secret-inputs";

export class InputResolver {
  readonly dependencies = new Set<pulumi.Resource>();
  /** The values of secret variables, by their key in {@link inputSecretPath}. */
  readonly variables: Record<string, string> = {};
  readonly secretImages: string[] = [];
  hasOutputs = false;
  hasUnknowns = false;

  /**
   * @param path The field of the experiment that the value is for
   * @throws InputError for a secret in a field that cannot keep it secret
   */
  async resolve(value: unknown, path = "", isSecret = false): Promise<unknown> {
    if (value instanceof Promise) return await this.resolve(await value, path, isSecret);
    if (pulumi.Output.isInstance(value)) return await this.#resolveOutput(value, path, isSecret);
    if (typeof value !== "object" || value === null)
      return isSecret && value !== undefined ? this.#hide(`${value}`, path) : value;
    const entries: [string, unknown][] = [];
    for (const [key, item] of Object.entries(value))
      entries.push([key, await this.resolve(item, path === "" ? key : `${path}.${key}`, isSecret)]);
    return Array.isArray(value) ? entries.map(([, item]) => item) : Object.fromEntries(entries);
  }

  async #resolveOutput(value: pulumi.Output<unknown>, path: string, isSecret: boolean): Promise<unknown> {
    const output = value as unknown as OutputInternals<unknown>;
    const isKnown = await output.isKnown;
    this.hasOutputs = true;
    this.hasUnknowns ||= !isKnown;
    for (const resource of await output.allResources()) this.dependencies.add(resource);
    return await this.resolve(
      isKnown ? await output.promise() : pendingValue,
      path,
      isSecret || (await pulumi.isSecret(value)),
    );
  }

  #hide(value: string, path: string): unknown {
    if (/^network\b.*\.env\.[^.]+$/.test(path)) {
      const key = path.replaceAll(/[^\w.-]+/g, "-");
      this.variables[key] = value;
      return { secret: inputSecretPath, key };
    }
    if (/^network\b.*\.image$/.test(path)) {
      this.secretImages.push(value);
      return value;
    }
    const fix = "Pass the secret as a variable in `env`. If it need not stay secret, use pulumi.unsecret().";
    throw new InputError([{ path, rule: "only a variable or an image of the network can be a secret.", fix }]);
  }

  /** Makes the values in a resource's inputs unknown or secret again. */
  readonly transformation: pulumi.ResourceTransformation = ({ type, props, opts }) => {
    if (!this.hasOutputs || !type.startsWith("kubernetes:")) return undefined;
    const restore = (leaf: unknown): unknown => {
      if (pulumi.Output.isInstance(leaf)) return leaf.apply((value) => mapLeaves(value, restore));
      if (typeof leaf !== "string") return leaf;
      if (leaf.includes(pendingValue)) return unknownOutput();
      return this.secretImages.some((image) => leaf.includes(image)) ? pulumi.secret(leaf) : leaf;
    };
    const dependsOn = [...this.dependencies];
    return { props: mapLeaves(props, restore) as pulumi.Inputs, opts: pulumi.mergeOptions(opts, { dependsOn }) };
  };

  /** Returns the data of the Secret with the secret variables. */
  get secretData(): pulumi.Output<Record<string, string>> {
    const entries = Object.entries(this.variables);
    if (entries.some(([, value]) => value === pendingValue)) return unknownOutput();
    return pulumi.secret(
      Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value).toString("base64")])),
    );
  }
}
