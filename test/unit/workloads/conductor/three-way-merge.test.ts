import { expect, test } from "vitest";
import { threeWayMerge } from "../../../../workloads/conductor/three-way-merge.ts";

test("changes, adds and removes what the manifests do, and keeps what others have added", () => {
  const before = { data: { changed: "1", removed: "1" }, args: ["a"] };
  const after = { data: { changed: "2", added: "1" }, args: ["b"] };
  const live = { data: { changed: "1", removed: "1", foreign: "1" }, args: ["a"], status: {} };
  const merged = threeWayMerge(before, after, live);
  expect(merged).toEqual({ data: { changed: "2", added: "1", foreign: "1" }, args: ["b"], status: {} });
  expect(threeWayMerge(before, after, merged)).toEqual(merged);
});

test("keeps added containers at their end of the list, and the defaults of a changed one", () => {
  const before = [{ name: "node", image: "1" }, { name: "old" }];
  const after = [{ name: "new" }, { name: "node", image: "2" }];
  const live = [
    { name: "hold" },
    { name: "node", image: "1", imagePullPolicy: "Never" },
    { name: "old" },
    { name: "probes" },
  ];
  expect(threeWayMerge(before, after, live)).toEqual([
    { name: "hold" },
    { name: "new" },
    { name: "node", image: "2", imagePullPolicy: "Never" },
    { name: "probes" },
  ]);
});

test("replaces a list in which a name occurs twice", () => {
  const mounts = (path: string) => [
    { name: "data", path },
    { name: "data", path: "/other" },
  ];
  expect(threeWayMerge(mounts("/a"), mounts("/b"), mounts("/a"))).toEqual(mounts("/b"));
});
