import { lookup } from "node:dns/promises";
import type { LookupFunction } from "node:net";
import { expect, test } from "vitest";
import { createCachedLookup } from "../../../workloads/core/dns-cache.ts";

const ask = (look: LookupFunction, name: string) =>
  new Promise((resolve) => look(name, { all: true }, (error, found) => resolve(error?.message ?? found)));

test("a name is looked up once a second, whoever asks, and whether it is there or not", async () => {
  let nowMs = 0;
  const asked: string[] = [];
  const answers: (() => void)[] = [];
  const look = createCachedLookup(
    (name) => {
      asked.push(name);
      return new Promise((resolve, reject) =>
        answers.push(() =>
          name === "gone" ? reject(new Error("no such name")) : resolve([{ address: "::1", family: 6 }]),
        ),
      );
    },
    () => nowMs,
  );
  const waiting = ["kv-0", "kv-0", "gone", "gone"].map((name) => ask(look, name));
  nowMs = 5_000; // a slow answer is waited for by all who come meanwhile
  waiting.push(ask(look, "kv-0"));
  for (const answer of answers.splice(0)) answer();
  const found = [{ address: "::1", family: 6 }];
  expect(await Promise.all(waiting)).toEqual([found, found, "no such name", "no such name", found]);
  nowMs = 5_999;
  expect([await ask(look, "kv-0"), await ask(look, "gone")]).toEqual([found, "no such name"]);
  expect(asked).toEqual(["kv-0", "gone"]);
  nowMs = 6_001;
  const again = ask(look, "kv-0");
  for (const answer of answers.splice(0)) answer();
  expect(await again).toEqual(found);
  expect(asked).toEqual(["kv-0", "gone", "kv-0"]);
});

test("it gives what Node's own lookup gives, one address or all", async () => {
  const look = createCachedLookup();
  expect(await ask(look, "localhost")).toEqual(await lookup("localhost", { all: true }));
  const first = await new Promise((resolve) =>
    look("localhost", {}, (_, address, family) => resolve({ address, family })),
  );
  expect(first).toEqual(await lookup("localhost"));
});
