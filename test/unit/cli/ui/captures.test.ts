import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createLinks } from "../../../../cli/ui/links.ts";
import { createRoutes } from "../../../../cli/ui/pages.ts";
import { analyseCrashedRun, captureFile } from "../../../support/results/crashed-run.ts";

test("serves a listed capture as plain text or as a download, and no other file", async () => {
  const { folder } = (await analyseCrashedRun([], [])).data;
  const app = createRoutes(join(folder, "../.."), createLinks(""), expect.unreachable, new AbortController().signal);
  app.onError((error, context) => context.text(error.message, 404));
  const get = async (file: string) => await app.request(`/results/kv/run-1/${file}`);
  const text = await get(captureFile);
  expect(text.headers.get("content-type")).toBe("text/plain; charset=utf-8");
  expect(await text.text()).toBe("<h1>stacks</h1>");
  await writeFile(join(folder, captureFile), Buffer.from([0x1f, 0x8b, 0]));
  expect((await get(captureFile)).headers.get("content-disposition")).toBe('attachment; filename="stacks.txt"');
  expect(await (await get("captures/..%2Fspec.json")).text()).toContain("there is no such capture");
});
