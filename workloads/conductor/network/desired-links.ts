import type { LinkSet } from "../../../schema/links/link-set.ts";
import {
  combineLinkShapes,
  isUnshaped,
  type Link,
  type LinkProfile,
  type LinkShape,
  unshapedLink,
} from "../../../schema/links/links.ts";
import type { PlacedPod } from "../kubernetes-objects.ts";
import type { DesiredPodLinks } from "./agent-connection.ts";

/** Returns the source addresses that a pod's packets can have when they arrive at another pod. */
export const addressesOf = ({ address, stableAddress }: PlacedPod): string[] =>
  stableAddress === undefined ? [address] : [address, stableAddress];

/** The desired shape of every link: the run's link profile combined with the active link faults. */
export class DesiredLinks {
  readonly #profile: LinkProfile | undefined;
  /** The links and the shape of each active fault, by fault index. */
  readonly #changes = new Map<number, { readonly links: LinkSet; readonly shape: LinkShape }>();
  #hasProfile = false;

  constructor(profile: LinkProfile | undefined) {
    this.#profile = profile;
  }

  /** The indexes of the active link faults. */
  get faults(): readonly number[] {
    return [...this.#changes.keys()];
  }

  /** The links of each active fault. */
  get sets(): readonly LinkSet[] {
    return [...this.#changes.values()].map(({ links }) => links);
  }

  applyProfile(): void {
    this.#hasProfile = true;
  }

  put(fault: number, links: LinkSet, shape: LinkShape): void {
    this.#changes.set(fault, { links, shape });
  }

  lift(fault: number): void {
    this.#changes.delete(fault);
  }

  shapeOf({ from, to }: Link): LinkShape {
    return from === to ? unshapedLink : this.#combine(from, to, (links) => links.has(from, to));
  }

  /** Returns whether an active fault applies to a link. */
  hasFault({ from, to }: Link): boolean {
    return this.sets.some((links) => links.has(from, to));
  }

  /** Returns false while a fault cuts the link between two members in at least one direction. */
  connects(one: string, other: string): boolean {
    for (const { links, shape } of this.#changes.values()) {
      if (shape.cut && (links.has(one, other) || links.has(other, one))) return false;
    }
    return true;
  }

  regionOf(pod: string): string {
    return this.#profile?.regions[pod] ?? "";
  }

  /**
   * Describes the incoming links of all pods for the agents. Pods with the same region and the same side of every fault form a group,
   * so the description grows with the number of pods and not with the number of links.
   */
  describe(pods: ReadonlyMap<string, PlacedPod>) {
    const { sets } = this;
    const keyOf = ({ name }: PlacedPod) => [this.regionOf(name), ...sets.map((links) => links.sideOf(name))].join("|");
    const groups = [...Map.groupBy(pods.values(), keyOf).values()] as [PlacedPod, ...PlacedPod[]][];
    const incoming = new Map<string, Pick<DesiredPodLinks, "groups" | "links">>();
    for (const receivers of groups) {
      const [{ name: to }] = receivers;
      const shaped = groups.flatMap(([{ name: from }], group) => {
        const shape = this.#combine(from, to, (links) => links.spans(from, to));
        return isUnshaped(shape) ? [] : { ...shape, group };
      });
      for (const { name, stableAddress } of receivers) {
        const exceptions = [...new Set(sets.flatMap((links) => links.exceptionsTo(name)))];
        const links = exceptions.flatMap((from) => {
          const sender = pods.get(from);
          const shape = this.shapeOf({ from, to: name });
          return sender === undefined ? [] : addressesOf(sender).map((address) => ({ ...shape, from: address }));
        });
        // An agent exempts only the pod's own IP address from its groups.
        if (stableAddress !== undefined && shaped.length > 0) links.push({ ...unshapedLink, from: stableAddress });
        incoming.set(name, { groups: shaped, links });
      }
    }
    return { groups: groups.map((group) => group.flatMap(addressesOf)), incoming };
  }

  #combine(from: string, to: string, isOn: (links: LinkSet) => boolean): LinkShape {
    const profileShape = this.#hasProfile ? this.#profile?.shapes[this.regionOf(from)]?.[this.regionOf(to)] : undefined;
    const changes = [...this.#changes.values()].flatMap(({ links, shape }) => (isOn(links) ? shape : []));
    return combineLinkShapes([...(profileShape === undefined ? [] : [profileShape]), ...changes]);
  }
}
