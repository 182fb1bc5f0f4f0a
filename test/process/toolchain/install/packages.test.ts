import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { exec } from "../../../../toolchain/exec.ts";
import { aptConfiguration, downloadPackages, hasApt } from "../../../../toolchain/install/apt.ts";
import { unpackPackages } from "../../../../toolchain/install/packages.ts";
import { silentProgress } from "../../../../toolchain/progress.ts";
import type { ToolSpec } from "../../../../toolchain/tool-spec.ts";
import { resolveTools } from "../../../../toolchain/toolchain.ts";
import { resolveFrom, temporaryFolder, temporaryHome, writeProgram } from "../../../support/toolchain.ts";

const isAvailable = (await hasApt()) && process.env.ORRERY_OFFLINE !== "1";
const systemFolders = ["/var/lib/apt", "/var/cache/apt", "/var/lib/dpkg"];

/** Lists the package manager's files with their sizes and modification times, so that any write is detected. */
async function systemState(): Promise<string[]> {
  const lines: string[] = [];
  for (const folder of systemFolders) {
    for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      const info = await stat(path);
      lines.push(`${path} ${info.size} ${info.mtimeMs}`);
    }
  }
  return lines.sort();
}

test("the apt configuration writes only to Orrery's folder and disables the system's hooks", () => {
  const text = aptConfiguration("/home/ours", ["DEP-11"]);
  for (const option of ["Dir::State", "Dir::State::status", "Dir::State::extended_states", "Dir::Cache", "Dir::Log"]) {
    expect(text).toMatch(new RegExp(`^${option} "/home/ours/`, "m"));
  }
  expect(text).toContain("#clear APT::Update::Post-Invoke;");
  expect(text).toContain("#clear DPkg::Post-Invoke;");
  expect(text).toContain('Acquire::IndexTargets::deb::DEP-11::DefaultEnabled "false";');
});

/** Replaces apt-get with this shell script until the test ends, and returns a context for downloads. */
async function withAptGet(script: string) {
  const bin = await temporaryFolder();
  await writeProgram(join(bin, "apt-get"), script);
  vi.stubEnv("PATH", `${bin}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return { home: await temporaryHome(), progress: silentProgress };
}

describe.skipIf(!(await hasApt()))("a failing apt source", () => {
  /** Runs a download in which `apt-get update` fails as apt 2.6 does for a source that no longer exists. */
  async function downloadFrom(archive: string): Promise<readonly string[]> {
    const fetchError = "E: Failed to fetch http://ppa.example/dists/stale/main/binary-amd64/Packages  404  Not Found";
    const ignored = "E: Some index files failed to download. They have been ignored, or old ones used instead.";
    const context = await withAptGet(
      `case "$*" in
        *\\ update) echo "${fetchError}" >&2; echo "${ignored}" >&2; exit 100 ;;
        *) [ ${archive} = widget_1_all.deb ] && touch ${archive} || { echo "E: Unable to locate package widget" >&2; exit 100; } ;;
      esac`,
    );
    return await downloadPackages(context, ["widget"], "alone", async (archives) =>
      archives.map((path) => basename(path)),
    );
  }

  test("is ignored if other sources have the packages", async () => {
    expect(await downloadFrom("widget_1_all.deb")).toEqual(["widget_1_all.deb"]);
  });

  test("is named in the error if a package is missing", async () => {
    await expect(downloadFrom("widget_2_all.deb")).rejects.toThrow(
      /widget cannot be downloaded.*Unable to locate package.*ppa\.example.*404.*`apt-get update` works/s,
    );
  });
});

test.skipIf(!(await hasApt()))(
  "rejects an interrupted download instead of using the partial set of packages",
  async () => {
    const context = await withAptGet(
      `case "$*" in
      *install*) touch widget_1_all.deb; echo "Get:1 widget"; echo "Err:2 library"; echo "E: Failed to fetch" >&2; exit 100 ;;
      *download*) touch widget_1_all.deb ;;
    esac`,
    );
    await expect(downloadPackages(context, ["widget"], "missing", async () => "used")).rejects.toThrow(
      /Failed to fetch/,
    );
  },
);

test("on a system without apt, the error names the Debian and Fedora packages to install", async () => {
  const spec: ToolSpec = {
    version: "distribution",
    programs: ["widget"],
    packages: { debian: "widget-deb", fedora: "widget-rpm" },
  };
  const path = process.env.PATH;
  process.env.PATH = join(await temporaryFolder(), "empty");
  try {
    const failed = resolveFrom(await temporaryHome(), ["widget"], { table: { widget: spec } });
    await expect(failed).rejects.toThrow(
      /no apt-get and dpkg-deb.*apt-get install widget-deb.*dnf install widget-rpm/s,
    );
  } finally {
    process.env.PATH = path;
  }
});

test("on a system without apt, the error that images cannot be built takes priority over the advice to install a package", async () => {
  const packaged = (name: string): ToolSpec => ({
    version: "distribution",
    programs: [name],
    packages: { debian: name, fedora: name },
  });
  const table = { widget: packaged("widget"), "in-images": { ...packaged("in-images"), neverFromPath: true } };
  const path = process.env.PATH;
  process.env.PATH = join(await temporaryFolder(), "empty");
  try {
    const home = await temporaryHome();
    await expect(resolveFrom(home, ["widget", "in-images"], { table })).rejects.toThrow(/Run it on Debian or Ubuntu/);
    await expect(unpackPackages(home, ["libc6"])).rejects.toThrow(/Run it on Debian or Ubuntu/);
  } finally {
    process.env.PATH = path;
  }
});

describe.skipIf(!isAvailable)("with a real apt", () => {
  test("unpacks a working tool without changing the system's package state", async () => {
    const before = await systemState();
    const home = await temporaryHome();
    // The empty PATH hides any copy of these tools that is installed on the system.
    const tools = await resolveTools(home, ["conntrack", "busybox"], { environment: { PATH: "" } });
    expect(tools.entries.map((entry) => entry.source)).toEqual(["package", "package"]);
    expect((await exec(tools.path("conntrack"), ["--version"])).stdout).toMatch(/conntrack v1\./);
    expect((await exec(tools.path("busybox"), ["echo", "runs"])).stdout).toBe("runs\n");
    const secondResult = await resolveTools(home, ["conntrack", "busybox"], { environment: { PATH: "" } });
    expect(secondResult.entries.map((entry) => entry.source)).toEqual(["cache", "cache"]);
    expect(await systemState()).toEqual(before);
  }, 120_000);

  test("unpacks exactly the requested packages into an image root, even the C library", async () => {
    const home = await temporaryHome();
    const root = await unpackPackages(home, ["libc6"]);
    expect(existsSync(join(root, "usr/share/doc/libc6/copyright"))).toBe(true);
    expect((await readdir(join(root, "usr/share/doc"))).filter((name) => name !== "libc6")).toEqual([]);
    expect(await unpackPackages(home, ["libc6"])).toBe(root);
  }, 120_000);

  test("names a nonexistent package in the error", async () => {
    const failed = unpackPackages(await temporaryHome(), ["orrery-no-such-package"]);
    await expect(failed).rejects.toThrow(/orrery-no-such-package cannot be downloaded/);
  }, 120_000);
});
