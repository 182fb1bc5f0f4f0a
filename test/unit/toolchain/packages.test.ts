import { existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { exec } from "../../../toolchain/exec.ts";
import { aptConfiguration, downloadPackages, hasApt } from "../../../toolchain/install/apt.ts";
import { unpackPackages } from "../../../toolchain/install/packages.ts";
import { silentProgress } from "../../../toolchain/progress.ts";
import type { ToolSpec } from "../../../toolchain/tool-spec.ts";
import { resolveTools } from "../../../toolchain/toolchain.ts";
import { resolveFrom, temporaryFolder, temporaryHome, writeProgram } from "./support.ts";

const isAvailable = (await hasApt()) && process.env.ORRERY_OFFLINE !== "1";
const systemFolders = ["/var/lib/apt", "/var/cache/apt", "/var/lib/dpkg"];

/** Every file of the package manager with size and time, so that any write shows. */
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

test("every folder apt writes to is ours, and no hook of the system runs", () => {
  const text = aptConfiguration("/home/ours", ["DEP-11"]);
  for (const option of ["Dir::State", "Dir::State::status", "Dir::State::extended_states", "Dir::Cache", "Dir::Log"]) {
    expect(text).toMatch(new RegExp(`^${option} "/home/ours/`, "m"));
  }
  expect(text).toContain("#clear APT::Update::Post-Invoke;");
  expect(text).toContain("#clear DPkg::Post-Invoke;");
  expect(text).toContain('Acquire::IndexTargets::deb::DEP-11::DefaultEnabled "false";');
});

/** Has this shell script in the place of apt-get until the test is over; a context for downloads. */
async function withAptGet(script: string) {
  const bin = await temporaryFolder();
  await writeProgram(join(bin, "apt-get"), script);
  vi.stubEnv("PATH", `${bin}:${process.env.PATH}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  return { home: await temporaryHome(), progress: silentProgress };
}

describe.skipIf(!(await hasApt()))("a package source that fails", () => {
  /** Runs a download where `apt-get update` answers as apt 2.6 does about a source that is gone. */
  async function downloadFrom(archive: string): Promise<readonly string[]> {
    const said = "E: Failed to fetch http://ppa.example/dists/stale/main/binary-amd64/Packages  404  Not Found";
    const ignored = "E: Some index files failed to download. They have been ignored, or old ones used instead.";
    const context = await withAptGet(
      `case "$*" in
        *\\ update) echo "${said}" >&2; echo "${ignored}" >&2; exit 100 ;;
        *) [ ${archive} = widget_1_all.deb ] && touch ${archive} || { echo "E: Unable to locate package widget" >&2; exit 100; } ;;
      esac`,
    );
    return await downloadPackages(context, ["widget"], "alone", async (archives) =>
      archives.map((path) => basename(path)),
    );
  }

  test("does not matter when the others have the packages", async () => {
    expect(await downloadFrom("widget_1_all.deb")).toEqual(["widget_1_all.deb"]);
  });

  test("is named when a package is missing", async () => {
    await expect(downloadFrom("widget_2_all.deb")).rejects.toThrow(
      /widget cannot be downloaded.*Unable to locate package.*ppa\.example.*404.*`apt-get update` works/s,
    );
  });
});

test.skipIf(!(await hasApt()))("what came of a download that broke off is not taken for the whole", async () => {
  const context = await withAptGet(
    `case "$*" in
      *install*) touch widget_1_all.deb; echo "Get:1 widget"; echo "Err:2 library"; echo "E: Failed to fetch" >&2; exit 100 ;;
      *download*) touch widget_1_all.deb ;;
    esac`,
  );
  await expect(downloadPackages(context, ["widget"], "missing", async () => "used")).rejects.toThrow(/Failed to fetch/);
});

test("a system without apt is told the packages of Debian and Fedora", async () => {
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

test("a system without apt is told at once that images cannot be built there, before it is told to install a tool", async () => {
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
  test("a tool is unpacked and runs, and the system's package state is as before", async () => {
    const before = await systemState();
    const home = await temporaryHome();
    // An empty PATH makes sure that the copy of the system, if there is one, is not what is found.
    const tools = await resolveTools(home, ["conntrack", "busybox"], { environment: { PATH: "" } });
    expect(tools.entries.map((entry) => entry.source)).toEqual(["package", "package"]);
    expect((await exec(tools.path("conntrack"), ["--version"])).stdout).toMatch(/conntrack v1\./);
    expect((await exec(tools.path("busybox"), ["echo", "runs"])).stdout).toBe("runs\n");
    const again = await resolveTools(home, ["conntrack", "busybox"], { environment: { PATH: "" } });
    expect(again.entries.map((entry) => entry.source)).toEqual(["cache", "cache"]);
    expect(await systemState()).toEqual(before);
  }, 120_000);

  test("the root of an image holds exactly the named packages, the C library included", async () => {
    const home = await temporaryHome();
    const root = await unpackPackages(home, ["libc6"]);
    expect(existsSync(join(root, "usr/share/doc/libc6/copyright"))).toBe(true);
    expect((await readdir(join(root, "usr/share/doc"))).filter((name) => name !== "libc6")).toEqual([]);
    expect(await unpackPackages(home, ["libc6"])).toBe(root);
  }, 120_000);

  test("a package that does not exist is an error that names it", async () => {
    const failed = unpackPackages(await temporaryHome(), ["orrery-no-such-package"]);
    await expect(failed).rejects.toThrow(/orrery-no-such-package cannot be downloaded/);
  }, 120_000);
});
