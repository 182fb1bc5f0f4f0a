import { z } from "zod";
import { ordinalsSchema, placeSchemas } from "../placement/zones.ts";

/**
 * Changes to packets on a link, in one direction, on top of what the cluster's own network does to them. A link goes
 * from one member's pod to another's; `{}` leaves it as it is.
 */
export const linkShapeSchema = z.strictObject({
  /** One way; a round trip over two such links takes twice that. */
  delayMs: z.number().min(0).default(0),
  /** Half the width of the range in which the delay of each packet lies. */
  jitterMs: z.number().min(0).default(0),
  /** The delay wanders slowly, so that no packet overtakes another; else each packet's is drawn anew. */
  inOrder: z.boolean().default(false),
  /** Shares of the packets, 0 to 1. */
  loss: z.number().min(0).max(1).default(0),
  duplicate: z.number().min(0).max(1).default(0),
  reorder: z.number().min(0).max(1).default(0),
  /** Time by which reordered packets are held back. */
  reorderMs: z.number().min(0).default(0),
  /** Null: unbounded. */
  bitsPerSecond: z.number().positive().nullable().default(null),
  /** Nothing gets through. */
  cut: z.boolean().default(false),
});
export type LinkShape = z.output<typeof linkShapeSchema>;

/** A link that is as the cluster made it. */
export const plainLink: LinkShape = linkShapeSchema.parse({});

/** True for links that nothing is done to. */
export const isPlain = (shape: LinkShape): boolean =>
  shape === plainLink ||
  Object.entries(plainLink).every(([key, value]) => key === "inOrder" || shape[key as keyof LinkShape] === value);

/**
 * Several shapes on one link at once. Delays add up, and so do the variances of jitter; a packet gets through when no loss
 * takes it; the narrowest bandwidth counts.
 */
export function combined(shapes: readonly LinkShape[]): LinkShape {
  if (shapes.length < 2) return shapes[0] ?? plainLink;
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

/** Properties that can be asked of a link, and measured. */
export const linkAspects = ["cut", "delay", "jitter", "loss", "duplicates", "reordering", "bandwidth"] as const;
export type LinkAspect = (typeof linkAspects)[number];

/** Members at one end of links: those of a role, by ordinal, in a node or zone, a share of all drawn by the seed, or all that are not at the other end. */
const linkEnd = z.union([
  z.strictObject({ role: z.string(), count: z.int().min(1).optional() }),
  ordinalsSchema,
  ...placeSchemas,
  z.strictObject({ share: z.number().positive().max(1) }),
  z.literal("others"),
]);
export type LinkEnd = z.output<typeof linkEnd>;

/** Ways to name links without naming members. */
export const linkPatterns = ["all", "halves", "bridge", "ring"] as const;

/** The links a fault is on, as the run spec has them; members are chosen when the fault starts. */
export const linkChoiceSchema = z.union([
  z.enum(linkPatterns),
  z.strictObject({ isolate: linkEnd }),
  z.strictObject({ between: z.tuple([linkEnd, linkEnd]) }),
  z.strictObject({ from: linkEnd, to: linkEnd }),
]);
export type LinkChoice = z.output<typeof linkChoiceSchema>;

/** One link by the pods at its ends. */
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
  /** The changes asked for; absent for links that were to be left alone. */
  shape: linkShapeSchema.optional(),
  sent: z.int().min(0),
  /** Each packet once. */
  received: z.int().min(0),
  duplicates: z.int().min(0),
  /** Packets that came after one sent later. */
  late: z.int().min(0),
  /** Share of the packets that came half of `reorderMs` or more behind the others; there for links that were to have some. */
  heldBack: z.number().min(0).max(1).optional(),
  /** One way, with the difference of both nodes' clocks in it; null when nothing came. */
  delayMs: percentiles.nullable(),
  /** Median of back-to-back packets; null where none were sent or came. */
  bitsPerSecond: z.number().nullable(),
});
export type MeasuredLink = z.output<typeof measuredLink>;

/** A program that can change links in the place of Orrery's own agents. */
export const linkChanger = z.literal("Chaos Mesh");

/** Proof of what the run's network was like: probes between members' pods, and the agents' own accounts. */
export const networkEvidenceSchema = z.strictObject({
  /** The program that changed the links, where it was not Orrery's own agents. */
  changedBy: linkChanger.optional(),
  /** In turn; each lasts while no link is changed. Times are ms since 1970 on the conductor's clock. */
  periods: z.array(
    z.strictObject({
      fromAtMs: z.number(),
      toAtMs: z.number(),
      /** Indexes of the faults that were on links then. */
      faults: z.array(z.int().min(0)),
      /**
       * UIDs of the members' pods whose links were measured, by name: none changes in a period. Absent in older results, where
       * some probes went to pods that were gone.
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
  /** All rules were seen gone when the run ended. */
  undisturbed: z.boolean(),
  /** Reasons why links may not have been as asked for, e.g. an agent that was away. */
  problems: z.array(z.strictObject({ atMs: z.number(), what: z.string() })),
});
export type NetworkEvidence = z.output<typeof networkEvidenceSchema>;

/** Shapes of all links of a run by the regions that members are in. */
export const linkProfileSchema = z.strictObject({
  name: z.string(),
  /** Region by pod. */
  regions: z.record(z.string(), z.string()),
  /** By region of the sender, then of the receiver. */
  shapes: z.record(z.string(), z.record(z.string(), linkShapeSchema)),
});
export type LinkProfile = z.output<typeof linkProfileSchema>;
