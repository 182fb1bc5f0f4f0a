import fc from "fast-check";
import { expect, test } from "vitest";
import { type LinkSet, withLinkList } from "../../../../schema/links/link-set.ts";
import { isUnshaped, type LinkChoice, unshapedLink } from "../../../../schema/links/links.ts";
import { planProfile } from "../../../../schema/links/profiles.ts";
import { chooseLinks } from "../../../../workloads/conductor/network/choose-links.ts";
import { DesiredLinks } from "../../../../workloads/conductor/network/desired-links.ts";
import { ProbeSample } from "../../../../workloads/conductor/network/probe-sample.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { expandGroups } from "../support/agent-requests.ts";

const cut = { ...unshapedLink, cut: true };

/** Members on 20 nodes, filled one after the other. */
function network(size: number, hasProfile = false) {
  const pods = Array.from({ length: size }, (_, ordinal) => {
    const name = `kv-${ordinal}`;
    return { name, uid: name, node: `n${Math.floor((20 * ordinal) / size)}`, address: `@${name}`, isLeaving: false };
  });
  const wanted = new DesiredLinks(
    hasProfile
      ? planProfile(
          "world",
          pods.map(({ name }) => name),
        )
      : undefined,
  );
  wanted.applyProfile();
  const members = pods.map(({ name }, ordinal) => ({ pod: name, ordinal, role: "member" }));
  const linksOf = (choice: LinkChoice, seed = 1) => chooseLinks(choice, members, seededRandom(seed)) as LinkSet;
  const sample = new ProbeSample(wanted);
  return { pods, wanted, linksOf, probe: () => sample.choose(pods) };
}

test("probes are on each link that a fault is on, whatever a profile does to all others", () => {
  const { wanted, linksOf, probe } = network(30, true);
  wanted.put(0, linksOf({ isolate: { ordinals: [23] } }), cut);
  expect(probe().filter(({ link }) => link.from === "kv-23" || link.to === "kv-23")).toHaveLength(58);
});

test("without faults, probes are between each two regions of a profile", () => {
  const { wanted, probe } = network(30, true);
  expect(new Set(probe().map(({ link }) => `${wanted.regionOf(link.from)} ${wanted.regionOf(link.to)}`)).size).toBe(
    100,
  );
});

test("the sample of 1,000 members has cut links at every node, links that are not cut, and stays the same afterwards", () => {
  const { pods, wanted, linksOf, probe } = network(1_000);
  wanted.put(0, linksOf("halves"), cut);
  const during = probe();
  const [hit, others] = [true, false].map((isCut) => during.filter(({ shape }) => shape.cut === isCut));
  expect([hit?.length, others?.length]).toEqual([80, 20]);
  expect(new Set(hit?.map(({ link }) => pods.find(({ name }) => name === link.to)?.node)).size).toBe(20);
  wanted.lift(0);
  expect(new Set(probe().map(({ link }) => link))).toEqual(new Set(during.map(({ link }) => link)));
});

test("a fault on one link among a million is probed, also while a larger fault lasts", () => {
  const { wanted, linksOf, probe } = network(1_000);
  wanted.put(0, linksOf("all"), { ...unshapedLink, delayMs: 5 });
  wanted.put(1, linksOf({ from: { ordinals: [617] }, to: { ordinals: [3] } }), cut);
  expect(probe().filter(({ shape }) => shape.cut)).toMatchObject([{ link: { from: "kv-617", to: "kv-3" } }]);
});

test("the groups that agents receive expand to exactly the shape of each link", () => {
  const end = fc.oneof(
    fc.record({ share: fc.constantFrom(0.2, 0.5, 1) }, { noNullPrototype: true }),
    fc.record({ ordinals: fc.uniqueArray(fc.nat(3), { minLength: 1 }) }, { noNullPrototype: true }),
  );
  const choice = fc.oneof(
    fc.constantFrom<LinkChoice>("all", "halves", "bridge", "ring"),
    end.map((isolate) => ({ isolate })),
    fc.tuple(end, end).map((between) => ({ between })),
    fc.tuple(end, end).map(([from, to]) => ({ from, to })),
  );
  fc.assert(
    fc.property(
      fc.integer({ min: 4, max: 14 }),
      fc.boolean(),
      fc.array(choice, { maxLength: 3 }),
      (size, hasProfile, choices) => {
        const { pods, wanted, linksOf } = network(size, hasProfile);
        for (const [fault, one] of choices.entries()) {
          const links = linksOf(one, fault);
          expect(links.size).toBe([...links].length);
          wanted.put(fault, links, { ...unshapedLink, delayMs: 1000 * 2 ** fault });
        }
        const { groups, incoming } = wanted.describe(new Map(pods.map((pod) => [pod.name, pod])));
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
          const asked = pods.map(({ name: from, address }) => ({ address, shape: wanted.shapeOf({ from, to }) }));
          expect(received.sort()).toEqual(
            asked.flatMap(({ address, shape }) => (isUnshaped(shape) ? [] : `${address} ${shape.delayMs}`)).sort(),
          );
        }
      },
    ),
  );
});

test("a partition of 1,000 members is described in two groups, and its evidence lists no single links", () => {
  const { pods, wanted, linksOf } = network(1_000);
  const links = linksOf("halves");
  wanted.put(0, links, cut);
  expect(wanted.describe(new Map(pods.map((pod) => [pod.name, pod]))).groups.map(({ length }) => length)).toEqual([
    500, 500,
  ]);
  expect([links.size, Object.keys(withLinkList({ linkGroups: links.groups }))]).toEqual([500_000, ["linkGroups"]]);
  expect(withLinkList({ linkGroups: network(200).linksOf("all").groups })).toHaveProperty("links.length", 39_800);
});
