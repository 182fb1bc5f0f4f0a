import { mkdir, mkdtemp, readdir, readlink, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { run } from "../../../toolchain/exec.ts";
import { hasApt } from "../../../toolchain/install/apt.ts";
import { alternativesScript } from "../../../toolchain/install/packages.ts";

describe.skipIf(!(await hasApt()))("link-alternatives.sh", () => {
  let folder: string;
  let root: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-alternatives-"));
    root = join(folder, "root");
    await mkdir(root);
  });
  afterEach(() => rm(folder, { recursive: true }));

  /** Builds one .deb per postinst script, runs link-alternatives.sh on them, and returns the symlinks and targets. */
  async function linksOf(files: readonly string[], ...scripts: string[]): Promise<Record<string, string>> {
    for (const file of files) {
      await mkdir(dirname(join(root, file)), { recursive: true });
      await writeFile(join(root, file), "");
    }
    const archives = [];
    for (const [index, script] of scripts.entries()) {
      const source = join(folder, `package${index}`);
      await mkdir(join(source, "DEBIAN"), { recursive: true, mode: 0o755 });
      await writeFile(join(source, "DEBIAN/control"), `Package: package${index}\nVersion: 1\nArchitecture: all\n`);
      await writeFile(join(source, "DEBIAN/postinst"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
      await run("dpkg-deb", ["--build", source]);
      archives.push(`${source}.deb`);
    }
    await run("sh", [alternativesScript, root, ...archives]);
    const links: Record<string, string> = {};
    for (const entry of await readdir(root, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (entry.isSymbolicLink()) links[`/${relative(root, path)}`] = await readlink(path);
    }
    return links;
  }

  test("links the alternative with the highest priority, including its slave links", async () => {
    const install = (program: string, priority: number) =>
      `update-alternatives --quiet --install /usr/bin/awk awk /usr/bin/${program} ${priority} \\
         --slave /usr/bin/nawk nawk /usr/bin/${program}`;
    expect(await linksOf(["usr/bin/mawk", "usr/bin/gawk"], install("mawk", 5), install("gawk", 10))).toEqual({
      "/usr/bin/awk": "/usr/bin/gawk",
      "/usr/bin/nawk": "/usr/bin/gawk",
    });
  });

  test("expands variables and loops in installation scripts", async () => {
    const script = `
      base=/opt/jvm
      basedir="\${base}/17"
      tools='java keytool absent'
      for tool in $tools; do
        update-alternatives \\
          --install "/usr/bin/$tool" $tool $basedir/bin/\${tool} $(expr 1 + 1)
      done`;
    expect(await linksOf(["opt/jvm/17/bin/java", "opt/jvm/17/bin/keytool"], script)).toEqual({
      "/usr/bin/java": "/opt/jvm/17/bin/java",
      "/usr/bin/keytool": "/opt/jvm/17/bin/keytool",
    });
  });

  test("never executes installation scripts, overwrites existing files, or writes outside the given root folder", async () => {
    const outside = join(folder, "outside");
    await mkdir(outside);
    await symlink(outside, join(root, "run"));
    const script = `
      touch ${outside}/ran
      # update-alternatives --install /bin/comment comment /bin/tool 1
      update-alternatives --install /bin/$1 unknown /bin/tool 1
      update-alternatives --install /bin/other other /bin/tool 1
      update-alternatives --install /run/tool tool /bin/tool 1`;
    expect(await linksOf(["bin/tool", "bin/other"], script)).toEqual({ "/run": outside });
    expect(await readdir(outside)).toEqual([]);
  });
});
