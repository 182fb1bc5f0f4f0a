import { readdir, readFile } from "node:fs/promises";
import { delimiter, dirname, join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { EnvironmentError } from "../../../schema/errors.ts";
import { exec } from "../../../toolchain/exec.ts";
import { headersFor } from "../../../toolchain/install/release.ts";
import { forgetReachability } from "../../../toolchain/network.ts";
import { currentPlatform, type ToolSpec, type ToolTable } from "../../../toolchain/tool-spec.ts";
import { locateTool, resolveTools } from "../../../toolchain/toolchain.ts";
import { tools } from "../../../toolchain/versions.ts";
import { digest, goModule, hasGo, releaseServer, script, systemPath, widget } from "../../support/sample-tool.ts";
import {
  closedOrigin,
  recordProgress,
  resolveFrom,
  serve,
  temporaryFolder,
  temporaryHome,
  writeProgram,
} from "../../support/toolchain.ts";

beforeEach(() => forgetReachability());

describe("tool resolution", () => {
  test("prefers a copy on PATH to the release if its version is supported", async () => {
    const { origin, requests } = await releaseServer();
    const bin = join(await temporaryFolder(), "bin");
    await writeProgram(join(bin, "widget"), "echo widget 1.9.0");
    const environment = { PATH: `${bin}${delimiter}${systemPath}` };
    const tools = await resolveFrom(await temporaryHome(), ["widget"], {
      table: { widget: widget(origin) },
      environment,
    });
    expect(tools.entries).toMatchObject([{ source: "path", version: "1.9.0" }]);
    expect(tools.path("widget")).toBe(join(bin, "widget"));
    expect(requests).toEqual([]);
  });

  test.each([
    ["is too old", "echo widget 1.1.9"],
    ["is too new", "echo widget 2.0.0"],
    ["reports no version", "exit 0"],
  ])("downloads and caches the release if the copy on PATH %s", async (_, body) => {
    const { origin, requests } = await releaseServer();
    const bin = join(await temporaryFolder(), "bin");
    await writeProgram(join(bin, "widget"), body);
    const options = { table: { widget: widget(origin) }, environment: { PATH: `${bin}${delimiter}${systemPath}` } };
    const home = await temporaryHome();
    const first = await resolveFrom(home, ["widget"], options);
    expect(first.entries).toMatchObject([{ source: "release", origin: "release", version: "1.2.3" }]);
    expect(first.env.PATH.split(delimiter)[0]).toBe(dirname(first.path("widget")));
    expect((await exec(first.path("widget"), [])).stdout).toBe("widget 1.2.3\n");
    const requestCount = requests.length;
    const second = await resolveFrom(home, ["widget"], options);
    expect(second.entries).toMatchObject([{ source: "cache", origin: "release" }]);
    expect(requests.length).toBe(requestCount);
    expect(await readdir(home.downloads)).toEqual([]);
  });

  test("reports a rate-limited download and suggests setting GITHUB_TOKEN", async () => {
    const origin = await serve((_, response) =>
      response.writeHead(403, "rate limit exceeded", { "x-ratelimit-remaining": "0" }).end(),
    );
    const { progress, events } = recordProgress();
    const options = { table: { widget: widget(origin) }, progress, environment: { PATH: systemPath } };
    await expect(resolveFrom(await temporaryHome(), ["widget"], options)).rejects.toThrow(/no official release/);
    expect(events).toContainEqual(
      expect.stringMatching(/^note the release of widget is unavailable: .* 403 rate limit exceeded; .*GITHUB_TOKEN/),
    );
  });

  test.each([
    ["is not requested if the checksum file lists the digest", "/widget.sha256", ["/widget.sha256", "/widget"]],
    ["supplies the digest if the checksum file is missing", "/api", ["/widget.sha256", "/api", "/widget"]],
  ])("the fallback URL for checksums %s", async (_, availablePath, expected) => {
    const files: Record<string, string> = { "/widget": script, [availablePath]: `${digest(script)}  widget\n` };
    const requests: string[] = [];
    const origin = await serve(({ url = "" }, response) => {
      if (url !== "/") requests.push(url);
      response.writeHead(url in files ? 200 : 404).end(files[url]);
    });
    const release = widget(origin).release?.map((file) => ({ ...file, fallbackChecksums: `${origin}/api` })) ?? [];
    const options = { table: { widget: widget(origin, { release }) }, environment: { PATH: systemPath } };
    expect((await resolveFrom(await temporaryHome(), ["widget"], options)).entries).toMatchObject([
      { source: "release" },
    ]);
    expect(requests).toEqual(expected);
  });

  test("only Kubo needs GitHub's rate-limited API for its checksums, and Kubo can be built from source instead", () => {
    const dependent = Object.entries<ToolSpec>(tools).filter(([, { release = [] }]) =>
      release.some(({ checksums }) => new URL(checksums).host === "api.github.com"),
    );
    expect(dependent.map(([name]) => name)).toEqual(["kubo"]);
  });

  describe("if the upstream release is unreachable", () => {
    /** Installs a stub micromamba that writes the given archive and a program. Returns options that use the stub. */
    async function stubConda(archive: string) {
      const bin = join(await temporaryFolder(), "bin");
      const unpacked = "$CONDA_PKGS_DIRS/widget-1.2.0-h1_0";
      const lines = [
        'case "$*" in --version) echo 2.9.0; exit ;; *conda-forge*widget=1.2.0=h1_0) ;; *) exit 1 ;; esac',
        `mkdir -p ${unpacked}/bin && printf '%s' '${archive}' > ${unpacked}.conda`,
        `printf '#!/bin/sh\\necho widget 1.2.0\\n' > ${unpacked}/bin/widget && chmod +x ${unpacked}/bin/widget`,
      ];
      await writeProgram(join(bin, "micromamba"), lines.join("\n"));
      const condaForge = { version: "1.2.0", packages: { "widget-1.2.0-h1_0": digest("the package") } };
      const table = { widget: widget(await closedOrigin(), { condaForge }) };
      return { table, platform: "linux-x64", environment: { PATH: `${bin}${delimiter}${systemPath}` } } as const;
    }

    test("downloads the conda-forge build with micromamba and caches it", async () => {
      const home = await temporaryHome();
      const options = await stubConda("the package");
      const first = await resolveFrom(home, ["widget"], options);
      expect(first.entries).toMatchObject([{ source: "conda-forge", version: "1.2.0" }]);
      expect((await exec(first.path("widget"), [])).stdout).toBe("widget 1.2.0\n");
      expect(await readdir(home.downloads)).toEqual([]);
      const second = await resolveFrom(home, ["widget"], options);
      expect(second.entries).toMatchObject([{ source: "cache", origin: "conda-forge", version: "1.2.0" }]);
    });

    test("rejects and removes a conda-forge package that does not match the pinned digest", async () => {
      const home = await temporaryHome();
      const options = await stubConda("another package");
      await expect(resolveFrom(home, ["widget"], options)).rejects.toThrow(/widget-1\.2\.0-h1_0\.conda .* expected /);
      expect(await locateTool(home, "widget", options)).toBeUndefined();
    });
  });

  test("sends GITHUB_TOKEN only to GitHub", () => {
    const token = { GITHUB_TOKEN: "secret" };
    expect(headersFor("https://api.github.com/repos", token)).toMatchObject({ authorization: "Bearer secret" });
    expect(headersFor("https://api.github.com/repos", {})).not.toHaveProperty("authorization");
    expect(headersFor("https://api.github.com.example/repos", token)).not.toHaveProperty("authorization");
  });

  test("does not download the checksum file of a release with a pinned digest", async () => {
    const { origin, requests } = await releaseServer();
    const pinned = widget(origin);
    const release = (pinned.release ?? []).map((file) => ({
      ...file,
      sha256: { [currentPlatform()]: digest(script) },
    }));
    const options = { table: { widget: { ...pinned, release } }, environment: { PATH: systemPath } };
    await resolveFrom(await temporaryHome(), ["widget"], options);
    expect(requests.filter((request) => request.startsWith("GET"))).toEqual(["GET /widget"]);
  });

  test.skipIf(!hasGo)(
    "builds the tool with Go if the release is unreachable, and records the source in the manifest",
    async () => {
      const { sources, build } = await goModule();
      const slowBuild = build.map((step) => ({ ...step, cpuSeconds: 60 }));
      const table = { widget: widget(await closedOrigin(), { build: slowBuild }) };
      const { progress, steps, events } = recordProgress();
      const options = { table, sources, progress, environment: { ...process.env, PATH: systemPath } };
      const home = await temporaryHome();
      const tools = await resolveFrom(home, ["widget"], options);
      expect(tools.entries).toMatchObject([{ source: "build", version: "1.2.3" }]);
      expect(
        JSON.parse(await readFile(join(dirname(tools.entries[0]?.path ?? ""), "orrery-tool.json"), "utf8")),
      ).toMatchObject({
        source: "build",
        verified: "go.sum",
      });
      expect(steps.at(-1)).toMatchObject({ unit: "packages" });
      expect(events[0]).toMatch(/^note building from source, once; each build reports its progress: widget$/);
    },
    120_000,
  );

  test("reports a missing C compiler by name before it builds a tool that uses cgo", async () => {
    const { sources, build } = await goModule();
    const table = { widget: widget(await closedOrigin(), { build: build.map((step) => ({ ...step, cgo: true })) }) };
    const bin = join(await temporaryFolder(), "bin");
    await writeProgram(join(bin, "go"), "echo go version go1.99.0 linux/amd64");
    const environment = { PATH: bin, CC: "orrery-no-such-compiler" };
    const failed = resolveFrom(await temporaryHome(), ["widget"], { table, sources, environment });
    await expect(failed).rejects.toBeInstanceOf(EnvironmentError);
    await expect(failed).rejects.toThrow(/orrery-no-such-compiler is not on PATH.*Install a C compiler.*libc6-dev/s);
  });

  test("lists the attempted sources and the software to install if no source provides a tool", async () => {
    const { sources, build } = await goModule();
    const table = { widget: widget(await closedOrigin(), { build }) };
    const environment = { PATH: join(await temporaryFolder(), "empty") };
    const failed = resolveFrom(await temporaryHome(), ["widget"], { table, sources, environment });
    await expect(failed).rejects.toBeInstanceOf(EnvironmentError);
    await expect(failed).rejects.toThrow(
      /not in the cache.*widget is not on PATH.*no official release.*Install Go 1\.27/s,
    );
  });

  test("cancels running builds if another tool is unavailable", async () => {
    const { sources, build } = await goModule();
    const table = { widget: widget(undefined, { build }), gadget: widget(undefined, { programs: ["gadget"] }) };
    const options = { table, sources, environment: { PATH: systemPath } };
    const home = await temporaryHome();
    await expect(resolveFrom(home, ["widget", "gadget"], options)).rejects.toThrow(/^gadget is unavailable/);
    expect(await locateTool(home, "widget", options)).toBeUndefined();
  });

  test("probes an unreachable host only once for ten tools", async () => {
    let connections = 0;
    const origin = await serve((request) => {
      connections++;
      request.socket.destroy();
    });
    const names = Array.from({ length: 10 }, (_, index) => `widget-${index}`);
    const table: ToolTable = Object.fromEntries(names.map((name) => [name, widget(origin)]));
    const home = await temporaryHome();
    for (const name of names) {
      await expect(resolveFrom(home, [name], { table, environment: { PATH: systemPath } })).rejects.toThrow(
        /does not answer/,
      );
    }
    expect(connections).toBe(1);
  });
});

test("rejects the local cluster's tools on systems other than Linux, and suggests an alternative", async () => {
  const failed = resolveTools(await temporaryHome(), ["kubernetes"], { platform: "darwin-arm64" });
  await expect(failed).rejects.toThrow(/runs on Linux \(x64, arm64\); this is darwin-arm64.*orrery:context/s);
});

test("asking for the path of a program that was not resolved throws an error that lists the resolved programs", async () => {
  const { origin } = await releaseServer();
  const options = { table: { widget: widget(origin) }, environment: { PATH: systemPath } };
  const tools = await resolveFrom(await temporaryHome(), ["widget"], options);
  expect(() => tools.path("gadget")).toThrow(/gadget was not resolved; there are widget/);
});
