import type { Link, LinkGroups } from "./links.ts";

/**
 * The maximum number of links that the evidence lists individually. This covers every fault in a network of 200
 * members.
 */
const maxListedLinks = 40_000;

type PeersByPod = ReadonlyMap<string, ReadonlySet<string>>;

/**
 * A set of directed links. Pods in one group share one set of peers, so memory use is linear in the number of members.
 */
export class LinkSet {
  /** Undefined if the set was created from a list of links. */
  readonly groups: LinkGroups | undefined;
  readonly #receivers: PeersByPod;
  readonly #senders: PeersByPod;
  readonly #groupSets: (ReadonlySet<string> | undefined)[] = [];
  readonly #except: { readonly receivers: PeersByPod; readonly senders: PeersByPod };

  constructor(links: LinkGroups | readonly Link[]) {
    const groups = "from" in links ? links : undefined;
    const endsOf = (own: keyof Link, other: keyof Link): PeersByPod =>
      "from" in links ? groupEnds(links[own], links[other], links.bothWays) : listEnds(links, own, other);
    const { except = [] } = groups ?? {};
    this.groups = groups;
    this.#receivers = endsOf("from", "to");
    this.#senders = endsOf("to", "from");
    this.#except = { receivers: listEnds(except, "from", "to"), senders: listEnds(except, "to", "from") };
  }

  get size(): number {
    return [...this.#receivers.keys()].reduce((sum, pod) => sum + this.countFrom(pod), 0);
  }

  /** The pods at either end of any link. */
  get pods(): string[] {
    const all = new Set([...this.#receivers.keys(), ...this.#senders.keys()]);
    return [...all].filter((pod) => this.countFrom(pod) + this.countTo(pod) > 0);
  }

  has(from: string, to: string): boolean {
    return from !== to && this.spans(from, to) && this.#except.receivers.get(from)?.has(to) !== true;
  }

  countFrom(pod: string): number {
    return countOthers(this.#receivers, pod) - countOthers(this.#except.receivers, pod);
  }

  countTo(pod: string): number {
    return countOthers(this.#senders, pod) - countOthers(this.#except.senders, pod);
  }

  /** Returns a key that is equal for pods that {@link spans} treats identically. */
  sideOf(pod: string): string {
    const receivers = this.#receivers.get(pod);
    const senders = this.#senders.get(pod);
    if (this.groups === undefined) return [...(receivers ?? []), "", ...(senders ?? [])].join();
    // The pods of a group share their sets of peers, so the identity of a set distinguishes the groups.
    for (const ends of [receivers, senders]) if (!this.#groupSets.includes(ends)) this.#groupSets.push(ends);
    return [receivers, senders].map((ends) => this.#groupSets.indexOf(ends)).join();
  }

  /**
   * Like {@link has}, but compares only the groups of two pods. It ignores exceptions, so any pod can represent its
   * group.
   */
  spans(from: string, to: string): boolean {
    return this.#receivers.get(from)?.has(to) === true;
  }

  /** Returns the senders whose link to a pod is excluded although {@link spans} includes it. */
  exceptionsTo(pod: string): string[] {
    return [...(this.#except.senders.get(pod) ?? [])];
  }

  *[Symbol.iterator](): Generator<Link> {
    for (const [from, receivers] of this.#receivers)
      for (const to of receivers) if (this.has(from, to)) yield { from, to };
  }
}

const countOthers = (ends: PeersByPod, pod: string): number =>
  (ends.get(pod)?.size ?? 0) - (ends.get(pod)?.has(pod) === true ? 1 : 0);

const listEnds = (links: readonly Link[], own: keyof Link, other: keyof Link): PeersByPod =>
  new Map(
    [...Map.groupBy(links, (link) => link[own])].map(([pod, some]) => [pod, new Set(some.map((one) => one[other]))]),
  );

function groupEnds(own: readonly string[], other: readonly string[], bothWays: boolean): PeersByPod {
  const first = new Set(own);
  const second = new Set(other);
  const all = new Set([...own, ...other]);
  const ends = new Map(own.map((pod) => [pod, second]));
  if (bothWays) for (const pod of other) ends.set(pod, first.has(pod) ? all : first);
  return ends;
}

interface LinkFaultFields {
  readonly links?: readonly Link[] | undefined;
  readonly linkGroups?: LinkGroups | undefined;
}

const linkSetCache = new WeakMap<object, LinkSet>();

/**
 * Returns the links that a fault affected. Returns undefined for member faults, and before a link fault has selected
 * its links.
 */
export function linksOf({ links, linkGroups }: LinkFaultFields): LinkSet | undefined {
  const stored = linkGroups ?? links;
  if (stored === undefined) return undefined;
  const set = linkSetCache.get(stored) ?? new LinkSet(stored);
  linkSetCache.set(stored, set);
  return set;
}

export const hasAffectedLinks = ({ links, linkGroups }: LinkFaultFields): boolean =>
  (linkGroups ?? links) !== undefined;

/**
 * Adds the list of individual links to a fault's evidence, unless it would be too long. The conductor itself keeps only
 * the groups.
 */
export function withLinkList<Fault extends LinkFaultFields>(fault: Fault): Fault {
  const links = linksOf(fault);
  return links === undefined || links.size > maxListedLinks ? fault : { ...fault, links: [...links] };
}
