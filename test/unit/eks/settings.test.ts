import { expect, test } from "vitest";
import { clusterSettingsSchema } from "../../../eks/settings.ts";

const minimal = { region: "eu-west-1", owner: "networks", ttl: "8h", apiAccess: ["203.0.113.7/32"] };

const problemsOf = (changes: object): string[] =>
  clusterSettingsSchema
    .safeParse({ ...minimal, ...changes })
    .error?.issues.map(({ path, message }) => `${String(path[0])}: ${message}`) ?? [];

test.each([
  [["203.0.113.7/24"], "write 203.0.113.0/24 for the network, or 203.0.113.7/32"],
  [["203.0.113.7"], "write 203.0.113.7/32"],
  [["300.1.1.1/32"], "is not an IPv4 address range"],
  [["203.0.113.007/32"], "is not an IPv4 address range"],
  [["203.0.113.0/24/24"], "is not an IPv4 address range"],
  [["2001:db8::/32"], "is not an IPv4 address range"],
  [["203.0.113.7/33"], "needs a prefix length from 0 to 32"],
  [["0.0.0.0/"], "needs a prefix length from 0 to 32"],
  [["0.0.0.0/00"], "without leading zeros"],
  [["0.0.0.0/0"], "to the whole internet"],
  [["0.0.0.0/1", "128.0.0.0/1"], "to the whole internet"],
  [["0.0.0.0/1", "128.0.0.0/2", "192.0.0.0/3"], "to the whole internet"],
])("the address ranges %j are rejected for the API server and for web apps", (ranges, message) => {
  expect(problemsOf({ apiAccess: ranges })).toEqual([expect.stringContaining(message)]);
  expect(problemsOf({ ingressAccess: ranges })).toEqual([expect.stringContaining(message)]);
});

test.each([
  ["owner", { owner: undefined }],
  ["owner", { owner: "Smith, J." }],
  ["owner", { owner: "x".repeat(257) }],
  ["owner", { owner: "team=a", ingressAccess: ["203.0.113.0/24"] }],
  ["ttl", { ttl: undefined }],
  ["name", { name: "team-" }],
  ["zones", { zones: ["a"] }],
  ["zones", { zones: ["a", "a"] }],
  ["kubernetes", { kubernetes: 1.4 }],
  ["kubernetes", { kubernetes: "1.035" }],
  ["instanceTypes", { instanceTypes: ["m7i.large", "m7g.large"] }],
  ["instanceTypes", { instanceTypes: ["m7i.large", "m7i.large"] }],
  ["apiAccess", { apiAccess: [] }],
  ["apiAccess", { private: true }],
  ["apiAccess", { apiAccess: ["192.168.1.20/32"] }],
  ["apiAccess", { apiAccess: ["224.0.0.0/4"] }],
  ["apiAccess", { apiAccess: Array.from({ length: 41 }, (_, host) => `203.0.113.${host}/32`) }],
  ["undefined", { nodeCount: 3 }],
])("the setting %s is the only problem of %j", (setting, changes) => {
  expect(problemsOf(changes)).toEqual([expect.stringMatching(`^${setting}: `)]);
});

test.each([
  { owner: "Zoë Müller@example.org" },
  { name: "a" },
  { name: "team--2" },
  { region: "us-gov-west-1" },
  { instanceTypes: ["m7i.metal-24xl"] },
  { apiAccess: ["203.0.113.0/24", "203.0.113.7/32", "128.0.0.0/2"], ingressAccess: ["10.0.0.0/8"] },
])("the settings %j are valid", (changes) => {
  expect(problemsOf(changes)).toEqual([]);
});
