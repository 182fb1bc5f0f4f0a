import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  clusterId,
  hardwareAddress,
  linkCandidates,
  linkCount,
  linkOf,
  linksInUse,
} from "../../../../local/cluster/addresses.ts";

const index = fc.integer({ min: 0, max: linkCount - 1 });
const toInteger = (address: string) => address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);

describe("address allocation for the veth link between the host and a cluster", () => {
  test("gives each link index unique addresses in 198.19.128.0/17, outside the Service range, that map back to the index", () => {
    fc.assert(
      fc.property(index, index, (a, b) => {
        const left = linkOf(a);
        const right = linkOf(b);
        expect(toInteger(left.hostAddress)).toBeGreaterThan(toInteger("198.19.128.0"));
        expect(toInteger(left.nodeAddress)).toBeLessThan(toInteger("198.19.255.255"));
        expect(toInteger(left.nodeAddress) - toInteger(left.hostAddress)).toBe(1);
        expect(left.hostInterface.length).toBeLessThanOrEqual(15);
        expect(left.hostAddress === right.hostAddress).toBe(a === b);
        expect(linksInUse([`${left.hostAddress}/30`])).toEqual(new Set([a]));
        expect(linksInUse([left.nodeAddress])).toEqual(new Set([a]));
      }),
    );
  });

  test("ignores host addresses outside 198.19.128.0/17 when it determines which links are in use", () => {
    expect(linksInUse(["127.0.0.1/8", "198.19.0.1", "198.18.200.1/15", "10.0.0.1", ""])).toEqual(new Set());
  });

  test("rejects a link index that is out of range", () => {
    expect(() => linkOf(linkCount)).toThrow(RangeError);
    expect(() => linkOf(-1)).toThrow(RangeError);
  });

  test("proposes every free link exactly once, in an order derived from the cluster ID", () => {
    const id = clusterId("/home/x/.orrery/clusters/local");
    const all = [...linkCandidates(id, new Set())];
    expect(new Set(all).size).toBe(linkCount);
    const [first, second] = all;
    const next = [...linkCandidates(id, new Set([first ?? 0]))];
    expect(next[0]).toBe(second);
    expect(next).toHaveLength(linkCount - 1);
  });

  test("derives a different locally administered unicast MAC address from each cluster ID", () => {
    const address = hardwareAddress(clusterId("/a"));
    expect(address).toMatch(/^02(:[0-9a-f]{2}){5}$/);
    expect(address).not.toBe(hardwareAddress(clusterId("/b")));
  });
});
