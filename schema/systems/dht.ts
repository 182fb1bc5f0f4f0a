import { z } from "zod";
import { collectFindings, orLess, orMore, type ValidationFinding } from "../advice/fixes.ts";
import { commonFaultKinds } from "../faults/faults.ts";
import { networkLinks } from "../links/profiles.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { cpuSchema, durationSchema, sizeSchema } from "../units.ts";
import { resizeFleets } from "./dht-overrides.ts";
import { dhtTables } from "./dht-tables.ts";
import { defineSystem, type Load, nodeSelectorTerms } from "./system.ts";

/** The DHT client variants: standard, optimistic provide, accelerated, and js-libp2p. */
const clients = ["default", "optprov", "fullrt", "js"] as const;

const fleet = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z]([a-z0-9-]{0,18}[a-z0-9])?$/, "is not a name of up to 20 lower-case letters, digits and hyphens")
    .meta({ description: "Name of the fleet, used in results and pod names.", examples: ["default"] }),
  count: z.int().min(1).max(maxMemberPods).meta({ description: "Number of members in the fleet.", unit: "pods" }),
  client: z.enum(clients).default("default").meta({
    description:
      "How the fleet's members publish and look up records: the standard client; optimistic provide, which does not wait for the last peers; the accelerated client, which knows every peer; or js-libp2p instead of go-libp2p, which gets at least 192Mi of memory.",
  }),
});

const fleets = [
  { name: "default", count: 8, client: "default" },
  { name: "optprov", count: 8, client: "optprov" },
  { name: "fullrt", count: 8, client: "fullrt" },
] as const;

/** The two roles in a per-pair lookup metric: the member that published the record and the member that looked it up. */
const lookupRoles = ["published", "looked"] as const;

/** A Kademlia DHT of libp2p: members publish provider records and look them up. */
export const dht = defineSystem({
  system: "dht",
  title: "DHT network",
  roles: clients,
  operations: ["provide", "find"],
  writes: ["provide"],
  followUps: ({ fleets }) => ({ find: totalMembers(fleets) - 1 }),
  judged: { lost_writes: [], replication: [] },
  metricProblem: ({ scopes }, { fleets }) => {
    const missing = scopes.find((scope) => fleets.every(({ client }) => client !== scope));
    return missing === undefined ? undefined : { rule: `no fleet has the client ${missing}.` };
  },
  faults: [...commonFaultKinds],
  isOtherProgram: ({ attributes }) => attributes?.client === "js",
  metrics: {
    /** The median time to publish a record. */
    provide_time: { kind: "duration", operations: ["provide"], merge: "largest", scopes: clients },
    /** The median time until a lookup received its first provider record. */
    first_record_time: {
      kind: "duration",
      operations: ["find"],
      merge: "largest",
      scopes: clients,
      pairs: lookupRoles,
    },
    /** The fraction of lookups that found a record. */
    found_ratio: { kind: "ratio", operations: ["find"], merge: "share", scopes: clients, pairs: lookupRoles },
    /** The mean number of referrals to the farthest peer that a lookup queried. */
    hops: { kind: "count", better: "lower", operations: ["find"], merge: "share", scopes: clients, pairs: lookupRoles },
    /** The mean number of peers queried per lookup. */
    peers_asked: {
      kind: "count",
      better: "lower",
      operations: ["find"],
      merge: "share",
      scopes: clients,
      pairs: lookupRoles,
    },
    /** The number of entries in the smallest routing table. */
    routing_table_size: { kind: "count", better: "higher", merge: "smallest", scopes: clients },
  },
  tables: dhtTables,
  series: [
    {
      name: "dht_requests_per_second",
      title: "Requests by path",
      unit: "reqps",
      query: "sum by (path) (rate(parsec_http_requests_total[30s]))",
      label: "path",
    },
    {
      name: "dht_routing_table_size",
      title: "Entries of the routing table",
      unit: "short",
      query: "orrery_dht_routing_table_size",
      label: "pod",
    },
    {
      name: "dht_first_record_p90_seconds",
      title: "Time to the first provider record, p90",
      unit: "s",
      query: 'max by (pod) (parsec_durations{type="retrieval_ttfpr", quantile="0.9", success="true"})',
      label: "pod",
    },
    {
      name: "dht_provide_p90_seconds",
      title: "Time to publish, p90",
      unit: "s",
      query: 'max by (pod) (parsec_durations{type="provide_duration", quantile="0.9", success="true"})',
      label: "pod",
    },
  ],
  network: z
    .strictObject({
      system: z.literal("dht"),
      fleets: z
        .array(fleet)
        .min(1)
        .max(8)
        .default([...fleets])
        .meta({ description: "Groups of identically configured members; all groups form one network." }),
      bucketSize: z.int().min(2).max(100).default(20).meta({
        description: "Number of members that hold each record, and size of each routing table bucket (k).",
        unit: "members",
      }),
      concurrency: z.int().min(1).max(32).default(10).meta({
        description: "Number of members that a lookup queries concurrently (alpha).",
        unit: "members",
      }),
      cpu: cpuSchema({ min: "10m", max: "16" }).prefault("20m").meta({
        description: "CPU request of each member; the limit is one core, or more if the request is higher.",
      }),
      memory: sizeSchema({ min: "64Mi", max: "16Gi" })
        .prefault("96Mi")
        .meta({ description: "Memory request and limit of each member." }),
      storage: sizeSchema({ min: "128Mi", max: "1Ti" })
        .prefault("1Gi")
        .meta({ description: "Volume for the database of members and measurements." }),
      image: z.string().min(1).optional().meta({
        description:
          "Member image to use instead of the one that Orrery builds, except for members with the js client; it must serve the same HTTP interface.",
      }),
      nodeSelectorTerms,
      links: networkLinks,
    })
    .meta({ description: "A Kademlia DHT over libp2p, with members grouped into fleets." }),
  parameters: z
    .strictObject({
      valueSize: sizeSchema({ min: "32B", max: "64Ki" })
        .prefault("1Ki")
        .meta({ description: "Size of the content that each record refers to." }),
      settle: durationSchema({ min: "0s", max: "10m" }).prefault("500ms").meta({
        description:
          "Delay between publishing a record and looking it up; a published record may still be propagating.",
      }),
    })
    .prefault({})
    .meta({ description: "Records that the driver publishes." }),
  /** Allows time for pending measurements to reach the database. */
  timeAroundLoad: () => ({ beforeMs: 30_000, afterMs: 60_000 }),
  members: ({ fleets }) => totalMembers(fleets),
  memberFields: {
    replicas(total, network) {
      const { data } = z.array(fleet).safeParse(network.fleets ?? fleets);
      // The validation of the section reports fleets that are invalid or missing.
      return data?.length ? { "network.fleets": JSON.stringify(resizeFleets(data, total)) } : {};
    },
  },
  holders: ({ fleets }) =>
    Object.fromEntries(clients.map((client) => [client, totalMembers(fleets.filter((one) => one.client === client))])),
  cpuLimit: ({ cpu }) => Math.max(1, cpu),
  images: ({ image, fleets }) => [
    ...(image === undefined ? ["dht"] : []),
    ...(fleets.some(({ client }) => client === "js") ? ["dht-js"] : []),
    "postgres",
  ],
  problems: networkProblems,
  loadProblems: (_network, load) => loadProblems(load),
  catchUp: {
    text: "A member that was down has lost its records; they return when they are published again.",
    fix: "Records remain on the other members that hold them; a larger bucketSize stores each record on more members.",
  },
});

const totalMembers = (all: readonly { readonly count: number }[]): number =>
  all.reduce((sum, { count }) => sum + count, 0);

interface Section {
  readonly fleets: readonly z.output<typeof fleet>[];
  readonly bucketSize: number;
}

function networkProblems({ fleets, bucketSize }: Section): ValidationFinding[] {
  const members = totalMembers(fleets);
  const names = fleets.map(({ name }) => name);
  const twice = names.findIndex((name, index) => names.indexOf(name) < index);
  return collectFindings(
    twice >= 0 && {
      path: "network.fleets",
      rule: `two fleets are named ${names[twice]}.`,
      fix: { [`network.fleets[${twice}].name`]: `${names[twice]}-${twice}` },
    },
    members > maxMemberPods && {
      path: "network.fleets",
      rule: `the fleets have ${members} members together, and the limit is ${maxMemberPods}.`,
      fix: Object.fromEntries(
        fleets.flatMap(({ count }, index) => {
          const fewer = Math.max(1, Math.floor((count * (maxMemberPods - fleets.length)) / members));
          return fewer < count ? [[`network.fleets[${index}].count`, fewer]] : [];
        }),
      ),
    },
    members < 2 && {
      path: "network.fleets",
      rule: "there is only one member, so no other can look a record up.",
      fix: { "network.fleets[0].count": orMore(2) },
    },
    members > 1 &&
      members <= bucketSize &&
      fleets.some(({ client }) => client === "optprov") && {
        path: "network.bucketSize",
        rule: `optprov can estimate the network size only from lookups that find ${bucketSize} other members, and each member has only ${members - 1}.`,
        fix:
          members === 2
            ? { "network.bucketSize": 2, "network.fleets[0].count": orMore(3) }
            : { "network.bucketSize": orLess(members - 1) },
      },
  );
}

const loadProblems = ({ operations, arrival, workers }: Load): ValidationFinding[] =>
  collectFindings(
    operations.provide === undefined && {
      path: "workload.operations",
      rule: "find looks up published records, and the load publishes none.",
      fix: { "workload.operations.provide": 1 },
    },
    "rate" in arrival && {
      path: "workload.arrival",
      rule: "a rate would count only published records, although all other members also look up each record.",
      fix: { "workload.arrival": { users: 1, thinkTime: "250ms" } },
    },
    workers > 1 && {
      path: "workload.workers",
      rule: `${workers} workers would publish independently and disturb each other's lookups.`,
      fix: { "workload.workers": 1 },
    },
  );
