import { expect, test } from "vitest";
import { checkRequest } from "../../../../cli/stages/check/trials.ts";
import { loadConnector } from "../../../../workloads/core/connector.ts";

test("every member is asked; one that does not lead is no mistake of the experiment, an answer of another form is", async () => {
  const { trials } = await loadConnector("custom");
  const put = { put: "/kv/{key}", body: "{value}", writes: true, headers: {} };
  const [trial] = trials?.({ ports: { http: 8080 }, operations: { put } }) ?? [];
  if (trial === undefined) throw new Error("there is no trial");
  const asked: unknown[] = [];
  const told = async (statuses: Readonly<Record<string, number>>) => {
    const checks = await checkRequest(Object.keys(statuses), trial, async (pod, { method, path, body }) => {
      asked.push([pod, method, path, body]);
      return { status: statuses[pod] ?? 0, body: Buffer.from("") };
    });
    return checks.map(({ status, found, fix }) => `${status}: ${found} ${fix}`.trim());
  };
  const request = "PUT /kv/orrery-doctor tried";
  expect(await told({ "member-0": 307, "member-1": 200, "member-2": 307 })).toEqual([
    `ok: member-0 and member-2 answer ${request} with 307: drivers then retry on another member`,
    `ok: member-1 answers ${request} with 200: success`,
  ]);
  expect(asked).toContainEqual(["member-2", "PUT", "/kv/orrery-doctor", "tried"]);
  expect(await told({ "member-0": 307, "member-1": 307 })).toEqual([
    expect.stringMatching(/^fail: .*status 307, a redirect\. Fix/),
  ]);
  expect(await told({ "member-0": 200, "member-1": 403 })).toEqual([
    expect.stringMatching(/^ok: member-0/),
    expect.stringMatching(/^fail: member-1 answers .*status 403\. Fix network\.operations\.put/),
  ]);
});
