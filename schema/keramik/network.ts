import { z } from "zod";
import { bootstrap, ceramicSpec, ignoredSection, keramikVersion, metadata, nodeSelectorTerm } from "./common-fields.ts";

/**
 * The fields of Keramik's `Network.spec` except `ceramic`, which is a list in the current format and an object in the
 * legacy format.
 */
const networkFields = {
  replicas: z
    .int()
    .min(1, { error: "a network needs at least one peer; write 1 or more" })
    .max(1_000)
    .meta({ description: "Total number of peers.", unit: "pods" }),
  bootstrap: bootstrap.optional(),
  privateKeySecret: z.string().min(1).optional(),
  networkType: z.enum(["mainnet", "testnet-clay", "dev-unstable", "local", "inmemory"]).optional(),
  ethRpcUrl: z.string().optional(),
  casApiUrl: z.string().optional(),
  cas: ignoredSection.optional(),
  datadog: ignoredSection.optional(),
  ttlSeconds: z.int().min(0).optional(),
  devMode: z.boolean().optional(),
  debugMode: z.boolean().optional(),
  monitoring: z
    .strictObject({
      namespaced: z.boolean().optional(),
      podMonitor: z
        .strictObject(
          { enabled: z.boolean().optional(), podTargetLabels: z.array(z.string()).optional() },
          {
            error: ({ input }) =>
              typeof input === "boolean" ? `it is a mapping of settings; write {enabled: ${input}}` : undefined,
          },
        )
        .optional(),
    })
    .optional(),
  nodeSelectorTerms: z.array(nodeSelectorTerm).optional(),
};

const groups = z.array(ceramicSpec).max(10);

/** The schemas of `Network.spec` by format: current (`today`), Keramik's first version (`seed`), and `both`. */
export const networkSpecs = {
  today: z.strictObject({ ...networkFields, ceramic: groups.optional() }),
  seed: z.strictObject({ ...networkFields, ceramic: ceramicSpec.optional() }),
  both: z.strictObject({
    ...networkFields,
    ceramic: z
      .union([groups, ceramicSpec])
      .optional()
      .meta({ description: "Peer groups: a list, or a single group.", "x-kubernetes-preserve-unknown-fields": true }),
  }),
};

export const networkSchema = z.strictObject({
  apiVersion: z.literal(keramikVersion),
  kind: z.literal("Network"),
  metadata,
  spec: networkSpecs.both,
  status: z.unknown().optional(),
});

export type KeramikNetwork = z.output<typeof networkSchema>;
export type KeramikGroup = z.output<typeof ceramicSpec>;
