import { afterEach, beforeEach, expect, test } from "vitest";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { group, resize } from "../../../../workloads/kv/group.ts";
import { type StubMember, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

let members: StubMember[];
let network: Endpoint[];

beforeEach(async () => {
  members = await startStubNetwork(3);
  network = members.map(({ endpoint }) => endpoint);
});

afterEach(async () => {
  await Promise.all(members.map((member) => member.stop()));
});

test("group() returns the newest membership configuration that any member knows, and prefers the leader's report", async () => {
  const [old, leader, follower] = members;
  const change = { configurationId: 3, members: [0, 1], waitsFor: "member 1 lacks 7 entries" };
  if (old)
    Object.assign(old, { role: "leader", group: { configurationId: 1, members: [0, 1, 2], reconfiguration: null } });
  if (follower)
    follower.group = { configurationId: 2, members: [1, 2], reconfiguration: { ...change, waitsFor: null } };
  if (leader)
    Object.assign(leader, { role: "leader", group: { configurationId: 2, members: [1, 2], reconfiguration: change } });
  expect(await group(network)).toMatchObject({
    members: [1, 2],
    change: { members: [0, 1], waitsFor: "member 1 lacks 7 entries" },
    isAgreed: true,
    record: { NODES: "[2, 3]", CONFIG_ID: "2" },
  });
  await leader?.stop();
  expect(await group(network)).toMatchObject({ members: [1, 2], isAgreed: false });
  await Promise.all(members.map((member) => member.stop()));
  expect(await group(network)).toBeUndefined();
});

test("resize() tries members until one accepts the change, and cancels an obsolete reconfiguration", async () => {
  const [stopped, busy, other] = members;
  await stopped?.stop();
  if (busy) busy.refusals.POST = { status: 409, code: "reconfiguring", error: "configuration 2 is under way" };
  await resize(network, 5);
  expect(busy?.requests).toEqual(["POST /reconfigure?replicas=5", "DELETE /reconfigure"]);
  expect(other?.requests).toEqual(["POST /reconfigure?replicas=5"]);
});

test("resize() fails with the members' error if they all reject the change, unless the group already has the requested size", async () => {
  for (const member of members)
    member.refusals.POST = { status: 503, code: "no_leader", error: "no leader is in reach" };
  await expect(resize(network, 5)).rejects.toThrow("no leader is in reach");
  for (const member of members)
    member.refusals.POST = { status: 409, code: "settled", error: "0, 1 are the members already" };
  await expect(resize(network, 2)).resolves.toBeUndefined();
});
