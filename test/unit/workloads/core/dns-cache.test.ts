import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";
import { expect, test } from "vitest";
import { createCachedLookup } from "../../../../workloads/core/dns-cache.ts";

const lookUpAll = (cachedLookup: LookupFunction, name: string) =>
  new Promise((resolve) => cachedLookup(name, { all: true }, (error, found) => resolve(error?.message ?? found)));

test("shares concurrent lookups of a name and caches both addresses and errors for one second", async () => {
  let nowMs = 0;
  const lookups: string[] = [];
  const pending: (() => void)[] = [];
  const cachedLookup = createCachedLookup(
    (name) => {
      lookups.push(name);
      return new Promise((resolve, reject) =>
        pending.push(() =>
          name === "gone" ? reject(new Error("no such name")) : resolve([{ address: "::1", family: 6 }]),
        ),
      );
    },
    () => nowMs,
  );
  const waiting = ["kv-0", "kv-0", "gone", "gone"].map((name) => lookUpAll(cachedLookup, name));
  nowMs = 5_000; // Later callers share a pending lookup, however slow it is.
  waiting.push(lookUpAll(cachedLookup, "kv-0"));
  for (const complete of pending.splice(0)) complete();
  const found = [{ address: "::1", family: 6 }];
  expect(await Promise.all(waiting)).toEqual([found, found, "no such name", "no such name", found]);
  nowMs = 5_999;
  expect([await lookUpAll(cachedLookup, "kv-0"), await lookUpAll(cachedLookup, "gone")]).toEqual([
    found,
    "no such name",
  ]);
  expect(lookups).toEqual(["kv-0", "gone"]);
  nowMs = 6_001;
  const again = lookUpAll(cachedLookup, "kv-0");
  for (const complete of pending.splice(0)) complete();
  expect(await again).toEqual(found);
  expect(lookups).toEqual(["kv-0", "gone", "kv-0"]);
});

test("returns the same result as Node's lookup, for one address and for all addresses", async () => {
  const cachedLookup = createCachedLookup();
  expect(await lookUpAll(cachedLookup, "localhost")).toEqual(await lookup("localhost", { all: true }));
  const first = await new Promise((resolve) =>
    cachedLookup("localhost", {}, (_, address, family) => resolve({ address, family })),
  );
  expect(first).toEqual(await lookup("localhost"));
});
