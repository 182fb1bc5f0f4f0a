import { z } from "zod";
import { ordinalsSchema, topologySelectorSchemas } from "../placement/zones.ts";

/**
 * The changes applied to packets on a link, in addition to the behavior of the cluster network. A link is one direction
 * from one member's pod to another's. `{}` leaves the link unchanged.
 */
export const linkShapeSchema = z.strictObject({
  /** The one-way delay. A round trip over two such links takes twice as long. */
  delayMs: z.number().min(0).default(0),
  /** The maximum deviation of a packet's delay from `delayMs`, in either direction. */
  jitterMs: z.number().min(0).default(0),
  /**
   * If true, the delay varies slowly, so that packets stay in order. Otherwise, each packet gets an independent delay.
   */
  inOrder: z.boolean().default(false),
  /** The fractions of packets that are dropped, duplicated and reordered, from 0 to 1. */
  loss: z.number().min(0).max(1).default(0),
  duplicate: z.number().min(0).max(1).default(0),
  reorder: z.number().min(0).max(1).default(0),
  /** The additional delay of reordered packets. */
  reorderMs: z.number().min(0).default(0),
  /** The bandwidth limit, or null for no limit. */
  bitsPerSecond: z.number().positive().nullable().default(null),
  /** If true, all packets are dropped. */
  cut: z.boolean().default(false),
});
export type LinkShape = z.output<typeof linkShapeSchema>;

/** The shape that leaves a link unchanged. */
export const unshapedLink: LinkShape = linkShapeSchema.parse({});

/** Returns true if a shape leaves the link unchanged. */
export const isUnshaped = (shape: LinkShape): boolean =>
  shape === unshapedLink ||
  Object.entries(unshapedLink).every(([key, value]) => key === "inOrder" || shape[key as keyof LinkShape] === value);

/**
 * Combines several shapes on one link. Delays and jitter variances are summed, loss probabilities are treated as
 * independent, and the lowest bandwidth applies.
 */
export function combineLinkShapes(shapes: readonly LinkShape[]): LinkShape {
  if (shapes.length < 2) return shapes[0] ?? unshapedLink;
  const either = (pick: (shape: LinkShape) => number): number =>
    1 - shapes.reduce((none, shape) => none * (1 - pick(shape)), 1);
  const rates = shapes.flatMap(({ bitsPerSecond }) => bitsPerSecond ?? []);
  const jittered = shapes.filter(({ jitterMs }) => jitterMs > 0);
  return {
    delayMs: shapes.reduce((sum, { delayMs }) => sum + delayMs, 0),
    jitterMs: Math.hypot(...shapes.map(({ jitterMs }) => jitterMs)),
    inOrder: jittered.length > 0 && jittered.every(({ inOrder }) => inOrder),
    loss: either(({ loss }) => loss),
    duplicate: either(({ duplicate }) => duplicate),
    reorder: either(({ reorder }) => reorder),
    reorderMs: Math.max(0, ...shapes.map(({ reorderMs }) => reorderMs)),
    bitsPerSecond: rates.length === 0 ? null : Math.min(...rates),
    cut: shapes.some(({ cut }) => cut),
  };
}

/** The link properties that can be configured and measured. */
export const linkAspects = ["cut", "delay", "jitter", "loss", "duplicates", "reordering", "bandwidth"] as const;
export type LinkAspect = (typeof linkAspects)[number];

/**
 * Selects the members at one end of links: by role, by ordinal, by node or zone, as a seeded random share, or as all
 * members that are not at the other end.
 */
const linkEnd = z.union([
  z.strictObject({ role: z.string(), count: z.int().min(1).optional() }),
  ordinalsSchema,
  ...topologySelectorSchemas,
  z.strictObject({ share: z.number().positive().max(1) }),
  z.literal("others"),
]);
export type LinkEnd = z.output<typeof linkEnd>;

/** The predefined patterns that select links without naming members. */
export const linkPatterns = ["all", "halves", "bridge", "ring"] as const;

/** The link selection of a fault in the run specification. Members are chosen when the fault starts. */
export const linkChoiceSchema = z.union([
  z.enum(linkPatterns),
  z.strictObject({ isolate: linkEnd }),
  z.strictObject({ between: z.tuple([linkEnd, linkEnd]) }),
  z.strictObject({ from: linkEnd, to: linkEnd }),
]);
export type LinkChoice = z.output<typeof linkChoiceSchema>;

/** Returns the two ends of a link selection that is not a pattern. */
export function linkEndsOf(links: Exclude<LinkChoice, string>): readonly [LinkEnd, LinkEnd] {
  if ("isolate" in links) return [links.isolate, "others"];
  return "between" in links ? links.between : [links.from, links.to];
}

/** One directed link, identified by its two pods. */
export const linkSchema = z.strictObject({ from: z.string(), to: z.string() });
export type Link = z.output<typeof linkSchema>;

/** The links from each pod of one group to each other pod of another group, without the exceptions. The groups may overlap. */
export const linkGroupsSchema = z.strictObject({
  from: z.array(z.string()),
  to: z.array(z.string()),
  bothWays: z.boolean(),
  except: z.array(linkSchema).optional(),
});
export type LinkGroups = z.output<typeof linkGroupsSchema>;

const percentiles = z.strictObject({ p5: z.number(), p50: z.number(), p95: z.number() });

/** Measurements of one link in one period. */
const measuredLink = linkSchema.extend({
  /** The requested shape. Absent for links that should be unchanged. */
  shape: linkShapeSchema.optional(),
  sent: z.int().min(0),
  /** The number of distinct packets received. */
  received: z.int().min(0),
  duplicates: z.int().min(0),
  /** The number of packets that arrived out of order. */
  late: z.int().min(0),
  /**
   * The fraction of packets that were delayed by at least half of `reorderMs` relative to the others. Present only if
   * reordering was requested.
   */
  heldBack: z.number().min(0).max(1).optional(),
  /** The one-way delay, including the clock offset between the two nodes. Null if no packet arrived. */
  delayMs: percentiles.nullable(),
  /** The median bandwidth measured with back-to-back packets. Null if none were sent or received. */
  bitsPerSecond: z.number().nullable(),
});
export type MeasuredLink = z.output<typeof measuredLink>;

/** An external program that can shape links instead of Orrery's fault agents. */
export const externalLinkShaperSchema = z.literal("Chaos Mesh");

/** The evidence of the network conditions during a run: probes between member pods, and the agents' reports. */
export const networkEvidenceSchema = z.strictObject({
  /** The program that shaped the links. Absent if Orrery's fault agents did. */
  changedBy: externalLinkShaperSchema.optional(),
  /** Consecutive periods during which no link changed. Times are Unix milliseconds on the conductor's clock. */
  periods: z.array(
    z.strictObject({
      fromAtMs: z.number(),
      toAtMs: z.number(),
      /** The indexes of the link faults that were active in this period. */
      faults: z.array(z.int().min(0)),
      /**
       * The UIDs of the measured member pods, by pod name. They do not change within a period. Absent in older results,
       * in which some probes targeted deleted pods.
       */
      pods: z.record(z.string(), z.string()).optional(),
      links: z.array(measuredLink),
    }),
  ),
  agents: z.array(
    z.strictObject({
      node: z.string(),
      cpuMs: z.number(),
      /** Packets that the kernel dropped because the agent could not keep up. */
      overrun: z.int().min(0),
    }),
  ),
  /** True if all shaping rules were confirmed to be removed when the run ended. */
  undisturbed: z.boolean(),
  /** Reasons why links may not have had the requested shape, such as an unavailable agent. */
  problems: z.array(z.strictObject({ atMs: z.number(), what: z.string() })),
});
export type NetworkEvidence = z.output<typeof networkEvidenceSchema>;

/** The shapes of all links in a run, determined by the regions of the members. */
export const linkProfileSchema = z.strictObject({
  name: z.string(),
  /** The region of each pod. */
  regions: z.record(z.string(), z.string()),
  /** The link shapes, keyed by the sender's region and then the receiver's region. */
  shapes: z.record(z.string(), z.record(z.string(), linkShapeSchema)),
});
export type LinkProfile = z.output<typeof linkProfileSchema>;
