import { existsSync } from "node:fs";
import files, { appendFile, mkdir, readFile, rm, utimes, writeFile } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { forgetReachability } from "../../../toolchain/network.ts";
import { locateTool } from "../../../toolchain/toolchain.ts";
import { recordProgress, resolveFrom, temporaryHome } from "./support.ts";
import { goModule, hasGo, releaseServer, script, systemPath, widget } from "./widget.ts";

beforeEach(() => forgetReachability());

describe("the cache", () => {
  async function cached() {
    const server = await releaseServer();
    const home = await temporaryHome();
    const options = { table: { widget: widget(server.origin) }, environment: { PATH: systemPath } };
    const tools = await resolveFrom(home, ["widget"], options);
    return { server, home, options, path: tools.path("widget") };
  }

  test("a changed file is noticed, reported and made again", async () => {
    const { home, options, path } = await cached();
    await appendFile(path, "# changed\n");
    const { progress, events } = recordProgress();
    const tools = await resolveFrom(home, ["widget"], { ...options, progress });
    expect(tools.entries).toMatchObject([{ source: "release" }]);
    expect(events.filter((event) => event.includes("widget in the cache is corrupt"))).toHaveLength(1);
    expect(await readFile(path, "utf8")).toBe(script);
  });

  test("a missing file and a manifest that cannot be read are made good", async () => {
    const { home, options, path } = await cached();
    await rm(path);
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
    await writeFile(join(dirname(dirname(path)), "orrery-tool.json"), '{"name":');
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "cache" }]);
  });

  test("other times on an unchanged file, as after a restored backup, are no corruption", async () => {
    const { home, options, path } = await cached();
    await utimes(path, new Date(0), new Date(0));
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "cache" }]);
  });

  test("a folder without a manifest, left by a killed process, does not count", async () => {
    const { home, options, path } = await cached();
    await rm(join(dirname(dirname(path)), "orrery-tool.json"));
    expect(await locateTool(home, "widget", options)).toBeUndefined();
    expect((await resolveFrom(home, ["widget"], options)).entries).toMatchObject([{ source: "release" }]);
  });

  test("a release that is not what upstream announces leaves nothing behind", async () => {
    const { origin } = await releaseServer(script, "0".repeat(64));
    const home = await temporaryHome();
    const options = { table: { widget: widget(origin) }, environment: { PATH: systemPath } };
    await expect(resolveFrom(home, ["widget"], options)).rejects.toThrow(/expected 0{64}/);
    expect(existsSync(home.tools)).toBe(false);
  });

  test.skipIf(!hasGo)(
    "a build is made again when its own sources change, and only that one",
    async () => {
      const { sources, build } = await goModule();
      await mkdir(join(sources, "gadget"));
      await writeFile(join(sources, "gadget/main.go"), 'package main\n\nfunc main() { println("widget 1.2.3") }\n');
      const gadget = build.map((one) => ({ ...one, package: "./gadget" }));
      const table = { widget: widget(undefined, { build }), gadget: widget(undefined, { build: gadget }) };
      const options = { table, sources, environment: { ...process.env, PATH: systemPath } };
      const home = await temporaryHome();
      await resolveFrom(home, ["widget", "gadget"], options);
      await appendFile(join(sources, "gadget/main.go"), "// changed\n");
      await writeFile(join(sources, "widget/main_test.go"), "package main\n");
      const again = await resolveFrom(home, ["widget", "gadget"], options);
      expect(again.entries.map((entry) => entry.source)).toEqual(["cache", "build"]);
    },
    180_000,
  );

  test.skipIf(!hasGo)(
    "two homes that share a cache build once, also at the same moment",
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

test("time and room on the disk are told by what has to be compiled", async () => {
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
    const table = { widget: widget(undefined, { build: build.map((one) => ({ ...one, cpuSecondsAlone })) }) };
    await resolveFrom(await temporaryHome(), ["widget"], { table, sources, progress, environment: { PATH: "" } });
  };
  await expect(resolve(600)).rejects.toThrow(/3\.0 GiB free; 5\.9 GiB are needed/);
  await expect(resolve(20)).rejects.toThrow(/Install Go/);
  expect(events).toEqual([expect.stringMatching(/^note building from source, once/)]);
});

test("on a full disk what is there is found, and only what has to be made is refused", async () => {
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
