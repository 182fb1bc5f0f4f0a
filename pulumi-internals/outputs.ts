/** Pulumi has no public way to learn that a value is unknown: `apply` just never calls its function. */

import * as pulumi from "@pulumi/pulumi";

interface OutputInternals<Value> {
  readonly isKnown: Promise<boolean>;
  promise(withUnknowns?: boolean): Promise<Value>;
  allResources(): Promise<Set<pulumi.Resource>>;
}

const internalsOf = <Value>(output: pulumi.Output<Value>) => output as unknown as OutputInternals<Value>;

/** Waits for an output. Its value is undefined if a preview does not know it. */
export async function inspectOutput<Value>(output: pulumi.Output<Value>) {
  const internals = internalsOf(output);
  const isKnown = await internals.isKnown;
  return {
    isKnown,
    value: isKnown ? await internals.promise() : undefined,
    dependencies: await internals.allResources(),
  };
}

/** Waits for an input. The result is undefined if a preview does not know it. */
export async function knownValue<Value>(input: Value): Promise<pulumi.Unwrap<Value> | undefined> {
  const output = pulumi.output(input) as unknown as OutputInternals<pulumi.Unwrap<Value>>;
  return (await output.isKnown) ? await output.promise() : undefined;
}

export const unknownOutput = <Value>(): pulumi.Output<Value> => pulumi.output(pulumi.unknown) as never;

type Release<Value> = Promise<{ readonly value: pulumi.Input<Value> } | undefined>;

/**
 * Returns an output that has a value only if `release` resolves to one. Otherwise it is unknown, and `apply` never calls
 * its function. Pulumi would store an unknown stack output as a placeholder. It exports through `apply`, so the result of
 * `apply` is undefined instead, and a failed update keeps the earlier value.
 */
export function withheldOutput<Value>(
  release: Release<Value>,
  absent: unknown = unknownOutput(),
): pulumi.Output<Value> {
  const output = pulumi.output<unknown>(release.then((released) => (released === undefined ? absent : released.value)));
  const apply = (...args: unknown[]) => {
    const applied = release.then(
      (released) => released && { value: Object(pulumi.output(released.value)).apply(...args) },
    );
    return withheldOutput(applied, Promise.resolve(undefined));
  };
  return Object.assign(output, { apply }) as unknown as pulumi.Output<Value>;
}

/** A provider has an output for each of its arguments, although its type declares none. */
export function providerSetting(provider: pulumi.ProviderResource, name: string): pulumi.Output<string | undefined> {
  const output: pulumi.Output<string> = Reflect.get(provider, name) ?? pulumi.output(undefined);
  return pulumi.output(isAbsent(output).then((absent) => (absent ? undefined : output)));
}

/** A preview marks every absent output of a resource as unknown. This distinguishes it from a value that is pending. */
const isAbsent = async (output: pulumi.Output<unknown>): Promise<boolean> =>
  (await internalsOf(output).promise(true)) === undefined;
