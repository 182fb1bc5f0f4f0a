import { expect, test } from "vitest";
import { RoleWatch } from "../../../../../workloads/conductor/faults/role-watch.ts";

const endpoints = [0, 1].map((ordinal) => ({ group: "member", ordinal, pod: `member-${ordinal}`, url: "" }));

/** Counts the queries to the other member while a fault's target is queried 12 times. */
async function queriesToBystander(view: { readonly leader?: null }): Promise<number> {
  const asked: number[] = [];
  const countOf = (ordinal: number) => asked.filter((one) => one === ordinal).length;
  const enough = Promise.withResolvers<void>();
  const watch = new RoleWatch(
    endpoints,
    async ({ pod, ordinal }) => {
      asked.push(ordinal);
      if (countOf(0) === 12) enough.resolve();
      return { pod, ordinal, role: "member", ...view };
    },
    Date.now,
  );
  watch.focus(endpoints.slice(0, 1));
  await enough.promise;
  await watch.end();
  return countOf(1);
}

test("polls only a fault's targets often in a system without leaders", async () => {
  expect(await queriesToBystander({})).toBeLessThan(8);
});

test("polls every member often if a leader may change", async () => {
  expect(await queriesToBystander({ leader: null })).toBeGreaterThanOrEqual(8);
});
