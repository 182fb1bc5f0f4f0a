import { existsSync } from "node:fs";
import files, { appendFile, mkdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { forgetReachability } from "../../../toolchain/network.ts";
import { locateTool } from "../../../toolchain/toolchain.ts";
import { goModule, hasGo, releaseServer, script, systemPath, widget } from "../../support/sample-tool.ts";
import { recordProgress, resolveFrom, temporaryHome } from "../../support/toolchain.ts";

beforeEach(() => forgetReachability());

describe("the tool cache", () => {
  async function installWidget() {
    const server = await releaseServer();
    const home = await temporaryHome();
    const options = { table: { widget: widget(server.origin) }, environment: { PATH: systemPath } };
    const tools = await resolveFrom(home, ["widget"], options);
    return { server, home, options, path: tools.path("widget") };
  }

  test("detects and reports a modified file, and reinstalls the tool", async () => {
    const { home, options, path } = await installWidget();
    await appendFile(path, "# changed\n");
    const { progress, events } = recordProgress();
    const tools = await resolveFrom(home, ["widget"], { ...options, progress });
    expect(tools.entries).toMatchObject([{ source: "release" }]);
    expect(events.filter((event) => event.includes("widget in the cache is corrupt"))).toHaveLength(1);
    expect(await readFile(path, "utf8")).toBe(script);
  });

  test("reinstalls a tool whose file is missing or whose manifest is unreadable", async () => {
    const { home, options, path } = await installWidget();
    await rm(path);
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
    await writeFile(join(dirname(dirname(path)), "orrery-tool.json"), '{"name":');
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "cache" }]);
  });

  test("accepts an unchanged file with different timestamps, such as one restored from a backup", async () => {
    const { home, options, path } = await installWidget();
    await utimes(path, new Date(0), new Date(0));
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "cache" }]);
  });

  test("ignores a folder without a manifest, such as one left by a killed process", async () => {
    const { home, options, path } = await installWidget();
    await rm(join(dirname(dirname(path)), "orrery-tool.json"));
    expect(await locateTool(home, "widget", options)).toBeUndefined();
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
  });

  test("stores nothing if a release does not match its published checksum", async () => {
    const { origin } = await releaseServer(script, "0".repeat(64));
    const home = await temporaryHome();
    const options = { table: { widget: widget(origin) }, environment: { PATH: systemPath } };
    await expect(resolveFrom(home, ["widget"], options)).rejects.toThrow(/expected 0{64}/);
    expect(existsSync(home.tools)).toBe(false);
  });

  test.skipIf(!hasGo)(
    "rebuilds only the tool whose sources changed",
    async () => {
      const { sources, build } = await goModule();
      await mkdir(join(sources, "gadget"));
      await writeFile(join(sources, "gadget/main.go"), 'package main\n\nfunc main() { println("widget 1.2.3") }\n');
      const gadget = build.map((step) => ({ ...step, package: "./gadget" }));
      const table = { widget: widget(undefined, { build }), gadget: widget(undefined, { build: gadget }) };
      const options = { table, sources, environment: { ...process.env, PATH: systemPath } };
      const home = await temporaryHome();
      await resolveFrom(home, ["widget", "gadget"], options);
      await appendFile(join(sources, "gadget/main.go"), "// changed\n");
      await writeFile(join(sources, "widget/main_test.go"), "package main\n");
      const secondResult = await resolveFrom(home, ["widget", "gadget"], options);
      expect(secondResult.entries.map((entry) => entry.source)).toEqual(["cache", "build"]);
    },
    180_000,
  );

  test.skipIf(!hasGo)(
    "builds a tool once if two callers request it concurrently",
    async () => {
      const { sources, build } = await goModule();
      const home = await temporaryHome();
      const options = {
        table: { widget: widget(undefined, { build }) },
        sources,
        environment: { ...process.env, PATH: systemPath },
      };
      const both = await Promise.all([resolveFrom(home, ["widget"], options), resolveFrom(home, ["widget"], options)]);
      expect(both.map((tools) => tools.entries[0]?.source).sort()).toEqual(["build", "cache"]);
    },
    120_000,
  );
});

test("requires more free disk space for a larger build, and announces that it is building from source", async () => {
  const { sources, build } = await goModule();
  const { statfs } = files;
  onTestFinished(() => {
    files.statfs = statfs;
    syncBuiltinESMExports();
  });
  files.statfs = (async () => ({ bavail: 3 * 2 ** 18, bsize: 4096 })) as unknown as typeof statfs;
  syncBuiltinESMExports();
  const { progress, events } = recordProgress();
  const resolve = async (cpuSecondsAlone: number) => {
    const table = { widget: widget(undefined, { build: build.map((step) => ({ ...step, cpuSecondsAlone })) }) };
    await resolveFrom(await temporaryHome(), ["widget"], { table, sources, progress, environment: { PATH: "" } });
  };
  await expect(resolve(600)).rejects.toThrow(/3\.0 GiB free; 5\.9 GiB are needed/);
  await expect(resolve(20)).rejects.toThrow(/Install Go/);
  expect(events).toEqual([expect.stringMatching(/^note building from source, once/)]);
});

test("on a full disk, uses cached tools and refuses only to install new ones", async () => {
  const { origin } = await releaseServer();
  const home = await temporaryHome();
  const environment = { PATH: systemPath };
  const options = { table: { widget: widget(origin), other: widget(origin, { version: "1.2.4" }) }, environment };
  await resolveFrom(home, ["widget"], options);
  const { statfs } = files;
  onTestFinished(() => {
    files.statfs = statfs;
    syncBuiltinESMExports();
  });
  files.statfs = (async () => ({ bavail: 1, bsize: 4096 })) as unknown as typeof statfs;
  syncBuiltinESMExports();
  await expect(home.prepare()).resolves.toBeUndefined();
  expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "cache" }]);
  await expect(resolveFrom(home, ["other"], options)).rejects.toThrow(/0\.0 GiB free; 2\.0 GiB are needed/);
});
