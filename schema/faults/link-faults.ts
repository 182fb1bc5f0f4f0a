import { z } from "zod";
import { type LinkShape, linkPatterns, unshapedLink } from "../links/links.ts";
import { groupSelectorSchema } from "../network/groups.ts";
import { twinLinks, type Validators, validatorTargets } from "../network/validators.ts";
import { topologySelectorSchemas } from "../placement/zones.ts";
import { bitRateSchema, durationSchema } from "../units.ts";
import { type FaultDefinition, faultDuration, type ValuesOf } from "./definition.ts";
import { untilSchema } from "./sequences.ts";
import { faultTimingFields } from "./timing.ts";

type Roles = readonly [string, ...string[]];

const share = z.number().min(0.001).max(1);

const byOrdinals = z.strictObject({
  ordinals: z
    .array(z.int().min(0).max(9_999))
    .min(1)
    .meta({ description: "Members by their ordinals.", examples: [[0, 2]] }),
});

/** Returns the schemas of the link ends that can contain the pods of groups. */
const groupEndSchemas = (validators?: Validators) => [
  groupSelectorSchema,
  z
    .array(z.union([byOrdinals, groupSelectorSchema, ...validatorTargets(validators)]))
    .min(1)
    .max(64)
    .meta({
      description: "Members and pods of groups that form one end together.",
      examples: [[{ ordinals: [0, 1] }, { group: "sentry", ordinals: [0] }]],
    }),
];

/** Returns the schema that selects the members at one end of the affected links. */
const linkEndSchema = (roles: Roles, validators?: Validators, hasGroups = false) =>
  z.union([
    z.strictObject({
      role: z.enum(roles).meta({ description: "Role held when the fault starts.", examples: [roles[0]] }),
      count: z.int().min(1).max(9_999).optional().meta({
        description: "Number of members with this role, chosen by the experiment's seed; all by default.",
        unit: "members",
      }),
    }),
    byOrdinals,
    z.strictObject({
      share: share.meta({ description: "Share of all members, drawn by the experiment's seed.", examples: [0.3] }),
    }),
    z.literal("others").meta({ description: "All members that are not at the other end." }),
    ...validatorTargets(validators),
    ...topologySelectorSchemas,
    ...(hasGroups ? groupEndSchemas(validators) : []),
  ]);

/** Returns the schema that selects the links that a fault affects. */
const linksSchema = (roles: Roles, validators?: Validators, hasGroups = false) => {
  const end = linkEndSchema(roles, validators, hasGroups);
  return z
    .union(
      [
        z.enum(linkPatterns).meta({
          description:
            "all: every link. halves: the links between two halves of the members. bridge: like halves, but one member reaches both. ring: all links except those between adjacent members.",
        }),
        z.strictObject({ isolate: end.meta({ description: "Links between these members and all others." }) }),
        z.strictObject({ between: z.tuple([end, end]).meta({ description: "Links between two groups, both ways." }) }),
        z.strictObject({
          from: end.meta({ description: "Senders. The reverse direction is not affected." }),
          to: end.meta({ description: "Receivers." }),
        }),
        ...twinLinks(validators),
      ],
      {
        error: `links are ${linkPatterns.join(", ")}, {isolate: …}, {between: […, …]} or {from: …, to: …}, where an end is {role: ${roles.join(" | ")}}, {ordinals: [0, 2]}, {share: 0.3}, ${hasGroups ? "{group: sentry}, a list of ordinals and groups, " : ""}{node: {of: 0}}, {zone: a} or others`,
      },
    )
    .prefault("all")
    .meta({
      description: "The links between members that the fault affects.",
      examples: [{ isolate: { role: roles[0] } }],
    });
};

const packetShareSchema = (what: string) =>
  share.meta({ description: `Share of the packets that ${what}.`, examples: [0.05] });

interface LinkFaultDefinition<Fields extends z.core.$ZodShape> extends FaultDefinition<Fields> {
  /** The change to each affected link. The run specification and the evidence store this shape. */
  shape(fields: ValuesOf<Fields>): Partial<LinkShape>;
}

const define = <Fields extends z.core.$ZodShape>(
  definition: Omit<LinkFaultDefinition<Fields>, "state" | "back">,
): LinkFaultDefinition<Fields> => ({ ...definition, state: definition.done, back: "restored" });

/** Every fault that targets the links between members. */
export const linkFaults = {
  delay: define({
    description: "Delay packets between members.",
    fields: {
      delay: durationSchema({ min: "1ms", max: "10s" }).meta({
        description: "One-way delay of each packet. A fault on both directions adds twice this delay to a round trip.",
        examples: ["50ms"],
      }),
      jitter: durationSchema({ max: "5s" })
        .prefault("0ms")
        .meta({ description: "The delay of a packet is up to this much shorter or longer." }),
      inOrder: z
        .boolean()
        .default(false)
        .meta({ description: "Vary the delay slowly, so that packets stay in order." }),
    },
    shape: ({ delay, jitter, inOrder }) => ({ delayMs: delay, jitterMs: jitter, inOrder }),
    done: "delayed",
    canLoseData: false,
    search: { rank: 1 },
  }),
  loss: define({
    description: "Drop packets between members.",
    fields: { share: packetShareSchema("are dropped") },
    shape: ({ share: loss }) => ({ loss }),
    done: "set to drop packets",
    canLoseData: false,
    search: { rank: 1 },
  }),
  duplicate: define({
    description: "Duplicate packets between members.",
    fields: { share: packetShareSchema("are duplicated") },
    shape: ({ share: duplicate }) => ({ duplicate }),
    needs: ["packet-duplication"],
    done: "set to duplicate packets",
    canLoseData: false,
    search: { rank: 1 },
  }),
  reorder: define({
    description: "Delay some packets between members, so that later packets overtake them.",
    fields: {
      share: packetShareSchema("are delayed"),
      by: durationSchema({ min: "1ms", max: "5s" }).prefault("20ms").meta({ description: "Delay of these packets." }),
    },
    shape: ({ share: reorder, by }) => ({ reorder, reorderMs: by }),
    done: "set to reorder packets",
    canLoseData: false,
    search: { rank: 1 },
  }),
  bandwidth: define({
    description: "Limit the bandwidth between members.",
    fields: {
      rate: bitRateSchema({ min: "64kbit/s", max: "200Mbit/s" }).meta({
        description: "Maximum rate of each link in one direction.",
        examples: ["10Mbit/s"],
      }),
    },
    shape: ({ rate }) => ({ bitsPerSecond: rate }),
    done: "throttled",
    canLoseData: false,
    search: { rank: 1 },
  }),
  partition: define({
    description: "Cut links between members.",
    fields: {},
    shape: () => ({ cut: true }),
    done: "cut",
    canLoseData: true,
    search: { rank: 0 },
  }),
};

type LinkFaultKind = keyof typeof linkFaults;
export const linkFaultKinds = Object.keys(linkFaults) as [LinkFaultKind, ...LinkFaultKind[]];

function linkFault<Kind extends LinkFaultKind>(kind: Kind, links: ReturnType<typeof linksSchema>) {
  const fields: (typeof linkFaults)[Kind]["fields"] = linkFaults[kind].fields;
  return z
    .strictObject({
      ...faultTimingFields,
      for: faultDuration("Duration.", "10s"),
      until: untilSchema,
      kind: z.literal(kind),
      links,
      ...fields,
    })
    .meta({ description: linkFaults[kind].description });
}

/** Returns the schemas of all link faults for a system with the given roles. */
export function linkFaultSchemas(roles: Roles, validators?: Validators, hasGroups = false) {
  type Schema = { [Kind in LinkFaultKind]: ReturnType<typeof linkFault<Kind>> }[LinkFaultKind];
  const links = linksSchema(roles, validators, hasGroups);
  return linkFaultKinds.map((kind) => linkFault(kind, links)) as unknown as [Schema, ...Schema[]];
}

/** Returns the link shape that a parsed fault applies to each of its links. */
export function shapeOf(fault: { readonly kind: LinkFaultKind; readonly [field: string]: unknown }): LinkShape {
  const definition: LinkFaultDefinition<z.core.$ZodShape> = linkFaults[fault.kind];
  return { ...unshapedLink, ...definition.shape(fault) };
}
