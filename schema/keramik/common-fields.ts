import { z } from "zod";
import { selectorRequirement } from "../systems/system.ts";

/** API version of Keramik's resources. */
export const keramikVersion = "keramik.3box.io/v1alpha1";

/** A Kubernetes quantity; numbers may be written without quotes. */
const quantity = z
  .union([
    z.string().regex(/^\d+(\.\d+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$/, {
      error: 'not a valid quantity; write one such as "250m" or "1Gi"',
    }),
    z.number().min(0),
  ])
  .meta({ "x-kubernetes-int-or-string": true });

export const pullPolicy = z.enum(["Always", "IfNotPresent", "Never"]);
const image = z.string().min(1);
const count = z.int().min(0).max(1_000_000);
export const environment = z.record(z.string(), z.string());

export const resourceLimits = z
  .strictObject({ cpu: quantity.optional(), memory: quantity.optional(), storage: quantity.optional() })
  .meta({
    description: "Used as both request and limit; storage is ephemeral. A resource that a block omits has no limit.",
  });

export const persistentStorage = z
  .strictObject({ size: quantity.optional(), class: z.string().min(1).optional() })
  .meta({ description: "A volume." });

const commonIpfsFields = {
  image: image.optional(),
  imagePullPolicy: pullPolicy.optional(),
  resourceLimits: resourceLimits.optional(),
  storage: persistentStorage.optional(),
  storageClass: z.string().min(1).optional(),
};

const rust = z.strictObject({
  ...commonIpfsFields,
  rustLog: z.string().optional(),
  env: environment.optional(),
  migrationCmd: z.array(z.string()).optional(),
});
const go = z.strictObject({ ...commonIpfsFields, commands: z.array(z.string()).optional() });

/**
 * The IPFS settings: `rust: {...}` or `go: {...}` in the current format, or `kind: rust` with sibling fields in the
 * legacy format.
 */
export const ipfs = z
  .strictObject({
    kind: z.enum(["rust", "go"]).optional(),
    ...commonIpfsFields,
    rust: rust.optional(),
    go: go.optional(),
  })
  .superRefine((written, context) => {
    const ways = [written.kind, written.rust, written.go].filter((way) => way !== undefined);
    if (ways.length !== 1) {
      context.addIssue({ code: "custom", message: "set only one of rust, go and kind" });
    }
    const misplacedKey = Object.keys(commonIpfsFields).find((key) => key in written);
    if (written.kind === undefined && misplacedKey !== undefined) {
      context.addIssue({ code: "custom", path: [misplacedKey], message: "it belongs inside rust or go" });
    }
  })
  .meta({
    description: "How IPFS runs.",
    "x-kubernetes-validations": [
      {
        rule: "[has(self.kind), has(self.rust), has(self.go)].filter(way, way).size() == 1",
        message: "set only one of rust, go and kind",
      },
    ],
  });

/** One group of peers. */
export const ceramicSpec = z.strictObject({
  weight: z.int().min(0).max(1_000_000).optional(),
  initConfigMap: z.string().optional(),
  initImageName: image.optional(),
  image: image.optional(),
  imagePullPolicy: pullPolicy.optional(),
  ipfs: ipfs.optional(),
  resourceLimits: resourceLimits.optional(),
  storage: persistentStorage.optional(),
  postgresResourceLimits: resourceLimits.optional(),
  postgresStorage: persistentStorage.optional(),
  env: environment.optional(),
});

export const bootstrap = z.strictObject({
  enabled: z.boolean().optional(),
  image: image.optional(),
  imagePullPolicy: pullPolicy.optional(),
  method: z.enum(["ring", "random", "sentinel"]).optional(),
  n: count.optional(),
  percent: z
    .union([z.int().min(0).max(100), z.string().regex(/^\d{1,3}%$/)])
    .optional()
    .meta({ description: "Fraction of peers that must be ready first.", "x-kubernetes-int-or-string": true }),
});

/** A section that Orrery accepts but ignores. */
export const ignoredSection = z.unknown().meta({ "x-kubernetes-preserve-unknown-fields": true });

export const nodeSelectorTerm = z.strictObject({
  matchExpressions: z.array(selectorRequirement).optional(),
  matchFields: z.array(selectorRequirement).optional(),
});

/** Metadata of every resource; the API server adds more, which is ignored. */
export const metadata = z.looseObject({
  name: z.string().regex(/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/, {
    error: ({ input }) =>
      /[<>]/.test(String(input))
        ? `${JSON.stringify(input)} is a placeholder; replace it with your own name`
        : "a name is 1 to 40 lower-case letters, digits and dashes, starting with a letter",
  }),
});
