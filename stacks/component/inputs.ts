/** Turns the inputs of a component into the plain values that an experiment consists of. */

import * as pulumi from "@pulumi/pulumi";
import { inspectOutput, unknownOutput } from "../../pulumi-internals/outputs.ts";
import { InputError } from "../../schema/errors.ts";
import { mapLeaves, pendingValue, secretInputPrefix } from "../../schema/files/pending-values.ts";

/** The Secret that an experiment names in place of the program's secret variables. Only its copy is ever created. */
export const inputSecretPath = "pulumi/secret-inputs";

export class InputResolver {
  readonly dependencies = new Set<pulumi.Resource>();
  /** The values of secret variables and chart values, by their key in {@link inputSecretPath}. */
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

  async #resolveOutput(output: pulumi.Output<unknown>, path: string, isSecret: boolean): Promise<unknown> {
    const { isKnown, value, dependencies } = await inspectOutput(output);
    this.hasOutputs = true;
    this.hasUnknowns ||= !isKnown;
    for (const resource of dependencies) this.dependencies.add(resource);
    return await this.resolve(isKnown ? value : pendingValue, path, isSecret || (await pulumi.isSecret(output)));
  }

  #hide(value: string, path: string): unknown {
    const key = path.replaceAll(/[^\w.-]+/g, "-");
    if (/^network\.deploy\W\d+\W+(set|values)\b/.test(path)) {
      this.variables[key] = value;
      return `${secretInputPrefix}${key}`;
    }
    if (/^network\b.*\.env\.[^.]+$/.test(path)) {
      this.variables[key] = value;
      return { secret: inputSecretPath, key };
    }
    if (/^network\b.*\.image$/.test(path)) {
      this.secretImages.push(value);
      return value;
    }
    const fix = "Pass the secret as a variable in `env`. If it need not stay secret, use pulumi.unsecret().";
    throw new InputError([
      { path, rule: "only a variable, an image or a chart value of the network can be a secret.", fix },
    ]);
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
