import fc from "fast-check";
import { expect, test } from "vitest";
import { type LinkSet, withLinkList } from "../../../../../schema/links/link-set.ts";
import { isUnshaped, type LinkChoice, unshapedLink } from "../../../../../schema/links/links.ts";
import { planProfile } from "../../../../../schema/links/profiles.ts";
import { chooseLinks } from "../../../../../workloads/conductor/network/choose-links.ts";
import { DesiredLinks } from "../../../../../workloads/conductor/network/desired-links.ts";
import { ProbeSample } from "../../../../../workloads/conductor/network/probe-sample.ts";
import { seededRandom } from "../../../../../workloads/core/random.ts";
import { expandGroups } from "../../../../support/agent-requests.ts";

const cut = { ...unshapedLink, cut: true };

/** Returns a network whose members are spread over 20 nodes in ordinal order. */
function network(size: number, hasProfile = false) {
  const pods = Array.from({ length: size }, (_, ordinal) => {
    const name = `kv-${ordinal}`;
    return { name, uid: name, node: `n${Math.floor((20 * ordinal) / size)}`, address: `@${name}`, isLeaving: false };
  });
  const desired = new DesiredLinks(
    hasProfile
      ? planProfile(
          "world",
          pods.map(({ name }) => name),
        )
      : undefined,
  );
  desired.applyProfile();
  const members = pods.map(({ name }, ordinal) => ({ pod: name, ordinal, role: "member" }));
  const linksOf = (choice: LinkChoice, seed = 1) => chooseLinks(choice, members, seededRandom(seed)) as LinkSet;
  const sample = new ProbeSample(desired);
  return { pods, desired, linksOf, probe: () => sample.choose(pods) };
}

test("probes every link of an isolated member, even if a network profile shapes all other links", () => {
  const { desired, linksOf, probe } = network(30, true);
  desired.put(0, linksOf({ isolate: { ordinals: [23] } }), cut);
  expect(probe().filter(({ link }) => link.from === "kv-23" || link.to === "kv-23")).toHaveLength(58);
});

test("probes every pair of regions in a network profile if no fault is active", () => {
  const { desired, probe } = network(30, true);
  expect(new Set(probe().map(({ link }) => `${desired.regionOf(link.from)} ${desired.regionOf(link.to)}`)).size).toBe(
    100,
  );
});

test("in a partition of 1,000 members, probes cut links on every node and some intact links, and the same links after it heals", () => {
  const { pods, desired, linksOf, probe } = network(1_000);
  desired.put(0, linksOf("halves"), cut);
  const during = probe();
  const [cutLinks, intactLinks] = [true, false].map((isCut) => during.filter(({ shape }) => shape.cut === isCut));
  expect([cutLinks?.length, intactLinks?.length]).toEqual([80, 20]);
  expect(new Set(cutLinks?.map(({ link }) => pods.find(({ name }) => name === link.to)?.node)).size).toBe(20);
  desired.lift(0);
  expect(new Set(probe().map(({ link }) => link))).toEqual(new Set(during.map(({ link }) => link)));
});

test("probes a single faulty link among a million, even while a larger fault is active", () => {
  const { desired, linksOf, probe } = network(1_000);
  desired.put(0, linksOf("all"), { ...unshapedLink, delayMs: 5 });
  desired.put(1, linksOf({ from: { ordinals: [617] }, to: { ordinals: [3] } }), cut);
  expect(probe().filter(({ shape }) => shape.cut)).toMatchObject([{ link: { from: "kv-617", to: "kv-3" } }]);
});

test("the compact, grouped link state that agents receive expands to exactly the intended settings for each link", () => {
  const selector = fc.oneof(
    fc.record({ share: fc.constantFrom(0.2, 0.5, 1) }, { noNullPrototype: true }),
    fc.record({ ordinals: fc.uniqueArray(fc.nat(3), { minLength: 1 }) }, { noNullPrototype: true }),
  );
  const choice = fc.oneof(
    fc.constantFrom<LinkChoice>("all", "halves", "bridge", "ring"),
    selector.map((isolate) => ({ isolate })),
    fc.tuple(selector, selector).map((between) => ({ between })),
    fc.tuple(selector, selector).map(([from, to]) => ({ from, to })),
  );
  fc.assert(
    fc.property(
      fc.integer({ min: 4, max: 14 }),
      fc.boolean(),
      fc.array(choice, { maxLength: 3 }),
      (size, hasProfile, choices) => {
        const { pods, desired, linksOf } = network(size, hasProfile);
        for (const [fault, linkChoice] of choices.entries()) {
          const links = linksOf(linkChoice, fault);
          expect(links.size).toBe([...links].length);
          desired.put(fault, links, { ...unshapedLink, delayMs: 1000 * 2 ** fault });
        }
        const { groups, incoming } = desired.describe(new Map(pods.map((pod) => [pod.name, pod])));
        const sent = pods.map(({ name: pod, uid, address }) => ({
          pod,
          uid,
          address,
          probes: null,
          groups: [],
          links: [],
          ...incoming.get(pod),
        }));
        for (const { pod: to, links } of expandGroups({ pods: sent, groups })) {
          const received = links.filter((link) => !isUnshaped(link)).map(({ from, delayMs }) => `${from} ${delayMs}`);
          const expected = pods.map(({ name: from, address }) => ({ address, shape: desired.shapeOf({ from, to }) }));
          expect(received.sort()).toEqual(
            expected.flatMap(({ address, shape }) => (isUnshaped(shape) ? [] : `${address} ${shape.delayMs}`)).sort(),
          );
        }
      },
    ),
    // These ends overlap, have the same size and start with the same pod.
    { examples: [[4, false, [{ between: [{ ordinals: [0, 2] }, { ordinals: [0, 1] }] }]]] },
  );
});

test("a partition of 1,000 members is stored as two groups of pods, and its evidence does not list individual links", () => {
  const { pods, desired, linksOf } = network(1_000);
  const links = linksOf("halves");
  desired.put(0, links, cut);
  expect(desired.describe(new Map(pods.map((pod) => [pod.name, pod]))).groups.map(({ length }) => length)).toEqual([
    500, 500,
  ]);
  expect([links.size, Object.keys(withLinkList({ linkGroups: links.groups }))]).toEqual([500_000, ["linkGroups"]]);
  expect(withLinkList({ linkGroups: network(200).linksOf("all").groups })).toHaveProperty("links.length", 39_800);
});
