/** The fields that the engine and the Kubernetes plugin add to inputs and outputs. */

/** Pulumi's wire protocol and its state mark secrets and other special values with this key. */
export const signatureKey = "4dabf18193072939515e22adb298388d";

/** Returns true for a value with the signature by which Pulumi marks secrets. */
export const isSecret = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object(value)[signatureKey] === "1b47061264138c4ac30d75fd1eb44270";

/** The output in which the Kubernetes plugin keeps the inputs of an object. */
export const inputsField = "__inputs";

/** The output that names the field manager under which the Kubernetes plugin applies an object. */
export const fieldManagerField = "__fieldManager";

/** The Kubernetes plugin generates the name of each field manager from this prefix. */
export const fieldManagerPrefix = "pulumi-kubernetes-";

/** The inputs that the engine adds to a provider. */
export const addedProviderInputs = ["__internal", "version"] as const;

/** The input that lists the inputs for which a bridged provider has chosen a default. */
export const defaultsField = "__defaults";
