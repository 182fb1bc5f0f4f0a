import { z } from "zod";
import { keramikVersion } from "./common-fields.ts";
import { networkSpecs } from "./network.ts";
import { simulationSpecs } from "./simulation.ts";

/**
 * The Keramik formats that a CRD can accept: current (`today`), legacy (`seed`) or `both`. With `both`, a field that
 * has two shapes is not validated.
 */
export const keramikFormats = ["both", "today", "seed"] as const;
export type KeramikFormat = (typeof keramikFormats)[number];

type Node = Readonly<Record<string, unknown>>;

/**
 * Generates the CustomResourceDefinitions (apiextensions.k8s.io/v1) of Keramik's Network and Simulation from their
 * schemas.
 */
export function customResourceDefinitions(format: KeramikFormat): Node[] {
  return [
    definition("Network", "networks", "Cluster", networkSpecs[format]),
    definition("Simulation", "simulations", "Namespaced", simulationSpecs[format]),
  ];
}

function definition(kind: string, plural: string, scope: "Cluster" | "Namespaced", spec: z.ZodType): Node {
  const [group = "", version = ""] = keramikVersion.split("/");
  const status = { type: "object", "x-kubernetes-preserve-unknown-fields": true };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${plural}.${group}` },
    spec: {
      group,
      names: { kind, plural, singular: kind.toLowerCase(), listKind: `${kind}List` },
      scope,
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          subresources: { status: {} },
          schema: {
            openAPIV3Schema: {
              type: "object",
              required: ["spec"],
              properties: { spec: toStructuralSchema(spec), status },
            },
          },
        },
      ],
    },
  };
}

/** Keywords that a structural schema does not allow. `x-kubernetes-int-or-string` expresses alternatives instead. */
const unsupportedKeywords = ["unit", "examples", "propertyNames", "anyOf"];

/**
 * Converts a zod schema to a Kubernetes structural schema. It does not forbid unknown fields, because the API server
 * already rejects them (with strict validation) or prunes them.
 */
function toStructuralSchema(spec: z.ZodType): Node {
  const { $schema: _, ...schema } = z.toJSONSchema(spec, {
    io: "input",
    override: ({ jsonSchema }) => {
      for (const key of unsupportedKeywords) delete jsonSchema[key];
      if (jsonSchema.additionalProperties === false) delete jsonSchema.additionalProperties;
    },
  });
  return schema;
}
