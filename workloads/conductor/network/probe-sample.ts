import type { Link, LinkShape } from "../../../schema/links/links.ts";
import { isUnshaped } from "../../../schema/links/links.ts";
import type { PlacedPod } from "../kubernetes-objects.ts";
import type { DesiredLinks } from "./desired-links.ts";

/**
 * The maximum number of links probed at a time. It covers all links of ten members, or one link per region pair of any
 * profile.
 */
const maxProbedLinks = 100;
/**
 * The number of probed links that is reserved for links with a fault. The rest show that the faults affect no other
 * link.
 */
const maxFaultLinks = 80;

export interface ShapedLink {
  readonly link: Link;
  readonly shape: LinkShape;
}

/** Chooses the links that probes measure. The sample is stable, so that a link is measured both with and without a fault. */
export class ProbeSample {
  readonly #wanted: DesiredLinks;
  /** Pods in an order that alternates between nodes, so that a short prefix includes the agent of every node. */
  readonly #order = new Set<string>();
  #before: readonly Link[] = [];

  constructor(wanted: DesiredLinks) {
    this.#wanted = wanted;
  }

  /**
   * Chooses links in this order: links with a fault, one link per region pair, other shaped links, then the previous
   * sample.
   */
  choose(pods: readonly PlacedPod[]): ShapedLink[] {
    const byNode = [...Map.groupBy(pods, ({ node }) => node).values()];
    const turns = byNode.flatMap((nodePods) => nodePods.map(({ name }, turn) => ({ name, turn })));
    for (const { name } of turns.sort((one, other) => one.turn - other.turn)) this.#order.add(name);
    const present = new Set(pods.map(({ name }) => name));
    const names = [...this.#order].filter((name) => present.has(name));
    const isPresent = ({ from, to }: Link) => present.has(from) && present.has(to);

    const wanted = this.#wanted;
    const { sets } = wanted;
    const before = this.#before.filter(isPresent);
    const usual = firstLinks(names, maxProbedLinks, () => true);
    const faultLinks = sets.flatMap((links) => {
      const count = Math.min(links.size, Math.ceil(maxFaultLinks / sets.length));
      const isOwn = ({ from, to }: Link) => links.has(from, to);
      return distinct([...before.filter(isOwn), ...firstLinks(names, count, isOwn)]).slice(0, count);
    });
    const ranked = [
      ...faultLinks,
      ...linksBetweenRegions(names, (pod) => wanted.regionOf(pod)),
      ...[...before, ...usual].filter((link) => !wanted.hasFault(link) && !isUnshaped(wanted.shapeOf(link))),
      ...[...before, ...usual].filter((link) => !wanted.hasFault(link)),
      ...before,
      ...usual,
    ];
    const all = names.length * (names.length - 1) <= maxProbedLinks;
    this.#before = all ? allLinks([...present]) : distinct(ranked).slice(0, maxProbedLinks);
    return this.#before.map((link) => ({ link, shape: wanted.shapeOf(link) }));
  }
}

const allLinks = (pods: readonly string[]): Link[] =>
  pods.flatMap((from) => pods.filter((to) => to !== from).map((to) => ({ from, to })));

const distinct = (links: readonly Link[]): Link[] => [
  ...new Map(links.map((link) => [`${link.from} ${link.to}`, link])).values(),
];

/** Returns the first `count` links that match. Links are visited in rounds in which each pod is the receiver once. */
function firstLinks(pods: readonly string[], count: number, matches: (link: Link) => boolean): Link[] {
  const found = [] as Link[];
  const others = pods.length - 1;
  for (let round = 0; round < others; round += 1) {
    for (const [index, to] of pods.entries()) {
      if (found.length >= count) return found;
      const link = { from: pods[(index + 1 + ((round + 7 * index) % others)) % pods.length] ?? to, to };
      if (matches(link)) found.push(link);
    }
  }
  return found;
}

function linksBetweenRegions(pods: readonly string[], regionOf: (pod: string) => string): Link[] {
  const regions = [...Map.groupBy(pods, regionOf).values()];
  return regions.flatMap((senders) =>
    regions.flatMap(([to]) => {
      const from = senders.find((pod) => pod !== to);
      return from === undefined || to === undefined ? [] : { from, to };
    }),
  );
}
