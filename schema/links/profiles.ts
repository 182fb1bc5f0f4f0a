import { z } from "zod";
import { type LinkProfile, type LinkShape, unshapedLink } from "./links.ts";

/** A profile that defines link shapes by the regions at both ends. Members are assigned to the regions round-robin. */
interface RegionProfile {
  readonly regions: readonly [string, ...string[]];
  /** The shape of a link from one region to another, or within one. */
  readonly shape: (from: string, to: string) => LinkShape;
}

/**
 * Median round-trip times between cloud regions, in milliseconds, from each region to those listed above it. The values
 * are the mean of both directions in Microsoft's "Azure network round-trip latency statistics" of 2 July 2026. Regions
 * in order: East US, West Europe, Southeast Asia, Brazil South, Australia East, South Africa North, West US, Japan
 * East, Central India, UAE North.
 */
const roundTripsMs = {
  virginia: [],
  netherlands: [86],
  singapore: [236, 173],
  "sao-paulo": [121, 189, 338],
  sydney: [201, 268, 96, 298],
  johannesburg: [220, 169, 181, 322, 272],
  california: [74, 153, 173, 173, 146, 275],
  tokyo: [172, 235, 73, 265, 104, 248, 109],
  pune: [204, 140, 60, 307, 153, 136, 225, 126],
  dubai: [184, 115, 80, 282, 171, 107, 251, 147, 33],
} as const satisfies Readonly<Record<string, readonly number[]>>;

const worldRegions = Object.keys(roundTripsMs) as [keyof typeof roundTripsMs, ...(keyof typeof roundTripsMs)[]];

/** Returns the shape of a link between two cloud regions. Its delay is half of the round-trip time. */
function shapeBetweenRegions(from: string, to: string): LinkShape {
  const [upper = 0, lower = 0] = worldRegions.flatMap((place, index) => (place === from || place === to ? index : []));
  const roundTripMs = Object.values<readonly number[]>(roundTripsMs)[lower]?.[upper] ?? 0;
  return { ...unshapedLink, delayMs: roundTripMs / 2 };
}

/**
 * Returns a profile in which every member is behind the same kind of access network. A link crosses two such networks,
 * each for half a round trip, so its delay is one full round trip. Its bandwidth is that of the sender's uplink.
 */
const accessNetworkProfile = (access: string, shape: Partial<LinkShape>): RegionProfile => ({
  regions: [access],
  shape: () => ({ ...unshapedLink, inOrder: true, ...shape }),
});

const profiles = {
  "two-regions": {
    regions: ["near", "far"],
    shape: (from, to) => ({ ...unshapedLink, delayMs: from === to ? 0 : 40 }),
  },
  world: { regions: worldRegions, shape: shapeBetweenRegions },
  // Sui et al., "Characterizing and Improving WiFi Latency", MobiSys 2016: a median of 3 ms over 47,000 campus devices.
  // One packet in ten took 20 ms or more, which this shape does not model.
  wifi: accessNetworkProfile("wifi", { delayMs: 3, jitterMs: 3 }),
  // Ofcom, tests of 4G in five British cities in late 2014: round trip 53 ms, 48 to 60 by operator, uplink 13.6 Mbit/s.
  lte: accessNetworkProfile("lte", { delayMs: 53, jitterMs: 6, bitsPerSecond: 13.6e6 }),
  // Starlink. The median round trip is 50 ms, and half of the samples are within 10 ms of it ("Fact checking Starlink's
  // performance figures", APNIC blog, November 2022). The loss of 0.7 % at each end and the uplink of 18 Mbit/s are
  // medians of the data published with "LEO Satellite vs. Cellular Networks", CoNEXT 2023.
  satellite: accessNetworkProfile("satellite", { delayMs: 50, jitterMs: 20, loss: 0.014, bitsPerSecond: 18e6 }),
} as const satisfies Readonly<Record<string, RegionProfile>>;

type ProfileName = keyof typeof profiles;
export const profileNames = Object.keys(profiles) as [ProfileName, ...ProfileName[]];

/** The field `network.links`, which every system has. */
export const networkLinks = z
  .strictObject({
    profile: z.enum(profileNames).meta({
      description:
        "Delay, jitter, loss and bandwidth of every link between members, for the whole run. world and two-regions: members in regions that are far apart. wifi, lte, satellite: each member behind such a network.",
      examples: ["world"],
    }),
  })
  .optional()
  .meta({ description: "Shape of the links between members; absent means as the cluster's own network is." });

/** Returns the link shapes that a profile assigns to the given pods. */
export function planProfile(name: ProfileName, pods: readonly string[]): LinkProfile {
  const { regions, shape }: RegionProfile = profiles[name];
  const used = regions.slice(0, Math.min(regions.length, pods.length));
  return {
    name,
    regions: Object.fromEntries(pods.map((pod, index) => [pod, regions[index % regions.length] ?? regions[0]])),
    shapes: Object.fromEntries(used.map((from) => [from, Object.fromEntries(used.map((to) => [to, shape(from, to)]))])),
  };
}
