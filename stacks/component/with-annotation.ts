import * as pulumi from "@pulumi/pulumi";

/** Adds an annotation to the inputs of an object. A plain map stays one, so that a later transformation can extend it. */
export function withAnnotation(props: pulumi.Inputs, key: string, value: pulumi.Input<unknown>): pulumi.Inputs {
  const add = (given: object | undefined) => ({ ...given, [key]: value });
  const given = props.metadata?.annotations;
  const annotations = pulumi.Output.isInstance<object>(given) ? given.apply(add) : add(given);
  return { ...props, metadata: { ...props.metadata, annotations } };
}
