import { expect, test } from "vitest";
import { kindPreflight } from "../../../kind/doctor.ts";

test.skipIf(process.platform !== "linux")("checks the Linux inotify limits for any number of nodes", async () => {
  const names = async (nodes: string) =>
    (await kindPreflight({ images: {}, options: { nodes } })).map(({ name }) => name);
  expect(await names("3")).toContain("inotify");
  expect(await names("1")).toContain("inotify");
});
