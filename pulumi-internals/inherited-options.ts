import type * as pulumi from "@pulumi/pulumi";

export type ChildOptions = pulumi.ResourceOptions & { readonly parent: pulumi.Resource };

/** The fields of a resource that its children inherit. They are missing from the type declarations. */
interface Inherited {
  readonly __providers: Readonly<Record<string, pulumi.ProviderResource>>;
  readonly __transformations: readonly pulumi.ResourceTransformation[];
}

/**
 * Moves the provider and the transformations into the parent, so that a resource also gets them if it is created with only
 * that parent. Siblings are not affected. Unlike a further component, this does not change the URNs of the children.
 */
export function inheritFromParent<Options extends ChildOptions>(opts: Options): Options {
  const { parent, provider, transformations = [] } = opts;
  const { __providers, __transformations } = parent as unknown as Inherited;
  const inherited: Inherited = {
    __providers: { ...__providers, ...(provider && { [Object(provider).getPackage()]: provider }) },
    __transformations: [...transformations, ...__transformations],
  };
  // The real parent must know these children too, because its dependents wait for them.
  Object(parent).__childResources ??= new Set();
  return { ...opts, parent: Object.assign(Object.create(parent), inherited), transformations: [] };
}
