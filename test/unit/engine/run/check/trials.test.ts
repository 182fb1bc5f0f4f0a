import { expect, test } from "vitest";
import { checkRequest } from "../../../../../engine/run/check/trials.ts";
import { loadConnector } from "../../../../../workloads/core/connector.ts";

test("sends a trial request to every member, accepts redirects if one member succeeds, and fails on a 403", async () => {
  const { trials } = await loadConnector("custom");
  const put = { put: "/kv/{key}", body: "{value}", writes: true, headers: {} };
  const [trial] = trials?.({ ports: { http: 8080 }, operations: { put } }) ?? [];
  if (trial === undefined) throw new Error("there is no trial");
  const requests: unknown[] = [];
  const checkWith = async (statuses: Readonly<Record<string, number>>) => {
    const checks = await checkRequest(Object.keys(statuses), trial, async (pod, { method, path, body }) => {
      requests.push([pod, method, path, body]);
      return { status: statuses[pod] ?? 0, body: Buffer.from("") };
    });
    return checks.map(({ status, found, fix }) => `${status}: ${found} ${fix}`.trim());
  };
  const request = "PUT /kv/orrery-doctor tried";
  expect(await checkWith({ "member-0": 307, "member-1": 200, "member-2": 307 })).toEqual([
    `ok: member-0 and member-2 answer ${request} with 307: drivers then retry on another member`,
    `ok: member-1 answers ${request} with 200: success`,
  ]);
  expect(requests).toContainEqual(["member-2", "PUT", "/kv/orrery-doctor", "tried"]);
  expect(await checkWith({ "member-0": 307, "member-1": 307 })).toEqual([
    expect.stringMatching(/^fail: .*status 307, a redirect\. Fix/),
  ]);
  expect(await checkWith({ "member-0": 200, "member-1": 403 })).toEqual([
    expect.stringMatching(/^ok: member-0/),
    expect.stringMatching(/^fail: member-1 answers .*status 403\. Fix network\.operations\.put/),
  ]);
});
